package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A node of any product in a process of its own, which may end and start again. For any thread.
public final class ServerProcess implements AutoCloseable {
  private static final Duration STOP_MAX = Duration.ofSeconds(20);
  private static final int LOG_CHARACTERS_SHOWN = 2_000;

  private final Path log;
  private final String stopSignal;
  private final List<String> command;
  private @Nullable Process process;
  private boolean closed;

  ServerProcess(Path log, String stopSignal, List<String> command) {
    this.log = log;
    this.stopSignal = stopSignal;
    this.command = List.copyOf(command);
  }

  /// Starts the process and does not wait for it.
  ///
  /// @throws IllegalStateException after [#close]
  public synchronized void start() throws IOException {
    if (closed) {
      throw new IllegalStateException("everything ends");
    }
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    process.getOutputStream().close();
  }

  /// Tells the process to end, and does not wait for it.
  synchronized void signal() {
    if (process == null || !process.isAlive()) {
      return;
    }
    try {
      new ProcessBuilder("kill", "-s", stopSignal, String.valueOf(process.pid()))
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start(); // it may just end
    } catch (IOException _) {
      process.destroy();
    }
  }

  /// Returns when the process has ended; kills it if it does not by itself.
  public synchronized void stop() throws InterruptedException {
    if (process == null) {
      return;
    }
    signal();
    if (!process.waitFor(STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
      kill(process);
    }
  }

  private static void kill(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  /// Ends the process for ever.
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

  /// @throws IllegalStateException if it has ended, with the end of its log
  public void requireRunning() {
    if (!isRunning()) {
      throw failed("has ended");
    }
  }

  synchronized ProcessHandle handle() {
    if (process == null) {
      throw new IllegalStateException(command.getFirst() + " was never started");
    }
    return process.toHandle();
  }

  /// @param what it did or did not do
  public IllegalStateException failed(String what) {
    String said;
    try {
      said = Files.readString(log, StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      said = unreadable.toString();
    }
    return new IllegalStateException(
        command.getFirst()
            + " "
            + what
            + "; the end of "
            + log
            + ":\n"
            + said.substring(Math.max(0, said.length() - LOG_CHARACTERS_SHOWN)));
  }
}
