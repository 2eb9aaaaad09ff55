package dev.verdigris.store;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the replication protocol needs from the store: changesets, the version vector, and the
/// cluster state that survives a restart.
///
/// The methods may be called from any thread. They block until done, unless documented otherwise.
public interface Replication {
  /// Returns the actor ID under which local transactions are written.
  ActorId actor();

  /// Returns the in-memory version vector as of the last commit.
  SortedMap<ActorId, ActorVersions> versionVector();

  /// Like [#versionVector], but includes every version that a finished [#read] may have seen.
  SortedMap<ActorId, ActorVersions> readableVersions();

  /// Returns the provisional versions that were last [stored][Effect.Apply#provisional].
  ProvisionalState loadProvisionalVersions();

  /// Reads the version vector from the database, rather than from memory as [#versionVector] does.
  SortedMap<ActorId, ActorVersions> storedVersionVector();

  /// Reads the version vector from the database and passes it to `consumer` on the writer thread,
  /// before any further write.
  void storedVersionVector(Consumer<SortedMap<ActorId, ActorVersions>> consumer);

  /// Queues a batch of remote changesets for merging. Does not block.
  ///
  /// @param onCompletion called on the writer thread with the result, or with null if the whole
  ///     batch failed and the database is unchanged
  /// @throws StoreException if the queue is full; `onCompletion` is not called
  void apply(Effect.Apply effect, Consumer<@Nullable RemoteResult> onCompletion);

  /// Queues a batch that comes without epochs.
  default void apply(List<Changeset> batch, Consumer<@Nullable RemoteResult> onCompletion) {
    apply(new Effect.Apply(batch), onCompletion);
  }

  /// Returns the recent writes by source. The store counts only those of its own clients.
  WriteRates writeRates();

  /// Waits for the merge that is running, if any. A merge can commit further transactions after its rows:
  /// constraint actions, and schema changes that had to wait.
  void awaitRunningMerge();

  /// Returns the actors of which changes may still be stored, in contrast to mere version numbers.
  List<ActorId> actorsWithChanges();

  /// Returns the stored epochs, and the one in which this process writes.
  EpochState loadEpochs();

  /// Returns the IDs of the markers that are missing once the stored ones of these versions are reissued.
  List<Long> missingMarkers(ActorId actor, RangeSet contested);

  /// Tries again to merge the parked versions.
  ///
  /// @return the rows that changed and the versions that remain parked
  RemoteResult retryParked();

  /// Reads the stored part of `needs` in batches. `sink` runs on the calling thread while no
  /// transaction or connection is held, so it may block on the network.
  void read(List<Need> needs, ChunkSink sink);

  /// Like [#readVersion], but each chunk has its [dependencies][Changeset.Full#dependencies], and there is
  /// a chunk even if all changes are overwritten.
  ///
  /// @param earlier versions that were stored before the commit; it need not have all of them
  void readForBroadcast(
      DbVersion version, SortedMap<ActorId, ActorVersions> earlier, ChunkSink sink);

  /// Reads the current contents of a local version, in the same way as [#read].
  default void readVersion(DbVersion version, ChunkSink sink) {
    read(List.of(new Need.Whole(actor(), VersionRange.single(version))), sink);
  }

  /// Returns the error that permanently stopped the writer, or null if the writer has not failed.
  @Nullable Throwable failure();

  /// Returns the number of client transactions committed since the store was opened.
  long clientWrites();

  /// Returns the total size of the pages in use, whether in the database file or the write-ahead
  /// log.
  long usedBytes();

  /// Replaces the stored list of cluster members.
  void saveMembers(List<PersistedMember> members);

  List<PersistedMember> loadMembers();

  /// Returns the cluster ID, 0 to 65,535. The default is 0.
  int clusterId();

  /// Stores the cluster ID and returns when it is committed.
  void setClusterId(int id);

  TombstoneGcState loadGcState();

  void saveGcState(TombstoneGcState state);

  /// Allows the tombstones that are older than their retention at `nowEpochSecond` to be removed in the
  /// background. Does not block.
  ///
  /// @param clusterRetention applies to the tables for which the configuration has none, unless it is zero
  void allowTombstoneGc(long nowEpochSecond, Duration clusterRetention);

  /// Returns this database as a comparison of keys uses it.
  LocalRows localRows();
}
