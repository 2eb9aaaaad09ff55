package dev.verdigris.store.database;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.crr.conflicts.ConflictTable;
import dev.verdigris.crr.discards.DiscardLog;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.crr.types.DiscardedWrite;
import dev.verdigris.crr.types.HiddenSchemaStats;
import dev.verdigris.crr.types.ListedConflict;
import dev.verdigris.crr.types.LocalNames;
import dev.verdigris.crr.verify.ContentReader;
import dev.verdigris.crr.verify.DivergenceTable;
import dev.verdigris.crr.versions.ProvisionalVersionsTable;
import dev.verdigris.deletion.LocalRows;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ActionCount;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.ClientReader;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.ContentVerification;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Feed;
import dev.verdigris.store.FeedListener;
import dev.verdigris.store.Health;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.QueryWork;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.Replication;
import dev.verdigris.store.RowBlame;
import dev.verdigris.store.SchemaAdministration;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.StatementRegistry;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreListener;
import dev.verdigris.store.StoreMaintenance;
import dev.verdigris.store.StoreStats;
import dev.verdigris.store.Vacuum;
import dev.verdigris.store.WriteRates;
import dev.verdigris.store.connection.CorruptionAlarm;
import dev.verdigris.store.maintenance.Checkpointer;
import dev.verdigris.store.maintenance.LogPruningTask;
import dev.verdigris.store.maintenance.MaintenanceThread;
import dev.verdigris.store.maintenance.OnlineVacuum;
import dev.verdigris.store.maintenance.TombstoneGcTask;
import dev.verdigris.store.maintenance.WalPolicy;
import dev.verdigris.store.reader.ReadService;
import dev.verdigris.store.replica.BuiltInObjects;
import dev.verdigris.store.replica.ReplicaCore;
import dev.verdigris.store.replica.TransactionManager;
import dev.verdigris.store.writer.ClusterWrites;
import dev.verdigris.store.writer.CommitNotifier;
import dev.verdigris.store.writer.DiskMonitor;
import dev.verdigris.store.writer.GroupCommit;
import dev.verdigris.store.writer.LocalTransaction;
import dev.verdigris.store.writer.ReplayableTransaction;
import dev.verdigris.store.writer.Writer;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.versionvector.VersionVector;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The database of a running node.
///
/// One thread writes and gives client transactions priority over replication. A pool of threads
/// reads for clients, one more reads for the node itself, and a maintenance thread runs checkpoints
/// and garbage collection. This class starts and stops those parts and routes each call to one of
/// them. Code that does not own the store should depend on one of its interfaces instead.
///
/// The methods may be called from any thread, including virtual threads. They block until done,
/// unless documented otherwise.
public final class Store
    implements ClientSql,
        ChangeSource,
        ContentVerification,
        Replication,
        SchemaAdministration,
        StoreMaintenance,
        AutoCloseable {
  private final ActorId actor;

  private final Path file;
  private final DiskMonitor disk = new DiskMonitor();
  private final CorruptionAlarm corruption = new CorruptionAlarm();
  private final CommitNotifier commits;
  private final VersionVector versionVector;
  private final WriteRates writeRates;
  private final GroupCommit groupCommit;
  private final Writer writer;
  private final ClusterWrites clusterWrites;
  private final LongSupplier schemaGeneration;
  private final ReadService reads;
  private final ProtectedRecords protectedRecords;
  private final Checkpointer checkpointer;
  private final LogPruningTask pruning;
  private final TombstoneGcTask tombstoneGc;
  private final MaintenanceThread maintenance;

  private Store(
      StoreConfig config, WalPolicy wal, Path file, ReplicaCore replica, StoreListener listener) {
    TransactionManager transactions = replica.transactions();
    this.actor = transactions.actor();

    this.file = file;
    this.disk.recordSpace(DiskSpace.of(file.toFile()));
    this.versionVector = transactions.versionVector();
    this.writeRates = replica.localWrites().rates();
    this.commits = new CommitNotifier(listener);
    this.groupCommit =
        new GroupCommit(replica, disk, System::nanoTime, commits::add, commits::deliver);
    this.writer =
        new Writer(replica, groupCommit, config.localJobsMax(), commits, disk, listener::stopped);
    this.clusterWrites = new ClusterWrites(writer, commits, disk);
    this.schemaGeneration = transactions::schemaGeneration;
    this.reads = new ReadService(file, config, schemaGeneration, corruption::report);
    this.protectedRecords = new ProtectedRecords(this, reads);
    transactions.onProtectedChange(protectedRecords::notifyListeners);
    replica.connection().onCorruption(corruption::report);
    this.checkpointer = new Checkpointer(file, wal, reads.monitoredReaders(), writer, disk);
    this.pruning = new LogPruningTask(file, writer, replica.storage()::logGrowth);
    this.tombstoneGc =
        new TombstoneGcTask(
            config.reaper(), file, writer, pruning::requestSweep, listener::horizonRaised);
    this.maintenance =
        new MaintenanceThread(file, checkpointer, pruning, tombstoneGc, writer, disk);

    transactions.includeChangesInCommits(listener::wantsChanges);
    replica.storage().disableAutoCheckpoints(maintenance::afterCommit, wal.restartBytes());
    this.writer.start();
    this.maintenance.start();
  }

  /// Opens a database file and starts the store's threads.
  ///
  /// @param listener notified of commits and of a fatal writer failure
  /// @throws IllegalArgumentException if the database is in memory, which readers could not share
  public static Store open(StoreConfig config, HybridClock clock, StoreListener listener) {
    return open(config, WalPolicy.of(config.walThresholdBytes()), clock, listener);
  }

  static Store open(StoreConfig config, WalPolicy wal, HybridClock clock, StoreListener listener) {
    if (!(config.replica().location() instanceof ReplicaConfig.Location.File(Path file))) {
      throw new IllegalArgumentException(
          "a store requires a database file, because readers cannot share an in-memory database");
    }
    OnlineVacuum.deleteCopy(file);
    ReplicaCore replica = ReplicaCore.open(writerConfig(config), clock);
    try {
      return new Store(config, wal, file, replica, listener);
    } catch (Throwable e) {
      replica.close();
      throw e;
    }
  }

  /// Gives the writer half of the page cache, because it also accesses the clock tables. The
  /// readers share the other half.
  private static ReplicaConfig writerConfig(StoreConfig config) {
    ReplicaConfig replica = config.replica();
    return replica.withCache(Math.max(replica.cacheKib() / 2, ReplicaConfig.CACHE_KIB_MIN));
  }

  @Override
  public ActorId actor() {
    return actor;
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transact(
      Deadline deadline, LocalWork<T, X> work) throws X {
    return writer.runAndAwait(new LocalTransaction<>(deadline, work, true));
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transactDeferringNotify(
      Deadline deadline, LocalWork<T, X> work) throws X {
    return writer.runAndAwait(new LocalTransaction<>(deadline, work, true, true, _ -> {}));
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transactUngrouped(
      Deadline deadline, LocalWork<T, X> work) throws X {
    return writer.runAndAwait(new LocalTransaction<>(deadline, work, false));
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> void transactAsync(
      Deadline deadline,
      LocalWork<T, X> work,
      boolean isSmall,
      Consumer<Outcome<T, X>> onCompletion) {
    var transaction =
        new LocalTransaction<>(
            deadline, work, true, true, done -> onCompletion.accept(done::await));
    if (isSmall) {
      writer.runInlineOrQueue(transaction);
    } else {
      writer.addLocal(transaction);
    }
  }

  @Override
  public void notifyCommits() {
    writer.deliverPendingNotifications();
  }

  @Override
  public InteractiveTransaction beginInteractive() {
    return new ReplayableTransaction(writer::addLocal, writer::hasWaiting);
  }

  @Override
  public void prepareWriter(Consumer<Connection> setup) {
    writer.runLocal(replica -> setup.accept(replica.connection()));
  }

  @Override
  public <T extends @Nullable Object, X extends Exception> T query(
      Deadline deadline, QueryWork<T, X> work) throws X {
    return reads.query(deadline, work);
  }

  @Override
  public <T> T queryOrTrial(
      Deadline deadline,
      QueryWork<T, RuntimeException> work,
      QueryWork<Optional<T>, RuntimeException> trial) {
    return reads.queryOrTrial(deadline, work, trial);
  }

  @Override
  public <T, X extends Exception> @Nullable T tryQueryInline(QueryWork<T, X> work) throws X {
    return reads.tryQueryInline(work);
  }

  @Override
  public WriteRates writeRates() {
    return writeRates;
  }

  @Override
  public StatementRegistry statements() {
    return reads.statements();
  }

  @Override
  public ClientReader openClientReader(String name, BooleanSupplier shouldInterrupt) {
    return reads.openClientReader(name, shouldInterrupt);
  }

  @Override
  public Feed listen(FeedListener listener, Consumer<Feed> onStart) {
    return writer.whilePaused(replica -> replica.transactions().startFeed(listener), onStart);
  }

  @Override
  public Connection openReader() {
    return reads.openConnection();
  }

  @Override
  public ReaderActivity addReader(String name) {
    return reads.register(name);
  }

  @Override
  public void removeReader(ReaderActivity activity) {
    reads.unregister(activity);
  }

  @Override
  public SortedMap<ActorId, ActorVersions> versionVector() {
    return versionVector.snapshot();
  }

  @Override
  public SortedMap<ActorId, ActorVersions> readableVersions() {
    return versionVector.readable();
  }

  @Override
  public ProvisionalState loadProvisionalVersions() {
    return reads.readInternal(reader -> ProvisionalVersionsTable.load(reader.sql()));
  }

  @Override
  public SortedMap<ActorId, ActorVersions> storedVersionVector() {
    return writer.callLocal(Deadline.NONE, replica -> replica.engine().storedActorVersions());
  }

  @Override
  public void storedVersionVector(Consumer<SortedMap<ActorId, ActorVersions>> consumer) {
    writer.runLocal(replica -> consumer.accept(replica.engine().storedActorVersions()));
  }

  @Override
  public void apply(Effect.Apply effect, Consumer<@Nullable RemoteResult> onCompletion) {
    clusterWrites.merge(effect, onCompletion);
  }

  @Override
  public void awaitRunningMerge() {
    clusterWrites.awaitRunningMerge();
  }

  @Override
  public List<ActorId> actorsWithChanges() {
    return writer.callLocal(Deadline.NONE, replica -> replica.engine().actorsWithChanges());
  }

  @Override
  public EpochState loadEpochs() {
    return writer.callLocal(Deadline.NONE, replica -> replica.transactions().epochs());
  }

  @Override
  public List<Long> missingMarkers(ActorId actor, RangeSet contested) {
    return writer.callLocal(
        Deadline.NONE,
        replica -> replica.engine().epochs().branches().missingMarkers(actor, contested));
  }

  @Override
  public RemoteResult retryParked() {
    return writer.callLocal(Deadline.NONE, replica -> replica.merger().retryParked());
  }

  @Override
  public void read(List<Need> needs, ChunkSink sink) {
    reads.readChanges(needs, sink);
  }

  @Override
  public void readForBroadcast(
      DbVersion version, SortedMap<ActorId, ActorVersions> earlier, ChunkSink sink) {
    reads.readForBroadcast(version, earlier, sink);
  }

  @Override
  public VerifyResponse verify(VerifyRequest request) {
    return request instanceof VerifyRequest.Repair repair
        ? clusterWrites.repair(repair)
        : reads.readContent(content -> content.read(request));
  }

  @Override
  public SortedMap<TableRef, LocalNames> localNames() {
    return reads.readContent(ContentReader::localNames);
  }

  @Override
  public void saveDivergence(List<Difference> open) {
    writer.runLocal(replica -> replica.saveDivergence(open));
  }

  @Override
  public List<Difference> loadDivergence() {
    return reads.readInternal(reader -> DivergenceTable.load(reader.sql()));
  }

  @Override
  public void saveMembers(List<PersistedMember> members) {
    writer.runLocal(replica -> replica.saveMembers(members));
  }

  @Override
  public List<PersistedMember> loadMembers() {
    return reads.readInternal(reader -> reader.members().load());
  }

  @Override
  public int clusterId() {
    return reads.readInternal(reader -> reader.members().clusterId());
  }

  @Override
  public void setClusterId(int id) {
    writer.runLocal(replica -> replica.setClusterId(id));
  }

  /// Returns whether the database is marked as one that has not caught up with its cluster yet.
  public boolean isJoining() {
    return reads.readInternal(reader -> Layout.isJoining(reader.connection()));
  }

  public void setJoining(boolean isJoining) {
    writer.runLocal(
        replica -> replica.writeLocalState(connection -> Layout.setJoining(connection, isJoining)));
  }

  public ClusterIdentity clusterIdentity() {
    return reads.readInternal(reader -> ClusterIdentity.load(reader.connection()));
  }

  public void saveClusterIdentity(ClusterIdentity identity) {
    writer.runLocal(replica -> replica.writeLocalState(identity::save));
  }

  @Override
  public TombstoneGcState loadGcState() {
    return writer.callLocal(Deadline.NONE, replica -> replica.tombstones().loadState());
  }

  @Override
  public void saveGcState(TombstoneGcState state) {
    writer.runLocal(replica -> replica.tombstones().saveState(state));
  }

  @Override
  public void allowTombstoneGc(long nowEpochSecond, Duration clusterRetention) {
    tombstoneGc.allow(nowEpochSecond, clusterRetention);
  }

  @Override
  public LocalRows localRows() {
    return new StoreRows(writer, clusterWrites, reads);
  }

  @Override
  public SchemaResult applySchema(
      Deadline deadline, List<SchemaText> texts, Permission permission) {
    return clusterWrites.applySchemaFiles(deadline, texts, permission);
  }

  @Override
  public SchemaResult setDdlMode(Deadline deadline, Ddl mode) {
    return clusterWrites.setDdlMode(deadline, mode);
  }

  /// Sets the size of the largest row that a client may write.
  public void limitRows(int bytes) {
    writer.runLocal(replica -> replica.localWrites().limitRows(bytes));
  }

  /// Makes every later client transaction fail with this message, until the store is reopened.
  /// Queries and merges continue.
  public void rejectWrites(String reason) {
    groupCommit.rejectAll(reason);
  }

  /// Returns whether any version is parked, and so is stored without being visible.
  public boolean hasParkedVersions() {
    return reads.readInternal(reader -> reader.sql().query("SELECT 1 FROM __vg_parked").exist());
  }

  /// Returns the replicated records that SQL clients cannot access.
  public ProtectedRecords protectedRecords() {
    return protectedRecords;
  }

  @Override
  public Map<String, String> schemaMismatches() {
    return writer.callLocal(Deadline.NONE, replica -> replica.schema().mismatches());
  }

  @Override
  public long schemaGeneration() {
    return schemaGeneration.getAsLong();
  }

  @Override
  public SchemaView schemaView() {
    return reads.readInternal(reader -> SchemaView.read(reader.sql()));
  }

  @Override
  public HiddenSchemaStats hiddenSchemaStats() {
    return reads.readInternal(reader -> HiddenSchemaReader.read(reader.sql()));
  }

  @Override
  public List<ListedConflict> conflicts(int limit) {
    return reads.readInternal(reader -> ConflictTable.read(reader.sql(), limit));
  }

  @Override
  public List<ActionCount> applyPendingActions(
      @Nullable String table, boolean isDryRun, Runnable awaitMissingWrites) {
    return clusterWrites.applyPendingActions(table, isDryRun, awaitMissingWrites);
  }

  @Override
  public long conflictCount() {
    return reads.readInternal(reader -> ConflictTable.count(reader.sql()));
  }

  @Override
  public List<DiscardedWrite> discardedWrites(int limit, int valueLengthMax) {
    return reads.readInternal(reader -> DiscardLog.read(reader.sql(), null, limit, valueLengthMax));
  }

  @Override
  public long recentDiscardedWriteCount() {
    long since = Instant.now().minus(Duration.ofHours(1)).toEpochMilli();
    return reads.readInternal(reader -> DiscardLog.countSince(reader.sql(), since));
  }

  @Override
  public long discardedWriteCount() {
    return reads.readInternal(reader -> DiscardLog.count(reader.sql()));
  }

  @Override
  public @Nullable Throwable failure() {
    return writer.failureCause();
  }

  @Override
  public Health health() {
    return disk.health();
  }

  @Override
  public void onCorruption(Consumer<SqliteException> listener) {
    corruption.setListener(listener);
  }

  @Override
  public long blockingWriterJob() {
    return writer.blockingJob();
  }

  @Override
  public List<String> nearLimits() {
    return writer.callLocal(Deadline.NONE, replica -> replica.engine().nearLimits());
  }

  @Override
  public long parkedVersionCount() {
    return reads.readInternal(reader -> reader.sql().queryLong("SELECT count(*) FROM __vg_parked"));
  }

  @Override
  public DiskSpace diskSpace() {
    return disk.space();
  }

  @Override
  public long clientWrites() {
    return groupCommit.transactions();
  }

  @Override
  public StoreStats stats() {
    return new StoreStats(
        disk.health(),
        disk.space(),
        groupCommit.transactions(),
        groupCommit.groups(),
        checkpointer.stats(),
        pruning.prunedBytes(),
        tombstoneGc.stats());
  }

  @Override
  public ContentDigest digest() {
    return ContentDigest.of(reads.readInternal(reader -> reader.digests().read()));
  }

  @Override
  public Vacuum.FreePages freePages() {
    return reads.readInternal(reader -> OnlineVacuum.freePages(reader.connection()));
  }

  @Override
  public long usedBytes() {
    return reads.readInternal(reader -> OnlineVacuum.usedBytes(reader.connection()));
  }

  @Override
  public void reconfigure(StoreConfig config) {
    WalPolicy wal = WalPolicy.of(config.walThresholdBytes());
    writer.call(replica -> {
      replica.storage().reconfigure(writerConfig(config), wal.restartBytes());
      return true;
    });
    checkpointer.setPolicy(wal);
    tombstoneGc.setConfig(config.reaper());
    reads.reconfigure(config);
  }

  @Override
  public boolean checkpoint(Duration readerTimeout) {
    return checkpointer.truncate(readerTimeout);
  }

  @Override
  public Vacuum vacuum(Duration maxWritePause) {
    return vacuum(maxWritePause, () -> DiskSpace.of(file.toFile()));
  }

  Vacuum vacuum(Duration maxWritePause, Supplier<DiskSpace> diskSpace) {
    return new OnlineVacuum(writer, file, checkpointer, maxWritePause, diskSpace);
  }

  /// Creates, replaces or drops a local view that the node itself provides, whatever the DDL mode.
  /// Unlike a client's view, it does not prevent the node from joining from a snapshot. It may read
  /// the [local tables][LocalTable], which are created with it.
  ///
  /// @param select null to drop the view
  /// @throws IllegalArgumentException if a client's object has that name
  public void defineBuiltInView(String name, @Nullable String select) {
    writer.runLocal(replica -> BuiltInObjects.defineView(replica, name, select));
  }

  /// Replaces the rows of a local table, and updates the live queries that read those that differ.
  ///
  /// @param rows each value is a `String`, a `Long` or null
  public void replaceLocalRows(LocalTable table, List<List<@Nullable Object>> rows) {
    writer.runLocal(replica -> BuiltInObjects.replaceRows(replica, table, rows));
  }

  /// Returns the deleted keys of the KV table.
  public DeletedKeys deletedKeys() {
    return new DeletedKeys(this, writer, reads);
  }

  /// Returns which node wrote each cell of a row, or null if this node has no record of the row.
  ///
  /// @param key one value for each key column, which is converted to the column's type. `x'0a'` is
  ///     a blob and `'1'` is text
  /// @throws IllegalArgumentException if there is no such table, or the key has another length
  public @Nullable RowBlame blame(String table, List<String> key) {
    return reads.readInternal(reader -> BlameReader.read(reader.sql(), table, key));
  }

  /// Returns whether the rows of a replicated table are identified by the hidden key `vg_row_id`.
  public boolean hasHiddenKey(String table) {
    return reads.readInternal(reader -> BlameReader.hasHiddenKey(reader.sql(), table));
  }

  /// Runs `work` on the writer thread, queued with remote changes. For tests.
  <T> T onWriter(Function<ReplicaCore, T> work) {
    return writer.call(work);
  }

  /// Finishes the running jobs, rejects the queued ones and closes the database.
  @Override
  public void close() {
    maintenance.close();
    reads.close();
    writer.close();
  }
}
