package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Clocks are written after the rows, from in-memory records. SQLite rolls back a failed statement
/// without notice, so these tests check that the clocks always match the rows.
class LocalWriteClocksTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE i(id INTEGER PRIMARY KEY NOT NULL, a CHECK (a < 5), b DEFAULT 'q')",
          "CREATE TABLE w(id INTEGER PRIMARY KEY NOT NULL, a CHECK (a < 5), b) WITHOUT ROWID",
          "CREATE TABLE k(x INTEGER NOT NULL, y TEXT NOT NULL, PRIMARY KEY (x, y))",
          "CREATE TABLE n(name TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a)");

  private final List<Replica> replicas = new ArrayList<>();
  private final Replica replica = open();

  private Replica open() {
    Replica opened =
        Replica.open(
            ReplicaConfig.memory(new ActorId(0, 1)), new HybridClock(() -> 1_000_000_000L));
    replicas.add(opened);
    opened.applySchema(SCHEMA);
    return opened;
  }

  @AfterEach
  void close() {
    replicas.forEach(Replica::close);
  }

  static List<Long> seeds() {
    return LongStream.range(0, Long.getLong("verdigris.store.seeds", 12)).boxed().toList();
  }

  /// Compares with a session that reads clocks, which makes the triggers write them immediately.
  @ParameterizedTest
  @MethodSource("seeds")
  void deferredClocksEqualThoseWrittenByTriggers(long seed) {
    Replica other = open();
    var random = new Random(seed);
    for (int transaction = 0; transaction < 20; transaction++) {
      List<String> statements =
          LongStream.range(0, 1 + random.nextInt(8)).mapToObj(_ -> statement(random)).toList();
      write(replica, statements, statements.size());
      write(other, statements, random.nextInt(statements.size()));
      assertThat(content(replica))
          .as("seed %d after %s", seed, statements)
          .isEqualTo(content(other));
    }
    assertThat(findings()).as("seed %d", seed).isEmpty();
  }

  @Test
  void deferredClocksAreCorrectForBulkInsertWithReinsertedRows() {
    Replica other = open();
    String insert = "INSERT INTO k SELECT value % 7, 'y' || value FROM generate_series(1, ";
    for (String statement : List.of(insert + "120)", "DELETE FROM k", insert + "231)")) {
      write(replica, List.of(statement), 1);
      write(other, List.of(statement), 0);
    }
    assertThat(content(replica)).isEqualTo(content(other));
    assertThat(findings()).isEmpty();
  }

  @Test
  void rolledBackStatementUsesNoVersion() {
    LocalResult<Integer> result =
        replica.transact(session -> {
          assertThatThrownBy(() -> session.execute("INSERT INTO i(id, a) VALUES (1, 1), (2, 9)"))
              .isInstanceOf(SqliteException.class);
          return 0;
        });
    assertThat(result.commit()).isNull();
    assertThat(findings()).isEmpty();
  }

  @Test
  void rowsKeptByFailedStatementAreReplicated() {
    replica.transact(session -> {
      assertThatThrownBy(
              () -> session.execute("INSERT OR FAIL INTO i(id, a) VALUES (1, 1), (2, 9)"))
          .isInstanceOf(SqliteException.class);
      return 0;
    });
    assertThat(rows(replica, "SELECT id FROM i")).hasSize(1);
    assertThat(findings()).isEmpty();
  }

  @Test
  void rowsKeptByFailedUserTriggerAreReplicated() {
    replica.transact(session -> {
      session.execute("CREATE VIEW v AS SELECT id FROM i");
      session.execute(
          "CREATE TRIGGER r INSTEAD OF INSERT ON v BEGIN "
              + "INSERT INTO i(id) VALUES (NEW.id); "
              + "SELECT RAISE(FAIL, 'enough') WHERE NEW.id = 2; END");
      return failToInsertIntoView(session);
    });
    replica.transact(LocalWriteClocksTest::failToInsertIntoView);
    assertThat(rows(replica, "SELECT id FROM i")).hasSize(4);
    assertThat(findings()).isEmpty();
  }

  private static int failToInsertIntoView(LocalSession session) {
    session.execute("DELETE FROM i WHERE id < 3");
    session.execute("INSERT INTO i(id) SELECT 10 + ifnull(max(id), 0) FROM i");
    assertThatThrownBy(() -> session.execute("INSERT INTO v VALUES (1), (2), (3)"))
        .hasMessageContaining("enough");
    return 0;
  }

  @Test
  void readingClocksShowsThoseOfTheCurrentTransaction() {
    for (int session = 1; session <= 2; session++) {
      long id = session;
      long[] counts =
          replica
              .transact(open -> {
                open.execute("INSERT INTO i(id) VALUES (" + id + ")");
                try (Statement count = open.prepare("SELECT count(*) FROM crsql_changes")) {
                  long before = number(count);
                  open.execute("INSERT INTO i(id) VALUES (" + (10 + id) + ")");
                  return new long[] {before, number(count)};
                }
              })
              .value();
      assertThat(counts).containsExactly(4L * id - 2, 4L * id);
    }
  }

  private static long number(Statement statement) {
    statement.step();
    long number = statement.columnLong(0);
    statement.reset();
    return number;
  }

  private List<Finding> findings() {
    return Checker.check(replica.connection(), CheckProgress.NONE).findings();
  }

  private static void write(Replica to, List<String> statements, int readsClocksBefore) {
    to.transact(session -> {
      for (int i = 0; i < statements.size(); i++) {
        if (i == readsClocksBefore) {
          session.execute("SELECT count(*) FROM crsql_changes");
        }
        try {
          session.execute(statements.get(i));
        } catch (SqliteException e) {
          assertThat(e.isConstraint()).as(statements.get(i)).isTrue();
        }
      }
      return 0;
    });
  }

  private static String statement(Random random) {
    String table = random.nextBoolean() ? "i" : "w";
    int first = random.nextInt(40);
    String range = " WHERE id BETWEEN " + first + " AND " + (first + random.nextInt(40));
    String or =
        List.of("", "OR FAIL ", "OR IGNORE ", "OR ABORT ", "OR REPLACE ").get(random.nextInt(5));
    return switch (random.nextInt(13)) {
      case 0, 1 ->
          "INSERT "
              + or
              + "INTO "
              + table
              + "(id, a) SELECT value, value % 6 FROM "
              + "generate_series("
              + first
              + ", "
              + (first + random.nextInt(30))
              + ")";
      case 2 ->
          "INSERT INTO "
              + table
              + "(id, a) SELECT value, 1 FROM generate_series("
              + first
              + ", 50) WHERE true ON CONFLICT DO UPDATE SET a = a + 1";
      case 3, 4 -> "UPDATE " + or + table + " SET a = a + 1" + range;
      case 5 -> "UPDATE " + table + " SET a = 0, b = id" + range;
      case 6 -> "DELETE FROM " + table + range;
      case 7 ->
          "UPDATE "
              + or
              + table
              + " SET id = id + "
              + (random.nextInt(60) - 5)
              + ", a = a + 1"
              + range;
      case 8 ->
          "INSERT "
              + or
              + "INTO k SELECT value % 3, 'y' || value FROM "
              + "generate_series(1, "
              + first
              + ")";
      case 9 -> "DELETE FROM k WHERE x = " + random.nextInt(3);
      case 10 -> "UPDATE " + or + "k SET x = " + random.nextInt(3) + " WHERE y < 'y2'";
      case 11 ->
          "INSERT "
              + or
              + "INTO n VALUES ('"
              + "aAbB".charAt(random.nextInt(4))
              + "', "
              + random.nextInt(3)
              + ")";
      default -> "UPDATE " + or + "n SET name = upper(name), a = 1 WHERE name = 'a'";
    };
  }

  /// Returns the contents of all tables, including the internal ones.
  private static List<String> content(Replica replica) {
    var content = new ArrayList<String>();
    for (String table :
        rows(replica, "SELECT name FROM sqlite_schema WHERE type = 'table' " + "ORDER BY name")) {
      content.add(table);
      content.addAll(rows(replica, "SELECT * FROM " + table.replace('\'', '"')));
    }
    return content;
  }

  private static List<String> rows(Replica replica, String sql) {
    var rows = new ArrayList<String>();
    try (Statement statement = replica.connection().prepare(sql)) {
      while (statement.step()) {
        var row = new StringBuilder();
        for (int column = 0; column < statement.columnCount(); column++) {
          row.append(column == 0 ? "" : " | ").append(SqlValues.read(statement, column));
        }
        rows.add(row.toString());
      }
    }
    return rows;
  }
}
