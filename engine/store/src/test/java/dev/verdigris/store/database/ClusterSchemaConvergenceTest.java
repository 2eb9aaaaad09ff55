package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes run random DDL and writes, and exchange partial changes in random order. They must
/// converge on one schema and the same rows, and must not lose a row of a table that is never
/// dropped.
@Tag("long")
class ClusterSchemaConvergenceTest {
  private static final List<String> TYPES =
      List.of(
          "",
          "TEXT",
          "INTEGER",
          "REAL",
          "BLOB",
          "TEXT DEFAULT 'd'",
          "INTEGER NOT NULL DEFAULT 3",
          "TEXT COLLATE NOCASE",
          "INTEGER DEFAULT (abs(-4))",
          "AS (x) VIRTUAL",
          "AS (y || 'g')",
          "CHECK (x IS NOT 'never')",
          "INTEGER REFERENCES t",
          "INTEGER REFERENCES u ON DELETE " + "CASCADE",
          "INTEGER CONSTRAINT c REFERENCES T(id) ON DELETE SET NULL "
              + "DEFERRABLE INITIALLY DEFERRED",
          "TEXT UNIQUE",
          "INTEGER DEFAULT 3 UNIQUE",
          "INTEGER UNIQUE REFERENCES t");
  private static final List<String> COLUMNS = List.of("x", "y", "z", "X");
  private static final List<String> TABLES = List.of("t", "t", "u", "u", "T", "t_2");
  private static final List<String> INDEXES = List.of("i", "j", "u");
  private static final List<String> KEYS =
      List.of("id INTEGER PRIMARY KEY", "id INTEGER PRIMARY KEY", "nr INTEGER PRIMARY KEY");
  private static final List<String> VALUES = List.of("NULL", "1", "'1'", "'x'", "2.5");

  private final List<Replica> replicas = new ArrayList<>();
  private final TreeSet<Integer> kept = new TreeSet<>();
  private int rows;

