package dev.verdigris.crr;

import dev.verdigris.crr.actions.ActionPlanner;
import dev.verdigris.crr.capture.Capture;
import dev.verdigris.crr.capture.LastWriteWins;
import dev.verdigris.crr.capture.RecordedRows;
import dev.verdigris.crr.capture.ReplacedWrites;
import dev.verdigris.crr.conflicts.CheckViolations;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.conflicts.ExpressionFailures;
import dev.verdigris.crr.conflicts.MergedConstraint;
import dev.verdigris.crr.conflicts.PendingAction;
import dev.verdigris.crr.conflicts.Placeholder;
import dev.verdigris.crr.conflicts.RowPlacement;
import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.discards.DiscardLog;
import dev.verdigris.crr.discards.MissedDeletionLog;
import dev.verdigris.crr.discards.SchemaDiscards;
import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.merge.MergeAttemptException;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.merge.MergedRows;
import dev.verdigris.crr.merge.Merger;
import dev.verdigris.crr.merge.RemoteWrites;
import dev.verdigris.crr.merge.TableDrops;
import dev.verdigris.crr.merge.TableRows;
import dev.verdigris.crr.merge.UnknownSchemaRegistry;
import dev.verdigris.crr.reap.GcMarkUpdater;
import dev.verdigris.crr.reap.HorizonUpgrade;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.references.Orphans;
import dev.verdigris.crr.references.References;
import dev.verdigris.crr.tables.BookkeepingViews;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.RaiseGuards;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TombstoneGcStateTable;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.crr.types.ParkedVersion;
import dev.verdigris.crr.verify.AbsentRows;
import dev.verdigris.crr.verify.RowRepairs;
import dev.verdigris.crr.versions.Chunks;
import dev.verdigris.crr.versions.EpochTable;
import dev.verdigris.crr.versions.FreshChanges;
import dev.verdigris.crr.versions.LamportClock;
import dev.verdigris.crr.versions.LogPruner;
import dev.verdigris.crr.versions.NewIdentity;
import dev.verdigris.crr.versions.ProvisionalVersionsTable;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.versionvector.PendingVersionVector;
import dev.verdigris.versionvector.VersionVector;
import dev.verdigris.versionvector.VersionVectorDelta;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Assembles the replication engine on one write connection.
///
/// The caller begins and ends transactions, and must call [#onRollback] after each rollback. The
/// engine keeps rows and the version vector consistent: whatever applies a version also records it
/// in the pending version vector.
public final class Engine implements AutoCloseable {
  public static final int PARKED_VERSIONS_MAX = RemoteWrites.PARKED_MAX;

  /// Large enough to need new pages.
  private static final int PROBE_BYTES = 64 * 1024;

  private static final String TRIAL = "trial";

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects objects;
  private final Alterations alterations;
  private final Sites sites;
  private final Capture capture;
  private final ReplacedWrites replaced;
  private final DiscardLog discardLog;
  private final SchemaDiscards schemaDiscards;
  private final LastWriteWins lastWriteWins;
  private final KeyGenerator keys;
  private final VersionLog log;
  private final LamportClock lamportClock;
  private final FreshChanges freshChanges;
  private final VersionVectorTables versionVectorTables;
  private final Merger merger;
  private final RemoteWrites remote;
  private final MemberTable members;
  private final EpochTable epochs;
  private final TombstoneGcStateTable gcStateTable;
  private final LogPruner pruner;
  private final Reaper reaper;
  private final GcMarkUpdater gcMarks;
  private final MissedDeletionLog missedDeletions;

  private final Conflicts conflicts;
  private final References references;
  private final Orphans orphans;
  private final Uniqueness uniqueness;
  private final ExpressionFailures expressionFailures;
  private final CheckViolations checkViolations;
  private final List<MergedConstraint> constraints;
  private final ActionPlanner actions;
  private final List<Savepoint> savepoints = new ArrayList<>();
  private @Nullable LocalEpoch localEpoch;

  /// The context of the last local version.
  private @Nullable CausalContext recordedContext;

