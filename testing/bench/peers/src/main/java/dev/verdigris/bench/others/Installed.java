package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.NotInstalled;
import dev.verdigris.bench.comparison.Site;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// Finds programs, and fetches those that are missing.
final class Installed {
  private Installed() {}

  static Optional<Path> onPath(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Has Go build a command.
  ///
  /// @param module such as `example.org/server/v2`, which is a command itself
  /// @param version with its `v`
  /// @return the program, once it is there; nothing without Go
  /// @throws NotInstalled if it cannot be built
  static Optional<Path> byGo(Site site, String program, String module, String version)
      throws IOException, InterruptedException, NotInstalled {
    Path folder = site.programs().resolve(program + "-" + version);
    Path built = folder.resolve(program);
    if (Files.isExecutable(built)) {
      return Optional.of(built);
    }
    Optional<Path> go = onPath("go");
    if (go.isEmpty()) {
      return Optional.empty();
    }
    site.say("building " + program + " " + version + " (once; some minutes)");
    Files.createDirectories(folder);
    // Not by `go install`, which refuses modules that replace others, as etcd's does.
    Files.writeString(folder.resolve("go.mod"), "module " + program + "\n");
    try {
      go(site, folder, go.get(), "get", module + "@" + version);
      go(site, folder, go.get(), "build", "-o", program, module);
    } catch (IOException failure) {
      throw new NotInstalled(
          "Go cannot build it; install "
              + program
              + " yourself and add it"
              + " to PATH. "
              + failure.getMessage());
    }
    return Optional.of(built);
  }

  private static void go(Site site, Path folder, Path go, String... arguments)
      throws IOException, InterruptedException {
    var command = new ProcessBuilder(go.toString()).directory(folder.toFile());
    command.command().addAll(Arrays.asList(arguments));
    site.run(command);
  }

  /// Has `micromamba` install a package of conda-forge.
  ///
  /// @return the folder of its programs, once they are there; nothing without `micromamba`
  /// @throws NotInstalled if it cannot be installed
  static Optional<Path> byConda(Site site, String name)
      throws IOException, InterruptedException, NotInstalled {
    Path folder = site.programs().resolve("conda-" + name);
    Path programs = folder.resolve("bin");
    if (Files.isDirectory(programs)) {
      return Optional.of(programs);
    }
    Optional<Path> micromamba = onPath("micromamba");
    if (micromamba.isEmpty()) {
      return Optional.empty();
    }
    site.say("installing " + name + " from conda-forge (once)");
    try {
      site.run(
          new ProcessBuilder(
              micromamba.get().toString(),
              "create",
              "-y",
              "-p",
              folder.toString(),
              "-c",
              "conda-forge",
              name));
    } catch (IOException failure) {
      throw new NotInstalled(
          "conda-forge does not give it; install "
              + name
              + " yourself and"
              + " add it to PATH. "
              + failure.getMessage());
    }
    return Optional.of(programs);
  }
}
