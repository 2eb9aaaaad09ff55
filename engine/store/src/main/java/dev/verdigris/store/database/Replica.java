package dev.verdigris.store.database;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.check.Digests;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.crr.verify.ContentReader;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.crr.versions.ProvisionalVersionsTable;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.BuiltInObjects;
import dev.verdigris.store.replica.DeletedKeyTable;
import dev.verdigris.store.replica.PendingActionScan;
import dev.verdigris.store.replica.ReplicaCore;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One node's database, for single-threaded use: the replicated tables, their CRDT metadata and the
/// version vector. The simulator and the offline tools use it; a running node uses [Store].
///
/// Each write is atomic, and rows commit together with the version vector. Not thread-safe: it has
/// one owner at a time, which must be a platform thread.
public final class Replica implements AutoCloseable {
  private final ReplicaCore core;
  private final ChangesReader changes;
  private final Digests digests;
  private final ContentReader content;

  private Replica(ReplicaCore core) {
    this.core = core;
    this.changes = new ChangesReader(core.engine().sql());
    this.content = new ContentReader(core.engine().sql());
    this.digests = new Digests(core.engine().sql());
  }

  /// Opens a database. Creates it if it does not exist and the configuration supplies an actor ID.
  public static Replica open(ReplicaConfig config, HybridClock clock) {
    return new Replica(ReplicaCore.open(config, clock));
  }

  /// Gives a database a new actor ID. A node must do this if it may have lost commits that peers
  /// have already received. Existing versions still belong to the previous actor, and peers send
  /// back the missing ones. The database must not be open. Call this on a platform thread.
  ///
  /// @param lastPreviousVersion the last version that the previous actor had written when the
  ///     database was copied; later versions are reassigned to the new actor. [Long#MAX_VALUE] if
  ///     unknown.
  public static void assignNewActor(Path file, ActorId newActor, long lastPreviousVersion) {
    try (Connection connection = Connections.writer(ReplicaConfig.file(file, null))) {
      assignNewActor(connection, newActor, lastPreviousVersion);
      connection.checkpoint(Checkpoint.Mode.PASSIVE); // Syncs the change to disk, or throws.
    }
  }

  /// Gives a [solitary][SnapshotFile#isSolitary] database a new actor ID, which takes over all
  /// versions. The previous actor leaves no epoch, which would conflict with those of other copies.
  public static void replaceSolitaryActor(Path file, ActorId newActor) {
    try (Connection connection = Connections.writer(ReplicaConfig.file(file, null))) {
      connection.exec("BEGIN IMMEDIATE");
      Engine engine = Engine.open(connection, newActor);
      ActorId previous = engine.actor();
      if (!previous.equals(newActor)) {
        engine.changeActor(newActor, 0);
        try (Statement epochs = connection.prepare("DELETE FROM __vg_epoch WHERE actor = ?1")) {
          epochs.bindBlob(1, previous.toBytes()).run();
        }
      }
      connection.exec("COMMIT");
      connection.checkpoint(Checkpoint.Mode.PASSIVE);
    }
  }

  /// Like [#assignNewActor(Path, ActorId, long)], for the result of [#image].
  public static byte[] assignNewActor(byte[] image, ActorId newActor, long lastPreviousVersion) {
    try (Connection connection = Connections.writer(ReplicaConfig.image(image))) {
      assignNewActor(connection, newActor, lastPreviousVersion);
      return Connections.image(connection);
    }
  }

  private static void assignNewActor(
      Connection connection, ActorId newActor, long lastPreviousVersion) {
    connection.exec("BEGIN IMMEDIATE");
    Engine engine = Engine.open(connection, newActor);
    if (!engine.actor().equals(newActor)) { // A backup has no previous actor.
      engine.changeActor(newActor, lastPreviousVersion);
    }
    connection.exec("COMMIT");
  }

  public ActorId actor() {
    return core.transactions().actor();
  }

  /// Returns the version vector: the stored versions of every known actor, including the local one.
  public SortedMap<ActorId, ActorVersions> versionVector() {
    return core.transactions().versionVector().snapshot();
  }

  /// See [dev.verdigris.store.Replication#actorsWithChanges].
  public List<ActorId> actorsWithChanges() {
    return core.engine().actorsWithChanges();
  }

