package dev.verdigris.crr;

import dev.verdigris.crr.capture.Capture;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.conflicts.CrossRowConstraint;
import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.keys.KeyGenerator;
import dev.verdigris.crr.merge.AttemptFailed;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.merge.MergedRows;
import dev.verdigris.crr.merge.Merger;
import dev.verdigris.crr.merge.ParkedVersion;
import dev.verdigris.crr.merge.RemoteWrites;
import dev.verdigris.crr.merge.UnknownSchemaRegistry;
import dev.verdigris.crr.reap.CausalLengthUpgrade;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.references.Orphans;
import dev.verdigris.crr.references.References;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForeignDatabase;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TombstoneGcStateTable;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.versions.BookTables;
import dev.verdigris.crr.versions.Chunks;
import dev.verdigris.crr.versions.FreshChanges;
import dev.verdigris.crr.versions.LogPruner;
import dev.verdigris.crr.versions.NewIdentity;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import dev.verdigris.versionvector.PendingVersionVector;
import dev.verdigris.versionvector.VersionVector;
import dev.verdigris.versionvector.VersionVectorDelta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parts of the engine on one write connection, put together.
///
/// Opens and ends no transaction: its caller does, and calls [#undone] after each rollback. Rows
/// and book meet here: whatever changes rows for others' versions or ours records that in the
/// draft.
public final class Engine implements AutoCloseable {
  /// Enough to need new pages.
  private static final int PROBE_BYTES = 64 * 1024;

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects shapes;
  private final Alterations alterations;
  private final Sites sites;
  private final Capture capture;
  private final KeyGenerator keys;
  private final VersionLog log;
  private final FreshChanges fresh;
  private final BookTables bookTables;
  private final Merger merger;
  private final RemoteWrites remote;
  private final MemberTable members;
  private final TombstoneGcStateTable standing;
  private final LogPruner pruner;
  private final Reaper reaper;
  private final CausalLengthUpgrade newLives;
  private final Conflicts conflicts;
  private final References references;
  private final Orphans orphans;
  private final Uniqueness uniqueness;
  private final List<CrossRowConstraint> promises;
  private final List<Savepoint> savepoints = new ArrayList<>();

  /// @param touched how many rows the local transaction had touched
  private record Savepoint(String name, int touched) {}

  private Engine(Connection connection) {
    sql = new EngineSql(connection);
    tables = new Tables(sql);
    sites = new Sites(sql);
    capture = new Capture(sql, tables);
    keys = new KeyGenerator(sql, tables, sites.actor(Sites.OWN));
    log = new VersionLog(sql);
    fresh = new FreshChanges(sql, tables);
    bookTables = new BookTables(sql, sites);
    references = new References(sql, tables);
    merger = new Merger(sql, tables, sites, new Deletions(sql, references));
    shapes = new ReplicationObjects(sql, tables);
    conflicts = new Conflicts(sql, tables);
    uniqueness = new Uniqueness(sql, tables, sites, conflicts);
    alterations = new Alterations(sql, tables, sites, shapes, conflicts, uniqueness);
    remote =
        new RemoteWrites(
            sql, tables, sites, merger, log, new UnknownSchemaRegistry(tables, shapes));
    members = new MemberTable(sql);
    standing = new TombstoneGcStateTable(sql);
    pruner = new LogPruner(sql);
    reaper = new Reaper(sql, tables);
    newLives = new CausalLengthUpgrade(sql, tables);
    orphans = new Orphans(sql, tables, references, conflicts, uniqueness);
    promises = List.of(uniqueness, orphans);
  }

  /// Makes the database one of ours if it is none, within the transaction under way.
  ///
  /// @param actorIfNew also the identity of one that is [nobody's][Layout#isNobodys]; null if it
  ///     must be some actor's already
  /// @throws ForeignDatabase if it is of another program, or a version of ours that is too new
  public static Engine open(Connection connection, @Nullable ActorId actorIfNew) {
    if (Layout.isPresent(connection)) {
      Layout.check(connection);
      if (Layout.isNobodys(connection)) {
        if (actorIfNew == null) {
          throw new ForeignDatabase(
              "it is a backup, the database of no node: begin one "
                  + "from it with `verdigris restore`");
        }
        Layout.own(connection, actorIfNew);
      }
    } else if (actorIfNew == null) {
      throw new ForeignDatabase("there is no database of a node in the file");
    } else {
      Layout.requireNotOfCorrosion(connection);
      Layout.create(connection, actorIfNew);
    }
    var engine = new Engine(connection);
    engine.tables.refresh();
    if (Layout.hasFormerTriggers(connection)) {
      engine.makeTriggersAnew();
    }
    engine.settleTriggers();
    return engine;
  }

