package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the events that users expect for specific queries: an update if a row keeps its identity,
/// no event if the result is unchanged, and a delete and an insert if one row replaces another.
class LiveCasesTest {
  private static final Pattern CHANGE =
      Pattern.compile("\\{\"change\":\\[\"(\\w+)\",\\d+,(\\[.*]),(\\d+)]}");

  @TempDir private Path directory = Path.of("");

  private TwoNodes nodes;
  private LiveQueries live;

  @BeforeEach
  void open() {
    nodes =
        new TwoNodes(
            directory.resolve("state.db"),
            List.of(
                "CREATE TABLE tests(id INTEGER NOT NULL PRIMARY KEY, text TEXT NOT NULL DEFAULT '')"
                    + " WITHOUT ROWID",
                "CREATE TABLE parent(id INTEGER NOT NULL PRIMARY KEY, name TEXT)",
                "CREATE TABLE child(id INTEGER NOT NULL PRIMARY KEY, parent_id INTEGER, v TEXT, "
                    + "double INTEGER AS (CAST(v AS INTEGER) * 2))",
                "CREATE TABLE bag(k TEXT NOT NULL PRIMARY KEY, any, list TEXT)",
                "CREATE TABLE loose(id INTEGER NOT NULL PRIMARY KEY, v ANY)",
                "CREATE TABLE strict(id INTEGER NOT NULL PRIMARY KEY, v ANY) STRICT"));
    live = LiveQueries.open(nodes.store(), LiveConfig.of(directory.resolve("live")));
  }

