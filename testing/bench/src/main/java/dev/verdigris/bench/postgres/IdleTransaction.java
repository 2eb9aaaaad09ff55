package dev.verdigris.bench.postgres;

import dev.verdigris.bench.cluster.Api;
import dev.verdigris.bench.cluster.Arrivals;
import dev.verdigris.bench.scenario.Latencies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/// What it costs others that a client has written in a transaction and thinks. Two nodes: rows are
/// written at one, and arrive at the other, where the client is; in turns with and without it.
public final class IdleTransaction {
  private static final int ROWS_PER_SECOND = 50;
  private static final String SCHEMA =
      Arrivals.TABLE + "CREATE TABLE thoughts (id INTEGER PRIMARY KEY NOT NULL, text TEXT)";

  /// What came out.
  ///
  /// @param rows of each kind of turn
  /// @param without how long they took to arrive while nobody was in a transaction
  /// @param with the same while somebody was
  public record Result(int rows, Latencies without, Latencies with) {
    /// How much longer the slowest hundredth took.
    public double ratio() {
      return with.millis(0.99) / without.millis(0.99);
    }

    /// For people.
    public String table() {
      return "%d rows each, ms from commit to visible at the other node%n%-40s %8s %8s%n"
              .formatted(rows, "", "p50", "p99")
          + line("no transaction is open there", without)
          + line("a client there thinks within one", with)
          + "%-49s %8.2f%n".formatted("ratio", ratio());
    }

    private static String line(String turn, Latencies latencies) {
      return "%-40s %8.2f %8.2f%n".formatted(turn, latencies.millis(0.5), latencies.millis(0.99));
    }
  }

  private final Arrivals arrivals;
  private final OurNode node;

  private IdleTransaction(Arrivals arrivals, OurNode node) {
    this.arrivals = arrivals;
    this.node = node;
  }

  /// @param turn for how long the client thinks
  public static Result run(Duration turn, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    int rows = Math.toIntExact(turn.toMillis() * ROWS_PER_SECOND / 1_000);
    try (Scratch scratch = Scratch.make();
        Api api = new Api("")) {
      Path first = Files.createDirectory(scratch.folder().resolve("writes"));
      Path second = Files.createDirectory(scratch.folder().resolve("receives"));
      try (OurNode writer = OurNode.start(first, SCHEMA, List.of());
          OurNode other = OurNode.start(second, SCHEMA, List.of(writer))) {
        var arrivals =
            new Arrivals(api, writer.api(), writer.file(), other.file(), ROWS_PER_SECOND, rows);
        return new IdleTransaction(arrivals, other).run(rows, rounds, progress);
      }
    }
  }

  /// One round more than is counted, to warm up.
  private Result run(int rows, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    var without = new ArrayList<long[]>();
    var with = new ArrayList<long[]>();
    for (int round = 0; round <= rounds; round++) {
      long[] undisturbed = arrivals.measure();
      long[] beside = besideATransaction(round);
      progress.accept(
          "idle transaction: p99 of %.2f ms without and %.2f ms with one"
              .formatted(
                  all(List.of(undisturbed)).millis(0.99), all(List.of(beside)).millis(0.99)));
      if (round > 0) {
        without.add(undisturbed);
        with.add(beside);
      }
    }
    return new Result(rows * rounds, all(without), all(with));
  }

  /// @throws IllegalStateException if the transaction does not outlive what others write
  private long[] besideATransaction(int round) throws IOException, InterruptedException {
    try (var client = new WireSession(node)) {
      client.run("BEGIN; INSERT INTO thoughts VALUES (" + round + ", 'hm')");
      long[] beside = arrivals.measure();
      client.run("COMMIT");
      return beside;
    }
  }

  private static Latencies all(List<long[]> turns) {
    return new Latencies(turns.stream().flatMapToLong(LongStream::of).toArray());
  }
}
