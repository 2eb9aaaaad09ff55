package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Changeset;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests `UNIQUE` conflicts in a `smallint` column in which other rows have the placeholders.
///
/// `-Dverdigris.order.seeds=N` runs N seeds.
class CrowdedPlaceholdersTest {
  private static final String TABLE =
      "CREATE TABLE t(id INTEGER PRIMARY KEY, n pg_int2 NOT NULL UNIQUE, m INT UNIQUE)";
  private static final String ROWS = "SELECT * FROM t WHERE id > 0 ORDER BY id";
  private static final String CONFLICTS =
      "SELECT kind, key, columns, value, other_key, since FROM verdigris_conflicts";

  /// Takes all placeholders except for every 150th.
  private static final String FILL =
      "INSERT INTO t(id, n) WITH RECURSIVE s(i) AS (SELECT -1 UNION ALL SELECT i - 1 FROM s"
          + " WHERE i > -32768) SELECT i, i FROM s WHERE i % 150 <> 0";

  /// With this seed, losers compete for placeholders on some of which the generated column fails.
  private static final int FIRST_SEED = 2;

  private final ReplicaGroup group = new ReplicaGroup();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  @Test
  void loserMovesToItsFirstPlaceholderOnceThatIsFree() {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    run(a, "INSERT INTO t(id, n) VALUES (1, 1)");
    List<Changeset> loser = run(b, "INSERT INTO t(id, n) VALUES (2, 1)");
    Peers.sendMissing(a, b);
    String first = text(b, "SELECT n FROM t WHERE id = 2");
    run(a, "INSERT INTO t(id, n) VALUES (3, " + first + ")");
    a.apply(loser);
    Replica restarted = group.reopen(a);

    for (Replica replica : List.of(a, restarted)) {
      run(replica, "DELETE FROM t WHERE id = 3");
      assertThat(text(replica, ROWS)).isEqualTo(text(b, ROWS));
    }
  }

  /// Row 2 arrives with a duplicate in `m`, and its first placeholder for `n` is its own value.
  @Test
  void rowKeepsValueThatEqualsItsOwnPlaceholder() {
    Replica a = group.open(TABLE);
    run(a, "INSERT INTO t VALUES (1, 1, 7)");
    a.apply(run(group.open(TABLE), "INSERT INTO t VALUES (2, -22555, 7)"));

    a.apply(run(group.open(TABLE), "INSERT INTO t VALUES (3, -22555, 8)"));

    assertThat(text(a, "SELECT id FROM t WHERE n = -22555")).isEqualTo("2");
  }

  @Test
  void hiddenLoserReturnsOncePlaceholderIsFree() {
    Replica a = group.open(TABLE);
    Replica b = group.open(TABLE);
    run(a, "INSERT INTO t(id, n) VALUES (1, 1)");
    a.apply(run(b, "INSERT INTO t(id, n) VALUES (2, 1)"));
    String shown = "SELECT n FROM t WHERE id = 2";
    for (int id = -1; id >= -100 && !text(a, shown).isEmpty(); id--) {
      a.apply(run(b, "INSERT INTO t(id, n) VALUES (%d, %s)".formatted(id, text(a, shown))));
    }
    assertThat(text(a, ROWS)).isEqualTo("1,1,null");
    String taken = "SELECT * FROM t WHERE id < 0 ORDER BY id";
    assertThat(text(a, taken)).isEqualTo(text(b, taken));

    run(a, "DELETE FROM t WHERE id < 0 AND id % 4 = 0");

    assertThat(text(a, "SELECT id, sign(n) FROM t WHERE id > 0 ORDER BY id")).isEqualTo("1,1 2,-1");
  }

  @Test
  void tableWithExpressionHidesLoserWhileItsOnlyPlaceholderIsTaken() {
    String table =
        "CREATE TABLE t(id INTEGER PRIMARY KEY, n pg_int2 NOT NULL UNIQUE,"
            + " g AS (iif(n < -32768, NULL, 0)) NOT NULL)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(a, "INSERT INTO t VALUES (1, 1)");
    List<Changeset> loser = run(b, "INSERT INTO t VALUES (2, 1)");
    Peers.sendMissing(a, b);
    String withLoser = text(b, ROWS);
    b.apply(run(a, "INSERT INTO t VALUES (-1, " + text(b, "SELECT n FROM t WHERE id = 2") + ")"));
    a.apply(loser);
    assertThat(text(a, ROWS)).isEqualTo("1,1,0").isEqualTo(text(b, ROWS));

    b.apply(run(a, "DELETE FROM t WHERE id = -1"));

    assertThat(text(a, ROWS)).isEqualTo(withLoser).isEqualTo(text(b, ROWS));
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("verdigris.order.seeds", 1)).map(i -> FIRST_SEED + i);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void everyOrderHidesTheSameRows(long seed) {
    assertEveryOrderHidesTheSameRows(TABLE, seed);
  }

  /// The generated column fails on a third of the free placeholders.
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void everyOrderHidesTheSameRowsIfSomePlaceholdersDoNotFit(long seed) {
    assertEveryOrderHidesTheSameRows(
        TABLE.replace("INT UNIQUE)", "INT UNIQUE, g AS (iif(n % 450 = 0, NULL, 0)) NOT NULL)"),
        seed);
  }

  private void assertEveryOrderHidesTheSameRows(String table, long seed) {
    var random = new Random(seed);
    Replica a = group.open(table);
    var versions = new ArrayList<>(List.of(run(a, FILL)));
    for (int node = 0; node < 3; node++) {
      Replica writer = group.open(table);
      for (int step = 0; step < 15; step++) {
        try {
          versions.add(run(writer, randomWrite(random)));
        } catch (SqliteException rejected) {
          assertThat(rejected.isConstraint()).as("%s", rejected).isTrue();
        }
      }
    }
    Replica b = group.open(table);
    Collections.shuffle(versions, random);
    versions.forEach(a::apply);
    versions.reversed().forEach(b::apply);

    assertThat(text(a, ROWS)).as("seed %d", seed).isEqualTo(text(b, ROWS));
    assertThat(text(a, CONFLICTS)).as("seed %d", seed).isEqualTo(text(b, CONFLICTS));
    if (seed == FIRST_SEED) { // With other seeds, all losers may find a placeholder.
      assertThat(text(a, CONFLICTS)).contains("hidden");
    }
    assertThat(text(a, "SELECT count(*), min(n) FROM t WHERE id < 0 OR n < -32768"))
        .isEqualTo("32550,-32768");
  }

  private static String randomWrite(Random random) {
    int id = 1 + random.nextInt(40);
    int n = 1 + random.nextInt(8);
    return switch (random.nextInt(8)) {
      case 0 -> "DELETE FROM t WHERE n = " + n;
      case 1 -> "UPDATE t SET n = %d WHERE n = %d".formatted(-150 * (1 + random.nextInt(218)), n);
      default -> "INSERT OR IGNORE INTO t VALUES (%d, %d, %d)".formatted(id, n, random.nextInt(20));
    };
  }
}
