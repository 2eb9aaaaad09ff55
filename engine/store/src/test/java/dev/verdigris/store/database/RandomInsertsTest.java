package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs random inserts against a replicated table and a local table whose keys SQLite assigns, and
/// expects the same results apart from the generated keys. Explicit keys are negative, where
/// neither generates any.
class RandomInsertsTest {
  private static final int STATEMENTS = 300;
  private static final String COLUMNS =
      "(id INTEGER NOT NULL PRIMARY KEY, name TEXT, loud TEXT AS (upper(name)), seat ANY)";

  private final Random random = new Random();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void insertsBehaveAsInSqliteExceptForGeneratedKeys(long seed) {
    random.setSeed(seed);
    var clock = new HybridClock(() -> 1_800_000_000_000_000_000L);
    try (Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(0, 1)), clock)) {
      replica.applySchema(List.of("CREATE TABLE guest" + COLUMNS));
      replica.transact(session -> {
        session.execute("CREATE TABLE plain" + COLUMNS);
        session.execute("CREATE TABLE s(a, b)");
        session.execute("INSERT INTO s VALUES (-3, 'x'), (NULL, 'z'), (-4, 'y'), (-3, 1)");
        session.execute("INSERT INTO plain VALUES (0, 'zero', 0)");
        return session.execute("INSERT INTO guest VALUES (0, 'zero', 0)");
      });
      for (int i = 0; i < STATEMENTS; i++) {
        String insert = insert();
        boolean isNull = random.nextBoolean();
        boolean clearTables = random.nextInt(10) == 0;
        replica.transact(session -> {
          assertThat(outcome(session, insert, "guest", isNull))
              .as(insert)
              .isEqualTo(outcome(session, insert, "plain", isNull));
          session.execute("DELETE FROM guest WHERE id NOT IN (-1, 0) AND " + clearTables);
          return session.execute("DELETE FROM plain WHERE id NOT IN (-1, 0) AND " + clearTables);
        });
      }
    }
  }

  private static List<String> outcome(
      LocalSession session, String insert, String table, boolean isNull) {
    var outcome = new ArrayList<String>();
    try (Statement statement = session.prepare(insert.replace("TABLE", table))) {
      for (int i = 1; i <= statement.parameterCount(); i++) {
        statement.bindText(i, isNull ? null : "-" + i);
      }
      read(statement, outcome);
      outcome.add(session.changes() + " changes");
    } catch (SqliteException failure) {
      outcome.add(failure.message().replace(table, "TABLE"));
    }
    try (Statement rows =
        session.prepare("SELECT min(id, 1), name, seat FROM " + table + " ORDER BY id")) {
      read(rows, outcome);
    }
    return outcome;
  }

  private static void read(Statement statement, List<String> rows) {
    while (statement.step()) {
      var row = new StringBuilder();
      for (int i = 0; i < statement.columnCount(); i++) {
        row.append(statement.columnText(i)).append('|');
      }
      rows.add(row.toString());
    }
    statement.reset();
  }

  private String insert() {
    List<String> columns = columns();
    String named = columns.isEmpty() ? "" : "(" + String.join(", ", columns) + ")";
    List<String> all = columns.isEmpty() ? List.of("id", "name", "seat") : columns;
    return oneOf("", "", "", "WITH r AS (SELECT 1) ")
        + oneOf("INSERT", "INSERT", "INSERT OR IGNORE", "INSERT OR REPLACE", "REPLACE")
        + " INTO "
        + oneOf("TABLE", "TABLE", "main.[TABLE]", "TABLE AS t")
        + (random.nextInt(15) == 0
            ? " DEFAULT VALUES"
            : named
                + " "
                + rows(all)
                + oneOf(
                    "",
                    "",
                    "",
                    " ON CONFLICT DO NOTHING",
                    " ON CONFLICT (id) DO UPDATE SET name = name || excluded.name"))
        + oneOf("", " RETURNING name, min(id, 1)")
        + oneOf("", ";", " -- end");
  }

  private List<String> columns() {
    var columns = new ArrayList<>(List.of(oneOf("id", "rowid", "\"Id\""), "name", "seat"));
    Collections.shuffle(columns, random);
    return columns.subList(0, random.nextInt(4));
  }

  private String rows(List<String> columns) {
    String select =
        "SELECT " + values(columns, true) + " FROM s WHERE " + oneOf("true", "a = ?", "a < 0");
    return switch (random.nextInt(6)) {
      case 0 -> select;
      case 1 -> select + " ORDER BY b" + oneOf("", " DESC LIMIT 2");
      case 2 -> select + " UNION ALL VALUES " + tuple(columns);
      case 3 -> "VALUES " + tuple(columns) + ", " + tuple(columns) + ", " + tuple(columns);
      default -> "VALUES " + tuple(columns);
    };
  }

  private String tuple(List<String> columns) {
    return "(" + values(columns, false) + ")";
  }

  private String values(List<String> columns, boolean fromTable) {
    return String.join(
        ", ",
        columns.stream()
            .map(column ->
                switch (column) {
                  case "name", "seat" ->
                      fromTable
                          ? oneOf("b", "a", "7")
                          : oneOf("'a, (b'", "?", "replace('a', 'a', 'c')", "NULL", "?1");
                  default ->
                      fromTable
                          ? oneOf("a", "NULL", "a - 7")
                          : oneOf(
                              "NULL",
                              "NULL",
                              "?",
                              "?",
                              "?1",
                              "-1",
                              "-2",
                              "'-5'",
                              "'x'",
                              "nullif(-1, " + oneOf("-1", "?") + ")",
                              "(SELECT min(a) FROM s)");
                })
            .toList());
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