  /// Runs and commits a client transaction. An exception from `work` rolls it back.
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transact(
      LocalWork<T, X> work) throws X {
    return core.localWrites().transact(work);
  }

  /// Merges the changesets of other nodes. A version that cannot be merged is parked and does not
  /// block the others.
  public RemoteResult apply(List<Changeset> batch) {
    return core.merger().apply(batch);
  }

  /// Like [#apply(List)], and stores `epochs` in the same transaction.
  public RemoteResult apply(List<Changeset> batch, List<Epoch> epochs) {
    return apply(new Effect.Apply(batch, epochs, RangeSet.EMPTY));
  }

  /// Like [#apply(List)], for a batch that the state machine has assembled.
  public RemoteResult apply(Effect.Apply effect) {
    return core.merger().apply(effect);
  }

  /// See [dev.verdigris.store.replica.ChangeMerger#schemaFailure].
  public @Nullable RuntimeException schemaFailure() {
    return core.merger().schemaFailure();
  }

  /// Returns the stored epochs, and the one in which this replica writes.
  public EpochState loadEpochs() {
    return core.transactions().epochs();
  }

  /// See [dev.verdigris.crr.versions.BranchTable#missingMarkers].
  public List<Long> missingMarkers(ActorId actor, RangeSet contested) {
    return core.engine().epochs().branches().missingMarkers(actor, contested);
  }

  /// Runs the actions of all listed conflicts; see [dev.verdigris.store.SchemaAdministration#applyPendingActions].
  ///
  /// @return the resulting local versions
  public List<Commit> applyPendingActions() {
    var commits = new ArrayList<Commit>();
    PendingActionScan scan = core.actions().scanPending(null);
    while (scan.readPage()) {
      Optional.ofNullable(scan.applyPage(false)).ifPresent(commits::add);
    }
    return commits;
  }

  /// Like [#applySchema(List, Permission)], but allows only additive changes.
  public SchemaResult applySchema(List<String> statements) {
    return applySchema(SchemaText.all("schema", statements), Permission.ADDITIVE);
  }

  /// Changes the replicated tables to match the `CREATE TABLE` and `CREATE INDEX` statements in
  /// `texts`.
  ///
  /// @throws SchemaException if the change is not possible; the database is unchanged
  public SchemaResult applySchema(List<SchemaText> texts, Permission permission) {
    return core.schema().applyFiles(texts, permission);
  }

  /// Sets the effect of client DDL. In cluster mode, also applies the DDL of other nodes.
  public SchemaResult setDdlMode(Ddl mode) {
    return core.schema().setDdlMode(mode);
  }

  /// Reads the stored part of `need`: transaction chunks and the ranges of cleared versions.
  public void read(Need need, ChunkSink sink) {
    changes.readAll(need, sink);
  }

  /// See [dev.verdigris.store.Replication#readForBroadcast].
  public void readForBroadcast(
      DbVersion version, SortedMap<ActorId, ActorVersions> earlier, ChunkSink sink) {
    ChangesReader.Cursor at = ChangesReader.Cursor.START;
    while (at != null) {
      var page = new ArrayList<Changeset>();
      at = changes.readForBroadcast(version, earlier, at, sink.into(page));
      page.forEach(sink::accept);
    }
  }

  /// Returns the provisional versions that were last [stored][Effect.Apply#provisional].
  public ProvisionalState loadProvisionalVersions() {
    return ProvisionalVersionsTable.load(sql());
  }

  /// Reads the current contents of a local version.
  public void readVersion(DbVersion version, ChunkSink sink) {
    read(new Need.Whole(actor(), VersionRange.single(version)), sink);
  }

  /// Serializes the database, for use with [ReplicaConfig#image].
  public byte[] image() {
    return Connections.image(connection());
  }

  public ContentDigest digest() {
    return ContentDigest.of(digests.read());
  }

  /// Performs a request other than [VerifyRequest.Recheck]. A repair that the database rejects is
  /// reported in the response.
  ///
  /// @param onCommit receives the local versions that a repair of the schema causes
  public VerifyResponse verify(VerifyRequest request, Consumer<Commit> onCommit) {
    if (!(request instanceof VerifyRequest.Repair repair)) {
      return content.read(request);
    }
    return core.repairer()
        .repair(
            repair,
            result ->
                Optional.ofNullable(result.schema()).map(SchemaResult::commit).ifPresent(onCommit),
            _ -> {});
  }

