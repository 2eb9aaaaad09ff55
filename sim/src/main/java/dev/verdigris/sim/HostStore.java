package dev.verdigris.sim;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sim.check.RowKey;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The database of one host, which survives restarts of the host's process.
///
/// All methods except [#open] and [#crash] require a running process.
interface HostStore extends AutoCloseable {
  /// Opens the database for a new process that uses `clock`.
  void open(HybridClock clock);

  /// Simulates a process crash. Committed data is kept.
  void crash();

  /// Simulates a power failure, which also loses everything merged since the last local
  /// transaction.
  default void losePower() {
    crash();
  }

  /// Makes everything that is committed survive a power failure.
  default void syncDisk() {}

  /// The contents of a disk.
  ///
  /// @param schemaChanged whether the host had [changed][#changeSchema] its schema
  record Image(ReplicaConfig.Location database, boolean schemaChanged) {}

  /// Copies the committed data. May be called while the host is down.
  default Image copyDisk() {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Overwrites the disk. The host must be down.
  default void replaceDisk(Image image) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Makes the next process draw the same random numbers as one of `original`. If it starts on the
  /// same disk contents at the same time, it is an exact copy.
  default void shareSeedWith(HostStore original) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Calls `Replica.assignNewActor`. The host must be down.
  default void assignNewActor(ActorId newActor, long lastPreviousVersion) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Sets whether the database rejects certain changes. May be called while the host is down.
  default void rejectChanges(boolean rejects) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Migrates the database to [Workload#MIGRATED_SCHEMA]. May be called while the host is down.
  default void changeSchema() {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Returns whether the visible rows reflect all applied versions and can be compared with the
  /// model.
  ///
  /// @param schemaChanged whether any host has [changed][#changeSchema] its schema
  default boolean isComparable(boolean schemaChanged) {
    return true;
  }

  /// Commits a local transaction.
  ///
  /// @return the commit, or null if the transaction changed nothing or was rejected
  @Nullable Commit transact(List<Workload.Sql> statements);

  /// Applies remote changesets and returns the version vector entries that changed.
  SortedMap<ActorId, ActorVersions> apply(List<Changeset> batch, List<Epoch> epochs);

  default EpochState loadEpochs() {
    return EpochState.NONE;
  }

  /// Returns and clears the local commits that [#apply] made to resolve rows whose foreign key
  /// parent was deleted remotely.
  default List<Commit> takeOrphanCommits() {
    return List.of();
  }

  /// Resolves orphaned rows as `Replica.resolveOrphans` does.
  default @Nullable Commit resolveOrphans(Duration gracePeriod) {
    return null;
  }

  /// Returns whether any versions are parked.
  default boolean hasParked() {
    return false;
  }

  SortedMap<ActorId, ActorVersions> versionVector();

  /// Returns the chunks of a local transaction.
  List<Changeset.Full> read(DbVersion own);

  void read(Need need, ChunkSink sink);

  void saveMembers(List<PersistedMember> members);

  List<PersistedMember> loadMembers();

  default void saveGcState(TombstoneGcState gcState) {}

  default TombstoneGcState loadGcState() {
    return TombstoneGcState.NEW;
  }

  /// Garbage-collects the tombstones of deletions older than `before`.
  ///
  /// @return the initial causal length of new rows from now on
  default long collectTombstones(long before) {
    return 1;
  }

  /// Performs [Effect.RaiseInitialCausalLength].
  default List<Commit> raiseInitialCausalLength(long from) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Retires the database and creates an empty one for a new actor. The host must be down.
  default void restartAsNewActor(ActorId newActor, TombstoneGcState gcState) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Replays the local writes that exist only in retired databases.
  default List<Commit> replayLocalWrites() {
    return List.of();
  }

  /// Returns all rows that a client can see.
  SortedMap<RowKey, SortedMap<String, SqlValue>> rows();

  /// Runs a query and returns each value as a string.
  List<List<@Nullable String>> query(String sql);

  ContentDigest digest();

  /// Performs a request of the comparison between replicas.
  default VerifyResponse verify(VerifyRequest request) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  @Override
  void close();

  /// Applies schema files that define these tables in addition to those of [Workload#SCHEMA].
  ///
  /// @return the transaction that wrote the defaults of new columns, if any
  default @Nullable Commit loadSchemaFiles(List<String> tables) {
    throw new UnsupportedOperationException("this store has no schema");
  }
}
