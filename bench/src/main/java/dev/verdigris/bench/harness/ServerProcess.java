package dev.verdigris.bench.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The restartable process of one node of any product. Thread-safe.
public final class ServerProcess implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final int LOG_CHARACTERS_SHOWN = 2_000;

  private final Path log;
  private final String stopSignal;
  private final List<String> command;
  private @Nullable Process process;
  private boolean closed;

  public ServerProcess(Path log, String stopSignal, List<String> command) {
    this.log = log;
    this.stopSignal = stopSignal;
    this.command = List.copyOf(command);
  }

  /// Starts the process without waiting for it.
  ///
  /// @throws IllegalStateException if called after [#close]
  public synchronized void start() throws IOException {
    if (closed) {
      throw new IllegalStateException("cannot start a server that has been closed");
    }
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    process.getOutputStream().close();
  }

  /// Sends the stop signal without waiting for the process to exit.
  synchronized void signal() {
    if (process == null || !process.isAlive()) {
      return;
    }
    try {
      new ProcessBuilder("kill", "-s", stopSignal, String.valueOf(process.pid()))
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start(); // the process may have just exited
    } catch (IOException _) {
      process.destroy();
    }
  }

  /// Stops the process and waits for it to exit, killing it after a timeout.
  public synchronized void stop() throws InterruptedException {
    if (process == null) {
      return;
    }
    signal();
    if (!process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      kill(process);
    }
  }

  /// Kills the process with SIGKILL and waits for it to exit.
  public synchronized void crash() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  private static void kill(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  /// Stops the process and prevents further starts.
  @Override
  public synchronized void close() {
    closed = true;
    try {
      stop();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      if (process != null) {
        kill(process);
      }
    }
  }

  public boolean isRunning() {
    return handle().isAlive();
  }

  /// Checks that the process is running.
  ///
  /// @throws IllegalStateException if it has exited; the message includes the tail of its log
  public void requireRunning() {
    if (!isRunning()) {
      throw failed("has exited");
    }
  }

  public synchronized ProcessHandle handle() {
    if (process == null) {
      throw new IllegalStateException(command.getFirst() + " was never started");
    }
    return process.toHandle();
  }

  /// Returns an exception that includes the tail of the log.
  ///
  /// @param problem the failure, phrased to follow the program name
  public IllegalStateException failed(String problem) {
    String output;
    try {
      output = Files.readString(log, StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      output = unreadable.toString();
    }
    return new IllegalStateException(
        command.getFirst()
            + " "
            + problem
            + "; tail of "
            + log
            + ":\n"
            + output.substring(Math.max(0, output.length() - LOG_CHARACTERS_SHOWN)));
  }
}