  /// A client savepoint.
  ///
  /// @param touched the number of rows that the transaction had modified when it was set
  private record Savepoint(String name, int touched) {}

  private Engine(Connection connection) {
    sql = new EngineSql(connection);
    tables = new Tables(sql);
    sites = new Sites(sql);
    log = new VersionLog(sql);
    lamportClock = new LamportClock(sql);
    replaced = new ReplacedWrites(sql, sites, log);
    discardLog = new DiscardLog(sql, sites);
    schemaDiscards = new SchemaDiscards(sql, tables, sites, log, discardLog);
    capture = new Capture(sql, tables, replaced);
    lastWriteWins = new LastWriteWins(sql, tables);
    keys = new KeyGenerator(sql, tables, sites.actor(Sites.OWN));

    freshChanges = new FreshChanges(sql, tables);
    versionVectorTables = new VersionVectorTables(sql, sites);
    references = new References(sql, tables);
    merger = new Merger(sql, tables, sites, new Deletions(sql, references));
    objects = new ReplicationObjects(sql, tables);
    conflicts = new Conflicts(sql, tables);
    uniqueness = new Uniqueness(sql, tables, sites, conflicts);
    expressionFailures =
        new ExpressionFailures(sql, tables, objects, conflicts, uniqueness, this::placement);
    checkViolations = new CheckViolations(sql, tables, conflicts, uniqueness);
    alterations = new Alterations(sql, tables, sites, objects, conflicts, uniqueness);
    remote =
        new RemoteWrites(
            sql,
            tables,
            sites,
            merger,
            log,
            lamportClock,
            discardLog,
            new UnknownSchemaRegistry(sql, tables, objects),
            expressionFailures);
    members = new MemberTable(sql);
    epochs = new EpochTable(sql, sites);
    gcStateTable = new TombstoneGcStateTable(sql);
    pruner = new LogPruner(sql);
    reaper = new Reaper(sql, tables);
    gcMarks = new GcMarkUpdater(sql, tables, objects, lamportClock, this::refresh);
    missedDeletions = new MissedDeletionLog(sql, sites, discardLog);
    orphans = new Orphans(sql, tables, references, conflicts, uniqueness);
    constraints = List.of(uniqueness, expressionFailures, orphans, checkViolations);
    actions = new ActionPlanner(sql, log, conflicts, orphans, uniqueness);
  }

  /// Opens the engine and initializes the database if necessary, within the current transaction.
  ///
  /// @param actorIfNew the actor for a new or [unowned][Layout#isUnowned] database, or null if the
  ///     database must already have an owner
  /// @throws IncompatibleDatabaseException if the database belongs to another program or has an
  ///     unsupported format
  public static Engine open(Connection connection, @Nullable ActorId actorIfNew) {
    if (Layout.isPresent(connection)) {
      DatabaseFormat.check(connection);
      if (Layout.isUnowned(connection)) {
        if (actorIfNew == null) {
          throw new IncompatibleDatabaseException(
              "the file is a backup, not a node's database; restore it with `verdigris restore`");
        }
        Layout.assignOwner(connection, actorIfNew);
      }
    } else if (actorIfNew == null) {
      throw new IncompatibleDatabaseException("the file does not contain a Verdigris database");
    } else {
      Layout.rejectCorrosionDatabase(connection);
      Layout.create(connection, actorIfNew);
    }
    var engine = new Engine(connection);
    engine.epochs.create();
    BookkeepingViews.update(connection);
    engine.log.addContextColumn();
    engine.lamportClock.resume();
    engine.discardLog.create();
    HorizonUpgrade.run(engine.sql, engine.sites);
    engine.tables.refresh();
    if (DatabaseFormat.hasLegacyTriggers(connection)) {
      engine.recreateTriggers();
    }
    engine.recheckRows(DerivedValuesUpgrade.run(engine.sql, engine.tables, engine.uniqueness));
    engine.reconcileTriggers();
    return engine;
  }

  /// Recreates the capture triggers, regardless of their current state.
  public void recreateTriggers() {
    objects.recreateTriggers();
    DatabaseFormat.markTriggersUpgraded(sql);
    reconcileTriggers();
  }

