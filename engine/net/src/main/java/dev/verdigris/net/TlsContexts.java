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

/// What handshakes are made with, which may change while we run. Any thread.
final class TlsContexts {
  private static final String PROTOCOL = "verdigris/1";

  /// The same between two nodes that both read packed frames.
  private static final String PACKED_PROTOCOL = PROTOCOL + "+zstd";

  /// What nodes may sign with: BoringSSL's own choice, and Ed25519 and P-521 besides. The kinds
  /// of PKCS #1 stand for the signatures within certificates.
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

  private record Pair(QuicSslContext server, QuicSslContext client) {}

  private final TransportContext shared;
  private TlsIdentity identity; // guarded by this, as is what follows
  private boolean takesPacked;
  private volatile Pair contexts;

  TlsContexts(TlsIdentity identity, TransportContext shared) {
    this.shared = shared;
    this.identity = identity;
    this.takesPacked = shared.config().takesPacked();
    this.contexts = contexts();
  }

  /// Takes another identity for all handshakes that begin from now on.
  synchronized void use(TlsIdentity other) {
    identity = other;
    contexts = contexts();
  }

  /// Agrees on packed frames, or on none, in all handshakes that begin from now on.
  synchronized void takePacked(boolean packed) {
    takesPacked = packed;
    contexts = contexts();
  }

  QuicSslEngine accepting(QuicChannel channel) {
    return contexts.server().newEngine(channel.alloc());
  }

  /// An engine that knows whom it dials; without that the address in the certificate would not be
  /// checked.
  QuicSslEngine dialling(QuicChannel channel) {
    InetSocketAddress remote = channel.attr(OutboundConnection.REMOTE).get();
    String host = remote.getAddress().getHostAddress();
    int scope = host.indexOf('%');
    return contexts
        .client()
        .newEngine(
            ByteBufAllocator.DEFAULT,
            scope < 0 ? host : host.substring(0, scope),
            remote.getPort());
  }

  /// Whether both ends of a connection read packed frames. Once its handshake is through.
  static boolean takesPacked(QuicChannel connection) {
    SSLEngine engine = connection.sslEngine();
    return engine != null && PACKED_PROTOCOL.equals(engine.getApplicationProtocol());
  }

  /// The best first: the server takes the first of its own that the client names too.
  private String[] protocols() {
    return takesPacked ? new String[] {PACKED_PROTOCOL, PROTOCOL} : new String[] {PROTOCOL};
  }

  private Pair contexts() {
    return new Pair(server(), client());
  }

  private QuicSslContext server() {
    var own = identity.server();
    var builder =
        QuicSslContextBuilder.forServer(new SingleCertKeyManager(own), null)
            .option(BoringSSLContextOption.SIGNATURE_ALGORITHMS, SIGNATURES)
            .applicationProtocols(protocols())
            .earlyData(false);
    if (identity.requiresClientCertificates()) {
      builder
          .clientAuth(ClientAuth.REQUIRE)
          .trustManager(new LoggingTrustManager(identity, shared.log()));
    } else { // nobody is asked; without this, all authorities that Java knows would be read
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
          .trustManager(new LoggingTrustManager(identity, shared.log()))
          .endpointIdentificationAlgorithm("HTTPS"); // the certificate names the address
    } else {
      builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
    }
    var own = identity.client();
    if (own != null) {
      builder.keyManager(new SingleCertKeyManager(own), null);
    }
    return builder.build();
  }
}
