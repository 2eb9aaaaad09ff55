package dev.verdigris.store.database;

import static dev.verdigris.store.database.Peers.syncMissing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replicas write the same unique values and exchange changes in random order. They must never
/// reject a remote change, and must converge on which row has each value and which rows are in
/// conflict.
@Tag("long")
class UniqueConvergenceTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE person(id INTEGER PRIMARY KEY, email TEXT UNIQUE, "
              + "name TEXT NOT NULL COLLATE NOCASE, rank INTEGER NOT NULL UNIQUE, note)",
          "CREATE UNIQUE INDEX person_name ON person(name)",
          "CREATE TABLE item(shop TEXT NOT NULL, id INTEGER NOT NULL, place INTEGER, "
              + "slug TEXT NOT NULL CHECK (length(slug) < 9), PRIMARY KEY (shop, id), "
              + "UNIQUE (shop, place), UNIQUE (slug, shop), UNIQUE (id, shop, slug)) "
              + "WITHOUT ROWID",
          "CREATE TABLE seat(id INTEGER PRIMARY KEY, guest TEXT UNIQUE ON CONFLICT REPLACE, "
              + "place INTEGER NOT NULL UNIQUE ON CONFLICT IGNORE)");

  /// `REPLACE` resolves every conflict. `IGNORE` deletes a row only if one insert has written all
  /// of it, and otherwise leaves it listed.
  private static final String RESOLVABLE_CONFLICTS =
      """
      SELECT * FROM verdigris_conflicts c
      WHERE table_name = 'seat' AND (columns = 'guest' OR (
        SELECT count(DISTINCT hex(site_id) || db_version) = 1
          AND max(iif(cid = '-1', 1, col_version)) = 1
        FROM crsql_changes WHERE "table" = 'seat' AND pk = c.pk))
      """;

  private static final long MERGES_TWO_INSERTS_INTO_A_DUPLICATE = 1844730012;

  private final List<Replica> replicas = new ArrayList<>();

  static List<Long> seeds() {
    LongStream first = LongStream.range(0, Long.getLong("verdigris.store.seeds", 20));
    return LongStream.concat(first, LongStream.of(MERGES_TWO_INSERTS_INTO_A_DUPLICATE))
        .boxed()
        .toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicasConvergeOnOwnerOfEachUniqueValue(long seed) {
    var random = new Random(seed);
    try {
      int count = 2 + random.nextInt(3);
      for (int i = 0; i < count; i++) {
        long now = 1_000_000_000L * (1 + random.nextInt(3));
        replicas.add(
            Replica.open(
                ReplicaConfig.memory(new ActorId(random.nextLong(), i)),
                new HybridClock(() -> now)));
        replicas.getLast().core().transactions().includeChangesInCommits(() -> true);
        replicas.getLast().applySchema(SCHEMA);
      }
      for (int steps = 10 + random.nextInt(100); steps > 0; steps--) {
        step(random);
      }
      for (int round = 0; round < 8; round++) {
        replicas.forEach(to -> replicas.forEach(from -> syncMissing(from, to)));
        replicas.forEach(Replica::applyPendingActions);
      }
      replicas.forEach(to -> replicas.forEach(from -> syncMissing(from, to)));
      replicas.forEach(replica -> check(replica, seed));
    } finally {
      replicas.forEach(Replica::close);
    }
  }

  private void step(Random random) {
    int which = random.nextInt(replicas.size());
    Replica replica = replicas.get(which);
    switch (random.nextInt(12)) {
      case 0 -> {
        replicas.set(
            which,
            Replica.open(
                ReplicaConfig.image(replica.image()), new HybridClock(() -> 1_000_000_000L)));
        replica.close();
      }
      case 1 -> replica.pruneLog();
      case 2, 3, 4 -> exchange(replicas.get(random.nextInt(replicas.size())), replica, random);
      default -> write(replica, random);
    }
  }

  private static void write(Replica replica, Random random) {
    replica.transact(session -> {
      for (int statements = 1 + random.nextInt(4); statements > 0; statements--) {
        try {
          session.execute(
              switch (random.nextInt(5)) {
                case 0, 1 -> person(random);
                case 2, 3 -> item(random);
                default -> seat(random);
              });
        } catch (SqliteException e) {
          assertThat(e.isConstraint()).as(e.message()).isTrue();
        }
      }
      return 0L;
    });
  }

  private static String person(Random random) {
    int id = random.nextInt(5);
    String email = random.nextInt(4) == 0 ? "NULL" : "'e" + random.nextInt(3) + "'";
    String name = "'" + List.of("ida", "Ida", "IDA", "ole", "eva").get(random.nextInt(5)) + "'";
    int rank = random.nextInt(6);
    String values = id + ", " + email + ", " + name + ", " + rank + ", " + random.nextInt(9);
    return switch (random.nextInt(9)) {
      case 0, 1, 2 -> "INSERT INTO person VALUES (" + values + ")";
      case 3 -> "INSERT OR REPLACE INTO person VALUES (" + values + ")";
      case 4 ->
          "INSERT INTO person VALUES ("
              + values
              + ") ON CONFLICT (email) DO UPDATE "
              + "SET note = excluded.note ON CONFLICT DO UPDATE SET name = excluded.name";
      case 5 -> "UPDATE OR IGNORE person SET rank = rank + 1";
      case 6 -> "UPDATE person SET email = " + email + ", note = 1 WHERE id = " + id;
      case 7 -> "UPDATE person SET id = " + random.nextInt(5) + " WHERE id = " + id;
      default -> "DELETE FROM person WHERE id = " + id;
    };
  }

  private static String seat(Random random) {
    return random.nextInt(4) == 0
        ? "DELETE FROM seat WHERE id = " + random.nextInt(6)
        : "INSERT OR REPLACE INTO seat VALUES ("
            + random.nextInt(6)
            + ", 'g"
            + random.nextInt(4)
            + "', "
            + random.nextInt(5)
            + ")";
  }

  private static String item(Random random) {
    String key = "'s" + random.nextInt(2) + "', " + random.nextInt(3);
    String where = " WHERE (shop, id) = (" + key + ")";
    String slug = random.nextInt(9) == 0 ? "hex(zeroblob(4))" : "'g" + random.nextInt(3) + "'";
    return switch (random.nextInt(7)) {
      case 0, 1, 2 ->
          "INSERT INTO item VALUES (" + key + ", " + random.nextInt(3) + ", " + slug + ")";
      case 3 -> "UPDATE item SET place = NULL" + where;
      case 4 -> "UPDATE OR REPLACE item SET slug = " + slug + where;
      case 5 -> "UPDATE item SET shop = 's" + random.nextInt(2) + "'" + where;
      default -> "DELETE FROM item" + where;
    };
  }

  /// Sends a random subset of one actor's changesets from `from` to `to`, in random order.
  private static void exchange(Replica from, Replica to, Random random) {
    List<ActorId> actors = List.copyOf(from.versionVector().keySet());
    if (actors.isEmpty()) {
      return;
    }
    ActorId actor = actors.get(random.nextInt(actors.size()));
    long head = from.versionVector().getOrDefault(actor, ActorVersions.EMPTY).head().value();
    var changesets = new ArrayList<Changeset>();
    from.read(
        new Need.Whole(actor, VersionRange.of(1 + random.nextLong(head), head)), changesets::add);
    Collections.shuffle(changesets, random);
    assertThat(to.apply(changesets.subList(0, random.nextInt(changesets.size() + 1))).parked())
        .isEmpty();
  }

  private void check(Replica replica, long seed) {
    Replica first = replicas.getFirst();
    assertThat(replica.digest()).as("digests, seed %d", seed).isEqualTo(first.digest());
    for (String query :
        List.of(
            "SELECT * FROM person ORDER BY id",
            "SELECT * FROM item ORDER BY shop, id",
            "SELECT * FROM seat ORDER BY id",
            "SELECT * FROM verdigris_conflicts")) {
      assertThat(rows(replica, query)).as("%s, seed %d", query, seed).isEqualTo(rows(first, query));
    }
    assertThat(rows(replica, RESOLVABLE_CONFLICTS))
        .as("conflicts that ON CONFLICT must resolve, seed %d", seed)
        .isEmpty();
    assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings())
        .as("check, seed %d", seed)
        .isEmpty();
    for (String unique :
        List.of(
            "person email", "person name", "person rank", "item shop,place", "item slug,shop")) {
      String[] parts = unique.split(" ");
      assertThat(rows(replica, expectedConflictsSql(parts[0], parts[1].split(","))))
          .as("conflicts on %s, seed %d", unique, seed)
          .isEqualTo(
              rows(
                  replica,
                  "SELECT pk, other_pk FROM verdigris_conflicts WHERE "
                      + "table_name = '"
                      + parts[0]
                      + "' AND columns = '"
                      + parts[1].replace(",", ", ")
                      + "' ORDER BY pk"));
    }
  }

  /// Returns a query that derives the expected conflicts from the changes: of the rows with equal
  /// values, each one conflicts with the row that was written first.
  private static String expectedConflictsSql(String table, String... columns) {
    var values = new ArrayList<String>();
    var times = new ArrayList<String>();
    for (String column : columns) {
      boolean isKey = column.equals("shop");
      String cell =
          " FROM crsql_changes c WHERE \"table\" = '"
              + table
              + "' AND pk = k.pk "
              + "AND cid = '"
              + column
              + "'";
      values.add(isKey ? "(SELECT json_extract(k.key, '$[0]'))" : "(SELECT val" + cell + ")");
      if (!isKey) {
        times.add(
            "(SELECT printf('%020d', (SELECT ts FROM __vg_log l JOIN __vg_site s "
                + "ON ordinal = site WHERE s.site_id = c.site_id AND version = db_version))"
                + " || hex(site_id)"
                + cell
                + ")");
      }
    }
    String collated =
        String.join(", ", values.stream().map(value -> "upper(" + value + ")").toList());
    String keys = table.equals("person") ? "id" : "shop, id";
    String time = (times.size() == 1 ? "" : "max") + "(" + String.join(", ", times) + ")";
    return "SELECT pk, first FROM (SELECT pk, first_value(pk) OVER (PARTITION BY "
        + collated
        + " ORDER BY "
        + time
        + ", pk) AS first FROM (SELECT vg_pack("
        + keys
        + ") AS pk, json_array("
        + keys
        + ") AS key FROM "
        + table
        + ") k WHERE "
        + values.stream().map(value -> value + " IS NOT NULL").collect(Collectors.joining(" AND "))
        + ") WHERE pk <> first ORDER BY pk";
  }

  private static List<String> rows(Replica replica, String query) {
    var rows = new ArrayList<String>();
    try (Statement row = replica.connection().prepare(query)) {
      while (row.step()) {
        var text = new StringBuilder();
        for (int i = 0; i < row.columnCount(); i++) {
          text.append(row.columnType(i)).append(' ').append(row.columnText(i)).append(", ");
        }
        rows.add(text.toString());
      }
    }
    return rows;
  }
}
