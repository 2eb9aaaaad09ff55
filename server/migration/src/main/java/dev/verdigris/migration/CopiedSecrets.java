package dev.verdigris.migration;

import dev.verdigris.config.Config;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TrustStores;
import dev.verdigris.pki.PkiConfig;
import dev.verdigris.pki.PkiFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.List;
import java.util.Objects;

/// The copies of Consul's tokens, keys and certificates, in a directory that only the node's user can read.
record CopiedSecrets(Path directory) {
  /// The prefix of the files with which the node connects to the agent.
  static final String CLIENT = "consul-";

  /// The prefix of the files with which it serves the agent's HTTPS port.
  static final String HTTPS = "consul-https-";

  static CopiedSecrets of(Config config) {
    PkiFiles pki = config.get(PkiConfig.class).files();
    return new CopiedSecrets(
        pki == null
            ? Objects.requireNonNull(config.db().path().toAbsolutePath().getParent())
            : pki.directory());
  }

  Path store(String name, String text) throws IOException, TlsException {
    return store(name, text.getBytes(StandardCharsets.UTF_8));
  }

  private Path store(String name, byte[] content) throws IOException, TlsException {
    CertificateFiles.writeSecret(directory.resolve(name), content);
    return giveToNode(directory.resolve(name));
  }

  KeyFiles copyKeyPair(String prefix, KeyFiles source) throws IOException, TlsException {
    return new KeyFiles(
        store(prefix + "certificate", Files.readAllBytes(source.certificate())),
        store(prefix + "key", Files.readAllBytes(source.key())));
  }

  /// @param source a file or a directory
  Path copyAuthorities(String prefix, Path source) throws IOException, TlsException {
    Path file = directory.resolve(prefix + "ca");
    CertificateFiles.writeCertificates(
        file, TrustStores.read(source), CertificateFiles.Existing.REPLACE);
    return giveToNode(file);
  }

  private Path giveToNode(Path file) throws IOException {
    if ("root".equals(System.getProperty("user.name"))) {
      Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
          .setOwner(Files.getOwner(directory));
    }
    return file;
  }

  void delete(String prefix) throws IOException {
    for (String name : List.of("token", "basic-auth", "ca", "certificate", "key")) {
      Files.deleteIfExists(directory.resolve(prefix + name));
    }
  }
}
