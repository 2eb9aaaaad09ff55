package dev.verdigris.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustStoresTest {
  @TempDir private Path directory;

  @Test
  void hostStoreHasTheBundleAndTheDirectoriesDespiteOtherContent() throws Exception {
    Path bundle = directory.resolve("bundle");
    Path more = Files.createDirectory(directory.resolve("more"));
    X509Certificate bundled = write(bundle);
    X509Certificate single = write(more.resolve("single.pem"));
    X509Certificate elsewhere = write(directory.resolve("elsewhere.pem"));
    String damaged = "# Issuer\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    Files.writeString(bundle, (damaged + Files.readString(bundle)).replace("\n", "\r\n"));
    Files.writeString(more.resolve("README"), "no certificate");
    Files.createSymbolicLink(more.resolve("dangling.0"), directory.resolve("gone"));
    Files.createSymbolicLink(more.resolve("hash.0"), bundle);
    String missing = directory.resolve("gone").toString();

    assertThat(
            TrustStores.ofHost(Map.of("SSL_CERT_FILE", bundle.toString(), "SSL_CERT_DIR", missing)))
        .contains(bundled)
        .doesNotContain(single);
    assertThat(
            TrustStores.ofHost(
                Map.of("SSL_CERT_FILE", bundle.toString(), "SSL_CERT_DIR", missing + "::" + more)))
        .containsOnlyOnce(bundled, single)
        .doesNotContain(elsewhere);
  }

  private static X509Certificate write(Path file) throws TlsException {
    Credentials authority = CertificateAuthority.create(Instant.now()).credentials();
    CertificateFiles.writeCertificates(file, authority.chain(), CertificateFiles.Existing.FAIL);
    return authority.certificate();
  }
}
