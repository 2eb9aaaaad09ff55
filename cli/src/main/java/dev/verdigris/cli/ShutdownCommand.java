package dev.verdigris.cli;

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

/// Ends a node in order, as SIGTERM does, and waits for its end.
@Command(
    name = "shutdown",
    description = "Have the node end what is under way, leave the cluster" + " and stop.")
final class ShutdownCommand implements Callable<Integer> {
  /// Longer than a node takes that has to give up on its clients.
  private static final int SECONDS_MAX = 60;

  @Spec private CommandSpec spec;

  ShutdownCommand() {}

  @Override
  public Integer call() throws InterruptedException {
    var status = new Pid();
    try (AdminClient admin = GlobalOptions.of(spec).target().admin()) {
      admin.ask("\"Status\"", status);
    }
    AdminOutput.ask(spec, "\"Shutdown\"");
    awaitEnd(status.process);
    return ExitCode.OK;
  }

  private static void awaitEnd(Optional<ProcessHandle> process) throws InterruptedException {
    try {
      if (process.isPresent()) {
        process.get().onExit().get(SECONDS_MAX, TimeUnit.SECONDS);
      }
    } catch (TimeoutException _) {
      throw new CommandFailed(
          "the node has not ended within "
              + SECONDS_MAX
              + " s: its log"
              + " says what it waits for");
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /// Takes the process out of what the node says of itself.
  private static final class Pid implements AdminClient.Replies {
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