  /// Makes the triggers by which writes are noted, whatever there is of them.
  public void makeTriggersAnew() {
    shapes.rearm();
    Layout.noteTriggers(sql);
    settleTriggers();
  }

  public EngineSql sql() {
    return sql;
  }

  public Tables tables() {
    return tables;
  }

  /// What a schema does to replicated tables; [#refresh] after it.
  public Alterations alterations() {
    return alterations;
  }

  public Conflicts conflicts() {
    return conflicts;
  }

  /// Has clocks kept before triggers of others fire. To be called when some may have been made,
  /// before anything else is written; does nothing if no client has made any.
  public void fireFirst() {
    if (tables.takeNewTriggers()) {
      settleTriggers();
    }
  }

  /// Makes triggers, those of others and ours, fit the tables that are there.
  public void settleTriggers() {
    keys.completeTriggers();
    shapes.armLast();
  }

  /// To be called after [#refresh] when tables were made or changed, and have their final shape.
  ///
  /// @param changed their names
  public void lookAtReferences(Collection<String> changed) {
    forgetTables();
    orphans.lookAtAll(changed);
  }

  /// Rows for which the schema says what to do, of those that were found since this was last
  /// asked and that we have written.
  public List<Orphans.Due> takeOurs() {
    return with(orphans.takeOurs(), uniqueness.takeOurs());
  }

  /// All such rows that have waited for whoever wrote them for `patience`; see [Orphans#due].
  public List<Orphans.Due> due(Duration patience) {
    return with(orphans.due(patience), uniqueness.due());
  }

  /// Whether [#due] may find something. From any thread.
  public boolean mayBeDue() {
    return orphans.mayBeListed() || uniqueness.mayBeDue();
  }

  private List<Orphans.Due> with(List<Orphans.Due> due, List<RowKey> lost) {
    if (lost.isEmpty()) {
      return due;
    }
    return Stream.concat(
            due.stream(),
            lost.stream()
                .map(
                    row ->
                        new Orphans.Due(
                            new TableSql(Objects.requireNonNull(tables.find(row.table())))
                                .deleteRow(false),
                            row.key())))
        .toList();
  }

  /// The rows that refer to one that is not there.
  public Orphans orphans() {
    return orphans;
  }

  /// What picks keys for clients' rows.
  public KeyGenerator keys() {
    return keys;
  }

  /// Makes the database another actor's; what the one before has written up to a version stays
  /// its own. This engine must not be used after it.
  public void takeIdentity(ActorId fresh, long lastOfFormer) {
    NewIdentity.take(sql, tables, fresh, lastOfFormer);
  }

  public ActorId actor() {
    return sites.actor(Sites.OWN);
  }

  public VersionVector loadBook() {
    return new VersionVector(storedBooks());
  }

  /// What the database says is held of every actor.
  public SortedMap<ActorId, ActorVersions> storedBooks() {
    return bookTables.load();
  }

  /// Moves the clock past the timestamps that are stored: past our own at any price, past others'
  /// as far as it follows them. From then on keys are picked by it.
  public void catchUp(HybridClock clock) {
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
  }

  // Local writes.

  /// From now on, writes to replicated tables are noted for this version of ours. Clocks are
  /// written by [#record], which needs each statement to be run by itself, as
  /// [dev.verdigris.sqlite.Statement] runs them.
  public void beginCapture(DbVersion version) {
    savepoints.clear();
    capture.begin(version.value());
  }

  /// From now on clocks are written with the rows: whoever reads clocks within the transaction,
  /// or changes the schema, asks for it, between two statements.
  public void writeClocksAtOnce() {
    capture.beginAtOnce();
  }

  /// Begins a part of the local transaction that can be undone by itself. The latest of a name
  /// counts.
  public void savepoint(String name) {
    capture.beginAtOnce();
    sql.connection().exec("SAVEPOINT " + savepointName(name));
    savepoints.add(new Savepoint(name, capture.touched().count()));
  }

