package dev.verdigris.node.runtime;

import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Limits the rows that clients write to what every member can hold. A small node says so in a
/// protected record under its actor ID; other nodes write nothing. See
/// `docs/design/memory.md#large-rows`. Confined to the task that polls.
final class RowSizePolicy {
  private static final String SPACE = "small-nodes";

  /// Longer than the interval between two syncs, each of which requests a skipped row again.
  private static final long PROBLEM_NANOS = Duration.ofMinutes(2).toNanos();

  /// A node that has skipped a row stops waiting to catch up after this long. It would otherwise
  /// serve no lookups.
  private static final long READY_NANOS = Duration.ofSeconds(10).toNanos();

  private final NodeContext node;
  private final LargeRowLimits limits;
  private final Supplier<Set<String>> members;
  private final AtomicBoolean isStale = new AtomicBoolean(true);
  private Map<String, String> records = Map.of();
  private int appliedBytes = LocalSession.ROW_BYTES_MAX;
  private long skipped;
  private long skippedAtNanos;
  private long firstSkippedAtNanos;

  /// @param members returns the actor IDs of the other members, including those that are down
  RowSizePolicy(NodeContext node, LargeRowLimits limits, Supplier<Set<String>> members) {
    this.node = node;
    this.limits = limits;
    this.members = members;
    node.store().protectedRecords().onChange(() -> isStale.set(true));
  }

  void poll() {
    reportSkippedRows();
    try {
      if (isStale.getAndSet(false)) {
        records = node.store().protectedRecords().read(SPACE);
      }
      boolean isLimited =
          limits.isSmall()
              || (!records.isEmpty() && members.get().stream().anyMatch(records::containsKey));
      int bytes = isLimited ? LargeRowLimits.SMALL_NODE_ROW_BYTES : LocalSession.ROW_BYTES_MAX;
      if (bytes != appliedBytes) {
        node.store().limitRows(bytes);
        appliedBytes = bytes;
      }
      publish();
    } catch (StoreException | SqliteException _) {
      isStale.set(true); // The store reports its own problems, and the next poll tries again.
    }
  }

  /// Corrects this node's record, and with it deletes those of past members.
  private void publish() {
    String own = node.actor().toUuidString();
    if (limits.isSmall() == records.containsKey(own) || !node.catchUp().isReady()) {
      return;
    }
    var kept = new HashSet<>(members.get());
    node.store()
        .protectedRecords()
        .update(
            SPACE,
            all -> {
              all.keySet().retainAll(kept);
              if (limits.isSmall()) {
                all.put(own, "");
              }
            });
    isStale.set(true);
  }

  private void reportSkippedRows() {
    if (limits.skipped() != skipped) {
      skippedAtNanos = System.nanoTime();
      firstSkippedAtNanos = skipped == 0 ? skippedAtNanos : firstSkippedAtNanos;
      skipped = limits.skipped();
      node.problems()
          .raise(
              ProblemCode.ROW_TOO_LARGE,
              "peers have a row above 3 MiB, and this node lacks its transaction; raise its memory"
                  + " limit to 384 MiB, or delete the row on another node and wait 2 minutes");
    } else if (skipped > 0 && System.nanoTime() - skippedAtNanos > PROBLEM_NANOS) {
      node.problems().clear(ProblemCode.ROW_TOO_LARGE);
    }
    if (skipped > 0
        && System.nanoTime() - firstSkippedAtNanos > READY_NANOS
        && !node.catchUp().isCaughtUp()) {
      node.catchUp().markGivenUp();
    }
  }
}
