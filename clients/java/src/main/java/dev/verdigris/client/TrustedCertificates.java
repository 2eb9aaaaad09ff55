package dev.verdigris.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Reads the certificates that a client trusts.
final class TrustedCertificates {
  private static final int FILE_BYTES_MAX = 4 << 20;

  private TrustedCertificates() {}

  /// Returns a context that trusts only the certificates in a PEM or DER file.
  ///
  /// @throws ClientException if the file cannot be read or contains no certificate
  static SSLContext read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (Certificate each :
          CertificateFactory.getInstance("X.509")
              .generateCertificates(withoutBom(in.readNBytes(FILE_BYTES_MAX)))) {
        store.setCertificateEntry("ca-" + store.size(), each);
      }
      if (store.size() == 0) {
        throw new CertificateException("it is empty");
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (NoSuchFileException missing) {
      throw new ClientException(0, "the CA file " + file + " does not exist");
    } catch (IOException failure) {
      throw new ClientException(0, "cannot read the CA file " + file + ": " + failure);
    } catch (GeneralSecurityException invalid) {
      throw new ClientException(
          0,
          "the CA file " + file + " must contain PEM or DER certificates: " + invalid.getMessage());
    }
  }

  /// Converts text with a byte order mark, as Windows tools write it, to plain ASCII.
  private static InputStream withoutBom(byte[] bytes) {
    int first = bytes.length == 0 ? 0 : bytes[0] & 0xff;
    if (first < 0xef) {
      return new ByteArrayInputStream(bytes);
    }
    String text =
        new String(bytes, first == 0xef ? StandardCharsets.UTF_8 : StandardCharsets.UTF_16);
    return new ByteArrayInputStream(text.replace("\uFEFF", "").getBytes(StandardCharsets.US_ASCII));
  }
}
