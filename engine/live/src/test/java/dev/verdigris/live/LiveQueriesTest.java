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

/// Tests the subscription protocol: IDs, rows, changes and start positions.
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
  void newSubscriptionReceivesColumnsRowsAndEndMarker() {
    var subscriber = node.subscribe(ALL);
    assertThat(subscriber.subscription().hash()).isEqualTo("76a5c52ec86779ce");
    assertThat(subscriber.linesWithoutTimes())
        .containsExactly(
            "{\"columns\":[\"id\",\"text\"]}",
            "{\"row\":[1,[1,\"a\"]]}",
            "{\"eoq\":{\"time\":0,\"change_id\":0}}");
  }

  @Test
  void changesHaveConsecutiveIds() {
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    node.write("INSERT INTO tests VALUES (2, 'b')");
    assertThat(subscriber.lines()).containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],1]}");
    node.write("UPDATE tests SET text = 'new' WHERE id = 1");
    node.write("DELETE FROM tests WHERE id = 2");
    assertThat(subscriber.lines())
        .containsExactly(
            "{\"change\":[\"update\",1,[1,\"new\"],2]}", "{\"change\":[\"delete\",2,[2,\"b\"],3]}");
  }

  @Test
  void identicalSqlSharesSubscriptionAndIds() {
    var first = node.subscribe(ALL);
    first.lines();
    node.write("INSERT INTO tests VALUES (2, 'b')", "DELETE FROM tests WHERE id = 1");
    first.lines();
    node.write("INSERT INTO tests VALUES (3, 'c')");
    var second = node.subscribe(ALL);
    assertThat(second.subscription().id()).isEqualTo(first.subscription().id());
    assertThat(second.linesWithoutTimes())
        .containsExactly(
            "{\"columns\":[\"id\",\"text\"]}",
            "{\"row\":[2,[2,\"b\"]]}",
            "{\"row\":[3,[3,\"c\"]]}",
            "{\"eoq\":{\"time\":0,\"change_id\":3}}");
    assertThat(node.subscribe("SELECT  * FROM tests").subscription().id())
        .isNotEqualTo(first.subscription().id());
  }

  @Test
  void boundParameterAndLiteralShareSubscription() {
    var bound =
        node.subscribe(
            "SELECT * FROM tests WHERE id=?",
            statement -> statement.bindLong(1, 1).expandedSql(),
            new Start.Rows());
    var written = node.subscribe("SELECT * FROM tests WHERE id=1");
    assertThat(written.subscription().id()).isEqualTo(bound.subscription().id());
  }

  @Test
  void resumingUnknownQueryIsRejectedWithoutCreatingIt() {
    assertThatThrownBy(() -> node.subscribe(ALL, Statement::expandedSql, new Start.After(5)))
        .isInstanceOfSatisfying(
            SubscriptionRejectedException.class,
            rejected ->
                assertThat(rejected.message())
                    .isEqualTo(
                        "a `from` query param was supplied, but no existing "
                            + "subscription found"));
    assertThatThrownBy(() -> node.subscribe(ALL, Statement::expandedSql, Start.of(0L, false)))
        .isInstanceOf(SubscriptionRejectedException.class);
    assertThat(node.live().list()).isEmpty();
    assertThat(node.subscribe(ALL).lines()).hasSize(3);
  }

  /// A query on the table also sees the row that lost its unique value, although no client wrote
  /// that row.
  @Test
  void publishesChangesToConflictsTable() {
    String schema = "CREATE TABLE one(id INTEGER PRIMARY KEY, name TEXT UNIQUE)";
    LiveNode other = open(2);
    node.applySchema(schema);
    other.applySchema(schema);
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
  void discardedWriteReachesItsSubscribers() {
    LiveNode other = open(2);
    other.write("INSERT INTO tests VALUES (7, 'winner')");
    node.write("INSERT INTO tests VALUES (7, 'loser')");
    var lost = node.subscribe("SELECT \"key\", value FROM verdigris_discarded_writes");
    lost.lines();
    node.apply(other.changes());
    assertThat(lost.lines()).containsExactly("{\"change\":[\"insert\",1,[7,\"loser\"],1]}");
  }

  @Test
  void initialRowsCanBeSkipped() {
    var subscriber = node.subscribe(ALL, Statement::expandedSql, new Start.Changes());
    node.write("INSERT INTO tests VALUES (2, 'b')");
    assertThat(subscriber.lines()).containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],1]}");
  }

  @Test
  void resumingClientReceivesExactlyTheMissedChanges() {
    var first = node.subscribe(ALL);
    first.lines();
    for (int i = 2; i <= 4; i++) {
      node.write("INSERT INTO tests VALUES (" + i + ", 'x')");
      first.lines();
    }
    var resumed = node.subscribeExisting(first.subscription().id(), new Start.After(1));
    var next = node.subscribeExisting(first.subscription().id(), new Start.After(3));
    assertThat(resumed.lines())
        .containsExactly(
            "{\"change\":[\"insert\",3,[3,\"x\"],2]}", "{\"change\":[\"insert\",4,[4,\"x\"],3]}");
    assertThat(next.lines()).isEmpty();
    node.write("DELETE FROM tests WHERE id = 4");
    String deleted = "{\"change\":[\"delete\",4,[4,\"x\"],4]}";
    assertThat(resumed.lines()).containsExactly(deleted);
    assertThat(next.lines()).containsExactly(deleted);
  }

  @Test
  void subscribingToUnknownIdReturnsNull() {
    assertThat(node.live().subscribeExisting(UUID.randomUUID(), new Start.Rows())).isNull();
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
  void rejectsStatementsThatAreNotQueriesOnReplicatedTables(String sql, String message) {
    assertThatThrownBy(() -> node.subscribe(sql))
        .isInstanceOfSatisfying(
            SubscriptionRejectedException.class,
            rejected -> assertThat(rejected.message()).isEqualTo(message));
    assertThat(node.live().list()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT random() FROM tests",
        "SELECT id, CURRENT_TIMESTAMP FROM tests",
        "SELECT * FROM tests WHERE text < datetime('now')"
      })
  void rejectsNonDeterministicQuery(String sql) {
    assertThatThrownBy(() -> node.subscribe(sql))
        .isInstanceOfSatisfying(
            SubscriptionRejectedException.class,
            rejected ->
                assertThat(rejected.reason())
                    .isEqualTo(SubscriptionRejectedException.Reason.NOT_DETERMINISTIC));
  }

  @Test
  void allowsNonDeterministicColumnDefaultButNotView() {
    node.applySchema(
        "CREATE TABLE made(id TEXT PRIMARY KEY NOT NULL DEFAULT (hex(randomblob(8))), "
            + "at TEXT DEFAULT CURRENT_TIMESTAMP, n DEFAULT (random()))");
    var subscriber = node.subscribe("SELECT id, n FROM made WHERE at > '2'");
    subscriber.lines();
    node.write("INSERT INTO made(id, n) VALUES ('a', 1)");
    assertThat(subscriber.lines()).containsExactly("{\"change\":[\"insert\",1,[\"a\",1],1]}");
    node.write("CREATE VIEW randomized AS SELECT id, random() AS r FROM tests");
    assertThatThrownBy(() -> node.subscribe("SELECT r FROM randomized"))
        .isInstanceOf(SubscriptionRejectedException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT * FROM nope | no such table: nope",
        "SELECT id FROM parent JOIN child ON child.parent_id = parent.id | ambiguous column name"
      })
  void reportsSqliteErrorForInvalidQuery(String sql, String message) {
    assertThatThrownBy(() -> node.subscribe(sql))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining(message);
  }

  @Test
  void evaluationErrorEndsStreamWithErrorLine() {
    var subscriber = node.subscribe("SELECT abs(n) FROM wide");
    subscriber.lines();
    node.write("INSERT INTO wide VALUES (x'01', 'k', -9223372036854775807 - 1)");
    assertThat(subscriber.lines()).containsExactly("{\"error\":\"integer overflow\"}");
    assertThat(subscriber.events().isEnded()).isTrue();
    assertThat(node.live().list()).isEmpty();
  }

  @Test
  void publishesRemoteWrites() {
    LiveNode other = open(2);
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    other.write("INSERT INTO tests VALUES (2, 'b')");
    other.replicateTo(node);
    assertThat(subscriber.lines()).containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],1]}");
  }

  @Test
  void publishesChunkedVersionOnlyWhenComplete() {
    LiveNode other = open(2);
    var subscriber = node.subscribe("SELECT count(*) FROM tests");
    subscriber.lines();
    other.write(
        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 2000) "
            + "INSERT INTO tests SELECT i, 'a text of some length ' || i FROM n");
    List<Changeset> chunks = other.changes();
    assertThat(chunks).hasSizeGreaterThan(2);
    node.apply(chunks.subList(1, chunks.size()));
    assertThat(subscriber.lines()).isEmpty();
    node.apply(chunks.subList(0, 1));
    assertThat(subscriber.lines()).containsExactly("{\"change\":[\"update\",1,[2000],1]}");
  }

  @Test
  void publishesRowsOfTransactionInWriteOrder() {
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    node.write(
        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 1001) "
            + "INSERT INTO tests SELECT i, 'x' FROM n");
    assertThat(subscriber.lines())
        .containsExactlyElementsOf(
            IntStream.range(2, 1002)
                .mapToObj(
                    i -> "{\"change\":[\"insert\"," + i + ",[" + i + ",\"x\"]," + (i - 1) + "]}")
                .toList());
  }

  @Test
  void rejectsNewQueryAtLimit() {
    var small = new LiveNode(directory, 3, 1);
    nodes.add(small);
    small.subscribe(ALL);
    assertThatThrownBy(() -> small.subscribe("SELECT id FROM tests"))
        .isInstanceOfSatisfying(
            SubscriptionRejectedException.class,
            rejected ->
                assertThat(rejected.reason())
                    .isEqualTo(SubscriptionRejectedException.Reason.TOO_MANY));
    assertThat(small.subscribe(ALL).lines()).hasSize(3 - 1);
  }
}
