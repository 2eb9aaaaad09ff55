package dev.verdigris.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateFiles.Existing;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Certificates and keys as people have them.
class SavedFilesTest {
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);
  private final Credentials own =
      authority.issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now);
  @TempDir private Path folder;
  private Path certificate = Path.of("");
  private Path key = Path.of("");

  @BeforeEach
  void save() throws Exception {
    certificate = folder.resolve("cert.pem");
    key = folder.resolve("key.pem");
    own.save(certificate, key, Existing.REFUSE);
  }

  private void rewrite(Charset charset, UnaryOperator<String> change) throws Exception {
    for (Path file : List.of(certificate, key)) {
      Files.write(file, change.apply(Files.readString(file)).getBytes(charset));
    }
  }

  @Test
  void filesOfOtherEditorsAndSystemsAreReadAsCleanOnes() throws Exception {
    rewrite(
        StandardCharsets.US_ASCII,
        pem ->
            "Bag Attributes\r\n    friendlyName: n\r\n\r\n" + pem.replace("\n", "\r\n") + "\r\n");
    assertThat(Credentials.load(certificate, key)).isEqualTo(own);
    rewrite(StandardCharsets.UTF_8, pem -> "\ufeff" + pem.replace("-----BEGIN", "  -----BEGIN"));
    assertThat(Credentials.load(certificate, key)).isEqualTo(own);
    rewrite(StandardCharsets.UTF_16, pem -> pem.replace("\ufeff", "").strip());
    assertThat(Credentials.load(certificate, key)).isEqualTo(own);
  }

  @Test
  void derIsKnownByItsContentAndNotByItsName() throws Exception {
    Files.write(certificate, own.certificate().getEncoded());
    Files.write(key, own.key().getEncoded());
    assertThat(Credentials.load(certificate, key)).isEqualTo(own);
  }

  @Test
  void theOwnCertificateMayStandAnywhereInTheChain() throws Exception {
    var root = authority.credentials().certificate();
    CertificateFiles.writeCertificates(
        certificate, List.of(root, own.certificate()), Existing.REPLACE);
    assertThat(Credentials.load(certificate, key).chain()).containsExactly(own.certificate(), root);
  }

  @Test
  void aKeyInTheOlderFormOfRsaIsRead() throws Exception {
    PrivateKey made = KnownRsaKey.pair().getPrivate();
    var text = new StringWriter();
    try (var writer = new JcaPEMWriter(text)) {
      writer.writeObject(made);
    }
    assertThat(text.toString()).startsWith("-----BEGIN RSA PRIVATE KEY");
    Files.writeString(key, text.toString());
    assertThat(CertificateFiles.readKey(key, null)).isEqualTo(made);
  }

  @Test
  void anAuthorityMadeElsewhereIssuesWithItsOwnKindOfKey() throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    var name = new X500Name("CN=elsewhere");
    var builder =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.TWO,
            Date.from(now),
            Date.from(now.plus(Duration.ofDays(1))),
            name,
            keys.getPublic());
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    X509Certificate root =
        new JcaX509CertificateConverter()
            .getCertificate(
                builder.build(new JcaContentSignerBuilder("Ed25519").build(keys.getPrivate())));
    new Credentials(keys.getPrivate(), List.of(root)).save(certificate, key, Existing.REPLACE);

    var issued = CertificateAuthority.load(certificate, key).issueClient(now);

    issued.certificate().verify(root.getPublicKey());
  }

  @Test
  void whatIsInAFileInsteadIsSaid() throws Exception {
    assertThatThrownBy(() -> Credentials.load(key, certificate))
        .hasMessageContaining("no certificate in " + key + ", which holds PRIVATE KEY");
    assertThatThrownBy(() -> Credentials.load(certificate, certificate))
        .hasMessageContaining("no private key in")
        .hasMessageContaining("CERTIFICATE");
    String pem = Files.readString(key);
    Files.writeString(key, pem.replace("PRIVATE", "ENCRYPTED PRIVATE"));
    assertThatThrownBy(() -> Credentials.load(certificate, key))
        .hasMessageContaining("private key");
    Files.writeString(key, pem.substring(0, pem.length() / 2));
    assertThatThrownBy(() -> Credentials.load(certificate, key))
        .hasMessageContaining("nothing in PEM or DER");
  }

  @Test
  void aKeyOfAKindThatNodesDoNotSpeakIsRefusedWithThoseThatWork() throws Exception {
    var goldilocks = KeyPairGenerator.getInstance("Ed448").generateKeyPair();
    assertThatThrownBy(() -> KeyKind.check(goldilocks.getPublic(), certificate))
        .hasMessageContaining("Ed448")
        .hasMessageContaining("P-384")
        .hasMessageContaining("Ed25519")
        .hasMessageContaining("RSA");
  }

  @Test
  void whatPeersWillHaveAgainstOurCertificatesIsKnownBeforeTheyRefuseThem() {
    InetAddress dialled = InetAddress.getLoopbackAddress();
    List<X509Certificate> trusted = authority.credentials().chain();
    var client = authority.issueClient(now);
    assertThat(CertificateValidator.ofPeers(new TlsIdentity(own, trusted, client), dialled))
        .isEmpty();

    assertThat(
            CertificateValidator.ofPeers(
                new TlsIdentity(own, trusted, own), InetAddress.ofLiteral("192.0.2.1")))
        .satisfiesExactly(
            address ->
                assertThat(address)
                    .contains("cert_file")
                    .contains("peers dial 192.0.2.1")
                    .contains("only 127.0.0.1"),
            use -> assertThat(use).startsWith("gossip.tls.client.cert_file"));
    var others = CertificateAuthority.create(now).credentials().chain();
    assertThat(CertificateValidator.ofPeers(new TlsIdentity(own, others, null), dialled))
        .singleElement()
        .asString()
        .contains("cert_file")
        .contains("no authority in gossip.tls.ca_file has signed it");
    var expired =
        authority.issueServer(List.of(dialled), List.of(), now.minus(Duration.ofDays(400)));
    assertThat(CertificateValidator.ofPeers(new TlsIdentity(expired, trusted, null), dialled))
        .isEmpty();
  }
}