  /// Replaces the stored list of cluster members.
  public void saveMembers(List<PersistedMember> members) {
    core.saveMembers(members);
  }

  public List<PersistedMember> loadMembers() {
    return core.engine().loadMembers();
  }

  public int clusterId() {
    return core.engine().clusterId();
  }

  /// Stores the cluster ID, 0 to 65,535.
  public void setClusterId(int id) {
    core.setClusterId(id);
  }

  /// Scans the whole version log and removes the entries that have been overwritten. A running node
  /// does the same incrementally.
  public void pruneLog() {
    core.storage().pruneWholeLog();
  }

  /// See [ReplicaCore#expireDiscardedWrites].
  public void expireDiscardedWrites(long nowEpochSecond) {
    core.expireDiscardedWrites(nowEpochSecond);
  }

  /// Returns this database as a comparison of keys uses it.
  ///
  /// @param onCommitted receives the side effects of each removal of rows
  public LocalRows localRows(Consumer<RemoteResult> onCommitted) {
    return new LocalRows() {
      @Override
      public List<TableRef> begin(
          InitialLengths lengths, Timestamp lamportTime, SortedMap<ActorId, RangeSet> missing) {
        return core.tombstones().beginComparison(lengths, lamportTime, missing);
      }

      @Override
      public LocalRows.Page read(
          TableRef table, @Nullable PackedKey after, long lengthBelow, int rowsMax) {
        return content.readKeys(table, after, lengthBelow, rowsMax);
      }

      @Override
      public LocalRows.Outcome resolve(List<LocalRows.Finding> findings) {
        return core.repairer().resolveAbsent(findings, onCommitted);
      }

      @Override
      public void finish(GcHorizon horizon) {
        core.tombstones().finishComparison(horizon);
      }
    };
  }

  /// Scans all clocks and removes the tombstones that `rules` allow. A running node does the same
  /// incrementally. A tombstone that the marks do not cover yet is kept until
  /// the next call.
  ///
  /// @return the number of tombstones removed
  public long reap(Reaper.Rules rules) {
    return core.tombstones().removeAll(rules);
  }

  /// With [#reapScanned] and [#markCollectable], lets a simulation run [#reap] in steps, as a node does.
  public Reaper.ScanResult scanTombstones(Reaper.Position from, int clocksMax, Reaper.Rules rules) {
    return core.tombstones().scan(from, clocksMax, rules);
  }

  /// @return the number of tombstones removed
  public int reapScanned(Reaper.ScanResult found) {
    return core.tombstones().remove(found);
  }

  public void markCollectable(Reaper.Marks marks) {
    core.tombstones().mark(marks);
  }

  public TombstoneGcState loadGcState() {
    return core.tombstones().loadState();
  }

  public void saveGcState(TombstoneGcState state) {
    core.tombstones().saveState(state);
  }

  /// Stops recording discarded writes, so that a benchmark can measure the cost of that. Call it
  /// before the first write.
  public void disableDiscardRecording() {
    sql().disableDiscardRecording();
  }

  /// See [Store#replaceLocalRows].
  public void replaceLocalRows(LocalTable table, List<List<@Nullable Object>> rows) {
    BuiltInObjects.replaceRows(core(), table, rows);
  }

  /// See [DeletedKeys#startRecording]. The KV table must exist.
  public void recordDeletedKeys() {
    DeletedKeyTable.startRecording(core);
  }

  /// Returns the kept value of each deleted KV key. Requires [#recordDeletedKeys].
  public SortedMap<String, SqlValue> deletedValues() {
    return DeletedKeyTable.values(connection());
  }

  ReplicaCore core() {
    return core;
  }

  /// Returns the connection, on which statements bypass replication. The simulator injects faults
  /// with it.
  public Connection connection() {
    return core.connection();
  }

  EngineSql sql() {
    return core.engine().sql();
  }

  Tables tables() {
    core.engine().refresh();
    return core.engine().tables();
  }

  @Override
  public void close() {
    core.close();
  }
}
