package dev.verdigris.templates;

import dev.verdigris.net.FailureReason;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Runs a template's command. The command inherits this process's output streams and has no input.
final class Command {
  /// Environment variables that pass the template and output paths to the command.
  static final String SOURCE_VARIABLE = "VERDIGRIS_TEMPLATE";

  static final String TARGET_VARIABLE = "VERDIGRIS_TARGET";

  /// How long a command may take to exit after it was asked to terminate.
  private static final long GRACE_SECONDS = 5;

  private Command() {}

  static CommandEnd run(Template template, Duration timeout) throws InterruptedException {
    if (template.command().isEmpty()) {
      return new CommandEnd.None();
    }
    var builder =
        new ProcessBuilder(template.command()).inheritIO().redirectInput(new File("/dev/null"));
    builder.environment().put(SOURCE_VARIABLE, template.source().toString());
    builder.environment().put(TARGET_VARIABLE, template.target().toString());
    Process process;
    try {
      process = builder.start();
    } catch (IOException failure) {
      return new CommandEnd.NotStarted(FailureReason.of(failure));
    }
    if (process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      return new CommandEnd.Exited(process.exitValue());
    }
    terminate(process);
    return new CommandEnd.TimedOut(timeout);
  }

  /// Terminates the process and all its descendants.
  private static void terminate(Process process) throws InterruptedException {
    var all = Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroy);
    if (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)
        || all.stream().anyMatch(ProcessHandle::isAlive)) {
      all.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
