package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Tells small changes from bulk data, which yields to them. Not thread-safe.
///
/// A large transaction is bulk data. So is whatever one writer sends for one table beyond a modest rate,
/// which catches an import in many small transactions, and a write loop. Each node decides for itself.
public final class BulkClassifier {
  /// Beyond this, the flow that was used least recently starts again with a full allowance.
  private static final int FLOWS_MAX = 4_096;

  /// A writer that exceeds the rate of this many tables in total gets a lower rate for each, and a lower
  /// limit for its transactions.
  private static final int TABLES_AT_FULL_RATE = 2;

  private static final int BUSY_WRITER_DIVISOR = 16;

  /// All sizes are those of the [payload][Changeset.Full#payloadBytes].
  ///
  /// @param transactionBytes a larger transaction is bulk data
  /// @param bytesPerSecond the sustained rate of small changes of one writer to one table
  public record Limits(long transactionBytes, long bytesPerSecond) {
    public static final Limits DEFAULT = new Limits(64L << 10, 64L << 10);

    /// A flow may send at once what it is allowed in this time.
    private static final Duration BURST = Duration.ofSeconds(2);

    public Limits {
      if (transactionBytes < 1 || bytesPerSecond < 1) {
        throw new IllegalArgumentException("a limit of small changes must be at least 1");
      }
    }
  }

  /// @param table null for all tables together
  private record Flow(ActorId writer, @Nullable String table) {}

  private final Limits limits;
  private final LinkedHashMap<Flow, TokenBucket> flows = new LinkedHashMap<>(16, 0.75f, true);

  public BulkClassifier(Limits limits) {
    this.limits = limits;
  }

  /// Classifies a chunk, and counts it towards its flows.
  public boolean isBulk(Changeset.Full chunk, Moment now) {
    if (chunk.changes().isEmpty() || chunk.isUrgent()) {
      return false;
    }
    long bytes = chunk.payloadBytes();
    double share =
        (chunk.seqs().last().value() - chunk.seqs().first().value() + 1.0)
            / (chunk.lastSeq().value() + 1.0);
    double transactionBytes = bytes / share;
    if (transactionBytes > limits.transactionBytes()) {
      return true;
    }
    while (!flows.isEmpty()
        && (flows.size() >= FLOWS_MAX || flows.firstEntry().getValue().isFull(now))) {
      flows.pollFirstEntry();
    }
    TokenBucket ofTable =
        allowance(new Flow(chunk.actor(), chunk.changes().getFirst().table()), 1, now);
    if (!ofTable.hasTokens(now)) {
      return true;
    }
    TokenBucket ofWriter = allowance(new Flow(chunk.actor(), null), TABLES_AT_FULL_RATE, now);
    if (ofWriter.hasTokens(now)) {
      ofWriter.take(bytes);
      ofTable.take(bytes);
    } else if (transactionBytes * BUSY_WRITER_DIVISOR > limits.transactionBytes()) {
      return true;
    } else {
      ofTable.take(bytes * BUSY_WRITER_DIVISOR);
    }
    return false;
  }

  private TokenBucket allowance(Flow flow, int tables, Moment now) {
    long rate = tables * limits.bytesPerSecond();
    return flows.computeIfAbsent(
        flow, _ -> new TokenBucket(rate, rate * Limits.BURST.toSeconds(), now));
  }
}
