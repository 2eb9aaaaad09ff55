package dev.verdigris.net.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// Validates certificates: those of peers, and this node's own before a peer rejects them.
public final class CertificateValidator {
  /// The authentication type of a TLS 1.3 handshake, in which the certificate does not depend on
  /// the cipher suite.
  private static final String ANY_CIPHER = "UNKNOWN";

  private static final Duration EXPIRY_WARNING = Duration.ofDays(30);

  private CertificateValidator() {}

  /// Returns a trust manager that accepts certificates that chain to one of `authorities` and are
  /// not revoked.
  public static X509ExtendedTrustManager trustManager(
      List<X509Certificate> authorities, Revocations revocations) {
    try {
      var anchors = KeyStore.getInstance(KeyStore.getDefaultType());
      anchors.load(null, null);
      for (X509Certificate authority : authorities) {
        anchors.setCertificateEntry("authority-" + anchors.size(), authority);
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      if (revocations.lists().isEmpty()) {
        factory.init(anchors);
      } else {
        var parameters = new PKIXBuilderParameters(anchors, null);
        parameters.setRevocationEnabled(false); // RevocationCheck replaces it
        parameters.addCertPathChecker(new RevocationCheck(revocations, authorities));
        factory.init(new CertPathTrustManagerParameters(parameters));
      }
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the JDK cannot check certificates", e);
    }
  }

  /// Returns whether less than 30 days, and less than half of its lifetime, are left of a certificate.
  public static boolean expiresSoon(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration left = Duration.between(now, end);
    return left.compareTo(EXPIRY_WARNING) < 0
        && left.compareTo(Duration.between(certificate.getNotBefore().toInstant(), now)) < 0;
  }

  /// Describes why a certificate was rejected.
  public static String describeRejection(CertificateException rejection, Instant now) {
    Throwable reason = rootCause(rejection);
    return switch (reason) {
      case CertificateExpiredException _ ->
          "it has expired (" + reason.getMessage() + "); this node's clock reads " + now;
      case CertificateNotYetValidException _ ->
          "it is not valid yet (" + reason.getMessage() + "); this node's clock reads " + now;
      default -> describe(reason);
    };
  }

  /// Replaces the JDK's wording about trust anchors and targets.
  private static String describe(Throwable reason) {
    boolean unknown =
        reason instanceof CertPathBuilderException
            || reason instanceof CertPathValidatorException invalid
                && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR;
    return unknown
        ? "it is not signed by a CA in gossip.tls.ca_file, or its file lacks an intermediate"
            + " certificate"
        : Objects.requireNonNullElse(reason.getMessage(), reason.toString());
  }

  /// Returns the reasons, other than validity dates, why peers with the same CAs would reject this
  /// node's certificates. Each starts with the relevant configuration key. The list is empty if
  /// peers are not verified.
  ///
  /// @param advertised the address at which peers reach this node
  public static List<String> problemsWithOwnCertificates(
      TlsIdentity identity, InetAddress advertised) {
    var problems = new ArrayList<String>();
    if (!identity.authenticatesPeers()) {
      return problems;
    }
    X509ExtendedTrustManager trustManager =
        trustManager(identity.authorities(), identity.revocations());
    addProblem(
        problems,
        "gossip.tls.cert_file",
        () -> trustManager.checkServerTrusted(chain(identity.server()), ANY_CIPHER));
    CertificateNames.of(identity.server().certificate())
        .mismatch(advertised)
        .ifPresent(
            reason ->
                problems.add(
                    "gossip.tls.cert_file: peers connect to "
                        + advertised.getHostAddress()
                        + ", but "
                        + reason));
    Credentials client = identity.client();
    if (client != null) {
      addProblem(
          problems,
          "gossip.tls.client.cert_file",
          () -> trustManager.checkClientTrusted(chain(client), ANY_CIPHER));
    }
    return problems;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  /// Adds the reason for a failed check, unless it is an expired or not yet valid certificate.
  private static void addProblem(List<String> problems, String key, Check check) {
    try {
      check.run();
    } catch (CertificateException rejection) {
      Throwable reason = rootCause(rejection);
      if (!(reason instanceof CertificateExpiredException
          || reason instanceof CertificateNotYetValidException)) {
        problems.add(key + ": " + describe(reason));
      }
    }
  }

  private static Throwable rootCause(CertificateException rejection) {
    Throwable reason = rejection;
    while (reason.getCause() != null) {
      reason = reason.getCause();
    }
    return reason;
  }

  private static X509Certificate[] chain(Credentials credentials) {
    return credentials.chain().toArray(new X509Certificate[0]);
  }
}
