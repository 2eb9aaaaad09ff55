package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.Changeset;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.RangeGuard;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests rows that lose a `UNIQUE` conflict although an expression fails on their placeholder.
///
/// `-Dverdigris.order.seeds=N` runs N seeds.
class HiddenDuplicatesTest {
  private static final String ROWS = "SELECT * FROM t ORDER BY id";
  private static final String IDS = "SELECT id FROM t ORDER BY id";
  private static final String CONFLICTS =
      "SELECT kind, key, columns, value, other_key, since FROM verdigris_conflicts";
  private static final String PARKED = "SELECT reason FROM __vg_parked";
  private static final String TABLE =
      "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT UNIQUE, name TEXT UNIQUE,"
          + " root AS (sqrt(n)) NOT NULL)";

  private final ReplicaGroup group = new ReplicaGroup();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  static List<String> definitions() {
    return List.of(
        "a INT UNIQUE, b INT, c INT, r AS (sqrt(a)) NOT NULL)",
        "a INT UNIQUE, b INT UNIQUE, c INT UNIQUE, r AS (sqrt(a)) NOT NULL)",
        "a INT UNIQUE, b INT UNIQUE, c INT, r AS (sqrt(a) + sqrt(b)) STORED NOT NULL)",
        // Two placeholders fit where one does not, and an own value may fail where they fit.
        "a INT UNIQUE, b INT UNIQUE, c INT, r AS (sqrt(sign(a) * sign(b)) / (a - b)) NOT NULL)",
        // A placeholder fits only with some values of another column.
        "a INT UNIQUE, b INT UNIQUE, c INT, r AS (CASE WHEN c < 3 OR a > 0 THEN 1 END) NOT NULL)",
        "a INT NOT NULL UNIQUE, b INT DEFAULT 2 UNIQUE, c INT, CHECK (b <> c));"
            + " CREATE INDEX i ON t(json(CASE WHEN a < 0 OR a = b THEN 'x' END))",
        "a INT, b TEXT COLLATE NOCASE UNIQUE, c TEXT, r AS (sqrt(a)) NOT NULL);"
            + " CREATE UNIQUE INDEX i ON t(a) WHERE c <> 2",
        "a REAL, b INT, c TEXT, r AS (sqrt(a) + sqrt(b) + nullif(c, 1)) NOT NULL, UNIQUE (b, a));"
            + " CREATE UNIQUE INDEX i ON t(lower(c))");
  }

  @ParameterizedTest
  @MethodSource("definitions")
  @Tag("long")
  void everyOrderGivesTheSameRowsAndConflicts(String definition) {
    int seedsWithFailures = 0;
    for (int seed = 0; seed < Integer.getInteger("verdigris.order.seeds", 3); seed++) {
      seedsWithFailures +=
          assertOrderDoesNotMatter(definition, seed).contains("expression") ? 1 : 0;
    }
    assertThat(seedsWithFailures).isPositive();
  }

  @ParameterizedTest
  @ValueSource(longs = 100)
  @Tag("long")
  void everyOrderGivesTheSameResultForARandomDefinition(long seed) {
    assertOrderDoesNotMatter(definitions().get((int) (seed % definitions().size())), seed);
  }

  /// Three nodes write concurrently. All then receive the versions in their own random order and
  /// batches. One more node receives them by sync, which omits overwritten cells.
  ///
  /// @return the conflicts
  private static String assertOrderDoesNotMatter(String definition, long seed) {
    String[] schema = ("CREATE TABLE t(id INTEGER PRIMARY KEY, " + definition).split("; ");
    try (var nodes = new ReplicaGroup()) {
      var random = new Random(seed);
      var all =
          new ArrayList<>(List.of(nodes.open(schema), nodes.open(schema), nodes.open(schema)));
      List<List<Changeset>> versions = writeConcurrently(all, random);
      all.add(nodes.open(schema));
      for (Replica replica : all) {
        applyInRandomOrder(replica, versions, random);
      }
      all.add(nodes.open(schema));
      Replica first = all.getFirst();
      Peers.sendMissing(first, all.getLast());

      for (Replica replica : all) {
        assertThat(text(replica, PARKED)).as("seed %d", seed).isEmpty();
        assertThat(text(replica, ROWS)).as("seed %d", seed).isEqualTo(text(first, ROWS));
        assertThat(text(replica, CONFLICTS)).as("seed %d", seed).isEqualTo(text(first, CONFLICTS));
        assertThat(replica.digest()).as("seed %d", seed).isEqualTo(first.digest());
      }
      return text(first, CONFLICTS);
    }
  }

  private static List<List<Changeset>> writeConcurrently(List<Replica> writers, Random random) {
    var versions = new ArrayList<List<Changeset>>();
    for (int step = 0; step < 60; step++) {
      Replica writer = writers.get(random.nextInt(writers.size()));
      try {
        versions.add(run(writer, randomWrite(random)));
      } catch (SqliteException rejected) {
        assertThat(rejected.isConstraint() || rejected.message().equals("malformed JSON"))
            .as("%s", rejected)
            .isTrue();
      }
      if (random.nextInt(8) == 0) {
        Peers.sendMissing(writers.get(random.nextInt(writers.size())), writer);
      }
    }
    return versions;
  }

