package dev.verdigris.cli.agent;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.service.ServiceManager;
import dev.verdigris.cli.service.Signals;
import dev.verdigris.logs.Logging;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.ExitCode;

/// Ties a node to the lifetime of the process, so that the node is closed before the process exits.
final class RunningAgent {
  /// If the node does not close within this time, the process exits anyway.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(45);

  private final Agent agent;
  private final ServiceManager manager;
  private final AtomicInteger exitCode = new AtomicInteger(ExitCode.OK);

  RunningAgent(Agent agent, ServiceManager manager) {
    this.agent = agent;
    this.manager = manager;
    Thread.setDefaultUncaughtExceptionHandler(agent::threadDied);
    Runtime.getRuntime().addShutdownHook(new Thread(this::closeAndHalt, "shutdown"));
    agent.onShutdownRequest(() -> System.exit(ExitCode.OK));
    manager.notifyReady(agent::statusLine);
  }

  /// Waits until the node fails and returns the cause. The process then exits with an error code.
  AgentException awaitFailure() throws InterruptedException {
    agent.awaitFailure();
    exitCode.set(ExitCode.SOFTWARE);
    return new AgentException(String.valueOf(agent.failure()));
  }

  /// Closes the node and halts with its exit code. The JVM would otherwise exit with 128 plus the
  /// signal number, even after a clean shutdown.
  private void closeAndHalt() {
    Signals.forceExitOnNextSignal();
    String failure = agent.failure();
    manager.notifyStopping(
        failure == null ? "finishing requests in progress" : "failed: " + failure);
    var closing = new Thread(agent::close, "close");
    closing.setDaemon(true);
    closing.start();
    try {
      if (!closing.join(CLOSE_TIMEOUT)) {
        System.err.println(
            "verdigris: the node did not shut down within " + CLOSE_TIMEOUT.toSeconds() + " s");
        exitCode.set(ExitCode.SOFTWARE);
      }
    } catch (InterruptedException _) {
      exitCode.set(ExitCode.SOFTWARE);
    }
    Logging.flush();
    Signals.exitImmediately(exitCode.get());
  }

  /// Exits the process when `input` reaches end of file.
  static void exitOnEof(InputStream input) {
    Thread.ofPlatform()
        .name("until-eof")
        .daemon()
        .start(() -> {
          try {
            input.transferTo(OutputStream.nullOutputStream());
          } catch (IOException _) {
            // Treat a read error as end of file.
          }
          System.exit(ExitCode.OK);
        });
  }
}
