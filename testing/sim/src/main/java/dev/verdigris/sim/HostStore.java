package dev.verdigris.sim;

import dev.verdigris.crr.versions.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sim.check.RowKey;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The database of one host, which outlives the host's processes.
///
/// All but [#open] and [#crash] need a process.
interface HostStore extends AutoCloseable {
  /// A process begins; `clock` is its own.
  void open(HybridClock clock);

  /// The process has ended. What it committed stays.
  void crash();

  /// The process has ended with the power: what was merged since the last transaction of the
  /// host's own is gone as well.
  default void losePower() {
    crash();
  }

  /// Whether the database refuses some changes from now on; at any time.
  default void refuseChanges(boolean refuses) {
    throw new UnsupportedOperationException("there are no rows");
  }

  /// Gives the database the tables and columns of [Workload#SCHEMA_LATER]; at any time.
  default void changeSchema() {
    throw new UnsupportedOperationException("there are no rows");
  }

  /// Whether the rows show all that is held.
  ///
  /// @param schemaChanged whether some host has [changed][#changeSchema] its schema
  default boolean isComparable(boolean schemaChanged) {
    return true;
  }

  /// Commits a transaction of the host's own.
  ///
  /// @return null if it changed nothing, or was refused
  @Nullable Commit transact(List<Workload.Sql> statements);

  /// @return what is held now of the actors that the batch moved
  SortedMap<ActorId, ActorVersions> apply(List<Changeset> batch);

  /// What was written by [#apply], as others have deleted what rows of the host refer to.
  default List<Commit> takeSettled() {
    return List.of();
  }

  /// See [dev.verdigris.store.Replica#settleOrphans].
  default @Nullable Commit settle(Duration patience) {
    return null;
  }

  /// Whether versions are parked.
  default boolean hasParked() {
    return false;
  }

  SortedMap<ActorId, ActorVersions> books();

  /// The chunks of a transaction of the host's own.
  List<Changeset.Full> read(DbVersion own);

  void read(Need need, ChunkSink sink);

  void remember(List<RememberedMember> members);

  List<RememberedMember> remembered();

  default void keep(TombstoneGcState standing) {}

  default TombstoneGcState standing() {
    return TombstoneGcState.NEW;
  }

  /// Removes the tombstones of deletions from before this.
  ///
  /// @return the causal length with which rows begin from now on
  default long forget(long before) {
    return 1;
  }

  /// See [Effect.BeginLives].
  default List<Commit> beginLives(long from) {
    throw new UnsupportedOperationException("there are no rows");
  }

  /// Sets the database aside and begins another one; between two processes.
  default void beginAnew(ActorId fresh, TombstoneGcState standing) {
    throw new UnsupportedOperationException("there are no rows");
  }

  /// Writes again what only the database that was set aside has, if there is one.
  default List<Commit> writeAgain() {
    return List.of();
  }

  /// Everything a client can see.
  SortedMap<RowKey, SortedMap<String, SqlValue>> rows();

  /// The rows of a query, each value as text.
  List<List<@Nullable String>> query(String sql);

  ContentDigest digest();

  @Override
  void close();
}
