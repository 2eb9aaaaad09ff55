package dev.verdigris.store;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// Measures how much each host writes to each table, so that an operator can find the source of a
/// write storm. A rate is an exponentially weighted moving average. Thread-safe.
public final class WriteRates {
  /// Beyond this, the source that has written least recently is dropped. That is never a busy one.
  static final int SOURCES_MAX = 1_024;

  private static final double AVERAGED_SECONDS = 10;
  private static final long IDLE_NANOS_MAX = Duration.ofMinutes(3).toNanos();

  /// In the ranking, the cost of applying a row counts as this many bytes.
  private static final int ROW_COST_BYTES = 100;

  /// @param user empty for another node's writes, and if no authenticated client has written
  public record Source(ActorId actor, String table, String user) {}

  /// @param bytesPerSecond 0 on a node that has never had a peer
  public record Rate(Source source, double rowsPerSecond, double bytesPerSecond) {
    private double cost() {
      return rowsPerSecond * ROW_COST_BYTES + bytesPerSecond;
    }

    /// Keeps the source of this rate.
    private Rate plus(Rate other) {
      return new Rate(
          source, rowsPerSecond + other.rowsPerSecond, bytesPerSecond + other.bytesPerSecond);
    }
  }

  private record Average(Rate rate, long nanos) {
    Rate at(long now) {
      double decay = Math.exp((nanos - now) / 1e9 / AVERAGED_SECONDS);
      return new Rate(rate.source(), rate.rowsPerSecond() * decay, rate.bytesPerSecond() * decay);
    }
  }

  private final ActorId self;
  private final LongSupplier nanoClock;

  /// Ordered by the time of the last write.
  private final LinkedHashMap<Source, Average> averages = new LinkedHashMap<>();

  public WriteRates(ActorId self, LongSupplier nanoClock) {
    this.self = self;
    this.nanoClock = nanoClock;
  }

  /// Counts the rows of a local transaction. Their size is known only when they are broadcast.
  public void addLocalRows(String table, String user, int rows) {
    add(new Source(self, table, user), rows, 0);
  }

  /// Counts a changeset that this node has merged, or the bytes of one that it has written.
  public void add(Changeset.Full changeset) {
    List<Change> changes = changeset.changes();
    boolean countsRows = !changeset.actor().equals(self);
    int rows = 0;
    long bytes = 0;
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      boolean isLast = i + 1 == changes.size();
      rows += countsRows && (isLast || !change.seq().equals(changes.get(i + 1).seq())) ? 1 : 0;
      bytes += change.payloadBytes();
      if (isLast || !change.table().equals(changes.get(i + 1).table())) {
        add(new Source(changeset.actor(), change.table(), ""), rows, bytes);
        rows = 0;
        bytes = 0;
      }
    }
  }

  private synchronized void add(Source source, int rows, long bytes) {
    long now = nanoClock.getAsLong();
    var rate = new Rate(source, rows / AVERAGED_SECONDS, bytes / AVERAGED_SECONDS);
    Average before = averages.get(source);
    averages.putLast(source, new Average(before == null ? rate : rate.plus(before.at(now)), now));
    while (averages.size() > SOURCES_MAX
        || now - averages.firstEntry().getValue().nanos() > IDLE_NANOS_MAX) {
      averages.pollFirstEntry();
    }
  }

  /// Returns the highest rates by host and table, each with the user who has written the most rows.
  /// Leaves out those that cost less than one row per second.
  public synchronized List<Rate> busiest(int count) {
    long now = nanoClock.getAsLong();
    Map<Source, Rate> byTable = new HashMap<>();
    averages.values().stream()
        .map(average -> average.at(now))
        .sorted(Comparator.comparingDouble(Rate::rowsPerSecond).reversed())
        .forEachOrdered(rate ->
            byTable.merge(
                new Source(rate.source().actor(), rate.source().table(), ""), rate, Rate::plus));
    return byTable.values().stream()
        .filter(rate -> rate.cost() >= ROW_COST_BYTES)
        .sorted(Comparator.comparingDouble(Rate::cost).reversed())
        .limit(count)
        .toList();
  }
}
