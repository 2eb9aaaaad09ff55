package dev.verdigris.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChainTrustManagerTest {
  private static final String ACCEPTED = "accepted";
  private final Instant now = Instant.now();

  /// A name with its keys, for which its issuer signs certificates.
  private final class Subject {
    private final X500Name name;
    private final KeyPair keys = CertificateAuthority.newLeafKeys();
    private final Subject issuer;

    Subject(String name, @Nullable Subject issuer) {
      this.name = new X500Name("CN=" + name);
      this.issuer = issuer == null ? this : issuer;
    }

    X509Certificate valid(Extension... extensions) throws Exception {
      return validAround(now, extensions);
    }

    X509Certificate expired(Extension... extensions) throws Exception {
      return validAround(now.minus(Duration.ofDays(2)), extensions);
    }

    X509Certificate validAround(Instant time, Extension... extensions) throws Exception {
      var builder =
          new JcaX509v3CertificateBuilder(
              issuer.name,
              BigInteger.ONE,
              Date.from(time.minus(Duration.ofDays(1))),
              Date.from(time.plus(Duration.ofDays(1))),
              name,
              keys.getPublic());
      for (Extension each : extensions) {
        builder.addExtension(each);
      }
      var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.keys.getPrivate());
      return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    }
  }

  private final Subject root = new Subject("root", null);
  private final Subject middle = new Subject("middle", root);
  private final Subject ofRoot = new Subject("alice", root);
  private final Subject ofMiddle = new Subject("bob", middle);

  @Test
  void trustedCaMustBeWithinItsDates() throws Exception {
    X509Certificate future = root.validAround(now.plus(Duration.ofDays(2)), ca(1));
    assertThat(verdict(List.of(root.valid(ca(1))), ofRoot.valid())).isEqualTo(ACCEPTED);
    assertThat(verdict(List.of(root.expired(ca(1))), ofRoot.valid()))
        .contains("CN=root is valid only");
    assertThat(verdict(List.of(future), ofRoot.valid())).contains("CN=root is valid only");
  }

  @Test
  void renewedCaIsAcceptedBesideItsExpiredCopy() throws Exception {
    X509Certificate old = root.expired(ca(1));
    assertThat(verdict(List.of(old, root.valid(ca(1))), ofRoot.valid(), old)).isEqualTo(ACCEPTED);
  }

  @Test
  void successorWithTheSameNameAdmitsOnlyItsOwnClients() throws Exception {
    var successor = new Subject("root", null);
    var trusted = List.of(root.expired(ca(1)), successor.valid(ca(1)));
    assertThat(verdict(trusted, new Subject("carol", successor).valid())).isEqualTo(ACCEPTED);
    assertThat(verdict(trusted, ofRoot.valid())).isNotEqualTo(ACCEPTED);
  }

  @Test
  void caForServersAdmitsNoClient() throws Exception {
    X509Certificate servers = middle.valid(ca(0), usage(KeyPurposeId.id_kp_serverAuth));
    var trusted = List.of(root.valid(ca(1)));
    assertThat(verdict(trusted, ofMiddle.valid(), servers)).contains("may not issue client");
    assertThat(verdict(List.of(servers), ofMiddle.valid())).contains("may not issue client");
    new ChainTrustManager(trusted, Revocations.NONE)
        .checkServerTrusted(new X509Certificate[] {ofMiddle.valid(), servers}, "UNKNOWN");
  }

  @Test
  void caForClientsOrAnyPurposeAdmitsClients() throws Exception {
    for (var purpose : List.of(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.anyExtendedKeyUsage)) {
      assertThat(
              verdict(
                  List.of(root.valid(ca(1))),
                  ofMiddle.valid(),
                  middle.valid(ca(0), usage(purpose))))
          .isEqualTo(ACCEPTED);
    }
  }

  @Test
  void chainWithAnUnrelatedCertificateGetsTheSameChecks() throws Exception {
    var trusted = List.of(root.valid(ca(1)));
    X509Certificate unrelated = new Subject("other", null).expired(ca(0));
    X509Certificate servers = middle.valid(ca(0), usage(KeyPurposeId.id_kp_serverAuth));
    assertThat(verdict(trusted, ofMiddle.valid(), middle.valid(ca(0)), unrelated))
        .isEqualTo(ACCEPTED);
    assertThat(verdict(trusted, ofMiddle.valid(), servers, unrelated)).isNotEqualTo(ACCEPTED);
  }

  @Test
  void pathLengthOfTheTrustedCaApplies() throws Exception {
    var trusted = List.of(root.valid(ca(0)));
    assertThat(verdict(trusted, ofRoot.valid())).isEqualTo(ACCEPTED);
    assertThat(verdict(trusted, ofMiddle.valid(), middle.valid(ca(0)))).contains("at most 0");
  }

  @Test
  void nameConstraintsOfTheTrustedCaApply() throws Exception {
    var constraints = new NameConstraints(subtree("shop.test"), subtree("admin.shop.test"));
    var trusted =
        List.of(root.valid(ca(0), Extension.create(Extension.nameConstraints, true, constraints)));
    assertThat(verdict(trusted, ofRoot.valid())).isEqualTo(ACCEPTED);
    assertThat(verdict(trusted, ofRoot.valid(dnsName("web.shop.test")))).isEqualTo(ACCEPTED);
    assertThat(verdict(trusted, ofRoot.valid(dnsName("bank.test")))).contains("these names");
    assertThat(verdict(trusted, ofRoot.valid(dnsName("admin.shop.test")))).contains("these names");
  }

  @Test
  void certificateThatIsItselfTrustedStillExpires() throws Exception {
    X509Certificate valid = root.valid();
    X509Certificate expired = root.expired();
    assertThat(verdict(List.of(valid), valid)).isEqualTo(ACCEPTED);
    assertThat(verdict(List.of(expired), expired)).contains("has expired");
  }

  private String verdict(List<X509Certificate> trusted, X509Certificate... chain) {
    try {
      new ChainTrustManager(trusted, Revocations.NONE).checkClientTrusted(chain, "UNKNOWN");
      return ACCEPTED;
    } catch (CertificateException rejection) {
      return CertificateValidator.describeRejection(rejection, now);
    }
  }

  private static Extension ca(int pathLength) throws IOException {
    return Extension.create(Extension.basicConstraints, true, new BasicConstraints(pathLength));
  }

  private static Extension usage(KeyPurposeId purpose) throws IOException {
    return Extension.create(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
  }

  private static Extension dnsName(String name) throws IOException {
    return Extension.create(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(new GeneralName(GeneralName.dNSName, name)));
  }

  private static GeneralSubtree[] subtree(String domain) {
    return new GeneralSubtree[] {new GeneralSubtree(new GeneralName(GeneralName.dNSName, domain))};
  }
}
