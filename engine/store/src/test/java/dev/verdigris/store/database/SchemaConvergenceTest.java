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
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replicas switch between schemas independently while they write, exchange changes in random
/// order, create triggers and restart. They must never block each other, and must have the same
/// data once they have the same schema.
@Tag("long")
class SchemaConvergenceTest {
  /// The schemas between which replicas switch. BINARY is replaced by the collation for the seed.
  private static final List<List<String>> SCHEMAS =
      List.of(
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, a, b DEFAULT 'q')",
              "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, v)"),
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, a, "
                  + "b DEFAULT 'q', c DEFAULT 7, e DEFAULT (random()))",
              "CREATE INDEX t_a ON t(a)"),
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, c DEFAULT 7, a, "
                  + "e DEFAULT CURRENT_TIMESTAMP)",
              "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, v, w AS (v || 'w'))"),
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL)",
              "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, w, v)"),
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, b DEFAULT 'r', "
                  + "d AS (b) STORED)"),
          List.of(
              "CREATE TABLE u(id INTEGER NOT NULL, "
                  + "part TEXT COLLATE BINARY NOT NULL DEFAULT 'p', v, "
                  + "PRIMARY KEY (id, part)) WITHOUT ROWID"));

  /// Schemas in which columns change their types. TYPE is replaced by one of [#TYPES].
  private static final List<List<String>> TYPED_SCHEMAS =
      List.of(
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, a TYPE, b TYPE)",
              "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, v TYPE, w TYPE)"),
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, b TYPE, a TYPE, "
                  + "c AS (a) STORED)",
              "CREATE INDEX t_a ON t(a)",
              "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, v TYPE) WITHOUT ROWID"),
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, a TYPE)",
              "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, v ANY, w ANY) STRICT"),
          List.of(
              "CREATE TABLE t(id TEXT COLLATE BINARY PRIMARY KEY NOT NULL, "
                  + "a TYPE DEFAULT 5, b TYPE)"),
          List.of(
              "CREATE TABLE u(id INTEGER NOT NULL, "
                  + "part TEXT COLLATE BINARY NOT NULL DEFAULT 'p', v TYPE, "
                  + "PRIMARY KEY (id, part))"));

  private static final List<String> TYPES =
      List.of("", "BLOB", "TEXT", "VARCHAR(9)", "INTEGER", "REAL", "NUMERIC", "DATETIME");

  /// The long value splits versions into chunks.
  private static final List<String> VALUES = List.of("NULL", "1", "2", "'x'", "zeroblob(9000)");

  /// Most of these are converted in a column of another type.
  private static final List<String> TYPED_VALUES =
      List.of(
          "NULL",
          "1",
          "'1'",
          "1.0",
          "'1.0'",
          "'007'",
          "7",
          "'7'",
          "'1e3'",
          "1000",
          "' 5'",
          "'5 '",
          "x'31'",
          "0.1",
          "'0.1'",
          "-0.0",
          "9007199254740993",
          "'9007199254740993'",
          "9007199254740992.0",
          "1e300",
          "'x'",
          "printf('%09000d', 7)");

  private final List<Replica> replicas = new ArrayList<>();
  private String collation = "BINARY";
  private List<List<String>> schemas = SCHEMAS;
  private List<String> values = VALUES;

  static List<Long> seeds() {
    return LongStream.range(0, Long.getLong("verdigris.store.seeds", 9)).boxed().toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicasConvergeAfterDivergentSchemas(long seed) {
    runScenario(seed);
  }

  /// The merged value of a cell is what its writer stored, regardless of the column's type on the
  /// nodes that relay it.
  @ParameterizedTest
  @MethodSource("seeds")
  void replicasConvergeAfterColumnTypeChanges(long seed) {
    schemas = TYPED_SCHEMAS;
    values = TYPED_VALUES;
    runScenario(seed);
  }

  private void runScenario(long seed) {
    var random = new Random(seed);
    collation = List.of("BINARY", "NOCASE", "RTRIM").get((int) (seed % 3));
    try {
      int count = 2 + random.nextInt(3);
      for (int i = 0; i < count; i++) {
        var clock = new HybridClock(() -> 1_000_000_000L);
        replicas.add(Replica.open(ReplicaConfig.memory(new ActorId(random.nextLong(), i)), clock));
        migrate(replicas.getLast(), random);
      }
      for (int steps = 20 + random.nextInt(80); steps > 0; steps--) {
        step(random);
      }
      converge(random, seed);
    } finally {
      replicas.forEach(Replica::close);
    }
  }

  private void step(Random random) {
    int which = random.nextInt(replicas.size());
    Replica replica = replicas.get(which);
    if (random.nextInt(30) == 0) {
      replicas.set(
          which,
          Replica.open(
              ReplicaConfig.image(replica.image()), new HybridClock(() -> 1_000_000_000L)));
      replica.close();
      return;
    }
    switch (random.nextInt(10)) {
      case 0 -> migrate(replica, random);
      case 1, 2, 3 -> exchange(replicas.get(random.nextInt(replicas.size())), replica, random);
      default -> write(replica, random);
    }
  }

  private void migrate(Replica replica, Random random) {
    apply(replica, anySchema(random));
  }

  private List<String> anySchema(Random random) {
    return schemas.get(random.nextInt(schemas.size())).stream()
        .map(sql -> typed(sql.replace("BINARY", collation), random))
        .toList();
  }

  private static String typed(String sql, Random random) {
    String typed = sql;
    while (typed.contains("TYPE")) {
      typed = typed.replaceFirst("TYPE", TYPES.get(random.nextInt(TYPES.size())));
    }
    return typed;
  }

  /// Applies a schema. If a shorter key would be shared by several rows, deletes some of them
  /// first.
  private static void apply(Replica replica, List<String> schema) {
    List<SchemaText> texts = SchemaText.all("test", schema);
    try {
      replica.applySchema(texts, Permission.DESTRUCTIVE);
    } catch (SchemaException rejection) {
      assertThat(rejection.code()).isEqualTo(SchemaException.Code.ROWS_DO_NOT_FIT);
      replica.transact(session -> session.execute("DELETE FROM u WHERE part <> 'p'"));
      replica.applySchema(texts, Permission.DESTRUCTIVE);
    }
  }

  /// Writes to the tables and columns that the replica currently has.
  private void write(Replica replica, Random random) {
    replica.transact(session -> {
      for (int statements = 1 + random.nextInt(3); statements > 0; statements--) {
        execute(session, random);
      }
      return 0L;
    });
  }

  private void execute(LocalSession session, Random random) {
    boolean t = random.nextBoolean();
    String table = t ? "t" : "u";
    var columns = new ArrayList<String>();
    boolean twoKeys = false;
    try (var rows = session.prepare("SELECT name, pk FROM pragma_table_info('" + table + "')")) {
      while (rows.step()) {
        if (rows.columnLong(1) == 0) {
          columns.add(rows.columnText(0));
        }
        twoKeys |= rows.columnLong(1) == 2;
      }
    }
    String key = t ? keyVariant("k" + random.nextInt(4), random) : "" + random.nextInt(4);
    String value = values.get(random.nextInt(values.size()));
    String set = columns.isEmpty() ? "id" : columns.get(random.nextInt(columns.size()));
    boolean exists = replicaHas(session, table);
    if (!exists) {
      return;
    }
    if (random.nextInt(40) == 0) {
      String event = random.nextBoolean() ? "INSERT" : "UPDATE";
      session.execute(
          "CREATE TRIGGER IF NOT EXISTS "
              + table
              + event
              + " AFTER "
              + event
              + " ON "
              + table
              + " BEGIN DELETE FROM "
              + table
              + " WHERE id = "
              + key
              + "; END");
    }
    session.execute(
        switch (random.nextInt(6)) {
          case 0 -> "DELETE FROM " + table + " WHERE id = " + key;
          case 1 ->
              columns.isEmpty()
                  ? "DELETE FROM " + table + " WHERE id = " + key
                  : "UPDATE " + table + " SET " + set + " = " + value;
          case 2 ->
              "UPDATE OR REPLACE "
                  + table
                  + " SET id = "
                  + (t ? keyVariant("k" + random.nextInt(4), random) : "" + random.nextInt(4))
                  + " WHERE id = "
                  + key;
          case 3 ->
              "INSERT OR REPLACE INTO "
                  + table
                  + "(id"
                  + (twoKeys ? ", part" : "")
                  + ") VALUES ("
                  + key
                  + (twoKeys ? ", " + keyVariant("q", random) : "")
                  + ")";
          case 4 ->
              columns.isEmpty()
                  ? "INSERT OR IGNORE INTO " + table + "(id) VALUES (" + key + ")"
                  : "INSERT OR IGNORE INTO "
                      + table
                      + "(id, "
                      + set
                      + ") VALUES ("
                      + key
                      + ", "
                      + value
                      + ")";
          default ->
              columns.isEmpty()
                  ? "DELETE FROM " + table + " WHERE id = " + key
                  : "UPDATE " + table + " SET " + set + " = " + value + " WHERE id = " + key;
        });
  }

  /// Returns a quoted variant of `text` that a collation may treat as equal.
  private static String keyVariant(String text, Random random) {
    return "'"
        + (random.nextBoolean() ? text : text.toUpperCase(Locale.ROOT))
        + (random.nextBoolean() ? "" : "  ")
        + "'";
  }

  private static boolean replicaHas(LocalSession session, String table) {
    try (var row =
        session.prepare(
            "SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = '" + table + "'")) {
      return row.step();
    }
  }

  /// Sends a random subset of one actor's changesets from `from` to `to`, in random order and with
  /// duplicates.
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
    var delivered = new ArrayList<Changeset>();
    for (Changeset changeset : changesets) {
      for (int times = random.nextInt(3); times > 0; times--) {
        delivered.add(changeset);
      }
    }
    Collections.shuffle(delivered, random);
    to.apply(delivered);
  }

  /// Syncs all replicas and applies one schema, then asserts that their clocks and rows are equal.
  private void converge(Random random, long seed) {
    List<String> last = anySchema(random);
    if (random.nextBoolean()) {
      replicas.forEach(replica -> apply(replica, last));
      syncAllMissing(random);
    } else {
      syncAllMissing(random);
      replicas.forEach(replica -> apply(replica, last));
      syncAllMissing(random); // Rows with new keys are replicated as new versions.
    }
    for (Replica replica : replicas) {
      assertThat(replica.versionVector())
          .as("version vectors, seed %d", seed)
          .isEqualTo(replicas.getFirst().versionVector());
      assertThat(replica.versionVector().values()).allMatch(ActorVersions::isComplete);
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings())
          .as("check, seed %d", seed)
          .isEmpty();
      assertThat(replica.digest())
          .as("digests, seed %d", seed)
          .isEqualTo(replicas.getFirst().digest());
      assertThat(rows(replica)).as("rows, seed %d", seed).isEqualTo(rows(replicas.getFirst()));
    }
  }

  /// Returns all rows that clients see, independently of column order.
  private static List<String> rows(Replica replica) {
    var rows = new ArrayList<String>();
    for (String table : List.of("t", "u")) {
      var columns = new ArrayList<String>();
      try (var names =
          replica
              .connection()
              .prepare("SELECT name FROM pragma_table_xinfo('" + table + "') ORDER BY name")) {
        while (names.step()) {
          columns.add("quote(" + names.columnText(0) + ")");
        }
      }
      if (!columns.isEmpty()) {
        try (var all =
            replica
                .connection()
                .prepare(
                    "SELECT concat_ws(', ', "
                        + String.join(", ", columns)
                        + ") FROM "
                        + table
                        + " ORDER BY 1")) {
          while (all.step()) {
            rows.add(table + ": " + all.columnText(0));
          }
        }
      }
    }
    return rows;
  }

  private void syncAllMissing(Random random) {
    for (int round = 0; round < 4; round++) {
      for (Replica to : replicas) {
        var order = new ArrayList<>(replicas);
        Collections.shuffle(order, random);
        order.forEach(from -> syncMissing(from, to));
      }
    }
  }
}
