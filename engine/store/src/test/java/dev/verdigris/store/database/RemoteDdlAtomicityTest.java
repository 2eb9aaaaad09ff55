package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Changeset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the readers of a node see another node's DDL together with the rows of its transaction.
class RemoteDdlAtomicityTest {
  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica writer = group.open();
  private final Replica receiver = group.open();

  @BeforeEach
  void shareTable() {
    receiver.apply(
        run(
            writer,
            "CREATE TABLE t(id TEXT PRIMARY KEY, name TEXT)",
            "INSERT INTO t VALUES ('1', 'one'), ('2', 'two')"));
  }

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  /// Returns the rows that each commit of the receiver leaves, while it applies a transaction.
  private List<String> committedStates(String... statements) {
    List<Changeset> transaction = run(writer, statements);
    var states = new ArrayList<String>();
    receiver
        .core()
        .transactions()
        .beforeCommit(() -> states.add(text(receiver, "SELECT * FROM t ORDER BY id")));
    receiver.apply(transaction);
    receiver.core().transactions().beforeCommit(() -> {});
    return states;
  }

  @Test
  void tableThatACopyReplacesIsNeverEmpty() {
    assertThat(
            committedStates(
                "CREATE TABLE new_t(id TEXT PRIMARY KEY, name TEXT)",
                "INSERT INTO new_t SELECT 'k' || id, name FROM t",
                "DROP TABLE t",
                "ALTER TABLE new_t RENAME TO t"))
        .containsOnly("k1,one k2,two");
  }

  @Test
  void rowAppearsTogetherWithItsNewColumn() {
    assertThat(
            committedStates(
                "ALTER TABLE t ADD port INTEGER DEFAULT 0",
                "INSERT INTO t VALUES ('3', 'three', 80)"))
        .containsOnly("1,one,0 2,two,0 3,three,80");
  }

  @Test
  void parkedVersionDoesNotMakeASchemaChangeRunTwice() {
    long withoutParked = rowsWrittenByBatchThatCreates("one");
    Peers.failClockInserts(receiver, "NEW.id = '3'", "ABORT");
    assertThat(receiver.apply(run(writer, "INSERT INTO t VALUES ('3', 'three')")).parked())
        .hasSize(1);

    assertThat(rowsWrittenByBatchThatCreates("two")).isLessThan(withoutParked * 3 / 2);

    receiver.connection().exec("DROP TRIGGER rejects");
    receiver.core().merger().retryParked();
  }

  /// Includes the rows of attempts that were rolled back.
  private long rowsWrittenByBatchThatCreates(String table) {
    long before = receiver.sql().queryLong("SELECT total_changes()");
    receiver.apply(
        run(
            writer,
            "CREATE TABLE " + table + "(id INTEGER PRIMARY KEY)",
            "WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 100) INSERT INTO "
                + table
                + " SELECT i FROM n"));
    return receiver.sql().queryLong("SELECT total_changes()") - before;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void batchIsMergedEvenIfItsSchemaChangeCannotBeCommitted(boolean failsInSqlite) {
    List<Changeset> transaction =
        run(writer, "ALTER TABLE t ADD port INTEGER", "INSERT INTO t VALUES ('3', 'three', 80)");
    receiver
        .core()
        .transactions()
        .beforeCommit(() -> {
          if (text(receiver, "SELECT name FROM pragma_table_info('t')").contains("port")) {
            receiver.connection().exec(failsInSqlite ? "SELECT * FROM missing" : "SELECT 1");
            throw new IllegalStateException("a bug");
          }
        });

    assertThat(receiver.apply(transaction).updatedVersions()).isEqualTo(writer.versionVector());

    assertThat(text(receiver, "SELECT id FROM t ORDER BY id")).isEqualTo("1 2 3");
    receiver.core().transactions().beforeCommit(() -> {});
    receiver.apply(run(writer, "CREATE TABLE other(id INTEGER PRIMARY KEY)"));
    assertThat(text(receiver, "SELECT port FROM t WHERE id = '3'")).isEqualTo("80");
  }
}
