package dev.verdigris.net;

import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.TlsIdentity;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Applies the CAs and revocation lists of one identity to a connection whose handshake is over.
/// Immutable.
final class PeerPolicy {
  /// The policy under which a connection's handshake began.
  static final AttributeKey<PeerPolicy> OF_HANDSHAKE =
      AttributeKey.valueOf(PeerPolicy.class, "handshake");

  private static final String ANY_CIPHER = "UNKNOWN";

  /// The extended key usage `id-kp-serverAuth` (RFC 5280 section 4.2.1.12).
  private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";

  private final @Nullable X509ExtendedTrustManager trustManager;
  private final boolean requiresClientCertificates;

  PeerPolicy(TlsIdentity identity) {
    this.trustManager =
        identity.authenticatesPeers()
            ? CertificateValidator.trustManager(identity.authorities(), identity.revocations())
            : null;
    this.requiresClientCertificates = identity.requiresClientCertificates();
  }

  boolean requiresClientCertificates() {
    return requiresClientCertificates;
  }

  private boolean governedHandshakeOf(QuicChannel connection) {
    return connection.attr(OF_HANDSHAKE).get() == this;
  }

  /// Returns why the peer that opened `connection` is not acceptable, or null if it is.
  @Nullable String objectionToClient(QuicChannel connection) {
    if (trustManager == null || !requiresClientCertificates || governedHandshakeOf(connection)) {
      return null;
    }
    try {
      trustManager.checkClientTrusted(chainOf(connection), ANY_CIPHER);
      return null;
    } catch (CertificateException rejection) {
      return CertificateValidator.describeRejection(rejection, Instant.now());
    }
  }

  /// Returns why the dialed peer is not acceptable, or null if it is. The check completes on
  /// another thread if it needs a DNS query.
  CompletableFuture<Optional<String>> objectionToServer(
      QuicChannel connection, InetAddress dialed) {
    if (trustManager == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    try {
      X509Certificate[] chain = chainOf(connection);
      if (!governedHandshakeOf(connection)) {
        trustManager.checkServerTrusted(chain, ANY_CIPHER);
      }
      return mismatch(chain[0], dialed);
    } catch (CertificateException rejection) {
      return CompletableFuture.completedFuture(
          Optional.of(CertificateValidator.describeRejection(rejection, Instant.now())));
    }
  }

  /// Returns whether the accepted peer that opened `connection` would also be accepted as the
  /// server at `claimed`. If peers are not authenticated, it may claim only the address that it
  /// sends from. The check completes on another thread if it needs a DNS query.
  CompletableFuture<Boolean> mayClientServe(
      QuicChannel connection, InetAddress source, InetAddress claimed) {
    if (trustManager == null) {
      return CompletableFuture.completedFuture(source.equals(claimed));
    }
    try {
      X509Certificate leaf = chainOf(connection)[0];
      List<String> purposes = leaf.getExtendedKeyUsage();
      if (purposes == null || purposes.contains(SERVER_AUTHENTICATION)) {
        return mismatch(leaf, claimed).thenApply(Optional::isEmpty);
      }
    } catch (CertificateException _) {
      // With one-way TLS, a client presents no certificate.
    }
    return CompletableFuture.completedFuture(false);
  }

  private static CompletableFuture<Optional<String>> mismatch(
      X509Certificate leaf, InetAddress address) {
    CertificateNames names = CertificateNames.of(leaf);
    return names.addresses().contains(address)
        ? CompletableFuture.completedFuture(Optional.empty())
        : CompletableFuture.supplyAsync(() -> names.mismatch(address), Thread::startVirtualThread);
  }

  private static X509Certificate[] chainOf(QuicChannel connection) throws CertificateException {
    SSLEngine engine = connection.sslEngine();
    try {
      Certificate[] chain = engine == null ? null : engine.getSession().getPeerCertificates();
      if (chain != null && chain.length > 0) {
        return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
      }
    } catch (SSLPeerUnverifiedException _) {
      // The handshake requested no certificate.
    }
    throw new CertificateException("the peer presented no certificate");
  }
}
