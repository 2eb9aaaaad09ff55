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

/// Measures clients of PostgreSQL.
@Command(
    name = "postgres",
    description =
        "pgbench at a node and at a real PostgreSQL, which has to be installed, in"
            + " turns: rows read and updated one by one. Then what it costs other nodes that a"
            + " client leaves a transaction open.",
    mixinStandardHelpOptions = true)
final class PostgresCommand implements Callable<Integer> {
  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "5",
      description = "How long each turn is (${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "How many turns each has (${DEFAULT-VALUE}).")
  private int rounds;

  @Option(names = "--idle-transaction", description = "Only the latter.")
  private boolean isOnlyIdle;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = spec.commandLine();
    Duration turn = Duration.ofSeconds(seconds);
    PrintWriter out = command.getOut();
    if (!isOnlyIdle) {
      out.println(PostgresBench.run(turn, rounds, Output.progress(command)));
      out.flush();
    }
    out.print(IdleTransaction.run(turn, rounds, Output.progress(command)).table());
    out.flush();
    return 0;
  }
}
