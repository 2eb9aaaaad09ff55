package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.KnownRsaKey;
import dev.verdigris.net.tls.TlsIdentity;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyTypesTest {
  @ParameterizedTest
  @CsvSource({
    "RSA, 2048, SHA256withRSA", "EC, secp256r1, SHA256withECDSA",
    "EC, secp384r1, SHA384withECDSA", "EC, secp521r1, SHA512withECDSA",
    "Ed25519, Ed25519, Ed25519"
  })
  void nodesConnectWithEverySupportedKeyType(String algorithm, String kind, String signature)
      throws Exception {
    Credentials credentials = selfSigned(keys(algorithm, kind), signature);
    var identity = new TlsIdentity(credentials, credentials.chain(), credentials);
    var receiverEvents = new Recorder();
    try (var nodes = new Nodes()) {
      var receiver = nodes.start(identity, receiverEvents);
      nodes.start(identity, new Recorder()).sendUni(receiver.localAddress(), bytes("hello"));
      await().untilAsserted(() -> assertThat(receiverEvents.frames).containsExactly("hello"));
    }
  }

  private static KeyPair keys(String algorithm, String kind) throws Exception {
    if (algorithm.equals("RSA")) {
      return KnownRsaKey.pair();
    }
    var generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(
        algorithm.equals("EC") ? new ECGenParameterSpec(kind) : new NamedParameterSpec(kind));
    return generator.generateKeyPair();
  }

  private static Credentials selfSigned(KeyPair keys, String signature) throws Exception {
    var name = new X500Name("CN=test");
    Instant now = Instant.now();
    var builder =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.TWO,
            Date.from(now.minus(Duration.ofHours(1))),
            Date.from(now.plus(Duration.ofHours(1))),
            name,
            keys.getPublic());
    builder.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")));
    X509Certificate certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                builder.build(new JcaContentSignerBuilder(signature).build(keys.getPrivate())));
    return new Credentials(keys.getPrivate(), List.of(certificate));
  }
}
