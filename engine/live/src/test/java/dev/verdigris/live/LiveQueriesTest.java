package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.Changeset;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The protocol of subscriptions: ids, rows, changes, and where a stream begins.
class LiveQueriesTest {
  private static final String ALL = "SELECT * FROM tests";

  @TempDir private Path directory = Path.of("");

  private final List<LiveNode> nodes = new ArrayList<>();
  private LiveNode node;

  private LiveNode open(long actor) {
    var opened = new LiveNode(directory, actor);
    nodes.add(opened);
    return opened;
  }

  @BeforeEach
  void begin() {
    node = open(1);
    node.write("INSERT INTO tests VALUES (1, 'a')");
  }

  @AfterEach
  void close() {
    nodes.forEach(LiveNode::close);
  }

  @Test
  void aNewSubscriptionGetsColumnsRowsAndTheirEnd() {
    var follower = node.subscribe(ALL);
    assertThat(follower.subscription().hash()).isEqualTo("76a5c52ec86779ce");
    assertThat(follower.timeless())
        .containsExactly(
            "{\"columns\":[\"id\",\"text\"]}",
            "{\"row\":[1,[1,\"a\"]]}",
            "{\"eoq\":{\"time\":0,\"change_id\":0}}");
  }

  @Test
  void changesFollowWithIdsWithoutGaps() {
    var follower = node.subscribe(ALL);
    follower.lines();
    node.write("INSERT INTO tests VALUES (2, 'b')");
    assertThat(follower.lines()).containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],1]}");
    node.write("UPDATE tests SET text = 'new' WHERE id = 1");
    node.write("DELETE FROM tests WHERE id = 2");
    assertThat(follower.lines())
        .containsExactly(
            "{\"change\":[\"update\",1,[1,\"new\"],2]}", "{\"change\":[\"delete\",2,[2,\"b\"],3]}");
  }

  @Test
  void theSameTextIsTheSameSubscriptionWithItsRowsAndIds() {
    var first = node.subscribe(ALL);
    first.lines();
    node.write("INSERT INTO tests VALUES (2, 'b')", "DELETE FROM tests WHERE id = 1");
    first.lines();
    node.write("INSERT INTO tests VALUES (3, 'c')");
    var second = node.subscribe(ALL);
    assertThat(second.subscription().id()).isEqualTo(first.subscription().id());
    assertThat(second.timeless())
        .containsExactly(
            "{\"columns\":[\"id\",\"text\"]}",
            "{\"row\":[2,[2,\"b\"]]}",
            "{\"row\":[3,[3,\"c\"]]}",
            "{\"eoq\":{\"time\":0,\"change_id\":3}}");
    assertThat(node.subscribe("SELECT  * FROM tests").subscription().id())
        .isNotEqualTo(first.subscription().id());
  }

  @Test
  void aParameterIsTheSameAsItsValueInTheText() {
    var bound =
        node.subscribe(
            "SELECT * FROM tests WHERE id=?",
            statement -> statement.bindLong(1, 1).expandedSql(),
            new Start.Rows());
    var written = node.subscribe("SELECT * FROM tests WHERE id=1");
    assertThat(written.subscription().id()).isEqualTo(bound.subscription().id());
  }

  @Test
  void changesOfAQueryThatNobodyFollowsAreRefusedAndNothingIsLeft() {
    assertThatThrownBy(() -> node.subscribe(ALL, Statement::expandedSql, new Start.After(5)))
        .isInstanceOfSatisfying(
            LiveRefused.class,
            refused ->
                assertThat(refused.message())
                    .isEqualTo(
                        "a `from` query param was supplied, but no existing "
                            + "subscription found"));
    assertThatThrownBy(() -> node.subscribe(ALL, Statement::expandedSql, Start.of(0L, false)))
        .isInstanceOf(LiveRefused.class);
    assertThat(node.live().list()).isEmpty();
    assertThat(node.subscribe(ALL).lines()).hasSize(3);
  }

  /// A query over the table sees the row that lost its value too, which nobody has written.
  @Test
  void conflictsCanBeFollowed() {
    String schema = "CREATE TABLE one(id INTEGER PRIMARY KEY, name TEXT UNIQUE)";
    LiveNode other = open(2);
    node.schema(schema);
    other.schema(schema);
    other.write("INSERT INTO one VALUES (2, 'ida')");
    node.write("INSERT INTO one VALUES (3, 'ida')");
    var rows = node.subscribe("SELECT * FROM one");
    var conflicts = node.subscribe("SELECT \"key\", value FROM verdigris_conflicts");
    rows.lines();
    conflicts.lines();
    node.apply(other.changes());
    assertThat(conflicts.lines())
        .hasSize(1)
        .first()
        .asString()
        .startsWith("{\"change\":[\"insert\",1,[")
        .contains("\"ida\"");
    assertThat(rows.lines()).hasSizeBetween(1, 2);
    node.write("DELETE FROM one WHERE name = 'ida'");
    assertThat(conflicts.lines())
        .hasSize(1)
        .first()
        .asString()
        .startsWith("{\"change\":[\"delete\",1,[");
    assertThat(rows.lines()).hasSize(2);
  }

  @Test
  void rowsCanBeLeftOut() {
    var follower = node.subscribe(ALL, Statement::expandedSql, new Start.Changes());
    node.write("INSERT INTO tests VALUES (2, 'b')");
    assertThat(follower.lines()).containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],1]}");
  }

  @Test
  void aClientThatComesBackGetsExactlyWhatItHasMissed() {
    var first = node.subscribe(ALL);
    first.lines();
    for (int i = 2; i <= 4; i++) {
      node.write("INSERT INTO tests VALUES (" + i + ", 'x')");
      first.lines();
    }
    var back = node.follow(first.subscription().id(), new Start.After(1));
    var next = node.follow(first.subscription().id(), new Start.After(3));
    assertThat(back.lines())
        .containsExactly(
            "{\"change\":[\"insert\",3,[3,\"x\"],2]}", "{\"change\":[\"insert\",4,[4,\"x\"],3]}");
    assertThat(next.lines()).isEmpty();
    node.write("DELETE FROM tests WHERE id = 4");
    String deleted = "{\"change\":[\"delete\",4,[4,\"x\"],4]}";
    assertThat(back.lines()).containsExactly(deleted);
    assertThat(next.lines()).containsExactly(deleted);
  }

  @Test
  void anUnknownIdIsFollowedByNobody() {
    assertThat(node.live().follow(UUID.randomUUID(), new Start.Rows())).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT 1 | at least 1 table is required in FROM / JOIN clause",
        "DELETE FROM tests | unsupported statement",
        "PRAGMA user_version | unsupported statement",
        "EXPLAIN SELECT * FROM tests | one statement is required for matching",
        "SELECT name FROM sqlite_schema | table not found in schema: sqlite_schema",
        "SELECT count(*) FROM pragma_table_info('tests'), tests | "
            + "table not found in schema: pragma_table_info",
        "SELECT * FROM __vg_log | table not found in schema: __vg_log",
        "SELECT * FROM tests; SELECT 1 | Multiple statements provided",
        "SELECT vg_nocase(text) FROM tests | function vg_nocase is internal"
      })
  void whatIsNoQueryOfReplicatedTablesIsRefused(String sql, String message) {
    assertThatThrownBy(() -> node.subscribe(sql))
        .isInstanceOfSatisfying(
            LiveRefused.class, refused -> assertThat(refused.message()).isEqualTo(message));
    assertThat(node.live().list()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT random() FROM tests",
        "SELECT id, CURRENT_TIMESTAMP FROM tests",
        "SELECT * FROM tests WHERE text < datetime('now')"
      })
  void aResultThatChangesByItselfIsRefused(String sql) {
    assertThatThrownBy(() -> node.subscribe(sql))
        .isInstanceOfSatisfying(
            LiveRefused.class,
            refused ->
                assertThat(refused.reason()).isEqualTo(LiveRefused.Reason.NOT_DETERMINISTIC));
  }

  @Test
  void aColumnWhoseDefaultIsAnotherEachTimeCanBeFollowed() {
    node.schema(
        "CREATE TABLE made(id TEXT PRIMARY KEY NOT NULL DEFAULT (hex(randomblob(8))), "
            + "at TEXT DEFAULT CURRENT_TIMESTAMP, n DEFAULT (random()))");
    var follower = node.subscribe("SELECT id, n FROM made WHERE at > '2'");
    follower.lines();
    node.write("INSERT INTO made(id, n) VALUES ('a', 1)");
    assertThat(follower.lines()).containsExactly("{\"change\":[\"insert\",1,[\"a\",1],1]}");
    node.write("CREATE VIEW chance AS SELECT id, random() AS r FROM tests");
    assertThatThrownBy(() -> node.subscribe("SELECT r FROM chance"))
        .isInstanceOf(LiveRefused.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT * FROM nope | no such table: nope",
        "SELECT id FROM parent JOIN child ON child.parent_id = parent.id | ambiguous column name"
      })
  void whatSqliteRefusesIsRefusedInItsWords(String sql, String message) {
    assertThatThrownBy(() -> node.subscribe(sql))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining(message);
  }

  @Test
  void anErrorInTheResultEndsTheStreamWithIt() {
    var follower = node.subscribe("SELECT abs(n) FROM wide");
    follower.lines();
    node.write("INSERT INTO wide VALUES (x'01', 'k', -9223372036854775807 - 1)");
    assertThat(follower.lines()).containsExactly("{\"error\":\"integer overflow\"}");
    assertThat(follower.events().isEnded()).isTrue();
    assertThat(node.live().list()).isEmpty();
  }

  @Test
  void whatAPeerWritesIsToldLikeAnythingElse() {
    LiveNode other = open(2);
    var follower = node.subscribe(ALL);
    follower.lines();
    other.write("INSERT INTO tests VALUES (2, 'b')");
    other.replicateTo(node);
    assertThat(follower.lines()).containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],1]}");
  }

  @Test
  void aVersionThatComesInPiecesIsToldOnceItIsWhole() {
    LiveNode other = open(2);
    var follower = node.subscribe("SELECT count(*) FROM tests");
    follower.lines();
    other.write(
        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 2000) "
            + "INSERT INTO tests SELECT i, 'a text of some length ' || i FROM n");
    List<Changeset> pieces = other.changes();
    assertThat(pieces).hasSizeGreaterThan(2);
    node.apply(pieces.subList(1, pieces.size()));
    assertThat(follower.lines()).isEmpty();
    node.apply(pieces.subList(0, 1));
    assertThat(follower.lines()).containsExactly("{\"change\":[\"update\",1,[2000],1]}");
  }

  @Test
  void rowsOfOneTransactionComeInTheirOrder() {
    var follower = node.subscribe(ALL);
    follower.lines();
    node.write(
        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 1001) "
            + "INSERT INTO tests SELECT i, 'x' FROM n");
    assertThat(follower.lines())
        .containsExactlyElementsOf(
            IntStream.range(2, 1002)
                .mapToObj(
                    i -> "{\"change\":[\"insert\"," + i + ",[" + i + ",\"x\"]," + (i - 1) + "]}")
                .toList());
  }

  @Test
  void thereAreNotMoreQueriesThanAllowed() {
    var small = new LiveNode(directory, 3, 1);
    nodes.add(small);
    small.subscribe(ALL);
    assertThatThrownBy(() -> small.subscribe("SELECT id FROM tests"))
        .isInstanceOfSatisfying(
            LiveRefused.class,
            refused -> assertThat(refused.reason()).isEqualTo(LiveRefused.Reason.TOO_MANY));
    assertThat(small.subscribe(ALL).lines()).hasSize(3 - 1);
  }
}
