package dev.verdigris.net.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// Reads collections of trusted CAs.
public final class TrustStores {
  /// Where Debian and Alpine, Red Hat, SUSE and macOS keep their bundle. The first one found is used.
  private static final List<String> HOST_BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private static final List<String> HOST_DIRECTORIES =
      List.of("/etc/ssl/certs", "/etc/pki/tls/certs");
  private static final int BUNDLE_BYTES_MAX = 4 << 20;

  private TrustStores() {}

  /// Returns the certificates of a file, or of all files below a directory.
  ///
  /// @throws TlsException if there is none, or a file cannot be used
  public static List<X509Certificate> read(Path path) throws TlsException {
    if (!Files.isDirectory(path)) {
      return CertificateFiles.readCertificates(path);
    }
    var all = new ArrayList<X509Certificate>();
    try (Stream<Path> files = Files.walk(path.toRealPath())) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        all.addAll(CertificateFiles.readCertificates(file));
      }
    } catch (IOException | UncheckedIOException failure) {
      throw new TlsException(TlsException.Code.FILE, "cannot list " + path, failure);
    }
    if (all.isEmpty()) {
      throw new TlsException(TlsException.Code.FORMAT, "no certificate in " + path);
    }
    return all;
  }

  /// Returns the CAs of the operating system and those of the JVM. Unreadable entries are skipped,
  /// because the system's directories also have other files.
  ///
  /// @param environment its `SSL_CERT_FILE` and `SSL_CERT_DIR` replace the default locations
  public static List<X509Certificate> ofHost(Map<String, String> environment) {
    String file = environment.getOrDefault("SSL_CERT_FILE", "");
    String directories = environment.getOrDefault("SSL_CERT_DIR", "");
    var files = new LinkedHashSet<Path>();
    (file.isEmpty() ? HOST_BUNDLES : List.of(file))
        .stream().map(Path::of).filter(Files::isReadable).findFirst().ifPresent(files::add);
    for (String each :
        directories.isEmpty() ? HOST_DIRECTORIES : List.of(directories.split(":", -1))) {
      if (!each.isEmpty()) {
        files.addAll(filesIn(Path.of(each)));
      }
    }
    Stream<X509Certificate> system =
        files.stream()
            .flatMap(TrustStores::certificateBlocks)
            .distinct()
            .flatMap(TrustStores::parse);
    return Stream.concat(system, ofJvm()).distinct().toList();
  }

  private static List<Path> filesIn(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.filter(Files::isRegularFile).toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  /// Leaves out OpenSSL's `TRUSTED CERTIFICATE` blocks, which can also mark a CA as distrusted.
  private static Stream<PemText.Block> certificateBlocks(Path file) {
    try {
      return PemText.of(CertificateFiles.read(file, BUNDLE_BYTES_MAX)).blocks().stream()
          .filter(block -> block.type().equals("CERTIFICATE"));
    } catch (TlsException _) {
      return Stream.empty();
    }
  }

  private static Stream<X509Certificate> parse(PemText.Block block) {
    var encoded = new ByteArrayInputStream(block.text().getBytes(StandardCharsets.US_ASCII));
    try {
      return Stream.of(
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(encoded));
    } catch (CertificateException _) {
      return Stream.empty();
    }
  }

  /// Returns the CAs in the JVM's trust store, or none if it cannot be read.
  public static Stream<X509Certificate> ofJvm() {
    try {
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      return Stream.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
    } catch (GeneralSecurityException _) {
      return Stream.empty();
    }
  }
}
