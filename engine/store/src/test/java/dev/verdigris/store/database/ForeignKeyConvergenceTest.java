package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replicas write rows with foreign keys and exchange changes in random order. At every step, each
/// must list exactly the orphans that SQLite's own check finds. In the end they must have the same
/// rows and conflicts, with no `ON DELETE` action outstanding.
@Tag("long")
class ForeignKeyConvergenceTest {
  /// ACTION is replaced by one of [#ACTIONS].
  private static final List<List<String>> SCHEMAS =
      List.of(
          List.of(
              "CREATE TABLE a(id INTEGER PRIMARY KEY, v)",
              "CREATE TABLE b(id INTEGER PRIMARY KEY, r INTEGER REFERENCES a ACTION, v)",
              "CREATE TABLE c(id INTEGER PRIMARY KEY, r INTEGER DEFAULT 1 REFERENCES b "
                  + "ACTION, v)"),
          List.of(
              "CREATE TABLE a(id INTEGER PRIMARY KEY, r INTEGER REFERENCES a ACTION, v)",
              "CREATE TABLE b(id INTEGER PRIMARY KEY, r INTEGER REFERENCES c ACTION, v)",
              "CREATE TABLE c(id INTEGER PRIMARY KEY, r INTEGER REFERENCES b ACTION, v "
                  + "INTEGER REFERENCES a(id) ACTION)"),
          List.of(
              "CREATE TABLE a(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, v)",
              "CREATE TABLE b(id TEXT PRIMARY KEY NOT NULL, v)",
              "CREATE TABLE c(id TEXT NOT NULL REFERENCES a ACTION, r TEXT NOT NULL "
                  + "REFERENCES b(id) ACTION, v, PRIMARY KEY (id, r)) WITHOUT ROWID",
              "CREATE TABLE d(id INTEGER PRIMARY KEY, r TEXT, v TEXT, FOREIGN KEY (v, r) "
                  + "REFERENCES c(r, id) ACTION)"),
          List.of(
              "CREATE TABLE a(id INTEGER PRIMARY KEY, v)",
              "CREATE TABLE b(id INTEGER PRIMARY KEY, r INTEGER NOT NULL UNIQUE "
                  + "REFERENCES a ACTION, v)",
              "CREATE TABLE c(id INTEGER PRIMARY KEY, r INTEGER UNIQUE REFERENCES b ACTION, "
                  + "v)"));

  private static final List<String> ACTIONS =
      List.of(
          "ON DELETE CASCADE",
          "ON DELETE CASCADE ON UPDATE CASCADE",
          "ON DELETE SET NULL",
          "ON DELETE SET DEFAULT",
          "ON DELETE RESTRICT",
          "",
          "ON DELETE SET NULL ON UPDATE CASCADE DEFERRABLE INITIALLY " + "DEFERRED",
          "DEFERRABLE INITIALLY DEFERRED");

  /// Matches a foreign key clause in [#SCHEMAS].
  private static final String REFERENCE =
      "(, FOREIGN KEY \\(v, r\\) )?REFERENCES \\w+(\\([^)]*\\))? ACTION";

  private static final int CONVERGENCE_ROUNDS_MAX = 30;

  private final List<Replica> replicas = new ArrayList<>();
  private List<String> template = List.of();
  private List<String> schema = List.of();

  static List<Long> seeds() {
    return LongStream.range(0, Long.getLong("verdigris.store.seeds", 15)).boxed().toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicasConvergeOnRowsAndOrphans(long seed) {
    var random = new Random(seed);
    template = SCHEMAS.get((int) (seed % SCHEMAS.size()));
    schema = template.stream().map(sql -> withActions(sql, random)).toList();
    try {
      int count = 2 + random.nextInt(3);
      for (int i = 0; i < count; i++) {
        replicas.add(
            Replica.open(
                ReplicaConfig.memory(new ActorId(random.nextLong(), i)),
                new HybridClock(() -> 1_000_000_000L)));
        replicas.getLast().applySchema(schema);
      }
      for (int steps = 20 + random.nextInt(100); steps > 0; steps--) {
        step(random);
      }
      converge();
    } finally {
      replicas.forEach(Replica::close);
    }
  }

  private static String withActions(String sql, Random random) {
    String result = sql;
    while (result.contains("ACTION")) {
      result = result.replaceFirst("ACTION", any(ACTIONS, random));
    }
    return result;
  }

  private static <T> T any(List<T> list, Random random) {
    return list.get(random.nextInt(list.size()));
  }

  private void step(Random random) {
    int which = random.nextInt(replicas.size());
    Replica replica = replicas.get(which);
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> exchange(any(replicas, random), replica, random);
      case 3 -> replica.applyPendingActions();
      case 4 -> {
        int choice = random.nextInt(6);
        if (choice == 1) {
          apply(
              replica,
              template.stream()
                  .map(sql ->
                      random.nextBoolean()
                          ? withActions(sql, random)
                          : sql.replaceAll(REFERENCE, ""))
                  .toList());
        } else if (choice == 0) {
          replicas.set(
              which,
              Replica.open(
                  ReplicaConfig.image(replica.image()), new HybridClock(() -> 1_000_000_000L)));
          replica.close();
        }
      }
      default -> write(replica, random);
    }
    assertThat(listed(replicas.get(which))).isEqualTo(found(replicas.get(which)));
  }

