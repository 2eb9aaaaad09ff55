package dev.verdigris.cli.agent;

import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.Target;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs a node until it is stopped. On SIGTERM or SIGINT the node leaves the cluster and exits with
/// 0; a second signal terminates it immediately. SIGHUP reloads the configuration. If the node
/// fails, it reports the cause and exits with 1. `AgentArguments` parses the same options.
@Command(name = "agent", description = "Run a node.")
public final class AgentCommand extends CliCommand implements Callable<@Nullable Void> {
  @Option(
      names = "--dev",
      description =
          "Run a development node on the loopback interface without a configuration file. It stores"
              + " data in ./verdigris-data and reads the schema from ./schema/*.sql.")
  private boolean dev;

  @Option(
      names = "--until-eof",
      description =
          "Shut down when standard input is closed, so that the node exits with its parent"
              + " process.")
  private boolean untilEof;

  @Option(
      names = "--log-level",
      paramLabel = "FILTER",
      description = "Log filter, such as debug or info,http=debug (default: log.level).")
  private @Nullable String logLevel;

  AgentCommand() {}

  @Override
  public @Nullable Void call() throws AgentException, IOException, InterruptedException {
    node().run(out());
    return null;
  }

  /// Returns the node that the options describe.
  public NodeLauncher node() {
    Target target = target();
    if (dev && target.hasConfigOption()) {
      throw usageError("--dev cannot be combined with --config");
    }
    return new NodeLauncher(target, dev, untilEof, logLevel, options().isCorrosionCompat());
  }
}
