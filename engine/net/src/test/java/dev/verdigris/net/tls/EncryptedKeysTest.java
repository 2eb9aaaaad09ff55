package dev.verdigris.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests one key in each encrypted form that `openssl pkcs8 -topk8` and `openssl ec` of OpenSSL 3.0
/// write.
class EncryptedKeysTest {
  private static final String PASSWORD = "p\u00e455 w\u00f6rd";

  private static Path file(String name) {
    return Path.of("src/test/resources/encrypted-keys", name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "plain.pem",
        "pkcs8-aes256.pem",
        "pkcs8-aes256.der",
        "pkcs8-des3.pem",
        "pkcs8-scrypt.pem",
        "pkcs8-v1.pem",
        "old-aes256.pem",
        "old-des3.pem"
      })
  void decryptsEverySupportedFormat(String name) throws Exception {
    assertThat(secret(file(name), PASSWORD)).isEqualTo(secret(file("plain.pem"), null));
  }

  /// Returns only the private scalar, because some files also contain the public key.
  private static BigInteger secret(Path file, @Nullable String password) throws TlsException {
    return ((ECPrivateKey) CertificateFiles.readKey(file, password)).getS();
  }

  @ParameterizedTest
  @ValueSource(strings = {"pkcs8-aes256.pem", "pkcs8-aes256.der", "old-aes256.pem"})
  void distinguishesWrongPasswordFromMissingOne(String name) throws Exception {
    assertThatThrownBy(() -> CertificateFiles.readKey(file(name), "other"))
        .hasMessageContaining("the password is wrong for the private key in " + file(name))
        .hasNoCause();
    assertThatThrownBy(() -> CertificateFiles.readKey(file(name), null))
        .hasMessageContaining("is encrypted")
        .hasMessageContaining("key_password-file");
    assertThat(CertificateFiles.isKeyEncrypted(file(name))).isTrue();
  }

  @Test
  void thePasswordIsNotPrinted() {
    assertThat(new KeyFiles(file("a"), file("b"), PASSWORD).toString())
        .contains("a", "b")
        .doesNotContain(PASSWORD);
    assertThat(
            new TlsFiles(new KeyFiles(file("a"), file("b"), PASSWORD), null, List.of(), true, null)
                .toString())
        .doesNotContain(PASSWORD);
  }
}