  public EngineSql sql() {
    return sql;
  }

  public Tables tables() {
    return tables;
  }

  /// Returns the schema operations on replicated tables. Call [#refresh] after using them.
  public Alterations alterations() {
    return alterations;
  }

  public Conflicts conflicts() {
    return conflicts;
  }

  public DiscardLog discardLog() {
    return discardLog;
  }

  public SchemaDiscards schemaDiscards() {
    return schemaDiscards;
  }

  /// Returns the context of the local transaction that is being captured.
  public ReplacedWrites replacedWrites() {
    return replaced;
  }

  /// Ensures that the capture triggers fire before user triggers. Must be called before the next
  /// write whenever a client may have created a trigger. Does nothing if none was created.
  public void ensureCaptureFiresFirst() {
    if (tables.takeNewTriggers()) {
      reconcileTriggers();
    }
  }

  /// Updates both user triggers and capture triggers to match the current tables.
  public void reconcileTriggers() {
    keys.completeTriggers();
    RaiseGuards.install(sql, tables);
    orphans.installTriggers();
    objects.ensureTriggersFireFirst();
  }

  /// Rechecks foreign keys and the constraints within rows. Call it after [#refresh], once new or altered tables have their final
  /// definitions.
  ///
  /// @param changed the names of those tables
  public void recheckForeignKeys(Collection<String> changed) {
    clearTableCaches();
    recheckRows(changed);
    orphans.recheckAll(changed);
  }

  private void recheckRows(Collection<String> changed) {
    expressionFailures.recheck(changed);
    checkViolations.recheck(changed);
  }

  private RowPlacement placement(ReplicatedTable table) {
    merger.clearCaches(); // the table has been prepared for hidden rows
    return new TableRows(sql, sites, table);
  }

  public ActionPlanner actions() {
    return actions;
  }

  /// Runs a resolution in a local transaction, and records the writes that it discards. Foreign key
  /// actions can reach any number of rows, so a trial run finds them while they can still be read.
  ///
  /// @param version the version of that transaction
  public void resolve(PendingAction action, DbVersion version, Runnable statement) {
    savepoint(TRIAL);
    TouchedRows touched = capture.touched();
    int first = touched.count();
    var affected = new ArrayList<RowKey>();
    try {
      statement.run();
      for (int row = first; row < touched.count(); row++) {
        byte[] key =
            Arrays.copyOfRange(touched.keyBytes(), touched.keyStart(row), touched.keyEnd(row));
        affected.add(new RowKey(tables.byId(touched.table(row)).name(), new PackedKey(key)));
      }
    } finally {
      if (sql.connection().inTransaction()) {
        rollbackTo(TRIAL);
        release(TRIAL);
      }
    }
    schemaDiscards.recordResolution(
        action.winner(), version, affected, references::isForeignKey, statement);
  }

  /// Returns the generator of primary keys for clients' rows.
  public KeyGenerator keys() {
    return keys;
  }

  /// Assigns the database to a new actor. The previous actor keeps its writes up to the given
  /// version. This engine must not be used afterwards.
  public void changeActor(ActorId newActor, long lastOldActorVersion) {
    NewIdentity.assign(sql, tables, newActor, lastOldActorVersion);
  }

  public ActorId actor() {
    return sites.actor(Sites.OWN);
  }

  public VersionVector loadVersionVector() {
    return new VersionVector(storedActorVersions());
  }

  /// Returns the stored version vector entry of every actor.
  public SortedMap<ActorId, ActorVersions> storedActorVersions() {
    return versionVectorTables.load();
  }

  /// Returns whether rows may lack cells that a sync has yet to deliver.
  public boolean awaitsDependencies() {
    Dependencies awaited = ProvisionalVersionsTable.load(sql).awaited();
    if (awaited.isEmpty()) {
      return false;
    }
    SortedMap<ActorId, ActorVersions> stored = storedActorVersions();
    return !awaited
        .map((actor, versions) ->
            versions.minus(stored.getOrDefault(actor, ActorVersions.EMPTY).completeVersions()))
        .isEmpty();
  }

