package dev.verdigris.backup;

import static dev.verdigris.store.testing.TestStores.replicate;
import static dev.verdigris.store.testing.TestStores.select;
import static dev.verdigris.store.testing.TestStores.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.backup.Restore.Identity;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.database.TableRecovery;
import dev.verdigris.store.testing.TestStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A backup yields all of the cluster's rows, whatever its node's schema has shown of them.
class RestoreCompletenessTest {
  private static final String ORDERS =
      "CREATE TABLE orders(id INTEGER NOT NULL PRIMARY KEY, code TEXT, n INT, note TEXT DEFAULT"
          + " 'none')";
  private static final String TAGS =
      "CREATE TABLE tags(name TEXT NOT NULL COLLATE NOCASE PRIMARY KEY, n INT)";
  private static final String LINKS =
      "CREATE TABLE links(a INT NOT NULL, b INT NOT NULL, PRIMARY KEY (a, b))";
  private static final List<String> FULL_SCHEMA = List.of(ORDERS, TAGS, LINKS);
  private static final List<String> TABLES = List.of("orders", "tags", "links");

  /// Each hides other parts of the rows.
  private static final List<List<String>> SCHEMAS =
      List.of(
          FULL_SCHEMA,
          List.of(),
          List.of("CREATE TABLE orders(id INTEGER NOT NULL PRIMARY KEY, n INT)", TAGS),
          List.of(ORDERS.replace("code TEXT", "code INT NOT NULL DEFAULT 0"), LINKS),
          List.of(ORDERS.replace("code TEXT", "code TEXT UNIQUE")),
          List.of(ORDERS.replace("n INT", "n INT UNIQUE, root AS (sqrt(n)) NOT NULL")));

  private static final List<Identity> IDENTITIES =
      List.of(
          new Identity.Fresh(),
          new Identity.Own(),
          new Identity.NewCluster(),
          new Identity.Import(),
          new Identity.Recovery(true),
          new Identity.Recovery(false));

  @TempDir private Path directory;
  private long nextActor = 1;

