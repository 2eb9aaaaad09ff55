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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// What nodes hold of a certificate: those of peers, and our own before a peer refuses them.
public final class CertificateValidator {
  /// RFC 5280 section 4.2.1.6: `iPAddress` among the alternative names.
  /// How a handshake of TLS 1.3 says that the certificate does not depend on the cipher.
  private static final String ANY_CIPHER = "UNKNOWN";

  private CertificateValidator() {}

  /// Accepts what chains to one of `authorities` and is not revoked.
  public static X509ExtendedTrustManager judge(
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
        parameters.setRevocationEnabled(false); // ours is in its place
        parameters.addCertPathChecker(new RevocationCheck(revocations, authorities));
        factory.init(new CertPathTrustManagerParameters(parameters));
      }
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the JDK cannot check certificates", e);
    }
  }

  /// Why a certificate was refused.
  public static String words(CertificateException refused, Instant now) {
    Throwable reason = reason(refused);
    return switch (reason) {
      case CertificateExpiredException _ ->
          "it has expired (" + reason.getMessage() + "), if our clock is right: it says " + now;
      case CertificateNotYetValidException _ ->
          "it is not valid yet ("
              + reason.getMessage()
              + "), if our clock is right: it says "
              + now;
      default -> text(reason);
    };
  }

  /// The JDK speaks of trust anchors and targets.
  private static String text(Throwable reason) {
    boolean unknown =
        reason instanceof CertPathBuilderException
            || reason instanceof CertPathValidatorException invalid
                && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR;
    return unknown
        ? "no authority in gossip.tls.ca_file has signed it, or a certificate"
            + " between them is missing in its file"
        : String.valueOf(reason.getMessage());
  }

  /// What peers with the same authorities will have against our own certificates for ever, each
  /// with the key of the configuration that it concerns. Empty if peers are not checked.
  ///
  /// @param dialled where peers reach us
  public static List<String> ofPeers(TlsIdentity own, InetAddress dialled) {
    var objections = new ArrayList<String>();
    if (!own.authenticatesPeers()) {
      return objections;
    }
    X509ExtendedTrustManager judge = judge(own.authorities(), own.revocations());
    note(
        objections,
        "gossip.tls.cert_file",
        () -> judge.checkServerTrusted(chain(own.server()), ANY_CIPHER));
    List<InetAddress> named = CertificateNames.of(own.server().certificate()).addresses();
    if (!named.contains(dialled)) {
      objections.add(
          "gossip.tls.cert_file: peers dial "
              + dialled.getHostAddress()
              + ", and it names "
              + (named.isEmpty()
                  ? "no IP address"
                  : "only "
                      + named.stream()
                          .map(InetAddress::getHostAddress)
                          .collect(Collectors.joining(", "))));
    }
    Credentials client = own.client();
    if (client != null) {
      note(
          objections,
          "gossip.tls.client.cert_file",
          () -> judge.checkClientTrusted(chain(client), ANY_CIPHER));
    }
    return objections;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  /// Without what time heals or brings.
  private static void note(List<String> objections, String key, Check check) {
    try {
      check.run();
    } catch (CertificateException refused) {
      Throwable reason = reason(refused);
      if (!(reason instanceof CertificateExpiredException
          || reason instanceof CertificateNotYetValidException)) {
        objections.add(key + ": " + text(reason));
      }
    }
  }

  private static Throwable reason(CertificateException refused) {
    Throwable reason = refused;
    while (reason.getCause() != null) {
      reason = reason.getCause();
    }
    return reason;
  }

  private static X509Certificate[] chain(Credentials credentials) {
    return credentials.chain().toArray(new X509Certificate[0]);
  }
}
