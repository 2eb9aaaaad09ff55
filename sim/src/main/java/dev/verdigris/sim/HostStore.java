package dev.verdigris.sim;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.store.BroadcastRead;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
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

  /// Makes everything that is committed survive a power failure.
  default void syncDisk() {}

  /// The contents of a disk.
  ///
  /// @param schemaChanged whether the host had migrated to a newer schema
  record Image(ReplicaConfig.Location database, boolean schemaChanged) {}

  /// Copies the committed data. May be called while the host is down.
  default Image copyDisk() {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Overwrites the disk. The host must be down.
  default void replaceDisk(Image image) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Calls `Replica.assignNewActor`. The host must be down.
  default void assignNewActor(ActorId newActor, long lastPreviousVersion) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Commits a local transaction.
  ///
  /// @return the commit, or null if the transaction changed nothing or was rejected
  @Nullable Commit transact(List<Workload.Sql> statements);

  /// Applies remote changesets and returns the version vector entries that changed.
  SortedMap<ActorId, ActorVersions> apply(Effect.Apply effect);

  /// Returns whether later versions can overwrite parts of earlier ones.
  default boolean overwritesCells() {
    return false;
  }

  default ProvisionalState loadProvisionalVersions() {
    return ProvisionalState.NONE;
  }

  default EpochState loadEpochs() {
    return EpochState.NONE;
  }

  default List<Long> missingMarkers(ActorId actor, RangeSet contested) {
    return List.of();
  }

  /// Returns and clears the local commits that [#apply] made to resolve rows whose foreign key
  /// parent was deleted remotely.
  default List<Commit> takeOrphanCommits() {
    return List.of();
  }

  /// Returns whether any versions are parked.
  default boolean hasParked() {
    return false;
  }

  SortedMap<ActorId, ActorVersions> versionVector();

  /// Returns the chunks of a local transaction.
  List<Changeset.Full> read(DbVersion own);

  /// See [dev.verdigris.store.Replication#readForBroadcast].
  default void readForBroadcast(BroadcastRead read, ChunkSink sink) {
    read(read.version()).forEach(sink::accept);
  }

  void read(Need need, ChunkSink sink);

  void saveMembers(List<PersistedMember> members);

  List<PersistedMember> loadMembers();

  default void saveGcState(TombstoneGcState gcState) {}

  default TombstoneGcState loadGcState() {
    return TombstoneGcState.NEW;
  }

  /// Scans once for the tombstones of deletions older than `before`, and returns the horizon.
  default GcHorizon collectTombstones(long before) {
    return GcHorizon.EMPTY;
  }

  /// Removes the discarded writes that have exceeded their retention at this Unix time.
  default void expireDiscardedWrites(long now) {}

  default LocalRows localRows() {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Responds to a peer's request.
  default VerifyResponse verify(VerifyRequest request) {
    throw new UnsupportedOperationException("this store has no rows");
  }

  /// Runs a query and returns each value as a string.
  List<List<@Nullable String>> query(String sql);

  ContentDigest digest();

  @Override
  void close();
}
