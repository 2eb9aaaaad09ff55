package dev.verdigris.bench.postgres;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The programs of a PostgreSQL that is installed here.
public record Programs(Path folder) {
  /// Where Debian has them, one folder for each version.
  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  /// @throws IllegalStateException if there are none
  public static Programs find() {
    Stream<Path> path = Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of);
    return Stream.concat(path, versions())
        .filter(
            folder ->
                Files.isExecutable(folder.resolve("initdb"))
                    && Files.isExecutable(folder.resolve("pgbench")))
        .findFirst()
        .map(Programs::new)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "initdb and pgbench are needed, from a PostgreSQL of any version: install"
                        + " it (apt install postgresql), or add its bin folder to PATH"));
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

  /// Runs one of them to its end.
  ///
  /// @return what it printed
  String run(String program, String... arguments) throws IOException, InterruptedException {
    return run(List.of(), program, arguments);
  }

  /// As the other.
  ///
  /// @param before the beginning of the command line, as to become another user
  public String run(List<String> before, String program, String... arguments)
      throws IOException, InterruptedException {
    var command = new ArrayList<>(before);
    command.add(folder.resolve(program).toString());
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + " failed:\n" + printed);
    }
    return printed;
  }
}
