package dev.verdigris.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateFiles.Existing;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationsTest {
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);
  private final X509Certificate root = authority.credentials().certificate();
  private final Credentials stolen = authority.issueClient("stolen", now);
  private final Credentials good = authority.issueClient("good", now);
  @TempDir private Path directory;

  private Path file(String name, X509CRL list) throws Exception {
    Path file = directory.resolve(name);
    CertificateFiles.writeRevocations(file, list);
    return file;
  }

  private static void validate(
      List<X509Certificate> authorities, Revocations revocations, List<X509Certificate> chain)
      throws CertificateException {
    X509ExtendedTrustManager trustManager =
        CertificateValidator.trustManager(authorities, revocations);
    trustManager.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
  }

  private void assertRevoked(
      List<X509Certificate> authorities, Revocations revocations, List<X509Certificate> chain) {
    assertThatThrownBy(() -> validate(authorities, revocations, chain))
        .isInstanceOfSatisfying(
            CertificateException.class,
            rejection ->
                assertThat(CertificateValidator.describeRejection(rejection, now))
                    .contains("it was revoked at"));
  }

  @Test
  void rejectsOnlyCertificatesOnTheCrl() throws Exception {
    X509CRL list = authority.revoke(null, stolen.chain(), now);
    for (Path file :
        List.of(
            file("list.pem", list),
            Files.write(directory.resolve("list.der"), list.getEncoded()))) {
      var revocations = Revocations.load(List.of(file));
      assertRevoked(List.of(root), revocations, stolen.chain());
      validate(List.of(root), revocations, good.chain());
    }
  }

  @Test
  void expiredCrlStillAppliesAndRejectsNoOtherCertificate() throws Exception {
    X509CRL list =
        authority
            .issuingFor(Duration.ofDays(1))
            .revoke(null, stolen.chain(), now.minus(Duration.ofDays(9)));
    var revocations = Revocations.load(List.of(file("list.pem", list)));
    assertThat(revocations.lists().getFirst().isExpired(now)).isTrue();
    assertRevoked(List.of(root), revocations, stolen.chain());
    validate(List.of(root), revocations, good.chain());
  }

  @Test
  void newCrlKeepsEntriesOfThePreviousOne() throws Exception {
    X509CRL first = authority.revoke(null, stolen.chain(), now);
    X509CRL second = authority.revoke(first, good.chain(), now);
    var revocations = Revocations.load(List.of(file("list.pem", second)));
    assertRevoked(List.of(root), revocations, stolen.chain());
    assertRevoked(List.of(root), revocations, good.chain());
    assertThatThrownBy(() -> CertificateAuthority.create(now).revoke(null, good.chain(), now))
        .hasMessageContaining("was not signed by the CA");
  }

  /// An empty one counts too, because it would lift the revocations of the list that it replaces.
  @Test
  void crlNotSignedByItsIssuerIsRejected() throws Exception {
    CertificateAuthority impostor = CertificateAuthority.create(now); // with the same subject name
    Path authorities = authorityFile(List.of(root));
    Path filled = file("filled.pem", impostor.revoke(null, impostor.issueClient(now).chain(), now));
    Path empty = file("empty.pem", impostor.revoke(null, List.of(), now));

    for (Path list : List.of(filled, empty)) {
      assertThatThrownBy(() -> Revocations.load(List.of(list)).authorities(authorities))
          .hasMessageContaining(list + " is not signed by its stated issuer");
    }
  }

  /// An empty list of CAs would make the node accept every peer.
  @Test
  void caFileWhoseCasAreAllRevokedIsRejected() throws Exception {
    var revocations =
        Revocations.load(List.of(file("list.pem", authority.revoke(null, List.of(root), now))));

    assertThatThrownBy(() -> revocations.authorities(authorityFile(List.of(root))))
        .hasMessageEndingWith("are revoked");
  }

  @Test
  void deltaCrlIsRejected() throws Exception {
    var builder = new JcaX509v2CRLBuilder(root, Date.from(now));
    builder.addExtension(Extension.deltaCRLIndicator, true, new CRLNumber(BigInteger.ONE));
    var signer =
        new JcaContentSignerBuilder("SHA384withECDSA").build(authority.credentials().key());
    Path delta = Files.write(directory.resolve("delta.der"), builder.build(signer).getEncoded());

    assertThatThrownBy(() -> Revocations.load(List.of(delta)))
        .hasMessageContaining("is a delta CRL");
  }

  @Test
  void certificateOutsideItsValidityIsRejectedWithAndWithoutACrl() throws Exception {
    Duration week = Duration.ofDays(7);
    CertificateAuthority daily = authority.issuingFor(Duration.ofDays(1));
    Map<String, Credentials> cases =
        Map.of(
            "it has expired", daily.issueClient(now.minus(week)),
            "it is not valid yet", daily.issueClient(now.plus(week)));
    Path list = file("list.pem", authority.revoke(null, stolen.chain(), now));

    for (Revocations revocations : List.of(Revocations.NONE, Revocations.load(List.of(list)))) {
      cases.forEach((reason, client) ->
          assertThatThrownBy(() -> validate(List.of(root), revocations, client.chain()))
              .isInstanceOfSatisfying(
                  CertificateException.class,
                  rejection ->
                      assertThat(CertificateValidator.describeRejection(rejection, now))
                          .startsWith(reason)));
    }
  }

  @Test
  void intermediateCaHasItsOwnCrlAndCanBeRevoked() throws Exception {
    CertificateAuthority intermediate = intermediate();
    X509Certificate intermediateCertificate = intermediate.credentials().certificate();
    List<X509Certificate> chain =
        List.of(intermediate.issueClient(now).certificate(), intermediateCertificate);
    validate(
        List.of(root),
        Revocations.load(List.of(file("list.pem", authority.revoke(null, stolen.chain(), now)))),
        chain);

    var leafRevoked =
        Revocations.load(
            List.of(file("list.pem", intermediate.revoke(null, chain.subList(0, 1), now))));
    assertRevoked(List.of(root), leafRevoked, chain);
    assertRevoked(List.of(root, intermediateCertificate), leafRevoked, chain);

    var intermediateRevoked =
        Revocations.load(
            List.of(
                file("list.pem", authority.revoke(null, List.of(intermediateCertificate), now))));
    assertRevoked(List.of(root), intermediateRevoked, chain);
    assertThat(
            intermediateRevoked.authorities(authorityFile(List.of(intermediateCertificate, root))))
        .containsExactly(root);
  }

  /// Creates an intermediate CA that the root CA has signed.
  private CertificateAuthority intermediate() throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    var builder =
        new JcaX509v3CertificateBuilder(
            root,
            BigInteger.TWO,
            Date.from(now),
            Date.from(now.plus(Duration.ofDays(1))),
            new X500Principal("CN=between"),
            keys.getPublic());
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    X509Certificate certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                builder.build(
                    new JcaContentSignerBuilder("SHA384withECDSA")
                        .build(authority.credentials().key())));
    new Credentials(keys.getPrivate(), List.of(certificate))
        .save(directory.resolve("b.pem"), directory.resolve("b.key"), Existing.FAIL);
    return CertificateAuthority.load(directory.resolve("b.pem"), directory.resolve("b.key"));
  }

  private Path authorityFile(List<X509Certificate> authorities) throws Exception {
    Path file = directory.resolve("ca.pem");
    CertificateFiles.writeCertificates(file, authorities, Existing.REPLACE);
    return file;
  }
}