  /// Returns the actors that have entries in the version log, or parked or partial versions.
  public List<ActorId> actorsWithChanges() {
    return sql.query(
            "SELECT site_id FROM __vg_site WHERE EXISTS (SELECT 1 FROM __vg_log WHERE site ="
                + " ordinal) OR EXISTS (SELECT 1 FROM __vg_buffer WHERE site = ordinal)")
        .map(row -> ActorId.ofBytes(row.requireBlob(0)));
  }

  /// Advances the clock past the stored timestamps: always past local ones, and past remote ones
  /// within the clock's drift limit. The clock is then used to generate keys.
  public void advanceClock(HybridClock clock) {
    Statement rows =
        sql.get(
            "SELECT ordinal, ts FROM (SELECT ordinal, (SELECT ts FROM "
                + "__vg_log WHERE site = ordinal ORDER BY version DESC LIMIT 1) AS ts "
                + "FROM __vg_site) WHERE ts IS NOT NULL UNION ALL SELECT site, ts "
                + "FROM __vg_buffer");
    while (rows.step()) {
      var stored = new Timestamp(rows.columnLong(1));
      if (rows.columnLong(0) == Sites.OWN) {
        clock.resume(stored);
      } else {
        clock.observe(stored);
      }
    }
    rows.reset();
    keys.begin(clock);
    orphans.begin(clock);
    discardLog.begin(clock);
    lamportClock.begin(clock);
  }

  /// Draws the epoch in which this process writes. Call it once, before the first write.
  ///
  /// @param random differs between any two processes, also on copies of one database
  public void beginEpoch(HybridClock clock, long random) {
    localEpoch = new LocalEpoch(epochs, keys, clock, actor(), random);
  }

  /// Requires [#beginEpoch].
  public LocalEpoch localEpoch() {
    return Objects.requireNonNull(localEpoch);
  }

  public EpochTable epochs() {
    return epochs;
  }

  /// Stores the epochs that peers have reported.
  public void saveEpochs(List<Epoch> reported) {
    for (Epoch epoch : reported) {
      epochs.save(epoch);
      keys.addEpoch(epoch);
    }
  }

  // Local writes.

  /// Starts capturing writes to replicated tables under this local version. [#record] writes the
  /// clocks, and requires that statements run one at a time through
  /// [dev.verdigris.sqlite.Statement].
  public void beginCapture(DbVersion version) {
    savepoints.clear();
    capture.begin(version.value());
  }

  /// Makes triggers write clocks immediately for the rest of the transaction. Call it between
  /// statements, before reading clocks or changing the schema.
  public void writeClocksImmediately() {
    capture.switchToImmediate();
  }

  /// Sets a savepoint in the local transaction. If a name is reused, it refers to the latest
  /// savepoint.
  public void savepoint(String name) {
    capture.switchToImmediate();
    sql.connection().exec("SAVEPOINT " + savepointName(name));
    savepoints.add(new Savepoint(name, capture.touched().count()));
  }

  public void rollbackTo(String savepoint) {
    sql.connection().exec("ROLLBACK TO " + savepointName(savepoint));
    int at = lastSavepoint(savepoint);
    capture.rollBackTo(savepoints.get(at).touched());
    savepoints.subList(at + 1, savepoints.size()).clear();
  }

  private int lastSavepoint(String name) {
    int at = savepoints.size() - 1;
    while (!savepoints.get(at).name().equals(name)) {
      at--; // SQLite accepted the name, so the loop terminates
    }
    return at;
  }

  /// Releases a savepoint and all later ones.
  public void release(String savepoint) {
    sql.connection().exec("RELEASE " + savepointName(savepoint));
    savepoints.subList(lastSavepoint(savepoint), savepoints.size()).clear();
  }

  /// Prefixes the name so that it cannot collide with the node's own savepoints.
  private static String savepointName(String name) {
    return Names.quoted("client " + name);
  }

  public void endCapture() {
    capture.end();
  }

