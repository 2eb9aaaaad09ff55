package dev.verdigris.net.tls;

import java.net.InetAddress;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.X509ExtendedTrustManager;

/// Validates certificates: those of peers, and this node's own before a peer rejects them.
public final class CertificateValidator {
  /// The authentication type of a TLS 1.3 handshake, in which the certificate does not depend on
  /// the cipher suite.
  private static final String ANY_CIPHER = "UNKNOWN";

  private static final String GOSSIP = "gossip.tls";

  private CertificateValidator() {}

  /// Returns a trust manager that accepts certificates that chain to one of `authorities` and are
  /// not revoked. It fails with a [RejectedCertificateException].
  public static X509ExtendedTrustManager trustManager(
      List<X509Certificate> authorities, Revocations revocations) {
    return new ChainTrustManager(authorities, revocations);
  }

  /// Describes why a peer's certificate was rejected.
  public static String describeRejection(CertificateException rejection, Instant now) {
    return describeRejection(rejection, GOSSIP, now);
  }

  /// Describes why a certificate was rejected.
  ///
  /// @param section the table of the configuration that has the `ca_file`
  public static String describeRejection(
      CertificateException rejection, String section, Instant now) {
    Throwable reason = rootCause(rejection);
    return switch (reason) {
      case CertificateExpiredException _ ->
          "it has expired (" + reason.getMessage() + "); this node's clock reads " + now;
      case CertificateNotYetValidException _ ->
          "it is not valid yet (" + reason.getMessage() + "); this node's clock reads " + now;
      default -> describe(reason, section);
    };
  }

  /// Replaces the JDK's wording about trust anchors and targets.
  private static String describe(Throwable reason, String section) {
    boolean unknown =
        reason instanceof CertPathBuilderException
            || reason instanceof CertPathValidatorException invalid
                && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR;
    return unknown
        ? "it is not signed by a CA in "
            + section
            + ".ca_file, or its file lacks an intermediate certificate"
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
        .ifPresent(reason ->
            problems.add(
                "gossip.tls.cert_file: peers connect to "
                    + IpText.of(advertised)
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

  /// Adds the reason for a failed check, unless it is an expired or not yet valid certificate.
  private static void addProblem(List<String> problems, String key, ChainTrustManager.Check check) {
    try {
      check.run();
    } catch (CertificateException rejection) {
      Throwable reason = rootCause(rejection);
      if (!(reason instanceof CertificateExpiredException
          || reason instanceof CertificateNotYetValidException)) {
        problems.add(key + ": " + describe(reason, GOSSIP));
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
