package dev.verdigris.bench.postgres;

import dev.verdigris.bench.harness.TempDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A PostgreSQL server in a temporary directory, with `synchronous_commit` off. Like a Verdigris
/// node with default settings, it does not wait for `fsync` and can lose its latest transactions on
/// a power failure.
public final class RealPostgres implements Server {
  private static final String USER = "bench";

  private final PostgresBinaries programs;
  private final TempDirectory tempDirectory;
  private final Path data;
  private final int port;
  private final List<String> asUser;

  private RealPostgres(
      PostgresBinaries programs, TempDirectory tempDirectory, int port, List<String> asUser) {
    this.programs = programs;
    this.tempDirectory = tempDirectory;
    this.data = tempDirectory.directory().resolve("data");
    this.port = port;
    this.asUser = asUser;
  }

  static RealPostgres start(PostgresBinaries programs) throws IOException, InterruptedException {
    TempDirectory tempDirectory = TempDirectory.create();
    Path directory = tempDirectory.directory();
    var server = new RealPostgres(programs, tempDirectory, Server.freePort(), asUser(directory));
    server.run(
        "initdb",
        "-D",
        server.data.toString(),
        "-A",
        "trust",
        "-U",
        USER,
        "-E",
        "UTF8",
        "--no-locale",
        "--no-sync");
    server.run(
        "pg_ctl",
        "-D",
        server.data.toString(),
        "-w",
        "-l",
        directory.resolve("log").toString(),
        "-o",
        "-p "
            + server.port
            + " -k "
            + directory
            + " -c listen_addresses="
            + HOST
            + " -c synchronous_commit=off",
        "start");
    return server;
  }

  /// Prepares to run PostgreSQL as an unprivileged user if necessary, because it does not run as
  /// root.
  ///
  /// @param directory the directory to transfer to that user
  /// @return the command prefix that switches to that user
  public static List<String> asUser(Path directory) throws IOException {
    if (!"root".equals(System.getProperty("user.name"))) {
      return List.of();
    }
    String other = "nobody";
    Files.setOwner(
        directory,
        directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(other));
    return List.of("setpriv", "--reuid=" + other, "--clear-groups", "--");
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    programs.run(asUser, program, arguments);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String database() {
    return "postgres";
  }

  /// Returns the product name and version.
  String name() throws IOException, InterruptedException {
    return programs
        .run("postgres", "--version")
        .strip()
        .replace("postgres (PostgreSQL)", "PostgreSQL");
  }

  @Override
  public void close() throws IOException {
    try {
      run("pg_ctl", "-D", data.toString(), "-m", "immediate", "-w", "stop");
      tempDirectory.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("PostgreSQL may still run in " + data, e);
    }
  }
}
