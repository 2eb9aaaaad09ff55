package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Changeset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the values that the engine invents: placeholders, and those of existing rows in a new column.
class GeneratedValuesTest {
  private static final String ROWS = "SELECT * FROM t ORDER BY id";

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica a = group.open();
  private final Replica b = group.open();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private void createDuplicate(String type, String value) {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, v " + type + " NOT NULL UNIQUE)");
    sync(a, b);
    run(a, "INSERT INTO t VALUES (1, '" + value + "')");
    run(b, "INSERT INTO t VALUES (2, '" + value + "')");
    sync(a, b);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          uuid; abcdef01-2345-4678-89ab-cdef01234567; 00000000-0000-800[0-3]-[89ab][0-9a-f]{3}-[0-9a-f]{12}
          date; 2025-05-06; [01]\\d{3}-\\d\\d-\\d\\d
          TIMESTAMP(3); 2025-05-06 01:02:03; [01]\\d{3}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{6}
          datetime; 1700000000; -\\d{11}
          numeric(9, 2); NaN; -\\d+
          varchar(20); ida; ida \\(conflict 2\\)
          """)
  void placeholderHasTheFormatOfItsColumn(String type, String value, String pattern) {
    createDuplicate(type, value);
    assertThat(text(a, "SELECT v FROM t WHERE id = 2")).matches(pattern);
    assertThat(text(b, ROWS)).isEqualTo(text(a, ROWS));
  }

  /// There are only 547,000 placeholder dates, so several of 2,000 rows need the same one.
  @Test
  void collidingPlaceholdersDoNotDependOnArrivalOrder() {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, v DATE NOT NULL";
    Replica writer = group.open(table + ")");
    var versions = new ArrayList<List<Changeset>>();
    for (int from = 0; from < 2_000; from += 1_000) {
      versions.add(
          run(
              writer,
              "INSERT INTO t SELECT value * 7919, '2025-05-06' FROM generate_series(%d, %d)"
                  .formatted(from, from + 999)));
    }
    Replica forward = group.open(table + " UNIQUE)");
    Replica backward = group.open(table + " UNIQUE)");
    versions.forEach(forward::apply);
    versions.reversed().forEach(backward::apply);
    assertThat(text(backward, ROWS)).isEqualTo(text(forward, ROWS));
  }

  @Test
  void existingAndConcurrentRowsShowTheTimeAtWhichTheColumnWasAdded() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    sync(a, b);
    List<Changeset> ddl =
        run(a, "ALTER TABLE t ADD made timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP");
    run(b, "INSERT INTO t VALUES (2)");
    sync(a, b);
    assertThat(
            text(
                b,
                "SELECT count(*), count(DISTINCT made) FROM t WHERE made > datetime('now', '-1"
                    + " hour')"))
        .isEqualTo("2,1");
    assertThat(text(b, ROWS)).isEqualTo(text(a, ROWS));
    assertThat(((Changeset.Full) ddl.getFirst()).changes())
        .noneMatch(change -> change.table().equals("t"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " NOT NULL", " NOT NULL, ADD UNIQUE (token)"})
  void existingRowsGetSeparateRandomValues(String constraints) {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1), (2), (3)");
    run(a, "CREATE TRIGGER frozen BEFORE UPDATE ON t BEGIN SELECT RAISE(ABORT, 'frozen'); END");
    sync(a, b);
    run(a, "ALTER TABLE t ADD token TEXT DEFAULT (hex(randomblob(16)))" + constraints);
    run(b, "INSERT INTO t VALUES (4), (5)");
    sync(a, b);
    sync(a, b);
    assertThat(text(b, "SELECT count(DISTINCT token) FROM t WHERE length(token) = 32"))
        .isEqualTo("5");
    assertThat(text(b, ROWS)).isEqualTo(text(a, ROWS));
  }

  @Test
  void requiredTimestampFromASchemaFileIsWrittenOnceAndSurvivesALateReload() {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY";
    List<String> wider = List.of(table + ", made timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP)");
    Replica first = group.open(table + ")");
    Replica late = group.open(table + ")");
    run(late, "INSERT INTO t VALUES (1), (2)");
    sync(first, late);
    first.applySchema(wider);
    run(first, "UPDATE t SET made = '2001-01-01 00:00:00' WHERE id = 2");
    sync(first, late);
    assertThat(late.applySchema(wider).commit()).isNull();
    assertThat(text(late, "SELECT id FROM t WHERE made > datetime('now', '-1 hour')"))
        .isEqualTo("1");
    assertThat(text(late, ROWS)).isEqualTo(text(first, ROWS));
  }

  @Test
  void columnAddedBySchemaFileShowsAnEmptyValueOfItsType() {
    Replica replica = group.open("CREATE TABLE t(id INTEGER PRIMARY KEY)");
    run(replica, "INSERT INTO t VALUES (1)");
    replica.applySchema(
        List.of(
            "CREATE TABLE t(id INTEGER PRIMARY KEY, u uuid NOT NULL, d date NOT NULL, ip inet NOT"
                + " NULL)"));
    assertThat(text(replica, ROWS))
        .isEqualTo("1,00000000-0000-0000-0000-000000000000,1970-01-01,0.0.0.0");
  }

  @Test
  void upgradeReplacesTheValuesThatTheFirstReleaseInvented() {
    createDuplicate("date", "2025-05-06");
    run(
        a,
        "ALTER TABLE t ADD u uuid",
        "UPDATE t SET u = 'abcdef01-2345-4678-89ab-cdef01234567'",
        "ALTER TABLE t ALTER COLUMN u SET NOT NULL");
    run(b, "INSERT INTO t VALUES (3, '2025-05-07')");
    sync(a, b);
    b.sql()
        .withoutTriggers(() ->
            b.connection()
                .exec(
                    "UPDATE t SET v = '2025-05-06 (conflict 2)' WHERE id = 2; UPDATE t SET u ="
                        + " 0 WHERE id = 3; DELETE FROM __vg_state WHERE key ="
                        + " 'typed_placeholders'"));
    assertThat(text(group.reopen(b), ROWS)).isEqualTo(text(a, ROWS)).isNotEqualTo(text(b, ROWS));
  }
}
