package dev.verdigris.sim;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.check.RowKey;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Commit;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [SqliteStore] that can lose power, reject changes and migrate its schema.
final class FaultyStore extends SqliteStore {
  /// A template that also has the precreated DDL tables, written by an actor that is not in the
  /// cluster.
  private static final Template WITH_PRECREATED_TABLES = Template.of(withPrecreatedTables());

  /// Triggers that make a host fail to store the clocks of some rows. No schema can do that, but it
  /// is handled like a key that does not fit: local changes are rejected, and remote ones parked.
  private static final List<String> REJECTING =
      List.of(
          "CREATE TEMP TRIGGER IF NOT EXISTS no_insert BEFORE INSERT ON service__vg_clock"
              + " WHEN NEW.id % 3 = 1 BEGIN SELECT RAISE(ABORT, 'poisoned'); END",
          "CREATE TEMP TRIGGER IF NOT EXISTS no_update BEFORE UPDATE ON service__vg_clock"
              + " WHEN NEW.id % 3 = 2 BEGIN SELECT RAISE(ROLLBACK, 'poisoned'); END");

  private static final List<String> ACCEPTING =
      List.of("DROP TRIGGER IF EXISTS no_insert", "DROP TRIGGER IF EXISTS no_update");

  private static final Pattern CREATED_TABLE = Pattern.compile("CREATE TABLE (\\w+)");

  /// The only column that simulations add with a random default.
  static final String RANDOM_COLUMN = "token";

  /// The image that survives a power failure.
  private ReplicaConfig.Location synced = new ReplicaConfig.Location.Memory();

  /// The seed for the next start only, if that resumes a copy of a process.
  private @Nullable ActorId resumedSeed;

  /// The definitions that the schema files have besides those of the workload.
  private List<String> otherTables = List.of();

  private @Nullable SteppedCollection collection;
  private boolean isOpen;
  private boolean rejects;
  private boolean hasRejected;
  private boolean schemaChanged;
  private boolean hasWrittenAfterMerge;
  private boolean mayMoveRows;

  FaultyStore(ActorId actor, ClientDdl clientDdl) {
    super(
        actor,
        clientDdl,
        clientDdl == ClientDdl.PRECREATED_TABLES ? WITH_PRECREATED_TABLES : WITHOUT_ROWS);
  }

  static FaultyStore of(SimHost host) {
    return (FaultyStore) host.store;
  }

  @Override
  public GcHorizon collectTombstones(long before) {
    return TombstoneCheck.around(replica().connection(), () -> super.collectTombstones(before));
  }

  /// Adds tables to the schema files, from the next start on.
  void defineTables(List<String> definitions) {
    otherTables = definitions;
  }

  /// Returns what the schema files define now.
  List<String> schemaFiles() {
    List<String> workload = schemaChanged ? RandomWorkload.MIGRATED_SCHEMA : Workload.SCHEMA;
    return Stream.concat(workload.stream(), otherTables.stream()).toList();
  }

  /// Accepts that a merge moves rows between the identities of a table that nodes have rebuilt in different ways.
  void allowMovedRows() {
    mayMoveRows = true;
  }

  void collectInSteps(SteppedCollection steps) {
    collection = steps;
  }

  @Override
  void reap(Reaper.Rules rules) {
    if (collection == null) {
      super.reap(rules);
    } else {
      collection.run(replica(), rules);
    }
  }

  private static byte[] withPrecreatedTables() {
    var clock = new HybridClock(() -> 0);
    try (Replica founder = Replica.open(ReplicaConfig.memory(new ActorId(1, 1)), clock);
        Replica replica = Replica.open(ReplicaConfig.image(WITHOUT_ROWS.image()), clock)) {
      founder.setDdlMode(Ddl.CLUSTER);
      replica.setDdlMode(Ddl.CLUSTER);
      founder.transact(session -> {
        RandomWorkload.PRECREATED_DDL.forEach(session::execute);
        return true;
      });
      var created = new ArrayList<Changeset>();
      founder.readVersion(new DbVersion(1), created::add);
      replica.apply(created);
      return replica.image();
    }
  }

  @Override
  public void open(HybridClock clock) {
    syncDisk();
    open(clock, Objects.requireNonNullElse(resumedSeed, firstActor));
    resumedSeed = null;
    isOpen = true;
    if (hasRejected || schemaChanged || !otherTables.isEmpty()) {
      updateSchema();
    }
  }

  @Override
  public void close() {
    isOpen = false;
    if (collection != null) {
      collection.reset();
    }
    super.close();
  }

