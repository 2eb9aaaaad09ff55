package dev.verdigris.bench.postgres;

import dev.verdigris.bench.cluster.ReplicationLatencyProbe;
import dev.verdigris.bench.cluster.TransactionClient;
import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.TempDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// Measures how a client that is idle in a write transaction affects replication. Rows are written
/// on one node and replicated to the client's node, alternately with and without the open
/// transaction.
public final class IdleTransaction {
  private static final int ROWS_PER_SECOND = 50;
  private static final String SCHEMA =
      ReplicationLatencyProbe.TABLE
          + "CREATE TABLE thoughts (id INTEGER PRIMARY KEY NOT NULL, text TEXT)";

  /// The measured latencies.
  ///
  /// @param rows the number of rows measured in each condition
  /// @param without the replication latencies with no open transaction
  /// @param with the replication latencies with an open transaction
  public record Result(int rows, Latencies without, Latencies with) {
    /// Returns the slowdown at the 99th percentile.
    public double ratio() {
      return with.millis(0.99) / without.millis(0.99);
    }

    /// Formats the result as a table.
    public String table() {
      return "%d rows each, ms from commit to visible at the other node%n%-40s %8s %8s%n"
              .formatted(rows, "", "p50", "p99")
          + line("no open transaction", without)
          + line("client idle in transaction", with)
          + "%-49s %8.2f%n".formatted("ratio", ratio());
    }

    private static String line(String duration, Latencies latencies) {
      return "%-40s %8.2f %8.2f%n"
          .formatted(duration, latencies.millis(0.5), latencies.millis(0.99));
    }
  }

  private final ReplicationLatencyProbe latencyProbe;
  private final VerdigrisNode node;

  private IdleTransaction(ReplicationLatencyProbe latencyProbe, VerdigrisNode node) {
    this.latencyProbe = latencyProbe;
    this.node = node;
  }

  /// Runs the benchmark.
  ///
  /// @param duration how long the client stays idle
  public static Result run(Duration duration, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    int rows = Math.toIntExact(duration.toMillis() * ROWS_PER_SECOND / 1_000);
    try (TempDirectory tempDirectory = TempDirectory.create();
        TransactionClient api = new TransactionClient("")) {
      Path first = Files.createDirectory(tempDirectory.directory().resolve("writes"));
      Path second = Files.createDirectory(tempDirectory.directory().resolve("receives"));
      try (VerdigrisNode writer = VerdigrisNode.start(first, SCHEMA, List.of());
          VerdigrisNode other = VerdigrisNode.start(second, SCHEMA, List.of(writer))) {
        var latencyProbe =
            new ReplicationLatencyProbe(
                api, writer.api(), writer.file(), other.file(), ROWS_PER_SECOND, rows);
        return new IdleTransaction(latencyProbe, other).run(rows, rounds, progress);
      }
    }
  }

  /// Runs one warm-up round followed by the measured rounds.
  private Result run(int rows, int rounds, Consumer<String> progress) throws InterruptedException {
    var without = new ArrayList<long[]>();
    var with = new ArrayList<long[]>();
    for (int round = 0; round <= rounds; round++) {
      long[] undisturbed = latencyProbe.measure();
      long[] withTransaction = measureWithOpenTransaction(round);
      progress.accept(
          "idle transaction: p99 of %.2f ms without and %.2f ms with one"
              .formatted(
                  all(List.of(undisturbed)).millis(0.99),
                  all(List.of(withTransaction)).millis(0.99)));
      if (round > 0) {
        without.add(undisturbed);
        with.add(withTransaction);
      }
    }
    return new Result(rows * rounds, all(without), all(with));
  }

  /// Measures while a client has a transaction open.
  ///
  /// @throws IllegalStateException if the transaction cannot commit after the replicated writes
  private long[] measureWithOpenTransaction(int round) throws InterruptedException {
    String url =
        "jdbc:postgresql://%s:%d/%s?user=bench"
            .formatted(Server.HOST, node.port(), node.database());
    try (var client = DriverManager.getConnection(url);
        var statement = client.createStatement()) {
      client.setAutoCommit(false);
      statement.execute("INSERT INTO thoughts VALUES (" + round + ", 'hm')");
      long[] withTransaction = latencyProbe.measure();
      client.commit();
      return withTransaction;
    } catch (SQLException failure) {
      throw new IllegalStateException("the open transaction failed", failure);
    }
  }

  private static Latencies all(List<long[]> rounds) {
    return new Latencies(rounds.stream().flatMapToLong(LongStream::of).toArray());
  }
}
