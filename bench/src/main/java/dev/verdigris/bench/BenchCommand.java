package dev.verdigris.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A subcommand. It prints its progress to standard error, and its results to standard output.
@Command(mixinStandardHelpOptions = true)
abstract class BenchCommand implements Callable<Integer> {
  @Spec CommandSpec spec;

  final void progress(String line) {
    spec.commandLine().getErr().println(line);
    spec.commandLine().getErr().flush();
  }

  final void print(String text) {
    spec.commandLine().getOut().print(text);
    spec.commandLine().getOut().flush();
  }

  /// Prints one name per line, and returns the exit code.
  final int list(List<String> names) {
    names.forEach(name -> print(name + "\n"));
    return 0;
  }

  /// Reports a usage error unless `isValid`.
  final void require(boolean isValid, String message) {
    if (!isValid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  /// Returns the absolute path of a program, or reports a usage error.
  final Path executable(Path file) {
    require(
        Files.isRegularFile(file) && Files.isExecutable(file), "not an executable file: " + file);
    return file.toAbsolutePath();
  }

  /// Creates settings, and reports their `IllegalArgumentException` as a usage error.
  final <T> T validated(Supplier<T> settings) {
    try {
      return settings.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
