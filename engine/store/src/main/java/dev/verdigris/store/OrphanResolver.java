package dev.verdigris.store;

import dev.verdigris.crr.references.Orphans;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Does what the schema says with rows whose parent was deleted elsewhere. An object of it is the
/// maintenance thread's, and knows when that is due in the place of a node that is away.
final class OrphanResolver {
  /// What can be undone alone: what happens to one row.
  private static final String SETTLED = "settled";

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
  OrphanResolver(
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
          Commit settled = replica.settleOrphans(patience);
          if (settled != null) {
            listener.accept(settled);
          }
          return true;
        });
  }

  /// Settles rows by a transaction like a client's. A row that has to stay, for a constraint or
  /// as others refer to it, stays in the list.
  ///
  /// @return null if nothing was written
  static @Nullable Commit settle(Replica replica, List<Orphans.Due> due) {
    if (due.isEmpty()) {
      return null;
    }
    try {
      return settle(replica, due, false);
    } catch (TransactionLost _) { // by a trigger of others
      return null;
    } catch (SqliteException e) {
      if (e.isFatal()) {
        throw e;
      }
      return null;
    }
  }

  /// @param alone whether each row is settled alone. SQLite undoes by itself what it refuses at
  ///     once; what it would refuse only in the end has to be found
  private static @Nullable Commit settle(Replica replica, List<Orphans.Due> due, boolean alone) {
    Connection connection = replica.connection();
    try {
      return replica
          .transact(
              session -> {
                due.forEach(row -> settle(connection, session, row, alone));
                connection.requireReferences();
                return true;
              })
          .commit();
    } catch (SqliteException e) {
      if (alone || !e.isConstraint()) {
        throw e;
      }
      return settle(replica, due, true);
    }
  }

  private static void settle(
      Connection connection, LocalSession session, Orphans.Due row, boolean alone) {
    if (alone) {
      session.savepoint(SETTLED);
    }
    try (Statement act = session.prepare(row.act())) {
      KeyBinder.bind(act, row.key()).run();
      if (alone) {
        connection.requireReferences();
      }
    } catch (SqliteException e) {
      if (!e.isConstraint() || !connection.inTransaction()) {
        throw e;
      }
      if (alone) {
        session.rollbackTo(SETTLED);
      }
    }
    if (alone) {
      session.release(SETTLED);
    }
  }
}
