package dev.verdigris.postgres.startup;

import dev.verdigris.component.SslContexts;
import dev.verdigris.net.tls.Credentials;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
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

  /// @param clientTrustManager verifies client certificates; null if none are requested
  /// @param requiresClientCertificate whether every client must present a certificate
  /// @throws IllegalArgumentException if the key or a certificate is invalid
  public ServerTls(
      Credentials own,
      @Nullable X509TrustManager clientTrustManager,
      boolean requiresClientCertificate) {
    this.requiresClientCertificate = requiresClientCertificate;
    this.keys = keys(own, clientTrustManager);
  }

  /// Replaces the key and certificates for future connections.
  ///
  /// @throws IllegalArgumentException if they are invalid; the previous ones then stay in use
  public void reload(Credentials own, @Nullable X509TrustManager clientTrustManager) {
    keys = keys(own, clientTrustManager);
  }

  private static Keys keys(Credentials own, @Nullable X509TrustManager clients) {
    TrustManager[] trusted = clients == null ? new TrustManager[0] : new TrustManager[] {clients};
    return new Keys(SslContexts.create(own, trusted), own.certificate(), clients != null);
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
