package dev.verdigris.cli.nodes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// Stops a process with SIGSTOP until it is closed. A shell sends the signals, and sends SIGCONT at
/// the end of its standard input. So the process also continues if this JVM is killed.
public final class ProcessPause implements AutoCloseable {
  /// The shell ignores the signals that a terminal sends to all of its processes.
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM PIPE
      kill -s STOP "$1" || exit
      echo
      read -r line
      kill -s CONT "$1"
      """;

  private final Process shell;

  private ProcessPause(Process shell) {
    this.shell = shell;
  }

  /// Stops a running node. Its kernel still accepts connections.
  public static ProcessPause of(NodeProcess node) throws IOException {
    node.requireRunning();
    return of(node.pid());
  }

  static ProcessPause of(long pid) throws IOException {
    Process shell =
        new ProcessBuilder("/bin/sh", "-c", SCRIPT, "sh", String.valueOf(pid))
            .redirectErrorStream(true)
            .start();
    var pause = new ProcessPause(shell);
    String error = shell.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"".equals(error)) {
      pause.close();
      throw new IOException("cannot stop process " + pid + ": " + error);
    }
    return pause;
  }

  /// Continues the process.
  @Override
  public void close() throws IOException {
    shell.getOutputStream().close();
    shell.onExit().join();
  }
}
