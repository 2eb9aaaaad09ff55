package dev.verdigris.cli;

import dev.verdigris.agent.AgentException;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Runs a node until it is told to stop: by SIGTERM or SIGINT it leaves the cluster and exits
/// with 0; a second one ends it at once. By SIGHUP it reads its
/// configuration again. A node that fails says why and exits with 1. [NodeStart] reads the same
/// options.
@Command(name = "agent", description = "Run a node.")
final class AgentCommand implements Callable<@Nullable Void> {
  @Option(
      names = "--dev",
      description =
          "Run a single node on loopback, without configuration:"
              + " data in ./verdigris-data, tables from ./schema/*.sql.")
  private boolean dev;

  @Option(
      names = "--until-eof",
      description =
          "Stop when the standard input ends: a process that"
              + " starts nodes takes them along, however it dies.")
  private boolean untilEof;

  @Option(
      names = "--log-level",
      paramLabel = "FILTER",
      description = "How much is logged, such" + " as debug or info,http=debug (log.level).")
  private @Nullable String logLevel;

  @Spec private CommandSpec spec;

  AgentCommand() {}

  @Override
  public @Nullable Void call() throws AgentException, IOException, InterruptedException {
    NodeStart node = node();
    node.run(node.config(), spec.commandLine().getOut());
    return null;
  }

  /// What the options say.
  NodeStart node() {
    Target target = GlobalOptions.of(spec).target();
    if (dev && target.namesConfig()) {
      throw new ParameterException(spec.commandLine(), "--dev takes no --config");
    }
    return new NodeStart(target, dev, untilEof, logLevel);
  }
}
