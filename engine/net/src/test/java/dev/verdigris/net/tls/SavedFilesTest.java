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

/// Tests certificate and key files in the forms that editors and other tools save them.
class SavedFilesTest {
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);
  private final Credentials credentials =
      authority.issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now);
  @TempDir private Path directory;
  private Path certificate = Path.of("");
  private Path key = Path.of("");

  @BeforeEach
  void save() throws Exception {
    certificate = directory.resolve("cert.pem");
    key = directory.resolve("key.pem");
    credentials.save(certificate, key, Existing.FAIL);
  }

  private void rewrite(Charset charset, UnaryOperator<String> change) throws Exception {
    for (Path file : List.of(certificate, key)) {
      Files.write(file, change.apply(Files.readString(file)).getBytes(charset));
    }
  }

  @Test
  void toleratesLineEndingsEncodingsAndIndentation() throws Exception {
    rewrite(
        StandardCharsets.US_ASCII,
        pem ->
            "Bag Attributes\r\n    friendlyName: n\r\n\r\n" + pem.replace("\n", "\r\n") + "\r\n");
    assertThat(Credentials.load(certificate, key)).isEqualTo(credentials);
    rewrite(StandardCharsets.UTF_8, pem -> "\ufeff" + pem.replace("-----BEGIN", "  -----BEGIN"));
    assertThat(Credentials.load(certificate, key)).isEqualTo(credentials);
    rewrite(StandardCharsets.UTF_16, pem -> pem.replace("\ufeff", "").strip());
    assertThat(Credentials.load(certificate, key)).isEqualTo(credentials);
  }

  @Test
  void detectsDerByContent() throws Exception {
    Files.write(certificate, credentials.certificate().getEncoded());
    Files.write(key, credentials.key().getEncoded());
    assertThat(Credentials.load(certificate, key)).isEqualTo(credentials);
  }

  @Test
  void findsLeafCertificateAnywhereInTheChain() throws Exception {
    var root = authority.credentials().certificate();
    CertificateFiles.writeCertificates(
        certificate, List.of(root, credentials.certificate()), Existing.REPLACE);
    assertThat(Credentials.load(certificate, key).chain())
        .containsExactly(credentials.certificate(), root);
  }

  @Test
  void readsPkcs1RsaKey() throws Exception {
    PrivateKey original = KnownRsaKey.pair().getPrivate();
    var text = new StringWriter();
    try (var writer = new JcaPEMWriter(text)) {
      writer.writeObject(original);
    }
    assertThat(text.toString()).startsWith("-----BEGIN RSA PRIVATE KEY");
    Files.writeString(key, text.toString());
    assertThat(CertificateFiles.readKey(key, null)).isEqualTo(original);
  }

  @Test
  void externalCaSignsWithItsOwnKeyType() throws Exception {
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
  void errorDescribesWhatAWrongFileContains() throws Exception {
    assertThatThrownBy(() -> Credentials.load(key, certificate))
        .hasMessageContaining("no certificate in " + key + ", which contains PRIVATE KEY");
    assertThatThrownBy(() -> Credentials.load(certificate, certificate))
        .hasMessageContaining("no private key in")
        .hasMessageContaining("CERTIFICATE");
    String pem = Files.readString(key);
    Files.writeString(key, pem.replace("PRIVATE", "ENCRYPTED PRIVATE"));
    assertThatThrownBy(() -> Credentials.load(certificate, key))
        .hasMessageContaining("private key");
    Files.writeString(key, pem.substring(0, pem.length() / 2));
    assertThatThrownBy(() -> Credentials.load(certificate, key))
        .hasMessageContaining("no PEM or DER data");
  }

  @Test
  void rejectsUnsupportedKeyTypeAndListsSupportedOnes() throws Exception {
    var ed448 = KeyPairGenerator.getInstance("Ed448").generateKeyPair();
    assertThatThrownBy(() -> KeyTypes.check(ed448.getPublic(), certificate))
        .hasMessageContaining("Ed448")
        .hasMessageContaining("P-384")
        .hasMessageContaining("Ed25519")
        .hasMessageContaining("RSA");
  }

  @Test
  void findsProblemsThatWouldMakePeersRejectThisNode() {
    InetAddress advertised = InetAddress.getLoopbackAddress();
    List<X509Certificate> trusted = authority.credentials().chain();
    var client = authority.issueClient(now);
    assertThat(
            CertificateValidator.problemsWithOwnCertificates(
                new TlsIdentity(credentials, trusted, client), advertised))
        .isEmpty();

    assertThat(
            CertificateValidator.problemsWithOwnCertificates(
                new TlsIdentity(credentials, trusted, credentials),
                InetAddress.ofLiteral("192.0.2.1")))
        .satisfiesExactly(
            address ->
                assertThat(address)
                    .contains("cert_file")
                    .contains("peers connect to 192.0.2.1")
                    .contains("only 127.0.0.1"),
            use -> assertThat(use).startsWith("gossip.tls.client.cert_file"));
    var others = CertificateAuthority.create(now).credentials().chain();
    assertThat(
            CertificateValidator.problemsWithOwnCertificates(
                new TlsIdentity(credentials, others, null), advertised))
        .singleElement()
        .asString()
        .contains("cert_file")
        .contains("not signed by a CA in gossip.tls.ca_file");
    var expired =
        authority.issueServer(List.of(advertised), List.of(), now.minus(Duration.ofDays(400)));
    assertThat(
            CertificateValidator.problemsWithOwnCertificates(
                new TlsIdentity(expired, trusted, null), advertised))
        .isEmpty();
  }
}