  /// Returns whether a failed statement may have undone the work of others, so that the transaction
  /// must be rolled back.
  public boolean mustRollBack() {
    return capture.mustRollBack();
  }

  /// Releases the captured rows of a finished transaction. A bulk load can have millions.
  public void clearCaptured() {
    capture.touched().clear();
  }

  /// See [Capture#setVeto].
  public void setVeto(Capture.@Nullable Veto veto) {
    capture.setVeto(veto);
  }

  /// See [Capture#hasUnchangedRow].
  public boolean hasUnchangedRow() {
    return capture.hasUnchangedRow();
  }

  /// Removes from the local version a table that its transaction has both created and dropped, so
  /// that no tombstones are sent for its rows or its definition. Does nothing unless the transaction
  /// has deleted all its rows of the cluster schema. Call it after the last statement.
  public void omitDroppedTable(int id) {
    ReplicatedTable table = tables.findById(id);
    ReplicatedTable schema = tables.find(TableDrops.SCHEMA_TABLE);
    if (table == null || table.isPresent() || schema == null) {
      return;
    }
    String definitionIn = " FROM %s WHERE tbl = ?1";
    if (sql.query("SELECT 1" + definitionIn.formatted(schema.name()), table.identity()).exist()) {
      return;
    }
    SqlValue identity = SqlValue.of(table.identity());
    capture.omit((rowTable, key) ->
        rowTable == id || rowTable == schema.id() && Keys.values(key).getFirst().equals(identity));
    sql.connection().exec("DELETE FROM " + Names.quoted(table.clock()));
    sql.connection().exec("DELETE FROM __vg_attic WHERE tbl = " + id);
    sql.get("DELETE" + definitionIn.formatted(Names.quoted(schema.clock())))
        .bindText(1, table.identity())
        .run();
  }

  /// Returns the number of the local version that is being captured.
  public long capturedVersion() {
    return capture.version();
  }

  /// Records that the local transaction discards a value which its client could not see.
  public void recordLostValue(String table, Placeholder lost) {
    schemaDiscards.recordLostValue(table, lost, capture.version());
  }

  /// Returns whether any replicated row was modified.
  public boolean hasCaptured() {
    return capture.touched().count() > 0;
  }

  /// Receives modified rows. The key bytes are valid only during the call.
  @FunctionalInterface
  public interface CapturedRowVisitor {
    void visit(String table, byte[] bytes, int start, int end);
  }

  /// Passes each run of captured rows of one table to the visitor, with its length.
  public void countCaptured(ObjIntConsumer<String> visitor) {
    TouchedRows touched = capture.touched();
    int first = 0;
    for (int end = 1; end <= touched.count(); end++) {
      if (end == touched.count() || touched.table(end) != touched.table(first)) {
        visitor.accept(tables.byId(touched.table(first)).name(), end - first);
        first = end;
      }
    }
  }

  /// Passes each captured row to the visitor.
  public void forEachCaptured(CapturedRowVisitor visitor) {
    TouchedRows touched = capture.touched();
    for (int row = 0; row < touched.count(); row++) {
      visitor.visit(
          tables.byId(touched.table(row)).name(),
          touched.keyBytes(),
          touched.keyStart(row),
          touched.keyEnd(row));
    }
  }

  /// Writes the clocks and the version log for the captured rows. The log entry itself marks a
  /// local version as applied, so the version vector tables need no update.
  ///
  /// @return the last sequence number
  public Seq record(DbVersion version, Timestamp timestamp) {
    capture.finishClocks();
    TouchedRows touched = capture.touched();
    lastWriteWins.stamp(touched, version.value(), timestamp);
    boolean ignoresForeignKeys = !sql.enforcesForeignKeys() && !references.isEmpty();
    recordedContext = lamportClock.stamp(timestamp, replaced.context(), ignoresForeignKeys);
    log.write(version.value(), timestamp, recordedContext, touched, capture.overwriting());
    keys.store();
    return new Seq(touched.count() - 1L);
  }

  /// Visits the captured rows of some tables. Call it after [#record].
  public void forEachRecorded(List<String> names, RecordedRows.Visitor visitor) {
    var rows = new RecordedRows(sql, tables, capture.touched());
    names.forEach(name -> rows.forEach(name, visitor));
  }

