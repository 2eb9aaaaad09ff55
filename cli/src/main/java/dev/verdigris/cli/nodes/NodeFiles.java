package dev.verdigris.cli.nodes;

import java.nio.file.Path;

/// The paths of a node's files, which are all in one directory.
public record NodeFiles(Path directory) {
  public Path config() {
    return directory.resolve("verdigris.toml");
  }

  public Path log() {
    return directory.resolve("agent.log");
  }

  /// The name is short because a socket path is limited to about 100 bytes.
  public Path adminSocket() {
    return directory.resolve("admin.sock");
  }

  public Path database() {
    return directory.resolve("verdigris.db");
  }

  Path serverCertificate() {
    return directory.resolve("server_cert.pem");
  }

  Path serverKey() {
    return directory.resolve("server_key.pem");
  }

  Path clientCertificate() {
    return directory.resolve("client_cert.pem");
  }

  Path clientKey() {
    return directory.resolve("client_key.pem");
  }
}
