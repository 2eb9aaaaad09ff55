package dev.verdigris.store.maintenance;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.Commit;
import dev.verdigris.store.writer.Writer;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Does what the schema says with rows whose parent was deleted elsewhere. An object of it is the
/// maintenance thread's, and knows when that is due in the place of a node that is away.
public final class OrphanResolver {

  /// Long enough for whoever wrote a reference to do it, if he is there at all.
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// Nodes wait for up to so much longer, each for a time of its own: the first does it, and the
  /// others hear of that.
  private static final Duration SPREAD = Duration.ofMinutes(4);

  /// Between two looks; longer than the writer [counts as busy][Connections#IDLE] after one.
  private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private final Duration patience;
  private final BooleanSupplier hasOrphans;
  private final Writer writer;
  private final Consumer<Commit> listener;
  private long lookedNanos = System.nanoTime();

  /// @param hasOrphans whether there may be something to do
  /// @param listener told, on the writer's thread, of what was written
  public OrphanResolver(
      ActorId actor, BooleanSupplier hasOrphans, Writer writer, Consumer<Commit> listener) {
    this.patience = PATIENCE.plusSeconds(Math.floorMod(actor.hashCode(), SPREAD.toSeconds()));
    this.hasOrphans = hasOrphans;
    this.writer = writer;
    this.listener = listener;
  }

  /// Looks if that is due.
  void step() {
    long now = System.nanoTime();
    if (now - lookedNanos < PAUSE_NANOS || !hasOrphans.getAsBoolean()) {
      return;
    }
    lookedNanos = now;
    writer.call(
        replica -> {
          Commit settled = replica.orphans().resolveOverdue(patience);
          if (settled != null) {
            listener.accept(settled);
          }
          return true;
        });
  }
}
