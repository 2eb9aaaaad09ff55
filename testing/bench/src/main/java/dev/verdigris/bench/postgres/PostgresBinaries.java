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
  /// Debian's installation root, with one directory per version.
  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  /// Locates an installation.
  ///
  /// @throws IllegalStateException if there is none
  public static PostgresBinaries find() {
    Stream<Path> path = Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of);
    return Stream.concat(path, versions())
        .filter(
            directory ->
                Files.isExecutable(directory.resolve("initdb"))
                    && Files.isExecutable(directory.resolve("pgbench")))
        .findFirst()
        .map(PostgresBinaries::new)
        .orElseThrow(
            () ->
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