  static LongStream seeds() {
    return LongStream.range(0, SCHEMAS.size());
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("seeds")
  void backupOfAnyNodeYieldsAllRowsInEveryKindOfRestore(long seed) throws IOException {
    Map<String, List<String>> expected;
    List<String> schema = SCHEMAS.get((int) (seed % SCHEMAS.size()));
    try (Store writer = open("writer.db", FULL_SCHEMA);
        Store source = open("source.db", schema)) {
      var random = new Random(seed);
      for (int i = 0; i < 60; i++) {
        write(writer, randomWrite(random));
        if (random.nextInt(10) == 0) {
          replicate(writer, source);
        }
      }
      replicate(writer, source);
      expected = rows(writer);
    }
    Path backup = backUp("backup.db", Backup.Clocks.KEEP);
    for (Identity identity : IDENTITIES) {
      assertRestored(backup, identity, expected);
    }
    assertRestored(backUp("reseed.db", Backup.Clocks.RESET), new Identity.Fresh(), expected);
    // A recovery of rows writes values as the backup's columns show them, if they convert them.
    if (SCHEMAS.indexOf(schema) <= 2) {
      assertThat(recoverRows(backup)).as("recovered rows").isEqualTo(expected);
    }
  }

  private static String randomWrite(Random random) {
    int id = random.nextInt(12);
    int n = random.nextInt(8) - 2;
    String code = List.of("'007'", "'7'", "'x'", "NULL").get(random.nextInt(4));
    return switch (random.nextInt(8)) {
      case 0, 1 -> "REPLACE INTO orders VALUES (%d, %s, %d, 'new')".formatted(id, code, n);
      case 2 -> "UPDATE orders SET note = %s, n = %d WHERE id = %d".formatted(code, n, id);
      case 3 -> "DELETE FROM orders WHERE id = " + id;
      case 4 -> "REPLACE INTO tags VALUES ('Tag%d', %d)".formatted(id, n);
      case 5 -> "DELETE FROM tags WHERE name = 'tag%d'".formatted(id);
      case 6 -> "REPLACE INTO links VALUES (%d, %d)".formatted(id, n);
      default -> "DELETE FROM links WHERE a = " + id;
    };
  }

  private void assertRestored(Path backup, Identity identity, Map<String, List<String>> expected)
      throws IOException {
    String name = "restored-" + nextActor + ".db";
    Files.copy(directory.resolve("source.db"), directory.resolve(name));
    restore(backup, name, identity);
    assertThat(DatabaseCheck.run(directory.resolve(name), CheckProgress.NONE).findings()).isEmpty();
    try (Store restored = openAsItIs(name);
        Store joined = open("joined-" + name, FULL_SCHEMA)) {
      replicate(restored, joined);
      assertThat(rows(joined)).as("after %s", identity).isEqualTo(expected);
    }
  }

  private Map<String, List<String>> recoverRows(Path backup) throws IOException {
    try (Store target = open("target.db", FULL_SCHEMA)) {
      for (String table : TABLES) {
        recover(backup, target, new TableRecovery.Request(table, null, false));
      }
      return rows(target);
    }
  }

  @Test
  void restoreNamesWhatAwaitsSchemaFileAndTheFileShowsIt() throws IOException {
    populate(
        List.of("CREATE TABLE tags(name TEXT NOT NULL COLLATE NOCASE PRIMARY KEY)"),
        "INSERT INTO orders(id) VALUES (1), (2)",
        "INSERT INTO tags VALUES ('Red', 5)");

    List<String> notes = restore(backUp(), "new.db", new Identity.Recovery(false));

    assertThat(notes)
        .anyMatch(note -> note.startsWith("table orders awaits a schema file: its 2 rows"))
        .anyMatch(note -> note.startsWith("table tags awaits a schema file with the columns (n)"));
    try (Store restored = open("new.db", FULL_SCHEMA)) {
      assertThat(select(restored, "SELECT id FROM orders")).containsExactly("[1]", "[2]");
      assertThat(select(restored, "SELECT name, n FROM tags")).containsExactly("[\"Red\",5]");
    }
  }

  @Test
  void nodesThatReseedFromOneBackupAreConverged() throws IOException {
    populate(List.of(), "INSERT INTO orders(id, code) VALUES (1, 'a')");
    Path backup = backUp();
    restore(backup, "one.db", new Identity.NewCluster());
    restore(backup, "other.db", new Identity.NewCluster());

    try (Store one = openAsItIs("one.db");
        Store other = openAsItIs("other.db")) {
      assertThat(one.versionVector()).isNotEmpty().isEqualTo(other.versionVector());
    }
  }

  @Test
  void rowsAreRecoveredFromShadowStorageByCondition() throws IOException {
    populate(List.of(), "INSERT INTO orders(id, code) VALUES (1, 'a'), (2, 'b'), (3, 'b')");

    try (Store target = open("target.db", FULL_SCHEMA)) {
      recover(
          backUp(), target, new TableRecovery.Request("orders", "code = 'b' AND id < 3", false));
      assertThat(select(target, "SELECT id, code FROM orders")).containsExactly("[2,\"b\"]");
    }
  }

  @Test
  void reseedKeepsParkedTransaction() throws IOException {
    populate(
        List.of("CREATE TABLE orders(code TEXT NOT NULL PRIMARY KEY)"),
        "INSERT INTO orders(id, code) VALUES (1, 'a')",
        "INSERT INTO links VALUES (1, 2)");

    assertThat(restore(backUp(), "new.db", new Identity.NewCluster()))
        .anyMatch(note -> note.contains("parked"));

    try (Store restored = openAsItIs("new.db");
        Store joined = open("joined.db", FULL_SCHEMA)) {
      replicate(restored, joined);
      assertThat(select(joined, "SELECT id, code, a FROM orders, links"))
          .containsExactly("[1,\"a\",1]");
    }
  }

  @Test
  void reseedKeepsTablesCreatedWithDdlButNotDroppedColumns() throws IOException {
    try (Store writer = open("writer.db", List.of());
        Store source = open("source.db", List.of())) {
      writer.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
      write(writer, ORDERS, "INSERT INTO orders(id, code, note) VALUES (1, 'a', 'dropped text')");
      replicate(writer, source);
      write(writer, "ALTER TABLE orders DROP COLUMN note", "ALTER TABLE orders RENAME TO sales");
      replicate(writer, source);
    }
    restore(backUp(), "new.db", new Identity.NewCluster());

    try (Store restored = openAsItIs("new.db")) {
      restored.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
      assertThat(select(restored, "SELECT id, code FROM sales")).containsExactly("[1,\"a\"]");
      assertThat(select(restored, "SELECT 1 FROM crsql_changes WHERE val = 'dropped text'"))
          .isEmpty();
    }
  }

  @Test
  void recoveryErasesLostHostsEvenFromShadowStorage() throws IOException {
    List<String> catalog =
        List.of(
            "CREATE TABLE discovery_nodes(name TEXT NOT NULL PRIMARY KEY, actor TEXT)",
            "CREATE TABLE discovery_services(node TEXT NOT NULL, id TEXT NOT NULL, PRIMARY KEY"
                + " (node, id))");
    try (Store writer = open("writer.db", catalog);
        Store source = open("source.db", List.of())) {
      write(
          writer,
          "INSERT INTO discovery_nodes VALUES ('lost', 'an actor'), ('external', '')",
          "INSERT INTO discovery_services VALUES ('lost', 'web'), ('external', 'db')");
      replicate(writer, source);
    }
    assertThat(restore(backUp(), "new.db", new Identity.Recovery(false)))
        .noneMatch(note -> note.contains("awaits"));

    try (Store restored = open("new.db", catalog)) {
      assertThat(select(restored, "SELECT name, id FROM discovery_nodes, discovery_services"))
          .containsExactly("[\"external\",\"db\"]");
    }
  }

  /// Sends one transaction from a node with all tables to the node that is backed up.
  private void populate(List<String> sourceSchema, String... statements) {
    try (Store writer = open("writer.db", FULL_SCHEMA);
        Store source = open("source.db", sourceSchema)) {
      write(writer, statements);
      replicate(writer, source);
    }
  }

  private Path backUp() throws IOException {
    return backUp("backup.db", Backup.Clocks.KEEP);
  }

  private Path backUp(String name, Backup.Clocks clocks) throws IOException {
    Path backup = directory.resolve(name);
    Backup.run(
        directory.resolve("source.db"), backup, false, clocks, BackupProgress.NONE, () -> false);
    return backup;
  }

  private List<String> restore(Path backup, String name, Identity identity) throws IOException {
    return Restore.run(backup, directory.resolve(name), identity, BackupProgress.NONE).notes();
  }

  private void recover(Path backup, Store target, TableRecovery.Request request)
      throws IOException {
    var recovery = new TableRecovery(target, request);
    Recover.run(backup, directory.resolve("target.db"), recovery, BackupProgress.NONE);
  }

  private Store open(String name, List<String> schema) {
    return TestStores.open(directory.resolve(name), nextActor++, schema);
  }

  private Store openAsItIs(String name) {
    return open(name, List.of());
  }

  private static Map<String, List<String>> rows(Store store) {
    var rows = new TreeMap<String, List<String>>();
    for (String table : TABLES) {
      rows.put(table, select(store, "SELECT * FROM " + table + " ORDER BY 1, 2"));
    }
    return rows;
  }
}
