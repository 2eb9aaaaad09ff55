package dev.verdigris.postgres.startup;

import dev.verdigris.component.SslContexts;
import dev.verdigris.net.HandshakeLog;
import dev.verdigris.net.tls.ListenerIdentity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a listener, including client certificate verification.
public final class ServerTls {
  /// The table of the configuration that specifies the files.
  public static final String SECTION = "api.pg.tls";

  /// The ALPN protocol name that clients must offer when they start TLS directly, without an
  /// SSLRequest.
  private static final String ALPN_PROTOCOL = "postgresql";

  private record Keys(SSLContext context, ListenerIdentity identity) {}

  private final boolean requiresClientCertificate;
  private final HandshakeLog log = new HandshakeLog(SECTION);
  private volatile Keys keys;

  /// @param requiresClientCertificate whether every client must present a certificate
  /// @throws IllegalArgumentException if the key or a certificate is invalid
  public ServerTls(ListenerIdentity identity, boolean requiresClientCertificate) {
    this.requiresClientCertificate = requiresClientCertificate;
    this.keys = keys(identity);
  }

  /// Replaces the key and certificates for future connections.
  ///
  /// @throws IllegalArgumentException if they are invalid; the previous ones then stay in use
  public void reload(ListenerIdentity identity) {
    keys = keys(identity);
  }

  /// Returns the certificates that new connections use.
  public ListenerIdentity identity() {
    return keys.identity();
  }

  private static Keys keys(ListenerIdentity identity) {
    return new Keys(SslContexts.forListener(identity), identity);
  }

  /// Returns the server certificate, which SCRAM uses for channel binding.
  X509Certificate certificate() {
    return identity().own().certificate();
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
      parameters.setWantClientAuth(!current.identity().authorities().isEmpty());
    }
    socket.setSSLParameters(parameters);
    try {
      socket.startHandshake();
    } catch (SSLException failure) {
      log.recordFailure(plain.getRemoteSocketAddress(), failure);
      throw failure;
    }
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