  /// Applies a schema to one node, as in a rolling migration.
  private static void apply(Replica replica, List<String> schema) {
    replica.applySchema(SchemaText.all("test", schema), Permission.DESTRUCTIVE);
  }

  private void write(Replica replica, Random random) {
    try {
      replica.transact(session -> {
        for (int statements = 1 + random.nextInt(4); statements > 0; statements--) {
          session.execute(statement(random));
        }
        return true;
      });
    } catch (SqliteException rejection) {
      assertThat(rejection.isConstraint()).as(rejection.message()).isTrue();
    }
  }

  private String statement(Random random) {
    String definition = any(schema, random);
    String table = definition.substring("CREATE TABLE ".length()).substring(0, 1);
    String column = definition.contains(" r ") && random.nextInt(4) > 0 ? "r" : "v";
    String key = value(definition, "id", random);
    String value = value(definition, column, random);
    return switch (random.nextInt(8)) {
      case 0 -> "DELETE FROM " + table + " WHERE id = " + key;
      case 1 ->
          "UPDATE OR IGNORE "
              + table
              + " SET id = "
              + value(definition, "id", random)
              + " WHERE id = "
              + key;
      case 2 ->
          "UPDATE OR IGNORE " + table + " SET " + column + " = " + value + " WHERE id = " + key;
      case 3 ->
          "INSERT OR REPLACE INTO "
              + table
              + "(id, "
              + column
              + ") VALUES ("
              + key
              + ", "
              + value
              + ")";
      case 4 -> "DELETE FROM " + table;
      default ->
          definition.contains(" r ")
              ? "INSERT OR IGNORE INTO "
                  + table
                  + "(id, r, v) VALUES ("
                  + key
                  + ", "
                  + value(definition, "r", random)
                  + ", "
                  + (random.nextBoolean() ? "NULL" : value(definition, "v", random))
                  + ")"
              : "INSERT OR IGNORE INTO " + table + "(id, v) VALUES (" + key + ", " + value + ")";
    };
  }

  private static String value(String definition, String column, Random random) {
    int number = 1 + random.nextInt(3);
    return definition.contains(column + " TEXT")
        ? "'" + (random.nextInt(3) > 0 ? "k" : "K") + number + "'"
        : "" + number;
  }

  /// Returns the number of violations that SQLite finds. Placeholders for conflicting unique values
  /// are excluded, because they reference nothing.
  private static List<String> found(Replica replica) {
    return column(
        replica,
        "SELECT count(*) FROM pragma_foreign_key_check f WHERE NOT EXISTS("
            + "SELECT 1 FROM verdigris_conflicts WHERE kind = 'unique' "
            + "AND table_name = f.\"table\" AND key = f.rowid)");
  }

  private static List<String> listed(Replica replica) {
    return column(replica, "SELECT count(*) FROM verdigris_conflicts WHERE kind = 'reference'");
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

  private void converge() {
    Replica first = replicas.getFirst();
    replicas.forEach(replica -> apply(replica, schema));
    boolean stable = false;
    for (int round = 0; !stable; round++) {
      assertThat(round).isLessThan(CONVERGENCE_ROUNDS_MAX);
      stable = true;
      for (Replica replica : replicas) {
        replicas.forEach(from -> Peers.sendMissing(from, replica));
        stable &= replica.applyPendingActions().isEmpty();
      }
      for (Replica replica : replicas) {
        stable &= replica.versionVector().equals(first.versionVector());
      }
    }
    for (Replica replica : replicas) {
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
      assertThat(replica.digest()).isEqualTo(first.digest());
      assertThat(listed(replica)).isEqualTo(found(replica));
      assertThat(column(replica, LIST)).isEqualTo(column(first, LIST));
    }
  }

  private static final String LIST =
      "SELECT concat_ws(' ', kind, table_name, hex(pk), columns,"
          + " value, other_table, hex(other_pk)) FROM verdigris_conflicts ORDER BY 1";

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
