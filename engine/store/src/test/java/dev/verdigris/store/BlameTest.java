package dev.verdigris.store;

import static dev.verdigris.store.ReplicaGroup.run;
import static dev.verdigris.store.ReplicaGroup.sync;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.types.RowBlame;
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
