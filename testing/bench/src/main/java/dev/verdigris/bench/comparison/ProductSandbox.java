package dev.verdigris.bench.comparison;

import dev.verdigris.bench.postgres.Scratch;
import dev.verdigris.cli.nodes.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Where a product runs: a folder, and all processes that were started for it. Closing ends them,
/// also those that somebody is about to start, and removes the folder. For any thread.
public final class ProductSandbox implements AutoCloseable {
  private final Scratch scratch;
  private final Path programs;
  private final Consumer<String> progress;
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<Process> helpers = new ArrayList<>();
  private boolean closed;

  /// @param programs a folder that stays
  ProductSandbox(Path programs, Consumer<String> progress) throws IOException {
    this.scratch = Scratch.make();
    this.programs = programs.toAbsolutePath();
    this.progress = progress;
  }

  /// Empty at first.
  public Path folder() {
    return scratch.folder();
  }

  /// Where programs that were fetched stay for the next time. It may not be there yet.
  public Path programs() {
    return programs;
  }

  /// Says in a line what takes long.
  public void say(String line) {
    progress.accept(line);
  }

  /// TCP ports on loopback that nobody has now.
  public static List<Integer> freePorts(int count) throws IOException {
    return Ports.free(count).stream().map(Ports::api).toList();
  }

  /// A server that is not started yet.
  ///
  /// @param log the name of a file in the folder
  /// @param stopSignal what has it end in good order though clients are connected, such as `TERM`
  public synchronized ServerProcess server(String log, String stopSignal, List<String> command) {
    var server = new ServerProcess(folder().resolve(log), stopSignal, command);
    if (closed) {
      server.close();
    }
    servers.add(server);
    return server;
  }

  /// Runs a program to its end.
  ///
  /// @return what it printed
  /// @throws IOException if it cannot be started, or fails; with what it printed
  public String run(ProcessBuilder program) throws IOException, InterruptedException {
    Process process;
    synchronized (this) {
      if (closed) {
        throw new IOException("everything ends");
      }
      process = program.redirectErrorStream(true).start();
      helpers.add(process);
    }
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", program.command()) + " failed:\n" + printed);
    }
    return printed;
  }

  /// Removes a folder with all that is in it.
  public static void delete(Path folder) throws IOException {
    new Scratch(folder).close();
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
      scratch.close();
    } catch (IOException failure) {
      progress.accept("cannot remove " + folder() + ": " + failure);
    }
  }
}