  public void rollbackTo(String savepoint) {
    sql.connection().exec("ROLLBACK TO " + savepointName(savepoint));
    int at = lastSavepoint(savepoint);
    capture.undone(savepoints.get(at).touched());
    savepoints.subList(at + 1, savepoints.size()).clear();
  }

  private int lastSavepoint(String name) {
    int at = savepoints.size() - 1;
    while (!savepoints.get(at).name().equals(name)) {
      at--; // SQLite knows it, so there is one
    }
    return at;
  }

  /// Forgets a savepoint, and those after it.
  public void release(String savepoint) {
    sql.connection().exec("RELEASE " + savepointName(savepoint));
    savepoints.subList(lastSavepoint(savepoint), savepoints.size()).clear();
  }

  /// Away from those that the node itself uses.
  private static String savepointName(String name) {
    return Names.quoted("client " + name);
  }

  public void endCapture() {
    capture.end();
  }

  /// Whether a statement that failed has undone more than its own, so that the transaction must
  /// be rolled back.
  public boolean isLost() {
    return capture.isLost();
  }

  /// Forgets the rows of a transaction that is over: of a bulk load they are millions.
  public void forgetTouched() {
    capture.touched().clear();
  }

  /// Whether a replicated row was touched.
  public boolean hasCaptured() {
    return capture.touched().count() > 0;
  }

  /// Takes rows that were touched. The bytes of the key are good during the call.
  @FunctionalInterface
  public interface TouchedRow {
    void take(String table, byte[] bytes, int start, int end);
  }

  /// Shows what was captured.
  public void showCaptured(TouchedRow visitor) {
    TouchedRows touched = capture.touched();
    for (int row = 0; row < touched.count(); row++) {
      visitor.take(
          tables.byId(touched.table(row)).name(),
          touched.keyBytes(),
          touched.keyStart(row),
          touched.keyEnd(row));
    }
  }

  /// Writes down what was captured: clocks and log. With its log the version is held: there is
  /// nothing more to write into the book.
  ///
  /// @return the last position
  public Seq record(DbVersion version, Timestamp timestamp) {
    capture.writeClocks();
    TouchedRows touched = capture.touched();
    log.write(version.value(), timestamp, touched, capture.overwriting());
    keys.store();
    return new Seq(touched.count() - 1L);
  }

  /// What was captured, as it is now. After [#record].
  ///
  /// @return null if it is more than a few rows or one chunk, or if nothing is left of it
  public Changeset.@Nullable Full readFresh(DbVersion version, Timestamp timestamp) {
    return fresh.read(actor(), version, timestamp, capture.touched());
  }

  /// Keeps what the schema promises about several rows, after [#record], where it may promise
  /// anything. What this throws must undo the client's transaction.
  ///
  /// @return the rows that show something else now, those of the list of conflicts too
  public List<RowKey> keepPromises(DbVersion version) {
    var changed = new ArrayList<RowKey>();
    for (CrossRowConstraint promise : promises) {
      List<RowKey> before = List.copyOf(changed);
      changed.addAll(promise.written(version.value(), capture.touched()));
      if (!before.isEmpty()) {
        changed.addAll(promise.merged(before));
      }
    }
    changed.addAll(conflicts.takeTouched());
    return changed;
  }

  /// See [Uniqueness#unpack].
  public List<RowKey> unpackConflicts() {
    refresh();
    return uniqueness.unpack();
  }

  // Remote writes.

  /// What a batch has done.
  public record Taken(MergedRows touched, List<ParkedVersion> parked) {}

  /// Takes in changesets in their order.
  ///
  /// @throws AttemptFailed if the transaction has to be rolled back and all of it done again
  public Taken take(PendingVersionVector draft, List<Changeset> batch, MergeRetryPolicy caution)
      throws AttemptFailed {
    RemoteWrites.Effects effects = remote.begin(caution);
    leaveReferences(caution);
    for (Changeset changeset : Chunks.joinWholes(batch)) {
      remote.take(draft, changeset, effects);
    }
    return taken(effects);
  }

  /// A row may come before its parent.
  private void leaveReferences(MergeRetryPolicy caution) {
    if (caution.leavesReferences() && !references.isEmpty()) {
      sql.enforceReferences(false);
    }
  }

