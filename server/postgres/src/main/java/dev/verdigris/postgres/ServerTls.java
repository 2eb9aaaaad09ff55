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

/// How a listener encrypts, and whom it asks for a certificate.
public final class ServerTls {
  /// What clients name that begin with TLS and not with a request for it.
  private static final String APPLICATION = "postgresql";

  private record Keys(SSLContext context, X509Certificate certificate, boolean asksClients) {}

  private final boolean requiresClients;
  private volatile Keys keys;

  /// @param chain the server's own certificate first
  /// @param clients checks their certificates; null if none are asked for
  /// @param requiresClients whether each client must have one
  /// @throws GeneralSecurityException if the key or a certificate is of no use
  public ServerTls(
      PrivateKey key,
      List<X509Certificate> chain,
      @Nullable X509TrustManager clients,
      boolean requiresClients)
      throws GeneralSecurityException {
    this.requiresClients = requiresClients;
    this.keys = keys(key, chain, clients);
  }

  /// Encrypts new connections with these from now on.
  ///
  /// @throws GeneralSecurityException if they are of no use; the former stay
  public void use(PrivateKey key, List<X509Certificate> chain, @Nullable X509TrustManager clients)
      throws GeneralSecurityException {
    keys = keys(key, chain, clients);
  }

  private static Keys keys(
      PrivateKey key, List<X509Certificate> chain, @Nullable X509TrustManager clients)
      throws GeneralSecurityException {
    char[] none = {};
    KeyStore own = empty();
    own.setKeyEntry("server", key, none, chain.toArray(X509Certificate[]::new));
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(own, none);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        managers.getKeyManagers(),
        clients == null ? new TrustManager[0] : new TrustManager[] {clients},
        null);
    return new Keys(context, chain.getFirst(), clients != null);
  }

  private static KeyStore empty() throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try {
      store.load(null, null);
    } catch (IOException impossible) {
      throw new GeneralSecurityException(impossible); // There is nothing to be read.
    }
    return store;
  }

  /// The one that clients see, to which a login can be bound.
  X509Certificate certificate() {
    return keys.certificate();
  }

  boolean requiresClients() {
    return requiresClients;
  }

  /// Encrypts a connection.
  ///
  /// @param begun what was read of the client's first message; nothing if we have asked for it
  SSLSocket encrypt(Socket plain, byte[] begun) throws IOException {
    Keys now = keys;
    var socket =
        (SSLSocket)
            now.context()
                .getSocketFactory()
                .createSocket(plain, new ByteArrayInputStream(begun), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {APPLICATION});
    parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    if (requiresClients) {
      parameters.setNeedClientAuth(true);
    } else {
      parameters.setWantClientAuth(now.asksClients());
    }
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    if (begun.length > 0 && !APPLICATION.equals(socket.getApplicationProtocol())) {
      throw new IOException("a client began with TLS and did not name " + APPLICATION);
    }
    return socket;
  }

  /// The certificate that a client has shown, whose signature was checked; null if none.
  static @Nullable X509Certificate ofClient(SSLSocket socket) {
    try {
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException _) {
      return null;
    }
  }
}