  /// Reads the captured rows as a changeset. Call it after [#record].
  ///
  /// @return null if there are more than a few rows, more than one chunk, or no remaining changes
  public Changeset.@Nullable Full readFresh(DbVersion version, Timestamp timestamp) {
    return freshChanges.read(actor(), version, timestamp, recordedContext, capture.touched());
  }

  /// Maintains the constraints after [#record], if the schema may have any. If this
  /// throws, the client's transaction must be rolled back.
  ///
  /// @return the rows whose visible values changed, including rows of the conflicts table
  public List<RowKey> maintainConstraints(DbVersion version) {
    expressionFailures.discardReplacedRows(capture.touched());
    var changed = new ArrayList<RowKey>();
    for (MergedConstraint constraint : constraints) {
      List<RowKey> before = List.copyOf(changed);
      changed.addAll(constraint.afterLocalWrite(version.value(), capture.touched()));
      if (!before.isEmpty()) {
        changed.addAll(constraint.afterMerge(before));
      }
    }
    changed.addAll(conflicts.takeTouched());
    conflicts.takeCandidates(); // actions follow only merges
    return changed;
  }

  // Remote writes.

  /// The result of applying a batch.
  ///
  /// @param skippedTriggers see [EngineSql#takeSkippedTriggers]
  public record ApplyResult(
      MergedRows touched, List<ParkedVersion> parked, SortedMap<String, String> skippedTriggers) {}

  /// Applies changesets in order.
  ///
  /// @throws MergeAttemptException if the transaction must be rolled back and the batch retried
  public ApplyResult apply(
      PendingVersionVector pending, List<Changeset> batch, MergeRetryPolicy retryPolicy)
      throws MergeAttemptException {
    RemoteWrites.Effects effects = remote.begin(retryPolicy);
    disableForeignKeysIfNeeded(retryPolicy);
    for (Changeset changeset : Chunks.joinCompleteVersions(batch)) {
      remote.apply(pending, changeset, effects);
    }

    return finishBatch(effects);
  }

  /// Disables foreign keys if the policy requires it, since a row may arrive before its parent,
  /// or if SQLite would otherwise repeat an `ON UPDATE` action.
  private void disableForeignKeysIfNeeded(MergeRetryPolicy retryPolicy) {
    if (retryPolicy.disablesForeignKeys() && !references.isEmpty()
        || references.haveUpdateActions()) {
      sql.enforceForeignKeys(false);
    }
  }

  private ApplyResult finishBatch(RemoteWrites.Effects effects) {
    if (tables.haveConflicts()) {
      for (MergedConstraint constraint : constraints) {
        var changed = new ArrayList<RowKey>();
        effects.touched().forEachPage(rows -> changed.addAll(constraint.afterMerge(rows)));
        effects.touched().addAll(changed);
      }
      effects.touched().addAll(conflicts.takeTouched());
    }
    sql.enforceChecks(true);
    return new ApplyResult(effects.touched(), effects.parked(), sql.takeSkippedTriggers());
  }

  /// Retries the parked versions after a schema change.
  ///
  /// @throws MergeAttemptException if the transaction must be rolled back and the batch retried
  public ApplyResult retryParked(MergeRetryPolicy retryPolicy) throws MergeAttemptException {
    RemoteWrites.Effects effects = remote.begin(retryPolicy);
    disableForeignKeysIfNeeded(retryPolicy);
    merger.clearCaches();
    remote.retryParked(effects);
    return finishBatch(effects);
  }

  /// Changes rows without a version, with the same consequences for constraints as a batch of remote changes.
  ///
  /// @param work uses [#repairs] or [#absentRows], and passes each row that it changes to its argument
  public ApplyResult repair(Consumer<Consumer<RowKey>> work) {
    RemoteWrites.Effects effects = remote.begin(MergeRetryPolicy.withSavepoints());
    disableForeignKeysIfNeeded(effects.retryPolicy());
    work.accept(row -> effects.touched().addAll(List.of(row)));
    return finishBatch(effects);
  }

