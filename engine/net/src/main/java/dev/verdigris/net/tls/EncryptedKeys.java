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

/// Opens private keys that a password protects.
final class EncryptedKeys {
  private EncryptedKeys() {}

  /// PKCS #8, `ENCRYPTED PRIVATE KEY`. The JDK has but some of the ways in which OpenSSL
  /// encrypts them.
  ///
  /// @throws IOException if the password is wrong
  static PrivateKeyInfo open(PKCS8EncryptedPrivateKeyInfo key, String password) throws IOException {
    try {
      return key.decryptPrivateKeyInfo(
          new JcePKCSPBEInputDecryptorProviderBuilder()
              .setProvider(new BouncyCastleProvider())
              .build(password.toCharArray()));
    } catch (PKCSException wrong) {
      throw new IOException(wrong);
    }
  }

  /// As OpenSSL wrote them before 1.0: `Proc-Type: 4,ENCRYPTED`.
  ///
  /// @throws IOException if the password is wrong
  static PrivateKeyInfo open(PEMEncryptedKeyPair key, String password) throws IOException {
    // It takes the low byte of each character, and OpenSSL took the bytes that were typed.
    var bytes = new String(password.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    return key.decryptKeyPair(new BcPEMDecryptorProvider(bytes.toCharArray())).getPrivateKeyInfo();
  }
}