  @Override
  public void syncDisk() {
    synced = copyDisk().database();
  }

  /// Loses everything merged since the last local transaction. The host must be down.
  void loseUnsynced() {
    super.replaceDisk(new Image(synced, schemaChanged));
  }

  @Override
  public Image copyDisk() {
    return new Image(super.copyDisk().database(), schemaChanged);
  }

  @Override
  public void replaceDisk(Image image) {
    super.replaceDisk(image);
    schemaChanged |= image.schemaChanged();
    rejects = false; // which would keep the schema files from being applied
    hasRejected = true; // the image may contain parked versions
  }

  /// Makes the next process draw the same random numbers as one of `original`. If it starts on the
  /// same disk contents at the same time, it is an exact copy.
  void shareSeedWith(FaultyStore original) {
    resumedSeed = original.firstActor;
  }

  @Override
  public @Nullable Commit transact(List<Workload.Sql> statements) {
    try {
      return super.transact(statements);
    } catch (SqliteException e) {
      if (rejects) {
        return null;
      }
      throw e;
    }
  }

  @Override
  public SortedMap<ActorId, ActorVersions> apply(Effect.Apply effect) {
    RemoteResult result = replica().apply(effect);
    Commit schemaCommit = result.schema() == null ? null : result.schema().commit();
    LazyAssert.check(
        schemaCommit == null || mayMoveRows || writesOnlyRandomDefaults(schemaCommit),
        () -> "applying the replicated schema unexpectedly wrote rows");
    hasWrittenAfterMerge |= result.orphanCommit() != null || schemaCommit != null;
    return record(result);
  }

  boolean hasWrittenAfterMerge() {
    return hasWrittenAfterMerge;
  }

  private boolean writesOnlyRandomDefaults(Commit commit) {
    return read(commit.version()).stream()
        .flatMap(chunk -> chunk.changes().stream())
        .allMatch(change -> change.column().equals(RANDOM_COLUMN));
  }

  /// Sets whether the database rejects certain changes. May be called while the host is down.
  void rejectChanges(boolean rejecting) {
    rejects = rejecting;
    hasRejected = true;
    if (isOpen) {
      updateSchema();
    }
  }

  /// Migrates the database to [RandomWorkload#MIGRATED_SCHEMA]. May be called while the host is down.
  void changeSchema() {
    schemaChanged = true;
    if (isOpen) {
      updateSchema();
    }
  }

  /// Applies schema files that define these tables in addition to those of [Workload#SCHEMA].
  ///
  /// @return the transaction that wrote the defaults of new columns, if any
  @Nullable Commit loadSchemaFiles(List<String> tables) {
    List<String> files = Stream.concat(Workload.SCHEMA.stream(), tables.stream()).toList();
    Commit commit = replica().applySchema(files).commit();
    syncDisk();
    return commit;
  }

  /// Returns whether the visible rows reflect all applied versions and can be compared with the
  /// model.
  ///
  /// @param changedSomewhere whether any host has [changed][#changeSchema] its schema
  boolean isComparable(boolean changedSomewhere) {
    // With client DDL, rows can arrive before their table.
    return !rejects && !usesClientDdl && schemaChanged == changedSomewhere;
  }

  /// Brings the triggers and the schema into the requested state, which retries previously rejected
  /// changes. A schema change waits until rejection is off, because its new columns could restore
  /// values that the triggers reject.
  private void updateSchema() {
    // A power failure can take the first application of the schema files along.
    rejects &= hasTablesOfSchemaFiles();
    (rejects ? REJECTING : ACCEPTING).forEach(replica().connection()::exec);
    if (rejects) {
      return;
    }
    SchemaResult result = replica().applySchema(schemaFiles());
    LazyAssert.check(result.commit() == null, () -> "applying a schema unexpectedly wrote rows");
  }

  private boolean hasTablesOfSchemaFiles() {
    List<String> stored = replica().connection().query("SELECT name FROM sqlite_schema").texts();
    return Stream.concat(Workload.SCHEMA.stream(), otherTables.stream())
        .flatMap(file -> CREATED_TABLE.matcher(file).results())
        .allMatch(table -> stored.contains(table.group(1)));
  }

  void applyPendingActions() {
    replica().applyPendingActions().forEach(this::addOrphanCommit);
  }

  /// Returns all rows that a client can see.
  SortedMap<RowKey, SortedMap<String, SqlValue>> rows() {
    return ComparedRows.rows(replica(), schemaChanged);
  }
}
