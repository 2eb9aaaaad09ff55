package dev.verdigris.postgres;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a listener, including client certificate verification.
public final class ServerTls {
  /// The ALPN protocol name that clients must offer when they start TLS directly, without an
  /// SSLRequest.
  private static final String ALPN_PROTOCOL = "postgresql";

  private record Keys(
      SSLContext context, X509Certificate certificate, boolean requestsClientCertificate) {}

  private final boolean requiresClientCertificate;
  private volatile Keys keys;

  /// @param chain the certificate chain, starting with the server's own certificate
  /// @param clientTrustManager verifies client certificates; null if none are requested
  /// @param requiresClientCertificate whether every client must present a certificate
  /// @throws GeneralSecurityException if the key or a certificate is invalid
  public ServerTls(
      PrivateKey key,
      List<X509Certificate> chain,
      @Nullable X509TrustManager clientTrustManager,
      boolean requiresClientCertificate)
      throws GeneralSecurityException {
    this.requiresClientCertificate = requiresClientCertificate;
    this.keys = keys(key, chain, clientTrustManager);
  }

  /// Replaces the key and certificates for future connections.
  ///
  /// @throws GeneralSecurityException if they are invalid; the previous ones then stay in use
  public void reload(
      PrivateKey key, List<X509Certificate> chain, @Nullable X509TrustManager clientTrustManager)
      throws GeneralSecurityException {
    keys = keys(key, chain, clientTrustManager);
  }

  private static Keys keys(
      PrivateKey key, List<X509Certificate> chain, @Nullable X509TrustManager clientTrustManager)
      throws GeneralSecurityException {
    char[] noPassword = {};
    KeyStore keyStore = empty();
    keyStore.setKeyEntry("server", key, noPassword, chain.toArray(X509Certificate[]::new));
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keyStore, noPassword);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        managers.getKeyManagers(),
        clientTrustManager == null ? new TrustManager[0] : new TrustManager[] {clientTrustManager},
        null);
    return new Keys(context, chain.getFirst(), clientTrustManager != null);
  }

  private static KeyStore empty() throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try {
      store.load(null, null);
    } catch (IOException impossible) {
      throw new GeneralSecurityException(impossible); // An empty key store performs no I/O.
    }
    return store;
  }

  /// Returns the server certificate, which SCRAM uses for channel binding.
  X509Certificate certificate() {
    return keys.certificate();
  }

  boolean requiresClientCertificate() {
    return requiresClientCertificate;
  }

  /// Performs the TLS handshake on a connection.
  ///
  /// @param consumed the bytes of the ClientHello that were already read; empty after an SSLRequest
  SSLSocket encrypt(Socket plain, byte[] consumed) throws IOException {
    Keys current = keys;
    var socket =
        (SSLSocket)
            current
                .context()
                .getSocketFactory()
                .createSocket(plain, new ByteArrayInputStream(consumed), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {ALPN_PROTOCOL});
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    if (requiresClientCertificate) {
      parameters.setNeedClientAuth(true);
    } else {
      parameters.setWantClientAuth(current.requestsClientCertificate());
    }
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    if (consumed.length > 0 && !ALPN_PROTOCOL.equals(socket.getApplicationProtocol())) {
      throw new IOException(
          "the client started direct TLS without the ALPN protocol " + ALPN_PROTOCOL);
    }
    return socket;
  }

  /// Returns the client's verified certificate, or null if it presented none.
  static @Nullable X509Certificate clientCertificate(SSLSocket socket) {
    try {
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException _) {
      return null;
    }
  }
}