  static List<Long> seeds() {
    return LongStream.range(0, Long.getLong("verdigris.store.seeds", 10)).boxed().toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesConvergeUnderConcurrentDdl(long seed) {
    var random = new Random(seed);
    try {
      for (int i = 2 + random.nextInt(3); i > 0; i--) {
        replicas.add(open(ReplicaConfig.memory(new ActorId(random.nextLong(), i))));
      }
      try (Replica first = open(ReplicaConfig.memory(new ActorId(9, 9)))) {
        first.transact(session -> session.execute("CREATE TABLE kept(id INTEGER PRIMARY KEY, x)"));
        replicas.forEach(replica -> Peers.sendMissing(first, replica));
      }
      for (int steps = 30 + random.nextInt(90); steps > 0; steps--) {
        step(random);
      }
      converge(random);
    } finally {
      replicas.forEach(Replica::close);
    }
  }

  private static Replica open(ReplicaConfig config) {
    Replica replica = Replica.open(config, new HybridClock(() -> 1_000_000_000L));
    replica.setDdlMode(Ddl.CLUSTER);
    return replica;
  }

  private void step(Random random) {
    int which = random.nextInt(replicas.size());
    Replica replica = replicas.get(which);
    switch (random.nextInt(12)) {
      case 0 -> {
        replicas.set(which, open(ReplicaConfig.image(replica.image())));
        replica.close();
      }
      case 1, 2, 3 -> exchange(any(replicas, random), replica, random);
      case 4 -> {
        int row = ++rows;
        replica.transact(
            session -> session.execute("INSERT INTO kept(id, x) VALUES (" + row + ", 'x')"));
        kept.add(row);
      }
      default -> transact(replica, random);
    }
  }

  /// Runs random statements. Many are rejected, for example because a table is missing or a name is
  /// taken.
  private static void transact(Replica replica, Random random) {
    boolean isSchema = random.nextInt(3) > 0;
    try {
      replica.transact(session -> {
        for (int statements = 1 + random.nextInt(3); statements > 0; statements--) {
          session.execute(isSchema ? definition(random) : write(random));
        }
        return true;
      });
    } catch (SqliteException rejection) {
      assertThat(rejection.isFatal()).isFalse();
    }
  }

  private static String definition(Random random) {
    String table = any(TABLES, random);
    String column = any(COLUMNS, random);
    return switch (random.nextInt(15)) {
      case 0, 1, 2 ->
          "CREATE TABLE "
              + table
              + "("
              + any(KEYS, random)
              + ", "
              + column
              + " "
              + any(TYPES, random)
              + (random.nextBoolean() ? "" : ", w " + any(TYPES, random))
              + (random.nextInt(4) == 0 ? ", CHECK (x IS NOT 'no')" : "")
              + ")"
              + (random.nextInt(5) == 0 ? " STRICT" : "");
      case 3, 4, 5 -> "ALTER TABLE " + table + " ADD COLUMN " + column + " " + any(TYPES, random);
      case 6 -> "ALTER TABLE " + table + " DROP COLUMN " + column;
      case 7 ->
          "CREATE "
              + (random.nextBoolean() ? "UNIQUE " : "")
              + "INDEX "
              + any(INDEXES, random)
              + " ON "
              + table
              + "("
              + column
              + (random.nextInt(3) == 0 ? ", w" : "")
              + ")";
      case 8 -> "DROP INDEX " + any(INDEXES, random);
      case 13 ->
          "ALTER TABLE "
              + table
              + " RENAME COLUMN "
              + any(List.of("id TO nr", "nr TO id", "id TO z", "x_2 TO id"), random);
      case 9, 14 -> "ALTER TABLE " + table + " RENAME TO " + any(TABLES, random);
      case 10 ->
          "ALTER TABLE " + table + " RENAME COLUMN " + column + " TO " + any(COLUMNS, random);
      default ->
          random.nextInt(3) == 0
              ? "DROP TABLE " + table
              : "ALTER TABLE " + table + " DROP COLUMN w";
    };
  }

  private static String write(Random random) {
    String table = any(TABLES, random);
    return switch (random.nextInt(4)) {
      case 0 -> "DELETE FROM " + table + " WHERE rowid = " + random.nextInt(4);
      case 1 -> "UPDATE " + table + " SET " + any(COLUMNS, random) + " = " + any(VALUES, random);
      default ->
          "INSERT OR IGNORE INTO "
              + table
              + "(rowid, "
              + any(COLUMNS, random)
              + ") VALUES ("
              + random.nextInt(4)
              + ", "
              + any(VALUES, random)
              + ")";
    };
  }

  private static <T> T any(List<T> list, Random random) {
    return list.get(random.nextInt(list.size()));
  }

  /// Sends a random subset of the changesets of `from` to `to`, in random order.
  private static void exchange(Replica from, Replica to, Random random) {
    List<ActorId> actors = List.copyOf(from.versionVector().keySet());
    if (actors.isEmpty()) {
      return;
    }
    ActorId actor = any(actors, random);
    long head = from.versionVector().getOrDefault(actor, ActorVersions.EMPTY).head().value();
    var changesets = new ArrayList<Changeset>();
    from.read(
        new Need.Whole(actor, VersionRange.of(1 + random.nextLong(head), head)), changesets::add);
    changesets.removeIf(_ -> random.nextInt(3) == 0);
    Collections.shuffle(changesets, random);
    to.apply(changesets);
  }

  private void converge(Random random) {
    // A new node must derive from the final state what the others reached step by step.
    replicas.add(open(ReplicaConfig.memory(new ActorId(8, 8))));
    for (int round = 0; round < 8; round++) {
      for (Replica to : replicas) {
        var order = new ArrayList<>(replicas);
        Collections.shuffle(order, random);
        order.forEach(from -> Peers.sendMissing(from, to));
        to.applyPendingActions();
      }
    }
    Replica first = replicas.getFirst();
    for (Replica replica : replicas) {
      assertThat(replica.versionVector()).isEqualTo(first.versionVector());
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
      assertThat(schema(replica)).isEqualTo(schema(first));
      assertThat(content(replica)).isEqualTo(content(first));
      assertThat(replica.digest()).isEqualTo(first.digest());
      assertThat(column(replica, "SELECT id FROM kept ORDER BY id"))
          .isEqualTo(kept.stream().map(String::valueOf).toList());
    }
  }

  /// Describes the schema independently of column order, which depends on the order of arrival.
  private static List<String> schema(Replica replica) {
    return column(
        replica,
        "SELECT t.name || ': ' || c.name || ' ' || c.type || ' '"
            + " || c.pk || c.\"notnull\" || c.hidden || ifnull(c.dflt_value, '')"
            + " FROM pragma_table_list t, pragma_table_xinfo(t.name) c"
            + " WHERE t.schema = 'main' AND t.type = 'table'"
            + " AND t.name NOT LIKE '%\\_\\_vg\\_%' ESCAPE '\\' AND t.name NOT LIKE 'sqlite%'"
            + " AND t.name <> 'verdigris_conflicts'"
            + " UNION ALL SELECT tbl_name || ': ' || sql FROM sqlite_schema"
            + " WHERE type = 'index' AND sql IS NOT NULL AND name NOT LIKE '\\_\\_vg\\_%'"
            + " ESCAPE '\\'"
            + " UNION ALL SELECT concat_ws(' ', t.name, f.\"from\", f.\"table\", f.\"to\","
            + " f.on_delete) FROM sqlite_schema t, pragma_foreign_key_list(t.name) f"
            + " WHERE t.type = 'table' ORDER BY 1");
  }

  private static List<String> content(Replica replica) {
    var content = new ArrayList<String>();
    for (String table :
        column(
            replica,
            "SELECT name FROM sqlite_schema WHERE type = 'table'"
                + " AND name IN ('t', 'T', 't_2', 'u', 'u_2', 'kept') ORDER BY name")) {
      List<String> columns =
          column(
              replica,
              "SELECT 'quote(' || name || ')'"
                  + " FROM pragma_table_xinfo('"
                  + table
                  + "') ORDER BY name");
      column(
              replica,
              "SELECT concat_ws(', ', "
                  + String.join(", ", columns)
                  + ") FROM "
                  + table
                  + " ORDER BY 1")
          .forEach(row -> content.add(table + ": " + row));
    }
    if (!column(replica, "SELECT 1 FROM sqlite_schema WHERE name = 'verdigris_conflicts'")
        .isEmpty()) {
      content.addAll(
          column(
              replica,
              "SELECT concat_ws(', ', table_name, quote(\"key\"), "
                  + "columns, quote(value), quote(other_key), since) FROM verdigris_conflicts"));
    }
    return content;
  }

  private static List<String> column(Replica replica, String sql) {
    var column = new ArrayList<String>();
    try (var rows = replica.connection().prepare(sql)) {
      while (rows.step()) {
        column.add(rows.columnText(0));
      }
    }
    return column;
  }
}
