package dev.verdigris.cli.nodes;

import java.nio.file.Path;

/// The paths of a node's files, which are all in one directory.
public record NodeFiles(Path folder) {
  public Path config() {
    return folder.resolve("verdigris.toml");
  }

  public Path log() {
    return folder.resolve("agent.log");
  }

  /// The name is short because a socket path is limited to about 100 bytes.
  public Path adminSocket() {
    return folder.resolve("admin.sock");
  }

  public Path database() {
    return folder.resolve("verdigris.db");
  }

  Path serverCertificate() {
    return folder.resolve("server_cert.pem");
  }

  Path serverKey() {
    return folder.resolve("server_key.pem");
  }

  Path clientCertificate() {
    return folder.resolve("client_cert.pem");
  }

  Path clientKey() {
    return folder.resolve("client_key.pem");
  }
}