  private static String randomWrite(Random random) {
    int id = random.nextInt(9);
    int value = 1 + random.nextInt(4);
    String column = List.of("a", "b", "c").get(random.nextInt(3));
    return switch (random.nextInt(12)) {
      case 0, 1, 2, 3, 4 ->
          "INSERT INTO t(id, a, b, c) VALUES (%d, %d, %d, %d)"
              .formatted(id, value, 1 + random.nextInt(4), 1 + random.nextInt(4));
      case 5, 6, 7, 8, 9 -> "UPDATE t SET %s = %d WHERE id = %d".formatted(column, value, id);
      case 10 -> "UPDATE t SET id = %d WHERE id = %d".formatted(random.nextInt(9), id);
      default -> "DELETE FROM t WHERE id = " + id;
    };
  }

  private static void applyInRandomOrder(
      Replica replica, List<List<Changeset>> versions, Random random) {
    Collections.shuffle(versions, random);
    for (int from = 0; from < versions.size(); ) {
      int to = Math.min(versions.size(), from + 1 + random.nextInt(3));
      replica.apply(versions.subList(from, to).stream().flatMap(List::stream).toList());
      from = to;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"DELETE FROM t WHERE id = 1", "UPDATE t SET n = 9 WHERE id = 1"})
  void loserIsHiddenUntilTheWinnerGivesUpTheValue(String release) {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    run(a, "INSERT INTO t VALUES (1, 4, 'ida')");
    run(b, "INSERT INTO t VALUES (2, 4, 'max'), (3, 1, 'eva')");
    sync(a, b);

    for (Replica replica : List.of(a, b)) {
      assertThat(text(replica, IDS)).isEqualTo("1 3");
      assertThat(text(replica, CONFLICTS))
          .startsWith("expression,2,n, name,4, ")
          .contains("hidden");
    }

    Replica restarted = group.reopen(a);
    run(restarted, release);
    sync(restarted, b);

    for (Replica replica : List.of(restarted, b)) {
      assertThat(text(replica, "SELECT n, name FROM t WHERE id = 2")).isEqualTo("4,max");
      assertThat(text(replica, CONFLICTS)).isEmpty();
    }
  }

  @Test
  void hiddenRowLeavesItsOtherValuesToOtherRowsUntilItReturns() {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    run(a, "INSERT INTO t VALUES (1, 4, 'ida')");
    run(b, "INSERT INTO t VALUES (2, 4, 'max')");
    sync(a, b);

    run(a, "INSERT INTO t VALUES (3, 9, 'max')");
    assertThat(text(a, "SELECT id, name FROM t ORDER BY id")).isEqualTo("1,ida 3,max");

    run(a, "DELETE FROM t WHERE id = 1");
    sync(a, b);
    assertThat(text(a, ROWS)).isEqualTo("2,4,max,2.0 3,9,null,3.0").isEqualTo(text(b, ROWS));
  }

  @Test
  void loserIsHiddenIfItsPlaceholderOverflowsGeneratedInteger() {
    String table = withRangeGuard("n pg_int4 UNIQUE, g pg_int4 AS (n * 100000000) STORED NOT NULL");
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(a, "INSERT INTO t VALUES (1, 4)");
    run(b, "INSERT INTO t VALUES (2, 4)");

    sync(a, b);
    assertThat(text(a, ROWS)).isEqualTo("1,4,400000000").isEqualTo(text(b, ROWS));
    assertThat(text(a, CONFLICTS)).startsWith("expression,2,").isEqualTo(text(b, CONFLICTS));

    run(a, "DELETE FROM t WHERE id = 1");
    sync(a, b);
    assertThat(text(a, ROWS)).isEqualTo("2,4,400000000").isEqualTo(text(b, ROWS));
  }

  @Test
  void updatesThatMergeIntoOverflowShowPlaceholder() {
    String table = withRangeGuard("x pg_int2, y pg_int2, g pg_int2 AS (x + y) STORED");
    Replica a = group.open(table);
    Replica b = group.open(table);
    b.apply(run(a, "INSERT INTO t VALUES (1, 0, 0)"));
    run(a, "UPDATE t SET x = 20000");
    run(b, "UPDATE t SET y = 20000");

    sync(a, b);

    assertThat(text(a, ROWS)).isEqualTo("1,null,20000,null").isEqualTo(text(b, ROWS));
    assertThat(text(a, CONFLICTS)).startsWith("expression,1,").isEqualTo(text(b, CONFLICTS));
  }

