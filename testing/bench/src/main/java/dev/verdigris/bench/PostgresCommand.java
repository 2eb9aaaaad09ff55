package dev.verdigris.bench;

import dev.verdigris.bench.postgres.IdleTransaction;
import dev.verdigris.bench.postgres.PostgresBench;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The `postgres` subcommand, which benchmarks the PostgreSQL interface.
@Command(
    name = "postgres",
    description =
        "Run pgbench alternately against a node and PostgreSQL, which must be installed, with"
            + " single-row reads and updates. Then measure how an open client transaction affects"
            + " replication latency.",
    mixinStandardHelpOptions = true)
final class PostgresCommand implements Callable<Integer> {
  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Duration of each run in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of measured rounds (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(names = "--idle-transaction", description = "Run only the open-transaction benchmark.")
  private boolean idleTransactionOnly;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    Duration roundDuration = Duration.ofSeconds(seconds);
    PrintWriter out = command.getOut();
    if (!idleTransactionOnly) {
      out.println(PostgresBench.run(roundDuration, rounds, Output.progress(command)));
      out.flush();
    }
    out.print(IdleTransaction.run(roundDuration, rounds, Output.progress(command)).table());
    out.flush();
    return 0;
  }
}
