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
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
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
  @TempDir private Path folder;

  private Path file(String name, X509CRL list) throws Exception {
    Path file = folder.resolve(name);
    CertificateFiles.writeRevocations(file, list);
    return file;
  }

  private static void judge(
      List<X509Certificate> authorities, Revocations revocations, List<X509Certificate> chain)
      throws CertificateException {
    X509ExtendedTrustManager judge = CertificateValidator.judge(authorities, revocations);
    judge.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
  }

  private void assertRefused(
      List<X509Certificate> authorities, Revocations revocations, List<X509Certificate> chain) {
    assertThatThrownBy(() -> judge(authorities, revocations, chain))
        .isInstanceOfSatisfying(
            CertificateException.class,
            refused ->
                assertThat(CertificateValidator.words(refused, now)).contains("it was revoked at"));
  }

  @Test
  void whoIsOnAListIsRefusedAndWhoIsNotIsLetIn() throws Exception {
    X509CRL list = authority.revoke(null, stolen.chain(), now);
    for (Path file :
        List.of(
            file("list.pem", list), Files.write(folder.resolve("list.der"), list.getEncoded()))) {
      var revocations = Revocations.load(List.of(file));
      assertRefused(List.of(root), revocations, stolen.chain());
      judge(List.of(root), revocations, good.chain());
    }
  }

  @Test
  void aListThatIsLateStillCountsAndRefusesNobodyElse() throws Exception {
    X509CRL list =
        authority
            .issuingFor(Duration.ofDays(1))
            .revoke(null, stolen.chain(), now.minus(Duration.ofDays(9)));
    var revocations = Revocations.load(List.of(file("list.pem", list)));
    assertThat(revocations.lists().getFirst().isLate(now)).isTrue();
    assertRefused(List.of(root), revocations, stolen.chain());
    judge(List.of(root), revocations, good.chain());
  }

  @Test
  void aListGoesOnWithWhatAnotherHasRevoked() throws Exception {
    X509CRL first = authority.revoke(null, stolen.chain(), now);
    X509CRL second = authority.revoke(first, good.chain(), now);
    var revocations = Revocations.load(List.of(file("list.pem", second)));
    assertRefused(List.of(root), revocations, stolen.chain());
    assertRefused(List.of(root), revocations, good.chain());
    assertThatThrownBy(() -> CertificateAuthority.create(now).revoke(null, good.chain(), now))
        .hasMessageContaining("another authority");
  }

  @Test
  void aListThatItsAuthorityHasNotSignedIsNotTaken() throws Exception {
    CertificateAuthority impostor = CertificateAuthority.create(now); // of the same name
    Path list = file("list.pem", impostor.revoke(null, impostor.issueClient(now).chain(), now));
    assertThatThrownBy(
            () -> Revocations.load(List.of(list)).authorities(authorityFile(List.of(root))))
        .hasMessageContaining("is not signed by the authority that it names");
  }

  @Test
  void anAuthorityBetweenHasAListOfItsOwnAndCanBeRevokedItself() throws Exception {
    CertificateAuthority between = between();
    X509Certificate itself = between.credentials().certificate();
    List<X509Certificate> chain = List.of(between.issueClient(now).certificate(), itself);
    judge(
        List.of(root),
        Revocations.load(List.of(file("list.pem", authority.revoke(null, stolen.chain(), now)))),
        chain);

    var ofLeaf =
        Revocations.load(List.of(file("list.pem", between.revoke(null, chain.subList(0, 1), now))));
    assertRefused(List.of(root), ofLeaf, chain);
    assertRefused(List.of(root, itself), ofLeaf, chain);

    var ofBetween =
        Revocations.load(List.of(file("list.pem", authority.revoke(null, List.of(itself), now))));
    assertRefused(List.of(root), ofBetween, chain);
    assertThat(ofBetween.authorities(authorityFile(List.of(itself, root)))).containsExactly(root);
  }

  /// An authority whose certificate the other has signed.
  private CertificateAuthority between() throws Exception {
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
        .save(folder.resolve("b.pem"), folder.resolve("b.key"), Existing.REFUSE);
    return CertificateAuthority.load(folder.resolve("b.pem"), folder.resolve("b.key"));
  }

  private Path authorityFile(List<X509Certificate> authorities) throws Exception {
    Path file = folder.resolve("ca.pem");
    CertificateFiles.writeCertificates(file, authorities, Existing.REPLACE);
    return file;
  }
}
