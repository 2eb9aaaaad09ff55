package dev.verdigris.net;

import dev.verdigris.net.tls.TlsIdentity;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.quic.BoringSSLContextOption;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;

/// The TLS contexts for handshakes, which can be replaced at run time. Thread-safe.
final class TlsContexts {
  private static final String PROTOCOL = "verdigris/1";

  /// The same protocol between two nodes that both accept compressed frames.
  private static final String COMPRESSED_PROTOCOL = PROTOCOL + "+zstd";

  /// The allowed signature algorithms: BoringSSL's defaults, plus Ed25519 and P-521. The PKCS #1
  /// entries apply to the signatures inside certificates.
  private static final String[] SIGNATURES = {
    "ed25519",
    "ecdsa_secp256r1_sha256",
    "rsa_pss_rsae_sha256",
    "rsa_pkcs1_sha256",
    "ecdsa_secp384r1_sha384",
    "rsa_pss_rsae_sha384",
    "rsa_pkcs1_sha384",
    "ecdsa_secp521r1_sha512",
    "rsa_pss_rsae_sha512",
    "rsa_pkcs1_sha512"
  };

  private record Pair(QuicSslContext server, QuicSslContext client, PeerPolicy policy) {}

  private final TransportContext context;
  private TlsIdentity identity; // guarded by this, like the next field
  private boolean acceptsCompression;
  private volatile Pair contexts;

  TlsContexts(TlsIdentity identity, TransportContext context) {
    this.context = context;
    this.identity = identity;
    this.acceptsCompression = context.config().acceptsCompression();
    this.contexts = contexts();
  }

  /// Uses another identity for all future handshakes.
  synchronized void setIdentity(TlsIdentity other) {
    identity = other;
    contexts = contexts();
  }

  /// Sets whether future handshakes offer compressed frames.
  synchronized void setCompression(boolean enabled) {
    acceptsCompression = enabled;
    contexts = contexts();
  }

  QuicSslEngine newServerEngine(QuicChannel channel) {
    return contextsFor(channel).server().newEngine(channel.alloc());
  }

  /// Creates a client engine with the remote address, without which the address in the certificate
  /// would not be checked.
  QuicSslEngine newClientEngine(QuicChannel channel) {
    InetSocketAddress remote = channel.attr(OutboundConnection.REMOTE).get();
    String host = remote.getAddress().getHostAddress();
    int scope = host.indexOf('%');
    return contextsFor(channel)
        .client()
        .newEngine(
            ByteBufAllocator.DEFAULT,
            scope < 0 ? host : host.substring(0, scope),
            remote.getPort());
  }

  private Pair contextsFor(QuicChannel channel) {
    Pair current = contexts;
    channel.attr(PeerPolicy.OF_HANDSHAKE).set(current.policy());
    return current;
  }

  /// Returns whether both ends of a connection accept compressed frames. Valid after the handshake.
  static boolean acceptsCompression(QuicChannel connection) {
    SSLEngine engine = connection.sslEngine();
    return engine != null && COMPRESSED_PROTOCOL.equals(engine.getApplicationProtocol());
  }

  /// In order of preference: the server selects its first protocol that the client also offers.
  private String[] protocols() {
    return acceptsCompression
        ? new String[] {COMPRESSED_PROTOCOL, PROTOCOL}
        : new String[] {PROTOCOL};
  }

  private Pair contexts() {
    var pair = new Pair(server(), client(), new PeerPolicy(identity));
    context.trust().setPolicy(pair.policy());
    return pair;
  }

  private QuicSslContext server() {
    var credentials = identity.server();
    var builder =
        QuicSslContextBuilder.forServer(new SingleCertKeyManager(credentials), null)
            .option(BoringSSLContextOption.SIGNATURE_ALGORITHMS, SIGNATURES)
            .applicationProtocols(protocols())
            .earlyData(false);
    if (identity.requiresClientCertificates()) {
      builder
          .clientAuth(ClientAuth.REQUIRE)
          .trustManager(new LoggingTrustManager(identity, context));
    } else { // no certificate is requested; this avoids loading all of the JDK's CAs
      builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
    }
    return builder.build();
  }

  private QuicSslContext client() {
    var builder =
        QuicSslContextBuilder.forClient()
            .option(BoringSSLContextOption.SIGNATURE_ALGORITHMS, SIGNATURES)
            .applicationProtocols(protocols())
            .earlyData(false);
    if (identity.authenticatesPeers()) {
      builder
          .trustManager(new LoggingTrustManager(identity, context))
          .endpointIdentificationAlgorithm("HTTPS"); // the certificate must contain the address
    } else {
      builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
    }
    var credentials = identity.client();
    if (credentials != null) {
      builder.keyManager(new SingleCertKeyManager(credentials), null);
    }
    return builder.build();
  }
}