  private Taken taken(RemoteWrites.Effects effects) {
    if (tables.haveConflicts()) {
      for (CrossRowConstraint promise : promises) {
        var changed = new ArrayList<RowKey>();
        effects.touched().forEachPart(rows -> changed.addAll(promise.merged(rows)));
        effects.touched().addAll(changed);
      }
      effects.touched().addAll(conflicts.takeTouched());
    }
    return new Taken(effects.touched(), effects.parked());
  }

  /// Tries again what was parked, as the schema has changed.
  ///
  /// @throws AttemptFailed if the transaction has to be rolled back and all of it done again
  public Taken retryParked(MergeRetryPolicy caution) throws AttemptFailed {
    RemoteWrites.Effects effects = remote.begin(caution);
    leaveReferences(caution);
    merger.forget();
    remote.retryParked(effects);
    return taken(effects);
  }

  /// Writes into the book what came from others.
  public void save(PendingVersionVector draft) {
    for (VersionVectorDelta delta : draft.deltas()) {
      bookTables.save(delta);
      keys.meet(delta.actor());
    }
  }

  // The rest.

  /// Looks whether the schema has changed, as the transaction under way sees it.
  public void refresh() {
    if (tables.refresh()) {
      forgetTables();
    }
  }

  /// As [#refresh], as far as only this engine changes the schema.
  public void recall() {
    if (tables.recall()) {
      forgetTables();
    }
  }

  private void forgetTables() {
    merger.forget();
    keys.forgetTables();
    references.forget();
  }

  /// Forgets what only the transaction knew that was rolled back.
  public void undone() {
    conflicts.takeTouched();
    orphans.undone();
    uniqueness.undone();
    sites.forget();
    tables.forget();
    forgetTables();
  }

  /// A part of the transaction under way was undone that had changed tables.
  public void schemaUndone() {
    undone();
    refresh();
  }

  /// Removes from the version log what is overwritten.
  public void prune(LogPruner.Found found) {
    pruner.remove(found);
  }

  /// Has rows without a clock begin with this causal length, if it is greater than until now. The
  /// schema changes with it.
  ///
  /// @return whether it is
  public boolean beginLives(long from) {
    refresh();
    if (from <= tables.firstLife()) {
      return false;
    }
    Layout.noteFirstLife(sql, from);
    tables.load();
    shapes.rearm();
    tables.forget();
    refresh();
    return true;
  }

  /// See [ReplicatedTable#firstLife].
  public long firstLife() {
    return tables.firstLife();
  }

  /// Writes rows anew that only we have written, from the first life that counts; within a
  /// transaction of ours that is captured.
  ///
  /// @return where the next step begins; null if this one has seen the end
  public Reaper.@Nullable Position claim(Reaper.Position from, int clocksMax) {
    return newLives.step(from, clocksMax);
  }

  /// Removes tombstones.
  ///
  /// @return how many
  public int reap(Reaper.Found found) {
    refresh();
    return reaper.remove(found);
  }

  /// Whether versions are parked.
  public boolean hasParked() {
    return sql.number("SELECT EXISTS(SELECT 1 FROM __vg_parked)") != 0;
  }

  public TombstoneGcState standing() {
    return standing.load();
  }

  public void keep(TombstoneGcState now) {
    standing.store(now);
  }

  /// See [LogPruner#keptBytes].
  public void noteLogKept(long bytes) {
    pruner.noteKept(bytes);
  }

  /// What was written to the version log since it was opened. From any thread.
  public VersionLog.Growth logGrowth() {
    return log.growth();
  }

  /// Writes some pages that mean nothing, to be dropped by [#dropProbe].
  public void writeProbe() {
    sql.run("INSERT OR REPLACE INTO __vg_state VALUES ('probe', zeroblob(" + PROBE_BYTES + "))");
  }

  public void dropProbe() {
    sql.run("DELETE FROM __vg_state WHERE key = 'probe'");
  }

  public void remember(List<RememberedMember> list) {
    members.replace(list);
    list.forEach(member -> keys.meet(member.update().member().actor()));
  }

  public int clusterId() {
    return members.clusterId();
  }

  public void setClusterId(int id) {
    members.setClusterId(id);
  }

  public List<RememberedMember> remembered() {
    return members.load();
  }

  @Override
  public void close() {
    sql.close();
  }
}
