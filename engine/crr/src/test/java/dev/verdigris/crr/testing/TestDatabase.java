package dev.verdigris.crr.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.check.Digests;
import dev.verdigris.crr.merge.MergeAttemptException;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.GenerateSeries;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import dev.verdigris.versionvector.PendingVersionVector;
import dev.verdigris.versionvector.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An [Engine] and the transactions around it, for the tests of `engine/crr` and `engine/schema`.
///
/// It has none of what the store adds: the authorizer, generated keys, client DDL and the actions of
/// foreign keys. A test that needs those, or user triggers that fire in a merge, uses a `Replica`.
public final class TestDatabase implements AutoCloseable {
  /// A committed local version.
  public record Commit(DbVersion version, Seq lastSeq) {}

  /// The result of [#alter].
  ///
  /// @param commit null if no row was written
  public record Altered<T>(T outcome, @Nullable Commit commit) {}

  private interface Transaction<T> {
    T run(PendingVersionVector pending, MergeRetryPolicy policy) throws MergeAttemptException;
  }

  private final Connection connection;
  private final HybridClock clock;
  private final Engine engine;
  private final VersionVector versions;

  private TestDatabase(Connection connection, long id, HybridClock clock) {
    this.connection = connection;
    this.clock = clock;
    connection.exec("PRAGMA recursive_triggers = ON");
    connection.exec("PRAGMA foreign_keys = ON");
    connection.exec("PRAGMA synchronous = OFF");
    ViewFunctions.register(connection);
    connection.createTableFunction("generate_series", new GenerateSeries());
    connection.exec("BEGIN IMMEDIATE");
    engine = Engine.open(connection, new ActorId(0, id));
    connection.exec("COMMIT");
    engine.beginEpoch(clock, id);
    engine.advanceClock(clock);
    versions = engine.loadVersionVector();
  }

  public static TestDatabase inMemory(long id, HybridClock clock) {
    return new TestDatabase(Connection.openMemory(), id, clock);
  }

  public static TestDatabase inFile(Path file, long id, HybridClock clock) {
    return new TestDatabase(Connection.open(file, OpenMode.READ_WRITE_CREATE), id, clock);
  }

  // Writes.

  /// Runs `CREATE TABLE` and `CREATE INDEX` statements, and replicates the tables.
  public TestDatabase create(String... definitions) {
    alter(_ -> {
      for (String definition : definitions) {
        if (definition.startsWith("CREATE TABLE")) {
          connection.exec(definition);
          engine.alterations().replicate(newestTable());
        } else {
          String table = definition.replaceFirst(".* ON (\\w+)\\(.*", "$1");
          engine.alterations().changeIndex(table, definition);
        }
      }
      engine.alterations().finish();
      return true;
    });
    return this;
  }

  private String newestTable() {
    return rows("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY rowid DESC LIMIT 1");
  }

  /// Changes the schema in one transaction, which also retries the parked versions.
  public <T> Altered<T> alter(Function<Engine, T> change) {
    return run(
        MergeRetryPolicy.withSavepoints(),
        (pending, policy) -> {
          engine.sql().enforceForeignKeys(false);
          T outcome =
              capture(
                  pending,
                  _ -> {
                    engine.writeClocksImmediately();
                    return change.apply(engine);
                  });
          engine.refresh();
          engine.recheckForeignKeys(engine.tables().present().stream().map(t -> t.name()).toList());
          engine.reconcileTriggers();
          connection.clearStatementCache();
          Commit commit = record(pending);
          engine.retryParked(policy);
          return new Altered<>(outcome, commit);
        });
  }

  /// Runs the statements in one local transaction.
  public void write(String... statements) {
    transact(_ -> {
      for (String sql : statements) {
        engine.ensureCaptureFiresFirst();
        if (sql.startsWith("CREATE TRIGGER")) {
          engine.writeClocksImmediately();
        }
        try (Statement statement = connection.prepare(sql)) {
          statement.run();
        }
      }
      return true;
    });
  }

  public <T> T transact(Function<Connection, T> work) {
    return run(
        null,
        (pending, _) -> {
          engine.sql().enforceForeignKeys(true);
          T result = capture(pending, work);
          record(pending);
          return result;
        });
  }

  public Engine.ApplyResult apply(List<Changeset> batch) {
    return run(
        MergeRetryPolicy.optimistic(),
        (pending, policy) -> {
          Engine.ApplyResult merged = engine.apply(pending, batch, policy);
          engine.save(pending);
          return merged;
        });
  }

