package dev.verdigris.bench.postgres;

import dev.verdigris.bench.harness.Programs;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The executables of a local PostgreSQL installation.
public record PostgresBinaries(Path directory) {
  /// The superuser of new databases, which needs no password.
  public static final String USER = "bench";

  /// Debian's installation root, with one directory per version.
  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  /// Locates an installation.
  ///
  /// @throws IllegalStateException if there is none
  public static PostgresBinaries find() {
    Stream<Path> path = Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of);
    return Stream.concat(path, versions())
        .filter(directory ->
            Files.isExecutable(directory.resolve("initdb"))
                && Files.isExecutable(directory.resolve("pgbench")))
        .findFirst()
        .map(PostgresBinaries::new)
        .orElseThrow(() ->
            new IllegalStateException(
                "initdb and pgbench were not found; install any version of PostgreSQL (apt"
                    + " install postgresql) or add its bin directory to PATH"));
  }

  private static Stream<Path> versions() {
    if (!Files.isDirectory(DEBIAN)) {
      return Stream.of();
    }
    try (Stream<Path> versions = Files.list(DEBIAN)) {
      return versions
          .map(version -> version.resolve("bin"))
          .sorted(Comparator.reverseOrder())
          .toList()
          .stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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

  /// Creates the data directory of a new server.
  public void createDatabase(List<String> asUser, Path data)
      throws IOException, InterruptedException {
    run(
        asUser,
        "initdb",
        "--pgdata=" + data,
        "--auth=trust",
        "--username=" + USER,
        "--encoding=UTF8",
        "--no-locale",
        "--no-sync");
  }

  /// Returns the command that runs a server on the loopback interface, with `synchronous_commit`
  /// off. Like a Verdigris node with default settings, it does not wait for `fsync` and can lose
  /// its latest transactions on a power failure.
  ///
  /// @param settings further parameters, each as `--name=value`
  public List<String> serverCommand(List<String> asUser, Path data, int port, String... settings) {
    var command = new ArrayList<>(asUser);
    command.addAll(
        List.of(
            directory.resolve("postgres").toString(),
            "-D" + data,
            "--port=" + port,
            "--listen_addresses=" + Server.HOST,
            "--unix_socket_directories=",
            "--synchronous_commit=off"));
    command.addAll(List.of(settings));
    return command;
  }

  /// Runs one of the executables to completion.
  ///
  /// @return its output
  String run(String program, String... arguments) throws IOException, InterruptedException {
    return run(List.of(), program, arguments);
  }

  /// Runs one of the executables to completion and returns its output.
  ///
  /// @param commandPrefix a command prefix, for example to switch users
  public String run(List<String> commandPrefix, String program, String... arguments)
      throws IOException, InterruptedException {
    var command = new ArrayList<>(commandPrefix);
    command.add(directory.resolve(program).toString());
    command.addAll(List.of(arguments));
    return Programs.output(new ProcessBuilder(command).redirectErrorStream(true).start(), command);
  }
}
