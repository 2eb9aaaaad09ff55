package dev.verdigris.net.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/// Decrypts password-protected private keys.
final class EncryptedKeys {
  private EncryptedKeys() {}

  /// Decrypts a PKCS #8 `ENCRYPTED PRIVATE KEY`. The JDK supports only some of the ciphers that
  /// OpenSSL uses for these.
  ///
  /// @throws IOException if the password is wrong
  static PrivateKeyInfo decrypt(PKCS8EncryptedPrivateKeyInfo key, String password)
      throws IOException {
    try {
      return key.decryptPrivateKeyInfo(
          new JcePKCSPBEInputDecryptorProviderBuilder()
              .setProvider(new BouncyCastleProvider())
              .build(password.toCharArray()));
    } catch (PKCSException wrong) {
      throw new IOException(wrong);
    }
  }

  /// Decrypts the format of OpenSSL before 1.0: `Proc-Type: 4,ENCRYPTED`.
  ///
  /// @throws IOException if the password is wrong
  static PrivateKeyInfo decrypt(PEMEncryptedKeyPair key, String password) throws IOException {
    // Bouncy Castle uses the low byte of each character, while OpenSSL used the typed bytes.
    var bytes = new String(password.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    return key.decryptKeyPair(new BcPEMDecryptorProvider(bytes.toCharArray())).getPrivateKeyInfo();
  }
}
