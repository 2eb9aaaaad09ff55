package dev.verdigris.templates;

import dev.verdigris.net.FailureReason;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a template's check or command. It inherits this process's standard output and has no input.
final class Command {
  /// Environment variables that pass the template and output paths to the command.
  static final String SOURCE_VARIABLE = "VERDIGRIS_TEMPLATE";

  static final String TARGET_VARIABLE = "VERDIGRIS_TARGET";

  /// How long a command may take to finish when its template stops, and to exit after it was asked
  /// to terminate.
  static final Duration GRACE = Duration.ofSeconds(5);

  private static final Duration OUTPUT_POLL_INTERVAL = Duration.ofMillis(100);
  private static final int SCRIPT_BYTES_MAX = 1 << 20;

  private Command() {}

  /// @param template supplies the paths for the environment variables; null in a run for several files
  /// @throws InterruptedException only after the command has ended, so that it never overlaps with
  ///     the next one
  static CommandEnd run(List<String> words, @Nullable Template template, Duration timeout)
      throws InterruptedException {
    try (var errors = ErrorOutput.create()) {
      var builder =
          new ProcessBuilder(words)
              .inheritIO()
              .redirectInput(new File("/dev/null"))
              .redirectError(errors.redirect());
      if (template != null) {
        builder.environment().put(SOURCE_VARIABLE, template.source().toString());
        builder.environment().put(TARGET_VARIABLE, template.target().toString());
      }
      Process process = builder.start();
      return awaitExit(process, timeout, errors)
          ? new CommandEnd.Exited(process.exitValue(), errors.forward())
          : new CommandEnd.TimedOut(timeout, errors.forward());
    } catch (IOException failure) {
      return new CommandEnd.NotStarted(FailureReason.of(failure));
    }
  }

  /// Returns false if the process had to be terminated.
  private static boolean awaitExit(Process process, Duration timeout, ErrorOutput errors)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!process.waitFor(OUTPUT_POLL_INTERVAL)) {
        if (System.nanoTime() - deadline >= 0) {
          terminate(process);
          return false;
        }
        errors.limit();
      }
      return true;
    } catch (InterruptedException interrupt) {
      if (!process.waitFor(GRACE)) {
        terminate(process);
      }
      throw interrupt;
    }
  }

  /// Terminates the process and all its descendants.
  private static void terminate(Process process) throws InterruptedException {
    var all = Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroy);
    if (!process.waitFor(GRACE) || all.stream().anyMatch(ProcessHandle::isAlive)) {
      all.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /// Returns whether the words, or a script that they specify, mention the variables with the paths.
  /// One run of such a command cannot serve several files.
  static boolean usesPaths(List<String> words) {
    String program = words.getFirst();
    Stream<String> installed =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
            .map(directory -> directory + File.separator + program);
    // An argument of `sh -c` may itself specify a script.
    Stream<String> arguments =
        words.stream().flatMap(word -> Stream.of(word.split("[\\s;&|'\"]+", -1)));
    return words.stream().anyMatch(Command::mentionsPaths)
        || Stream.concat(installed, Stream.concat(words.stream(), arguments))
            .distinct()
            .map(Command::readScript)
            .anyMatch(Command::mentionsPaths);
  }

  private static boolean mentionsPaths(String text) {
    return text.contains(SOURCE_VARIABLE) || text.contains(TARGET_VARIABLE);
  }

  /// Returns the beginning of the file, or an empty string if `name` is not a readable file.
  private static String readScript(String name) {
    try {
      Path file = Path.of(name);
      if (!Files.isRegularFile(file)) {
        return "";
      }
      try (var in = Files.newInputStream(file)) {
        return new String(in.readNBytes(SCRIPT_BYTES_MAX), StandardCharsets.ISO_8859_1);
      }
    } catch (IOException | InvalidPathException _) {
      return "";
    }
  }
}
