package dev.verdigris.bench.harness;

import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The temporary directory and the processes of one product. Closing it stops the processes,
/// prevents new ones from starting and deletes the directory. Thread-safe.
public final class ProductSandbox implements AutoCloseable {
  private final TempDirectory tempDirectory;
  private final Path programs;
  private final Consumer<String> progress;
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<Process> helpers = new ArrayList<>();
  private boolean closed;

  /// Creates a sandbox that caches downloaded executables in the persistent directory `programs`.
  public ProductSandbox(Path programs, Consumer<String> progress) throws IOException {
    this.tempDirectory = TempDirectory.create();
    this.programs = programs.toAbsolutePath();
    this.progress = progress;
  }

  /// Creates a sandbox for programs that are already installed.
  public ProductSandbox(Consumer<String> progress) throws IOException {
    this.tempDirectory = TempDirectory.create();
    this.programs = tempDirectory.directory();
    this.progress = progress;
  }

  /// Returns the temporary directory, which is initially empty.
  public Path directory() {
    return tempDirectory.directory();
  }

  /// Returns the directory that caches downloaded executables between runs. It may not exist yet.
  public Path programs() {
    return programs;
  }

  /// Prints a progress message about a slow step.
  public void reportProgress(String line) {
    progress.accept(line);
  }

  /// Reserves loopback ports until this process exits.
  public static List<Integer> reservePorts(int count) {
    return Stream.generate(ReservedPort::reserve).limit(count).map(ReservedPort::number).toList();
  }

  /// Registers a server without starting it.
  ///
  /// @param log the name of its log file in the temporary directory
  /// @param stopSignal the signal that shuts it down gracefully while clients are connected, such
  ///     as `TERM`
  public synchronized ServerProcess server(String log, String stopSignal, List<String> command) {
    var server = new ServerProcess(directory().resolve(log), stopSignal, command);
    if (closed) {
      server.close();
    }
    servers.add(server);
    return server;
  }

  /// Runs a program to completion.
  ///
  /// @return its output
  /// @throws IOException if it cannot be started or fails; the message includes its output
  public String run(ProcessBuilder program) throws IOException, InterruptedException {
    Process process;
    synchronized (this) {
      if (closed) {
        throw new IOException("the sandbox is closed");
      }
      process = program.redirectErrorStream(true).start();
      helpers.add(process);
    }
    return Programs.output(process, program.command());
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    for (Process helper : helpers) {
      helper.descendants().forEach(ProcessHandle::destroy);
      helper.destroy();
    }
    servers.forEach(ServerProcess::signal);
    servers.forEach(ServerProcess::close);
    try {
      tempDirectory.close();
    } catch (IOException failure) {
      progress.accept("cannot remove " + directory() + ": " + failure);
    }
  }
}