  /// Returns a table whose generated columns are stored as in the `postgres` dialect.
  private static String withRangeGuard(String columns) {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, %s)";
    var parsed = (CreateTable) Sql.parse(table.formatted(columns));
    return table.formatted(
        String.join(
            ", ",
            parsed.columns().stream()
                .skip(1)
                .map(each -> RangeGuard.applyTo(each).sql())
                .toList()));
  }

  @Test
  void loserIsHiddenIfAllPlaceholdersAreTaken() {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, n pg_int2 NOT NULL UNIQUE)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(
        a,
        "INSERT INTO t WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i - 1 FROM s WHERE i >"
            + " -32768) SELECT i, i FROM s");

    a.apply(run(b, "INSERT INTO t VALUES (2, 1), (3, 3)"));

    assertThat(text(a, "SELECT * FROM t WHERE id > 0")).isEqualTo("1,1 3,3");
    assertThat(text(a, CONFLICTS)).startsWith("expression,2,n,1,");
  }

  @Test
  void rolledBackResolutionLeavesNoTrace() {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    run(a, "INSERT INTO t VALUES (1, 4, 'ida')");
    run(b, "INSERT INTO t VALUES (2, 4, 'max')");
    sync(a, b);
    run(
        a,
        "CREATE TABLE pin(id REFERENCES t DEFERRABLE INITIALLY DEFERRED)",
        "INSERT INTO pin VALUES (1)");

    assertThatThrownBy(() -> run(a, "DELETE FROM t")).hasMessageContaining("FOREIGN KEY");
    assertThat(text(a, IDS)).isEqualTo("1");

    run(a, "UPDATE t SET n = 9");
    assertThat(text(a, IDS)).isEqualTo("1 2");
  }

  @Test
  void concurrentUniqueIndexHidesTheLoserUntilItIsDropped() {
    Replica a = group.open();
    Replica b = group.open();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT, root AS (sqrt(n)) NOT NULL)");
    sync(a, b);
    String index = "CREATE UNIQUE INDEX by_n ON t(n)";
    run(a, index);
    run(b, "INSERT INTO t VALUES (2, 4)");
    run(b, "INSERT INTO t VALUES (1, 4)");
    assertThatThrownBy(() -> run(b, index)).hasMessageContaining("cannot be changed");
    sync(a, b);

    assertThat(text(a, IDS)).isEqualTo("2").isEqualTo(text(b, IDS));
    assertThat(text(a, CONFLICTS)).isEqualTo(text(b, CONFLICTS));

    run(a, "DROP INDEX by_n");
    sync(a, b);
    assertThat(text(a, IDS)).isEqualTo("1 2").isEqualTo(text(b, IDS));
  }

  @Test
  void listedAndHiddenRowsSurviveARebuild() {
    Replica a = group.open();
    Replica b = group.open();
    run(a, TABLE);
    sync(a, b);
    run(b, "INSERT INTO t VALUES (3, 4, 'ida'), (4, 1, 'eva')");
    run(a, "INSERT INTO t VALUES (1, 9, 'ida'), (2, 1, 'max')");
    sync(a, b);
    String conflicts = text(a, CONFLICTS);

    run(a, "ALTER TABLE t ADD twice AS (2 * id) STORED");
    sync(a, b);

    for (Replica replica : List.of(a, b)) {
      assertThat(text(replica, ROWS)).isEqualTo("1,9,null,3.0,2 3,4,ida,2.0,6 4,1,eva,1.0,8");
      assertThat(text(replica, CONFLICTS)).isEqualTo(conflicts);
    }
  }

  @Test
  void loserIsListedIfItsValueFailsOnceTheIndexIsDropped() {
    Replica a = group.open();
    Replica b = group.open();
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT, m INT, d AS (nullif(n, m)) NOT NULL)",
        "CREATE UNIQUE INDEX by_n ON t(n)");
    sync(a, b);
    run(a, "INSERT INTO t VALUES (1, 4, 0)");
    run(b, "INSERT INTO t VALUES (2, 4, 0)");
    sync(a, b);
    run(b, "UPDATE t SET m = 4 WHERE id = 2");

    run(a, "DROP INDEX by_n");
    sync(a, b);

    assertThat(text(b, "SELECT name FROM pragma_index_list('t')")).isEmpty();
    assertThat(text(b, ROWS)).isEqualTo("1,4,0,4 2,4,null,4").isEqualTo(text(a, ROWS));
    assertThat(text(b, CONFLICTS)).startsWith("expression,2,m,4").isEqualTo(text(a, CONFLICTS));
  }

  @Test
  void concurrentGeneratedColumnHidesTheLoserUntilItIsDropped() {
    Replica a = group.open();
    Replica b = group.open();
    Replica c = group.open();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT NOT NULL UNIQUE)");
    sync(a, b);
    sync(a, c);
    run(a, "ALTER TABLE t ADD root AS (sqrt(n)) STORED NOT NULL");
    run(b, "INSERT INTO t VALUES (2, 4)");
    run(c, "INSERT INTO t VALUES (1, 4)");
    sync(b, c);
    sync(a, b);

    assertThat(text(a, ROWS)).isEqualTo("2,4,2.0").isEqualTo(text(b, ROWS));

    run(a, "ALTER TABLE t DROP COLUMN root");
    sync(a, b);
    assertThat(text(a, ROWS)).isEqualTo(text(c, ROWS)).isEqualTo(text(b, ROWS));
    assertThat(text(a, CONFLICTS)).isEqualTo(text(c, CONFLICTS)).isEqualTo(text(b, CONFLICTS));
  }
}