  public Engine.ApplyResult retryParked() {
    return run(MergeRetryPolicy.optimistic(), (_, policy) -> engine.retryParked(policy));
  }

  private <T> T capture(PendingVersionVector pending, Function<Connection, T> work) {
    engine.beginCapture(pending.get(actor()).head().next());
    try {
      return work.apply(connection);
    } finally {
      engine.endCapture();
    }
  }

  private @Nullable Commit record(PendingVersionVector pending) {
    engine.ensureCaptureFiresFirst();
    if (!engine.hasCaptured()) {
      return null;
    }
    DbVersion version = pending.get(actor()).head().next();
    engine.localEpoch().add(version);
    Seq lastSeq = engine.record(version, clock.now());
    if (engine.tables().haveConflicts()) {
      engine.maintainConstraints(version);
    }
    pending.recordLocalCommit(actor(), version);
    return new Commit(version, lastSeq);
  }

  /// @param retries null for a transaction that merges nothing, and so is never repeated
  private <T> T run(@Nullable MergeRetryPolicy retries, Transaction<T> transaction) {
    MergeRetryPolicy policy = Objects.requireNonNullElseGet(retries, MergeRetryPolicy::optimistic);
    while (true) {
      connection.exec("BEGIN IMMEDIATE");
      boolean isCommitted = false;
      try {
        engine.refresh();
        PendingVersionVector pending = versions.beginTransaction();
        T result = transaction.run(pending, policy);
        engine.discardLog().finish();
        connection.exec("COMMIT");
        isCommitted = true;
        versions.publish(pending);
        return result;
      } catch (MergeAttemptException failure) {
        policy.escalate(failure);
      } catch (SqliteException failure) {
        if (retries == null || !policy.escalate(failure)) {
          throw failure;
        }
      } finally {
        if (!isCommitted) {
          rollBack();
        }
      }
    }
  }

  private void rollBack() {
    if (connection.inTransaction()) {
      connection.exec("ROLLBACK");
    }
    engine.onRollback();
  }

  // Replication.

  public List<Changeset> read(Need need) {
    var changesets = new ArrayList<Changeset>();
    new ChangesReader(engine.sql()).readAll(need, changesets::add);
    return changesets;
  }

  /// Returns the stored versions of an actor.
  public List<Changeset> writtenBy(ActorId actor) {
    long head = versions.get(actor).head().value();
    return head == 0 ? List.of() : read(new Need.Whole(actor, VersionRange.of(1, head)));
  }

  /// Returns the local versions.
  public List<Changeset> written() {
    return writtenBy(actor());
  }

  /// Sends all versions, including those that `to` has, and asserts that none is parked.
  public static void sendAll(TestDatabase from, TestDatabase to) {
    var changesets = new ArrayList<Changeset>();
    from.versionVector().keySet().forEach(actor -> changesets.addAll(from.writtenBy(actor)));
    assertThat(to.apply(changesets).parked()).isEmpty();
  }

  /// Sends the versions that `to` is missing, as sync does.
  public static void sendMissing(TestDatabase from, TestDatabase to) {
    var changesets = new ArrayList<Changeset>();
    from.versionVector()
        .forEach((actor, stored) ->
            stored
                .completeVersions()
                .minus(to.versions.get(actor).completeVersions())
                .ranges()
                .stream()
                .map(range -> new Need.Whole(actor, VersionRange.of(range.first(), range.last())))
                .forEach(need -> changesets.addAll(from.read(need))));
    to.apply(changesets);
  }

  // State.

  public ActorId actor() {
    return engine.actor();
  }

  public Connection connection() {
    return connection;
  }

  public SortedMap<ActorId, ActorVersions> versionVector() {
    return versions.snapshot();
  }

  public Digests.Sums digest() {
    return new Digests(engine.sql()).read();
  }

  /// Returns the inconsistencies between the rows, clocks, version log and version vector.
  public List<Finding> findings() {
    return Checker.check(connection, CheckProgress.NONE).findings();
  }

  /// Separates columns with commas and rows with spaces, as in `1,a 2,b`.
  public String rows(String query) {
    var rows = new StringJoiner(" ");
    try (Statement statement = connection.prepare(query)) {
      while (statement.step()) {
        var row = new StringJoiner(",");
        for (int column = 0; column < statement.columnCount(); column++) {
          row.add(statement.columnText(column));
        }
        rows.add(row.toString());
      }
    }
    return rows.toString();
  }

  @Override
  public void close() {
    engine.close();
    connection.close();
  }
}
