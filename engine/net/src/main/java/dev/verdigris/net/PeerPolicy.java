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
      CertificateNames names = CertificateNames.of(chain[0]);
      return names.addresses().contains(dialed)
          ? CompletableFuture.completedFuture(Optional.empty())
          : CompletableFuture.supplyAsync(() -> names.mismatch(dialed), Thread::startVirtualThread);
    } catch (CertificateException rejection) {
      return CompletableFuture.completedFuture(
          Optional.of(CertificateValidator.describeRejection(rejection, Instant.now())));
    }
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
