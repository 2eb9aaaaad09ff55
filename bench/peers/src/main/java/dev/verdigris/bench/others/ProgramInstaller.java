package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.NotInstalledException;
import dev.verdigris.bench.harness.ProductSandbox;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// Locates executables and installs missing ones.
final class ProgramInstaller {
  private ProgramInstaller() {}

  static Optional<Path> onPath(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Builds an executable with Go.
  ///
  /// @param module a module whose root package is a command, such as `example.org/server/v2`
  /// @param version the module version, including the `v` prefix
  /// @return the executable, or empty if Go is not installed
  /// @throws NotInstalledException if the build fails
  static Optional<Path> byGo(ProductSandbox sandbox, String program, String module, String version)
      throws IOException, InterruptedException, NotInstalledException {
    Path directory = sandbox.programs().resolve(program + "-" + version);
    Path built = directory.resolve(program);
    if (Files.isExecutable(built)) {
      return Optional.of(built);
    }
    Optional<Path> go = onPath("go");
    if (go.isEmpty()) {
      return Optional.empty();
    }
    sandbox.reportProgress(
        "building " + program + " " + version + " (first run only; takes several minutes)");
    Files.createDirectories(directory);
    // `go install` rejects modules with `replace` directives, such as etcd's.
    Files.writeString(directory.resolve("go.mod"), "module " + program + "\n");
    try {
      go(sandbox, directory, go.get(), "get", module + "@" + version);
      go(sandbox, directory, go.get(), "build", "-o", program, module);
    } catch (IOException failure) {
      throw new NotInstalledException(
          "the Go build failed; install "
              + program
              + " yourself and add it"
              + " to PATH. "
              + failure.getMessage());
    }
    return Optional.of(built);
  }

  private static void go(ProductSandbox sandbox, Path directory, Path go, String... arguments)
      throws IOException, InterruptedException {
    var command = new ProcessBuilder(go.toString()).directory(directory.toFile());
    command.command().addAll(Arrays.asList(arguments));
    sandbox.run(command);
  }

  /// Installs a conda-forge package with `micromamba`.
  ///
  /// @return the directory of its executables, or empty if `micromamba` is not installed
  /// @throws NotInstalledException if the installation fails
  static Optional<Path> byConda(ProductSandbox sandbox, String name)
      throws IOException, InterruptedException, NotInstalledException {
    Path directory = sandbox.programs().resolve("conda-" + name);
    Path programs = directory.resolve("bin");
    if (Files.isDirectory(programs)) {
      return Optional.of(programs);
    }
    Optional<Path> micromamba = onPath("micromamba");
    if (micromamba.isEmpty()) {
      return Optional.empty();
    }
    sandbox.reportProgress("installing " + name + " from conda-forge (once)");
    try {
      sandbox.run(
          new ProcessBuilder(
              micromamba.get().toString(),
              "create",
              "-y",
              "-p",
              directory.toString(),
              "-c",
              "conda-forge",
              name));
    } catch (IOException failure) {
      throw new NotInstalledException(
          "installation from conda-forge failed; install "
              + name
              + " yourself and"
              + " add it to PATH. "
              + failure.getMessage());
    }
    return Optional.of(programs);
  }
}
