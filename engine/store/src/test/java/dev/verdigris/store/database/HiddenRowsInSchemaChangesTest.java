package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.Changeset;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests schema changes that hide rows or must carry hidden rows along.
class HiddenRowsInSchemaChangesTest {
  private static final String ROWS = "SELECT * FROM t ORDER BY id";
  private static final String CONFLICTS =
      "SELECT kind, key, columns, value, other_key, since FROM verdigris_conflicts";

  private final ReplicaGroup group = new ReplicaGroup();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private static void apply(Replica replica, String... schema) {
    replica.applySchema(SchemaText.all("schema", List.of(schema)), Permission.DESTRUCTIVE);
  }

  /// One node has the column before its values arrive, and the other adds it afterwards.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE t ADD r AS (sqrt(n)) NOT NULL",
        "ALTER TABLE t ADD r AS (sqrt(n * k)) STORED NOT NULL",
        "CREATE INDEX i ON t(json(CASE WHEN n < 0 THEN 'x' END))",
        "ALTER TABLE t ADD r AS (sqrt(n)) NOT NULL; CREATE UNIQUE INDEX i ON t(n)",
        "ALTER TABLE t ADD r AS (sqrt(n)) NOT NULL; ALTER TABLE t ADD UNIQUE (n)"
      })
  void restoredColumnGivesTheSameRowsAsMergedOne(String statements) {
    Replica writer = group.open();
    Replica early = group.open();
    Replica late = group.open();
    run(writer, "CREATE TABLE t(id INTEGER PRIMARY KEY, k INT)");
    sync(writer, late);
    run(writer, "ALTER TABLE t ADD n INT DEFAULT 1");
    sync(writer, early);
    run(early, statements.split("; "));
    List<Changeset> values =
        run(writer, "INSERT INTO t VALUES (1, 1, 4), (2, 1, -9), (3, 1, 16), (4, 1, 4)");

    late.apply(values);
    sync(early, late);

    assertThat(text(late, ROWS)).isEqualTo(text(early, ROWS));
    assertThat(text(late, CONFLICTS)).contains("expression").isEqualTo(text(early, CONFLICTS));
    assertThat(late.digest()).isEqualTo(early.digest());
  }

  /// One node has the virtual column before the rows arrive, and the other adds it afterwards.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE t ADD r AS (sqrt(n)) NOT NULL",
        "ALTER TABLE t ADD r AS (doc ->> 'a')",
        "ALTER TABLE t ADD r AS (sqrt(id)) NOT NULL",
        "ALTER TABLE t ADD k INT DEFAULT 1; ALTER TABLE t ADD r AS (sqrt(n * k)) NOT NULL"
      })
  void virtualColumnGivesTheSameRowsBeforeAndAfterTheyArrive(String statements) {
    Replica early = group.open();
    Replica late = group.open();
    run(early, "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT, doc TEXT)");
    sync(early, late);
    run(early, statements.split("; "));
    run(late, "INSERT INTO t VALUES (1, 4, '{}'), (-2, -9, 'not JSON')");
    assertThatThrownBy(() -> run(late, statements.split("; ")))
        .hasMessageContaining("fails in the row with key [-2]");
    sync(early, late);

    assertThat(text(late, ROWS)).isEqualTo(text(early, ROWS));
    assertThat(text(late, CONFLICTS)).contains("expression").isEqualTo(text(early, CONFLICTS));
  }

  /// SQLite adds a virtual column without reexamining the placeholders that it reads.
  @ParameterizedTest
  @ValueSource(strings = {"AS (sqrt(n)) NOT NULL", "AS (ifnull(n, 0)) NOT NULL", "AS (n + 1)"})
  void virtualColumnGivesTheSamePlaceholdersBeforeAndAfterAConflict(String definition) {
    Replica early = group.open();
    Replica late = group.open();
    Replica other = group.open();
    run(early, "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT UNIQUE)");
    sync(early, late);
    sync(early, other);
    run(early, "ALTER TABLE t ADD r " + definition);
    run(late, "INSERT INTO t VALUES (1, 4)");
    run(other, "INSERT INTO t VALUES (2, 4)");
    sync(late, other);
    sync(early, late);

    assertThat(text(late, ROWS)).isEqualTo(text(early, ROWS));
    assertThat(text(late, CONFLICTS)).isNotEmpty().isEqualTo(text(early, CONFLICTS));
  }

  @Test
  void newKeyKeepsHiddenRowOrIsRejected() {
    String columns = "CREATE TABLE t(id INT NOT NULL, k INT NOT NULL, n INT%s, s DEFAULT 'x', %s)";
    String root = "r AS (sqrt(n)) NOT NULL, ";
    Replica a = group.open(columns.formatted(" UNIQUE", root + "PRIMARY KEY (id)"));
    Replica b = group.open("CREATE TABLE t(id INT NOT NULL PRIMARY KEY, k INT NOT NULL, n INT)");
    run(a, "INSERT INTO t VALUES (1, 7, 4, NULL)");
    a.apply(run(b, "INSERT INTO t VALUES (2, 8, 4)"));
    assertThat(text(a, "SELECT id FROM t")).isEqualTo("1");

    assertThatThrownBy(() -> apply(a, columns.formatted(" UNIQUE", root + "PRIMARY KEY (id, k)")))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("t.n");
    apply(a, columns.formatted("", root + "PRIMARY KEY (id, k)"));

    assertThat(text(a, ROWS)).isEqualTo("1,7,4,null,2.0 2,8,4,x,2.0");
    assertThat(text(a, CONFLICTS)).isEmpty();
  }
}