  @AfterEach
  void close() {
    live.close();
    nodes.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "SELECT id FROM tests WHERE text = 'x'       | UPDATE tests SET text = 'x' WHERE id = 1"
            + " | insert [1]",
        "SELECT id FROM tests WHERE text = 'a'       | UPDATE tests SET text = 'x' | delete [1]",
        "SELECT id, text FROM tests                  | UPDATE tests SET text = 'x' WHERE id = 1"
            + " | update [1,\"x\"]",
        "SELECT id, text FROM tests                  | UPDATE tests SET id = 9 WHERE id = 1"
            + " | delete [1,\"a\"] insert [9,\"a\"]",
        "SELECT id FROM tests                        | INSERT INTO tests VALUES (3, 'c')"
            + " | insert [3]",
        "SELECT id FROM tests                        | UPDATE tests SET text = 'x' | -",
        "SELECT CASE WHEN 1 THEN text END FROM tests | UPDATE tests SET text = 'x' WHERE id = 2"
            + " | update [\"x\"]",
        "SELECT id FROM tests WHERE 'b' BETWEEN 'a' AND text | UPDATE tests SET text = 'z'"
            + " | insert [1]",
        "SELECT any FROM bag                         | UPDATE bag SET any = 1.0 | update [1.0]",
        "SELECT any FROM bag                         | UPDATE bag SET any = '1' | update [\"1\"]",
        "SELECT id FROM loose WHERE v = '5'          | INSERT INTO loose VALUES (1, 5)"
            + " | insert [1]",
        "SELECT id FROM strict WHERE v = '5'         | INSERT INTO strict VALUES (1, 5) | -",
        "SELECT double FROM child WHERE id = 1       | UPDATE child SET v = '4' WHERE id = 1"
            + " | update [8]",
      })
  void publishesRowsEnteringAndLeavingFilter(String sql, String change, String events) {
    check(sql, change, events);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "SELECT p.name, c.id FROM parent p JOIN child c ON c.parent_id = p.id"
            + " | UPDATE child SET parent_id = 2 WHERE id = 1"
            + " | delete [\"p\",1] insert [\"q\",1]",
        "SELECT p.id, c.id FROM parent p LEFT JOIN child c ON c.parent_id = p.id"
            + " | DELETE FROM child WHERE id = 1 | delete [1,1] insert [1,null]",
        "SELECT p.id, c.id FROM parent p LEFT JOIN child c ON c.parent_id = p.id + 2"
            + " | INSERT INTO child(id, parent_id) VALUES (7, 3)"
            + " | delete [1,null] insert [1,7]",
        "SELECT p.id FROM parent p LEFT JOIN child c ON c.parent_id = p.id WHERE c.id IS NULL"
            + " | DELETE FROM child WHERE id = 2 | insert [2]",
        "SELECT p.id, c.id FROM parent p FULL JOIN child c ON c.parent_id = p.id"
            + " | UPDATE child SET parent_id = 5 WHERE id = 1"
            + " | delete [1,1] insert [1,null] insert [null,1]",
        "SELECT a.id, b.id FROM child a JOIN child b ON a.parent_id = b.id"
            + " | DELETE FROM child WHERE id = 2 | delete [2,2]",
        "SELECT * FROM parent JOIN child ON child.parent_id = parent.id WHERE parent.id = 1"
            + " | UPDATE child SET v = 'y' WHERE id = 1 | update [1,\"p\",1,1,\"y\",0]",
        "SELECT b.k, j.value FROM bag b JOIN json_each(b.list) j"
            + " | UPDATE bag SET list = '[1,3]' | update [\"k\",3]",
      })
  void publishesDeletesAndInsertsForJoinChanges(String sql, String change, String events) {
    check(sql, change, events);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "SELECT p.id FROM parent p WHERE EXISTS (SELECT 1 FROM child c WHERE c.parent_id = p.id)"
            + " | DELETE FROM child WHERE id = 1 | delete [1]",
        "SELECT id FROM parent WHERE id NOT IN (SELECT parent_id FROM child)"
            + " | DELETE FROM child WHERE id = 1 | insert [1]",
        "SELECT id, (SELECT count(*) FROM child c WHERE c.parent_id = p.id) FROM parent p"
            + " | INSERT INTO child(id, parent_id) VALUES (3, 1) | update [1,2]",
        "WITH x AS (SELECT * FROM tests) SELECT text FROM x"
            + " | UPDATE tests SET text = 'z' WHERE id = 1 | update [\"z\"]",
        "SELECT x.n FROM (SELECT id AS n FROM \"Tests\") x | DELETE FROM tests WHERE id = 2"
            + " | delete [2]",
      })
  void publishesChangesCausedBySubqueries(String sql, String change, String events) {
    check(sql, change, events);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      nullValues = "-",
      value = {
        "SELECT count(*) FROM tests                  | INSERT INTO tests VALUES (3, 'c')"
            + " | update [3]",
        "SELECT parent_id, count(*) FROM child GROUP BY parent_id"
            + " | UPDATE child SET parent_id = 1 | update [1,2] delete [2,1]",
        "SELECT DISTINCT v FROM child                | INSERT INTO child(id, v) VALUES (3, 'x')"
            + " | -",
        "SELECT DISTINCT v FROM child                | UPDATE child SET v = 'y' WHERE id = 1"
            + " | insert [\"y\"]",
        "SELECT id FROM tests UNION SELECT id FROM parent | INSERT INTO parent VALUES (3, 'r')"
            + " | insert [3]",
        "SELECT id FROM tests UNION SELECT id FROM parent | DELETE FROM tests WHERE id = 1 | -",
        "SELECT id FROM tests ORDER BY id DESC LIMIT 1 | INSERT INTO tests VALUES (3, 'c')"
            + " | insert [3] delete [2]",
        "SELECT id, text FROM tests ORDER BY id LIMIT 1 | UPDATE tests SET text = 'z'"
            + " | update [1,\"z\"]",
      })
  void publishesChangesToAggregatesSetsAndLimits(String sql, String change, String events) {
    check(sql, change, events);
  }

  /// Runs one case. The initial rows are: tests (1, 'a') and (2, 'b'); parents (1, 'p') and (2,
  /// 'q'); child 1 of parent 1 and child 2 of parent 2, both with v = 'x'; and bag ('k', 1,
  /// '[1,2]').
  ///
  /// @param events the expected events in any order; null for none
  private void check(String sql, String change, @Nullable String events) {
    nodes.writeLocally(
        List.of(
            "INSERT INTO tests VALUES (1, 'a'), (2, 'b')",
            "INSERT INTO parent VALUES (1, 'p'), (2, 'q')",
            "INSERT INTO child(id, parent_id, v) VALUES (1, 1, 'x'), (2, 2, 'x')",
            "INSERT INTO bag VALUES ('k', 1, '[1,2]')"));
    EventStream stream = live.subscribe(sql, Statement::expandedSql, new Start.Changes()).events();
    live.awaitPublished();
    nodes.writeLocally(List.of(change));
    assertThat(changes(stream))
        .containsExactlyInAnyOrderElementsOf(
            events == null ? List.of() : List.of(events.split(" (?=[a-z]+ \\[)")));
  }

  @Test
  void largeTransactionProducesConsecutiveChangeIds() {
    EventStream stream =
        live.subscribe("SELECT * FROM tests", Statement::expandedSql, new Start.Changes()).events();
    live.awaitPublished();
    nodes.writeLocally(
        List.of(
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n "
                + "WHERE i < 1000) INSERT INTO tests SELECT i, 't' FROM n"));
    assertThat(changes(stream)).hasSize(1000).allMatch(change -> change.startsWith("insert"));
  }

  @Test
  void publishesRemoteWritesLikeLocalOnes() throws InterruptedException {
    EventStream stream =
        live.subscribe("SELECT * FROM tests", Statement::expandedSql, new Start.Changes()).events();
    live.awaitPublished();
    nodes.writeOnPeer(List.of("INSERT INTO tests VALUES (1, 'a')"));
    nodes.pull();
    assertThat(changes(stream)).containsExactly("insert [1,\"a\"]");
  }

  /// Returns all available changes and checks that their IDs are consecutive.
  private List<String> changes(EventStream stream) {
    live.awaitPublished();
    var changes = new ArrayList<String>();
    byte[] lines = stream.next(() -> {});
    while (lines != null) {
      for (String line : new String(lines, StandardCharsets.UTF_8).lines().toList()) {
        Matcher change = CHANGE.matcher(line);
        assertThat(change.matches()).as(line).isTrue();
        assertThat(change.group(3)).isEqualTo("" + (changes.size() + 1));
        changes.add(change.group(1) + " " + change.group(2));
      }
      lines = stream.next(() -> {});
    }
    return changes;
  }
}
