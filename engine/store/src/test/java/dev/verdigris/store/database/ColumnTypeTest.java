package dev.verdigris.store.database;

import static dev.verdigris.store.database.Peers.sendMissing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.HiddenSchemaStats;
import dev.verdigris.model.ActorId;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a rolling change of a column's type, during which it is TEXT on some nodes and INTEGER on
/// others. Each node shows a value as converted by its own type, but merges the value as written.
class ColumnTypeTest {
  private static final String TEXT = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, v TEXT, w)";
  private static final String INTEGER =
      "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, v INTEGER, w)";
  private static final String VISIBLE = "SELECT id, quote(v) FROM t";
  private static final String ORIGINALS = "SELECT quote(value) FROM __vg_attic";

  private final HybridClock clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica upgraded = open(1, TEXT);
  private final Replica old = open(2, INTEGER);
  private final Replica third = open(3, TEXT);

  private Replica open(long id, String schema) {
    Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(0, id)), clock);
    opened.add(replica);
    replica.applySchema(List.of(schema));
    return replica;
  }

  @AfterEach
  void assertConvergedAndClose() {
    for (Replica to : opened) {
      opened.forEach(from -> sendMissing(from, to));
    }
    for (Replica replica : opened) {
      change(replica, TEXT);
      assertThat(replica.digest()).isEqualTo(upgraded.digest());
      assertThat(rows(replica, VISIBLE)).isEqualTo(rows(upgraded, VISIBLE));
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
    }
    opened.forEach(Replica::close);
  }

  private static void change(Replica replica, String schema) {
    replica.applySchema(SchemaText.all("test", List.of(schema)), Permission.DESTRUCTIVE);
  }

  private static void write(Replica replica, String... statements) {
    replica.transact(
        session -> {
          for (String statement : statements) {
            session.execute(statement);
          }
          return 0L;
        });
  }

  private static String rows(Replica replica, String query) {
    var rows = new StringJoiner(" ");
    try (Statement statement = replica.connection().prepare(query)) {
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

  @Test
  void convertedValueIsRelayedAndRestoredAsWritten() {
    write(upgraded, "INSERT INTO t VALUES (1, '007', NULL), (2, 'x', NULL)");
    sendMissing(upgraded, old);
    assertThat(rows(old, VISIBLE)).isEqualTo("1,7 2,'x'");
    assertThat(rows(old, "SELECT quote(val) FROM crsql_changes WHERE cid = 'v'"))
        .isEqualTo("'007' 'x'");
    assertThat(old.digest()).isEqualTo(upgraded.digest());
    try (var sql = new EngineSql(old.connection())) {
      assertThat(HiddenSchemaReader.read(sql).altered())
          .containsExactly(new HiddenSchemaStats.Altered("t", "v", 1));
    }

    sendMissing(old, third);
    assertThat(rows(third, VISIBLE)).isEqualTo("1,'007' 2,'x'");

    change(old, TEXT);
    assertThat(rows(old, VISIBLE)).isEqualTo("1,'007' 2,'x'");
    assertThat(rows(old, ORIGINALS)).isEmpty();
  }

  @Test
  void nullInNotNullColumnShowsAsEmptyValueAndIsRelayed() {
    change(old, TEXT.replace("v TEXT", "v TEXT NOT NULL"));
    write(
        upgraded,
        "INSERT INTO t VALUES (1, NULL, 1), (2, 'x', 1)",
        "WITH RECURSIVE n(i) AS "
            + "(SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < 40) "
            + "INSERT INTO t SELECT i, NULL, 1 FROM n");
    sendMissing(upgraded, old);
    assertThat(rows(old, VISIBLE + " WHERE id < 4")).isEqualTo("1,'' 2,'x' 3,''");
    assertThat(old.digest()).isEqualTo(upgraded.digest());
    write(old, "UPDATE t SET w = 2, v = v WHERE id = 1", "UPDATE t SET v = 'y' WHERE id = 3");
    sendMissing(old, third);
    assertThat(rows(third, VISIBLE + " WHERE id < 4")).isEqualTo("1,NULL 2,'x' 3,'y'");
    change(old, TEXT);
    assertThat(rows(old, VISIBLE)).isEqualTo(rows(third, VISIBLE));
  }

  @Test
  void concurrentWritesAreResolvedByOriginalValues() {
    write(upgraded, "INSERT INTO t VALUES (1, '1', NULL)");
    write(third, "INSERT INTO t VALUES (1, '007', NULL)");
    sendMissing(third, old);
    sendMissing(upgraded, old); // '1' is greater than '007', but less than 7.
    assertThat(rows(old, VISIBLE)).isEqualTo("1,1");
    sendMissing(old, third);
    assertThat(rows(third, VISIBLE)).isEqualTo("1,'1'");
  }

  /// Clocks are written immediately if the table has user-defined triggers, and deferred otherwise.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE seen(v)",
        "CREATE TRIGGER mine AFTER UPDATE ON t " + "BEGIN SELECT 1; END"
      })
  void overwritingConvertedValueDiscardsTheOriginal(String first) {
    write(old, first);
    write(
        upgraded,
        "INSERT INTO t VALUES (1, '01', 1), (2, '02', 2), (3, '03', 3), "
            + "(4, '04', 4), (5, '05', 5), (6, '06', 6)");
    sendMissing(upgraded, old);
    write(
        old,
        "UPDATE t SET v = 8 WHERE id = 1",
        "UPDATE t SET v = v, w = 0 WHERE id = 2",
        "DELETE FROM t WHERE id = 3",
        "INSERT INTO t VALUES (3, 9, 9)",
        "UPDATE t SET id = 40 WHERE id = 4",
        "UPDATE t SET id = 50, v = 55 WHERE id = 5");
    assertThat(rows(old, VISIBLE)).isEqualTo("1,8 2,2 3,9 6,6 40,4 50,55");
    assertThat(rows(old, ORIGINALS)).isEqualTo("'02' '06' '04'");
    sendMissing(old, upgraded);
    assertThat(rows(upgraded, VISIBLE)).isEqualTo("1,'8' 2,'02' 3,'9' 6,'06' 40,'04' 50,'55'");
    write(upgraded, "UPDATE t SET v = 'six' WHERE id = 6", "DELETE FROM t WHERE id = 2");
    sendMissing(upgraded, old);
    assertThat(rows(old, ORIGINALS)).isEqualTo("'04'");
  }

  @Test
  void typeChangeAffectsShownValuesButNotOriginals() {
    write(old, "INSERT INTO t VALUES (1, 7, NULL), (2, 1.5, NULL), (3, 'x', NULL)");
    change(old, TEXT);
    assertThat(rows(old, VISIBLE)).isEqualTo("1,'7' 2,'1.5' 3,'x'");
    sendMissing(old, upgraded);
    change(old, INTEGER);
    assertThat(rows(old, VISIBLE)).isEqualTo("1,7 2,1.5 3,'x'");
    assertThat(rows(old, ORIGINALS)).isEmpty();
    change(upgraded, INTEGER);
    assertThat(rows(upgraded, VISIBLE)).isEqualTo("1,7 2,1.5 3,'x'");
  }

  @Test
  void droppedColumnsAndTablesAreRestoredWithOriginalValues() {
    write(upgraded, "INSERT INTO t VALUES (1, '007', NULL)");
    sendMissing(upgraded, old);
    change(old, "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, w)");
    change(old, INTEGER);
    assertThat(rows(old, VISIBLE)).isEqualTo("1,7");
    change(old, "CREATE TABLE other(id INTEGER PRIMARY KEY NOT NULL)");
    change(old, INTEGER);
    assertThat(rows(old, VISIBLE)).isEqualTo("1,7");
    sendMissing(old, third);
    assertThat(rows(third, VISIBLE)).isEqualTo("1,'007'");
  }

  /// In a STRICT table, a type is a constraint like any other.
  @Test
  void strictTableShowsValueOfWrongTypeAsNull() {
    Replica strict = open(4, INTEGER.replace("w)", "w ANY) STRICT"));
    write(upgraded, "INSERT INTO t VALUES (1, '007', NULL)");
    sendMissing(upgraded, strict);
    assertThat(rows(strict, VISIBLE)).isEqualTo("1,7");
    write(upgraded, "INSERT INTO t VALUES (2, 'x', NULL)");
    sendMissing(upgraded, strict);
    assertThat(rows(strict, VISIBLE)).isEqualTo("1,7 2,NULL");
    assertThat(strict.digest()).isEqualTo(upgraded.digest());
  }

  /// A key identifies a row on all nodes, so it cannot be converted on some of them.
  @Test
  void versionIsParkedIfLocalTypeWouldConvertItsKey() {
    String numbers =
        "CREATE TABLE k(id INTEGER PRIMARY KEY NOT NULL, v); CREATE TABLE pair("
            + "a TEXT NOT NULL, b REAL NOT NULL, PRIMARY KEY (a, b))";
    String texts =
        "CREATE TABLE k(id TEXT PRIMARY KEY NOT NULL, v); CREATE TABLE pair("
            + "a TEXT NOT NULL, b INTEGER NOT NULL, PRIMARY KEY (a, b))";
    upgraded.applySchema(List.of(TEXT, texts));
    old.applySchema(List.of(INTEGER, numbers));
    write(upgraded, "INSERT INTO k VALUES ('007', 'x')");
    write(upgraded, "INSERT INTO pair VALUES ('x', 7)");
    write(upgraded, "INSERT INTO pair VALUES ('x', 7.5)");
    sendMissing(upgraded, old);
    assertThat(rows(old, "SELECT * FROM k")).isEmpty();
    assertThat(rows(old, "SELECT * FROM pair")).isEqualTo("x,7.5");
    assertThat(rows(old, "SELECT reason FROM __vg_parked"))
        .contains("would be converted to a different value");

    write(old, "DELETE FROM pair");
    sendMissing(old, upgraded);
    old.applySchema(SchemaText.all("test", List.of(TEXT, texts)), Permission.DESTRUCTIVE);
    assertThat(rows(old, "SELECT * FROM k")).isEqualTo("007,x");
    assertThat(rows(old, "SELECT * FROM pair")).isEqualTo("x,7");

    // A new table is rejected if its key type would convert keys that peers have already written.
    sendMissing(upgraded, third);
    assertThatThrownBy(() -> third.applySchema(List.of(TEXT, numbers)))
        .hasMessageContaining("peers have written the key 007 into table 'k'");
  }

  /// An older version, which does not store original values, would relay the converted ones.
  @Test
  void fileFormatIsUpgradedOnceValueIsConverted() {
    String format = "SELECT value FROM __vg_state WHERE key = 'format'";
    write(upgraded, "INSERT INTO t VALUES (1, 'x', NULL)");
    sendMissing(upgraded, old);
    assertThat(rows(old, format)).isEqualTo("5");
    write(upgraded, "INSERT INTO t VALUES (2, '2', NULL)");
    sendMissing(upgraded, old);
    assertThat(rows(old, format)).isEqualTo("6");
  }
}