  public RowRepairs repairs() {
    var preparations =
        new RowRepairs.Preparations(
            new UnknownSchemaRegistry(sql, tables, objects),
            expressionFailures,
            (table, length) ->
                gcMarks.raiseInitialLengths(InitialLengths.NONE.with(table, length)));
    return new RowRepairs(sql, tables, sites, merger, log, missedDeletions, preparations);
  }

  public AbsentRows absentRows() {
    return new AbsentRows(sql, tables, sites, new Deletions(sql, references), missedDeletions);
  }

  /// Persists the version vector changes caused by remote versions.
  public void save(PendingVersionVector pending) {
    for (VersionVectorDelta delta : pending.deltas()) {
      versionVectorTables.save(delta);
      keys.addActor(delta.actor());
    }
  }

  // Caches and maintenance.

  /// Reloads the tables if the schema seen by the current transaction has changed.
  public void refresh() {
    if (tables.refresh()) {
      clearTableCaches();
    }
  }

  /// A cheaper [#refresh] that assumes only this engine changes the schema.
  public void reloadIfInvalidated() {
    if (tables.reloadIfInvalidated()) {
      clearTableCaches();
    }
  }

  private void clearTableCaches() {
    merger.clearCaches();
    keys.clearTableCache();
    references.invalidate();
  }

  /// Discards the state that belonged to a transaction that was rolled back.
  public void onRollback() {
    conflicts.takeTouched();
    conflicts.takeCandidates();
    sql.takeSkippedTriggers();
    uniqueness.onRollback();
    log.onRollback();
    sites.clearCache();
    tables.invalidate();
    clearTableCaches();
  }

  /// Must be called after rolling back to a savepoint that precedes a schema change.
  public void onSchemaRollback() {
    onRollback();
    refresh();
  }

  /// Removes overwritten entries from the version log.
  public void prune(LogPruner.ScanResult found) {
    pruner.remove(found);
  }

  public GcMarkUpdater gcMarks() {
    return gcMarks;
  }

  /// See [Reaper#remove].
  public int reap(Reaper.ScanResult found) {
    refresh();
    List<ReplicatedTable> before = tables.all();
    int removed = reaper.remove(found);
    refresh();
    before.stream()
        .map(ReplicatedTable::id)
        .filter(id -> tables.findById(id) == null)
        .forEach(keys::removeTable);
    return removed;
  }

  /// See [UnknownSchemaRegistry#nearLimits].
  public List<String> nearLimits() {
    refresh();
    return new UnknownSchemaRegistry(sql, tables, objects).nearLimits();
  }

  /// Returns whether any version is parked.
  public boolean hasParked() {
    return sql.queryLong("SELECT EXISTS(SELECT 1 FROM __vg_parked)") != 0;
  }

  public TombstoneGcState loadGcState() {
    return gcStateTable.load();
  }

  public void saveGcState(TombstoneGcState state) {
    gcStateTable.store(state);
  }

  /// See [LogPruner#keptBytes].
  public void saveLogKeptBytes(long bytes) {
    pruner.saveKeptBytes(bytes);
  }

  /// Returns how much was written to the version log since the engine was opened. Thread-safe.
  public VersionLog.Growth logGrowth() {
    return log.growth();
  }

  /// Writes a few filler pages to test that the disk accepts writes. [#dropWriteProbe] removes
  /// them.
  public void writeProbe() {
    sql.run("INSERT OR REPLACE INTO __vg_state VALUES ('probe', zeroblob(" + PROBE_BYTES + "))");
  }

  public void dropWriteProbe() {
    sql.run("DELETE FROM __vg_state WHERE key = 'probe'");
  }

  public void saveMembers(List<PersistedMember> list) {
    members.replace(list);
    keys.setMembers(list);
  }

  public int clusterId() {
    return members.clusterId();
  }

  public void setClusterId(int id) {
    members.setClusterId(id);
  }

  public List<PersistedMember> loadMembers() {
    return members.load();
  }

  @Override
  public void close() {
    sql.close();
  }
}
