package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.Changeset;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
  void batchIsMergedEvenIfItsSchemaChangeCannotBeCommitted() {
    List<Changeset> transaction =
        run(writer, "ALTER TABLE t ADD port INTEGER", "INSERT INTO t VALUES ('3', 'three', 80)");
    receiver
        .core()
        .transactions()
        .beforeCommit(() -> {
          if (text(receiver, "SELECT name FROM pragma_table_info('t')").contains("port")) {
            receiver.connection().exec("SELECT * FROM missing");
          }
        });

    assertThatThrownBy(() -> receiver.apply(transaction)).isInstanceOf(SqliteException.class);

    assertThat(text(receiver, "SELECT id FROM t ORDER BY id")).isEqualTo("1 2 3");
    receiver.core().transactions().beforeCommit(() -> {});
    receiver.apply(run(writer, "CREATE TABLE other(id INTEGER PRIMARY KEY)"));
    assertThat(text(receiver, "SELECT port FROM t WHERE id = '3'")).isEqualTo("80");
  }
}
