package dev.verdigris.cli.admin;

import dev.verdigris.cli.support.AdminOutput;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.client.AdminClient;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Shuts a node down gracefully, like SIGTERM, and waits for its process to exit.
@Command(
    name = "shutdown",
    description =
        "Shut the node down gracefully: finish requests in progress, leave the cluster and exit.")
public final class ShutdownCommand implements Callable<Integer> {
  /// Longer than the time a node waits for its clients before it disconnects them.
  private static final int SECONDS_MAX = 60;

  @Spec private CommandSpec spec;

  ShutdownCommand() {}

  @Override
  public Integer call() throws InterruptedException {
    var status = new PidReader();
    try (AdminClient admin = GlobalOptions.of(spec).target().admin()) {
      admin.ask("\"Status\"", status);
    }
    AdminOutput.send(spec, "\"Shutdown\"");
    awaitExit(status.process);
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

  /// Extracts the process ID from the node's status response.
  private static final class PidReader implements AdminClient.Replies {
    private Optional<ProcessHandle> process = Optional.empty();

    @Override
    public void log(String message) {}

    @Override
    public void json(@Nullable Object value) {
      if (value instanceof Map<?, ?> status && status.get("pid") instanceof Long pid) {
        process = ProcessHandle.of(pid);
      }
    }
  }
}
