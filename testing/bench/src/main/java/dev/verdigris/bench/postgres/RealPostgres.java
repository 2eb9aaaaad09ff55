package dev.verdigris.bench.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A PostgreSQL in a folder of its own, which does not wait for the disk: as a node of ours does
/// with its default settings, it may lose the last transactions with the power, and only then.
public final class RealPostgres implements Server {
  private static final String USER = "bench";

  private final Programs programs;
  private final Scratch scratch;
  private final Path data;
  private final int port;
  private final List<String> asUser;

  private RealPostgres(Programs programs, Scratch scratch, int port, List<String> asUser) {
    this.programs = programs;
    this.scratch = scratch;
    this.data = scratch.folder().resolve("data");
    this.port = port;
    this.asUser = asUser;
  }

  static RealPostgres start(Programs programs) throws IOException, InterruptedException {
    Scratch scratch = Scratch.make();
    Path folder = scratch.folder();
    var server = new RealPostgres(programs, scratch, Server.freePort(), asUser(folder));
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
        folder.resolve("log").toString(),
        "-o",
        "-p "
            + server.port
            + " -k "
            + folder
            + " -c listen_addresses="
            + HOST
            + " -c synchronous_commit=off",
        "start");
    return server;
  }

  /// It refuses to run as root.
  ///
  /// @param folder given to who runs it instead
  /// @return the beginning of the command line that makes us that user
  public static List<String> asUser(Path folder) throws IOException {
    if (!"root".equals(System.getProperty("user.name"))) {
      return List.of();
    }
    String other = "nobody";
    Files.setOwner(
        folder,
        folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(other));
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

  @Override
  public String name() {
    try {
      return programs
          .run("postgres", "--version")
          .strip()
          .replace("postgres (PostgreSQL)", "PostgreSQL");
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      run("pg_ctl", "-D", data.toString(), "-m", "immediate", "-w", "stop");
      scratch.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("PostgreSQL may still run in " + data, e);
    }
  }
}
