package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.NodeStop;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/// Shuts a node down gracefully, like SIGTERM, and waits for its process to exit.
@Command(
    name = "shutdown",
    description =
        "Shut the node down gracefully: finish requests in progress, pass its writes to a peer,"
            + " leave the cluster and exit.")
public final class ShutdownCommand extends CliCommand implements Callable<Integer> {
  /// Longer than the time a node waits for its clients before it disconnects them.
  private static final int SECONDS_MAX = 60;

  ShutdownCommand() {}

  @Override
  public Integer call() throws InterruptedException {
    StatusReply status = StatusReply.fromJson(ask(BasicCommand.STATUS).getFirst());
    Optional<ProcessHandle> process = ProcessHandle.of(status.instance().pid());
    var isRequested = new AtomicBoolean();
    try {
      NodeStop.stop(
          target(),
          () -> {
            send(BasicCommand.SHUTDOWN);
            isRequested.set(true);
          });
    } finally {
      if (isRequested.get()) {
        awaitExit(process);
      }
    }
    return ExitCode.OK;
  }

  private static void awaitExit(Optional<ProcessHandle> process) throws InterruptedException {
    try {
      if (process.isPresent()) {
        process.get().onExit().get(SECONDS_MAX, TimeUnit.SECONDS);
      }
    } catch (TimeoutException _) {
      throw new CommandFailedException(
          "the node did not exit within "
              + SECONDS_MAX
              + " s; check its log to see what it is waiting for");
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
