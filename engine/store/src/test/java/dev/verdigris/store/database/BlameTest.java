package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.RowBlame;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which writes a row's cells are attributed to.
class BlameTest {
  private static final String TABLE = "CREATE TABLE t(id INTEGER PRIMARY KEY, a, b UNIQUE)";

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica one = group.open(TABLE);
  private final Replica two = group.open(TABLE);

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private static List<RowBlame.Cell> cells(Replica replica, String key) {
    return Objects.requireNonNull(BlameReader.read(replica.sql(), "t", List.of(key))).cells();
  }

  @Test
  void eachCellNamesTheVersionThatWonIt() {
    var insert = (Changeset.Full) run(one, "INSERT INTO t VALUES (1, 'x', 'y')").getFirst();
    sync(one, two);
    var update = (Changeset.Full) run(two, "UPDATE t SET b = 'z'").getFirst();
    run(one, "UPDATE t SET b = 'loses'");
    sync(one, two);
    one.pruneLog();
    assertThat(cells(one, "1"))
        .containsExactly(
            new RowBlame.Cell(
                "a",
                SqlValue.of("x"),
                1,
                new RowBlame.Write(one.actor(), true, null, 1, insert.timestamp())),
            new RowBlame.Cell(
                "b",
                SqlValue.of("z"),
                2,
                new RowBlame.Write(two.actor(), false, null, 1, update.timestamp())));
  }

  @Test
  void rowThatShowsAPlaceholderReportsTheWrittenValue() {
    run(one, "INSERT INTO t VALUES (1, '', 'same')");
    run(two, "INSERT INTO t VALUES (2, '', 'same')");
    sync(one, two);
    assertThat(cells(one, "2").getLast().value()).isEqualTo(SqlValue.of("same"));
  }

  private static List<String> notes(Replica replica, String table, String key) {
    return Objects.requireNonNull(BlameReader.read(replica.sql(), table, List.of(key))).notes();
  }

  @Test
  void notesExplainAPlaceholderUntilTheConflictEnds() {
    run(one, "INSERT INTO t VALUES (1, '', 'same')");
    run(two, "INSERT INTO t VALUES (2, '', 'same')");
    sync(one, two);
    assertThat(notes(one, "t", "1")).isEmpty();
    assertThat(notes(one, "t", "2"))
        .singleElement()
        .asString()
        .contains("a placeholder in b", "UNIQUE (b) to the row with key 1.");

    run(one, "DELETE FROM t WHERE id = 1");
    assertThat(notes(one, "t", "2")).isEmpty();
  }

  @Test
  void notesExplainAHiddenRowAndNameItsRival(@TempDir Path directory) throws IOException {
    String table =
        "CREATE TABLE t(id TEXT PRIMARY KEY, n INT UNIQUE, m INT UNIQUE, r AS (sqrt(n)) NOT NULL)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(a, "INSERT INTO t VALUES ('ida', 4, 1)");
    run(b, "INSERT INTO t VALUES ('max', 4, 2)");
    sync(a, b);

    Path file = Files.write(directory.resolve("state.db"), a.image());
    var config = StoreConfig.of(ReplicaConfig.file(file, a.actor()));
    try (Store store = Store.open(config, new HybridClock(() -> 0), _ -> {})) {
      RowBlame hidden = Objects.requireNonNull(store.blame("t", List.of("max")));
      assertThat(hidden.cells().getFirst().value()).isEqualTo(SqlValue.of(4));
      assertThat(hidden.notes())
          .satisfiesExactly(
              note -> assertThat(note).startsWith("This row is hidden from queries"),
              note -> assertThat(note).contains("key 'ida' has the same value for UNIQUE (n)"));
    }
  }

  @Test
  void notesExplainOtherConflicts() {
    String[] schema = {
      "CREATE TABLE p(id INTEGER PRIMARY KEY)",
      "CREATE TABLE c(id INTEGER PRIMARY KEY, lo INT, hi INT, x INT, y INT, p INTEGER REFERENCES p,"
          + " d AS (nullif(x, y)) NOT NULL, CHECK (lo <= hi))"
    };
    Replica a = group.open(schema);
    Replica b = group.open(schema);
    run(a, "INSERT INTO p VALUES (7)", "INSERT INTO c VALUES (1, 1, 9, 2, 3, NULL)");
    sync(a, b);
    run(a, "UPDATE c SET lo = 8, x = 5, p = 7");
    run(b, "UPDATE c SET hi = 3, y = 5", "DELETE FROM p");
    sync(a, b);
    assertThat(notes(a, "c", "1"))
        .satisfiesExactly(
            note -> assertThat(note).contains("(p) references the row with key 7 of table p"),
            note -> assertThat(note).contains("CHECK constraint 'lo <= hi'"),
            note -> assertThat(note).containsPattern("a placeholder in [xy] .* expression fails"));
  }

  @Test
  void timeIsUnknownAfterTheClusterWasReseeded(@TempDir Path directory) throws IOException {
    run(one, "INSERT INTO t VALUES (1, 'x', 'y')");
    Path backup = Files.write(directory.resolve("backup.db"), one.image());
    SnapshotFile.resetForNewCluster(backup, () -> false);
    assertThat(cells(group.open(ReplicaConfig.file(backup, new ActorId(2, 2))), "1"))
        .hasSize(2)
        .allSatisfy(cell -> assertThat(Objects.requireNonNull(cell.write()).time()).isNull());
  }
}
