package dev.verdigris.schema;

import static dev.verdigris.crr.testing.TestDatabase.sendMissing;
import static dev.verdigris.schema.Schemas.applyDestructively;
import static dev.verdigris.schema.Schemas.applySchema;
import static dev.verdigris.schema.Schemas.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabases;
import dev.verdigris.crr.types.HiddenSchemaStats;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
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

  @AutoClose private final TestDatabases databases = new TestDatabases();
  private final TestDatabase upgraded = open(databases, 1, TEXT);
  private final TestDatabase old = open(databases, 2, INTEGER);
  private final TestDatabase third = open(databases, 3, TEXT);

  @AfterEach
  void assertConverged() {
    databases.sync();
    for (TestDatabase replica : databases.all()) {
      applyDestructively(replica, TEXT);
      assertThat(replica.digest()).isEqualTo(upgraded.digest());
      assertThat(replica.rows(VISIBLE)).isEqualTo(upgraded.rows(VISIBLE));
      assertThat(replica.findings()).isEmpty();
    }
  }

  @Test
  void convertedValueIsRelayedAndRestoredAsWritten() {
    upgraded.write("INSERT INTO t VALUES (1, '007', NULL), (2, 'x', NULL)");
    sendMissing(upgraded, old);
    assertThat(old.rows(VISIBLE)).isEqualTo("1,7 2,'x'");
    assertThat(old.rows("SELECT quote(val) FROM crsql_changes WHERE cid = 'v'"))
        .isEqualTo("'007' 'x'");
    assertThat(old.digest()).isEqualTo(upgraded.digest());
    try (var sql = new EngineSql(old.connection())) {
      assertThat(HiddenSchemaReader.read(sql).altered())
          .containsExactly(new HiddenSchemaStats.Altered("t", "v", 1));
    }

    sendMissing(old, third);
    assertThat(third.rows(VISIBLE)).isEqualTo("1,'007' 2,'x'");

    applyDestructively(old, TEXT);
    assertThat(old.rows(VISIBLE)).isEqualTo("1,'007' 2,'x'");
    assertThat(old.rows(ORIGINALS)).isEmpty();
  }

  @Test
  void nullInNotNullColumnShowsAsEmptyValueAndIsRelayed() {
    applyDestructively(old, TEXT.replace("v TEXT", "v TEXT NOT NULL"));
    upgraded.write(
        "INSERT INTO t VALUES (1, NULL, 1), (2, 'x', 1)",
        "WITH RECURSIVE n(i) AS "
            + "(SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < 40) "
            + "INSERT INTO t SELECT i, NULL, 1 FROM n");
    sendMissing(upgraded, old);
    assertThat(old.rows(VISIBLE + " WHERE id < 4")).isEqualTo("1,'' 2,'x' 3,''");
    assertThat(old.digest()).isEqualTo(upgraded.digest());
    old.write("UPDATE t SET w = 2, v = v WHERE id = 1", "UPDATE t SET v = 'y' WHERE id = 3");
    sendMissing(old, third);
    assertThat(third.rows(VISIBLE + " WHERE id < 4")).isEqualTo("1,NULL 2,'x' 3,'y'");
    applyDestructively(old, TEXT);
    assertThat(old.rows(VISIBLE)).isEqualTo(third.rows(VISIBLE));
  }

  @Test
  void concurrentWritesAreResolvedByOriginalValues() {
    upgraded.write("INSERT INTO t VALUES (1, '1', NULL)");
    third.write("INSERT INTO t VALUES (1, '007', NULL)");
    sendMissing(third, old);
    sendMissing(upgraded, old); // '1' is greater than '007', but less than 7.
    assertThat(old.rows(VISIBLE)).isEqualTo("1,1");
    sendMissing(old, third);
    assertThat(third.rows(VISIBLE)).isEqualTo("1,'1'");
  }

  /// Clocks are written immediately if the table has user-defined triggers, and deferred otherwise.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE seen(v)",
        "CREATE TRIGGER mine AFTER UPDATE ON t " + "BEGIN SELECT 1; END"
      })
  void overwritingConvertedValueDiscardsTheOriginal(String first) {
    old.write(first);
    upgraded.write(
        "INSERT INTO t VALUES (1, '01', 1), (2, '02', 2), (3, '03', 3), "
            + "(4, '04', 4), (5, '05', 5), (6, '06', 6)");
    sendMissing(upgraded, old);
    old.write(
        "UPDATE t SET v = 8 WHERE id = 1",
        "UPDATE t SET v = v, w = 0 WHERE id = 2",
        "DELETE FROM t WHERE id = 3",
        "INSERT INTO t VALUES (3, 9, 9)",
        "UPDATE t SET id = 40 WHERE id = 4",
        "UPDATE t SET id = 50, v = 55 WHERE id = 5");
    assertThat(old.rows(VISIBLE)).isEqualTo("1,8 2,2 3,9 6,6 40,4 50,55");
    assertThat(old.rows(ORIGINALS)).isEqualTo("'02' '06' '04'");
    sendMissing(old, upgraded);
    assertThat(upgraded.rows(VISIBLE)).isEqualTo("1,'8' 2,'02' 3,'9' 6,'06' 40,'04' 50,'55'");
    upgraded.write("UPDATE t SET v = 'six' WHERE id = 6", "DELETE FROM t WHERE id = 2");
    sendMissing(upgraded, old);
    assertThat(old.rows(ORIGINALS)).isEqualTo("'04'");
  }

  @Test
  void typeChangeAffectsShownValuesButNotOriginals() {
    old.write("INSERT INTO t VALUES (1, 7, NULL), (2, 1.5, NULL), (3, 'x', NULL)");
    applyDestructively(old, TEXT);
    assertThat(old.rows(VISIBLE)).isEqualTo("1,'7' 2,'1.5' 3,'x'");
    sendMissing(old, upgraded);
    applyDestructively(old, INTEGER);
    assertThat(old.rows(VISIBLE)).isEqualTo("1,7 2,1.5 3,'x'");
    assertThat(old.rows(ORIGINALS)).isEmpty();
    applyDestructively(upgraded, INTEGER);
    assertThat(upgraded.rows(VISIBLE)).isEqualTo("1,7 2,1.5 3,'x'");
  }

  @Test
  void droppedColumnsAndTablesAreRestoredWithOriginalValues() {
    upgraded.write("INSERT INTO t VALUES (1, '007', NULL)");
    sendMissing(upgraded, old);
    applyDestructively(old, "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, w)");
    applyDestructively(old, INTEGER);
    assertThat(old.rows(VISIBLE)).isEqualTo("1,7");
    applyDestructively(old, "CREATE TABLE other(id INTEGER PRIMARY KEY NOT NULL)");
    applyDestructively(old, INTEGER);
    assertThat(old.rows(VISIBLE)).isEqualTo("1,7");
    sendMissing(old, third);
    assertThat(third.rows(VISIBLE)).isEqualTo("1,'007'");
  }

  /// In a STRICT table, a type is a constraint like any other.
  @Test
  void strictTableShowsValueOfWrongTypeAsNull() {
    TestDatabase strict = open(databases, 4, INTEGER.replace("w)", "w ANY) STRICT"));
    upgraded.write("INSERT INTO t VALUES (1, '007', NULL)");
    sendMissing(upgraded, strict);
    assertThat(strict.rows(VISIBLE)).isEqualTo("1,7");
    upgraded.write("INSERT INTO t VALUES (2, 'x', NULL)");
    sendMissing(upgraded, strict);
    assertThat(strict.rows(VISIBLE)).isEqualTo("1,7 2,NULL");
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
    applySchema(upgraded, List.of(TEXT, texts));
    applySchema(old, List.of(INTEGER, numbers));
    upgraded.write("INSERT INTO k VALUES ('007', 'x')");
    upgraded.write("INSERT INTO pair VALUES ('x', 7)");
    upgraded.write("INSERT INTO pair VALUES ('x', 7.5)");
    sendMissing(upgraded, old);
    assertThat(old.rows("SELECT * FROM k")).isEmpty();
    assertThat(old.rows("SELECT * FROM pair")).isEqualTo("x,7.5");
    assertThat(old.rows("SELECT reason FROM __vg_parked"))
        .contains("would be converted to a different value");

    old.write("DELETE FROM pair");
    sendMissing(old, upgraded);
    applySchema(old, SchemaText.all("test", List.of(TEXT, texts)), Permission.DESTRUCTIVE);
    assertThat(old.rows("SELECT * FROM k")).isEqualTo("007,x");
    assertThat(old.rows("SELECT * FROM pair")).isEqualTo("x,7");

    // A new table is rejected if its key type would convert keys that peers have already written.
    sendMissing(upgraded, third);
    assertThatThrownBy(() -> applySchema(third, List.of(TEXT, numbers)))
        .hasMessageContaining("peers have written the key 007 into table 'k'");
  }

  /// An older version, which does not store original values, would relay the converted ones.
  @Test
  void fileFormatIsUpgradedOnceValueIsConverted() {
    String format = "SELECT value FROM __vg_state WHERE key = 'format'";
    upgraded.write("INSERT INTO t VALUES (1, 'x', NULL)");
    sendMissing(upgraded, old);
    assertThat(old.rows(format)).isEqualTo("5");
    upgraded.write("INSERT INTO t VALUES (2, '2', NULL)");
    sendMissing(upgraded, old);
    assertThat(old.rows(format)).isEqualTo("6");
  }
}
