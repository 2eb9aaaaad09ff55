package dev.verdigris.store.maintenance;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.Commit;
import dev.verdigris.store.writer.Writer;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Periodically resolves rows whose parent was deleted on another node, in case the node that wrote
/// them is offline and cannot do so. Confined to the maintenance thread.
public final class OrphanResolver {

  /// Long enough for the node that wrote the referencing row to resolve it, if that node is online.
  private static final Duration GRACE_PERIOD = Duration.ofMinutes(1);

  /// Each node waits up to this much longer, so that usually one node resolves the row and the
  /// others receive its change.
  private static final Duration MAX_JITTER = Duration.ofMinutes(4);

  /// The interval between two checks. It exceeds `Connections.IDLE_TIMEOUT`, so that the writer can
  /// become idle in between.
  private static final long CHECK_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final Duration gracePeriod;
  private final BooleanSupplier hasOrphans;
  private final Writer writer;
  private final Consumer<Commit> listener;
  private long lastCheckNanos = System.nanoTime();

  /// @param hasOrphans whether there may be rows to resolve
  /// @param listener receives the resulting commit on the writer thread
  public OrphanResolver(
      ActorId actor, BooleanSupplier hasOrphans, Writer writer, Consumer<Commit> listener) {
    this.gracePeriod =
        GRACE_PERIOD.plusSeconds(Math.floorMod(actor.hashCode(), MAX_JITTER.toSeconds()));
    this.hasOrphans = hasOrphans;
    this.writer = writer;
    this.listener = listener;
  }

  /// Checks for orphans if a check is due.
  void step() {
    long now = System.nanoTime();
    if (now - lastCheckNanos < CHECK_INTERVAL_NANOS || !hasOrphans.getAsBoolean()) {
      return;
    }
    lastCheckNanos = now;
    writer.call(
        replica -> {
          Commit commit = replica.orphans().resolveOverdue(gracePeriod);
          if (commit != null) {
            listener.accept(commit);
          }
          return true;
        });
  }
}
