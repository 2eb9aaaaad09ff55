package dev.verdigris.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.database.ClusterIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test begins with one backup of node `a`, which keeps one.
class SnapshotSeriesTest {
  private static final String FIRST = "state-a-20260501T120001Z.db";

  @TempDir private Path home;
  @TempDir private Path backups;
  private Instant now = Instant.parse("2026-05-01T12:00:00Z");

  @BeforeEach
  void makeFirstBackup() throws IOException {
    assertThat(backUp("a")).isEqualTo(FIRST);
  }

  @Test
  void nodesThatShareATargetDeleteOnlyTheirOwnBackups() throws IOException {
    String ofEarlierRelease = "state-20200101T000000Z.db";
    Files.createFile(backups.resolve(ofEarlierRelease));
    assertThat(start("a-2").latest()).isNull();
    String ofPeer = backUp("a-2");
    String second = backUp("a");

    assertThat(stored()).containsExactlyInAnyOrder(ofEarlierRelease, ofPeer, second);
    assertThat(start("a").unmanaged(List.of("a", "a-2"))).containsExactly(ofEarlierRelease);
    assertThat(start("a").unmanaged(List.of("a"))).containsExactly(ofEarlierRelease, ofPeer);
  }

  @Test
  void emptyDatabaseWithTheSameNameAndManifestKeepsTheLostOnesBackup() throws IOException {
    Files.delete(database("a"));
    assertStartsAnotherSeries("a");
  }

  @Test
  void backupsOnTheDatabasesDiskYieldTheirSpaceExceptTheNewest() throws IOException {
    var capacity = new AtomicInteger(4);
    var target =
        new SharedDiskDirectory(
            backups,
            () -> {
              boolean isFull =
                  Objects.requireNonNull(backups.toFile().list()).length >= capacity.get();
              return new DiskSpace(isFull ? 256L << 20 : 1L << 30, 2L << 30);
            });
    var owner = new BackupOwner("b", "0/", Map.of(new ActorId(0, 1), 1L));
    var series = new SnapshotSeries(database("a"), target, 7, () -> owner);
    var names = new ArrayList<String>();
    for (int i = 0; i < 4; i++) {
      names.add(series.add(now.plusSeconds(i), () -> false).name());
      series.prune(names.getLast());
    }
    assertThat(stored()).containsExactlyInAnyOrder(FIRST, names.get(1), names.get(2), names.get(3));

    capacity.set(0);
    assertThatThrownBy(() -> series.add(now.plusSeconds(9), () -> false))
        .hasMessageContaining("too little space");
    assertThat(stored()).containsExactlyInAnyOrder(FIRST, names.get(3));
  }

  @Test
  void cloneKeepsTheOriginalsBackup() throws IOException {
    Files.move(home.resolve("a"), home.resolve("clone"));
    assertStartsAnotherSeries("clone");
  }

  @Test
  void rollbackKeepsTheEarlierBackup() throws IOException {
    restore(new Restore.Identity.NewCluster());
    assertStartsAnotherSeries("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a\n0/\nnot an actor\n" + FIRST})
  void damagedManifestKeepsTheBackup(String text) throws IOException {
    Files.writeString(home.resolve("a/state.db-backups"), text);
    assertStartsAnotherSeries("a");
  }

  @Test
  void manifestWithTrailingWhitespaceKeepsItsContent() throws IOException {
    BackupManifest clean = BackupManifest.read(database("a"));
    Path file = home.resolve("a/state.db-backups");
    Files.writeString(file, Files.readString(file).replace("\n", " \r\n") + "\r\n");

    assertThat(clean.names()).containsExactly(FIRST);
    assertThat(BackupManifest.read(database("a"))).isEqualTo(clean);
  }

  @Test
  void joiningAClusterStartsASeriesThatSurvivesANewCa() throws IOException {
    ClusterIdentity joined = ClusterIdentity.NONE.plus(List.of("first"));
    joined.saveTo(database("a"));
    assertStartsAnotherSeries("a");

    joined.plus(List.of("second")).saveTo(database("a"));
    String newest = backUp("a");
    assertThat(stored()).containsExactlyInAnyOrder(FIRST, newest);
  }

  @Test
  void restoredNodeContinuesItsSeriesAsANewActor() throws IOException {
    restore(new Restore.Identity.Fresh());
    assertThat(start("a").latest()).isEqualTo(now);
    String second = backUp("a");
    assertThat(stored()).containsExactly(second);
  }

  @Test
  void nodeRestoredToOlderDataKeepsTheNewerBackup() throws IOException {
    Path older = Files.copy(backups.resolve(FIRST), home.resolve("older.db"));
    String newer = backUp("a");
    Restore.run(older, database("a"), new Restore.Identity.Fresh(), BackupProgress.NONE);

    String ofOlderData = backUp("a");
    assertThat(stored()).containsExactlyInAnyOrder(newer, ofOlderData);
  }

  @Test
  void deletesNothingUnlessTheNewBackupIsListed() throws IOException {
    SnapshotSeries series = start("a");
    String second = add(series);
    String lost = add(series);
    Files.delete(backups.resolve(lost));

    assertThatThrownBy(() -> series.prune(lost)).hasMessageContaining("does not list");
    assertThat(stored()).containsExactlyInAnyOrder(FIRST, second);
  }

  @Test
  void retentionContinuesWhileTheManifestCannotBeWritten() throws IOException {
    Files.createFile(home.resolve("a/state.db-backups.partial"));
    SnapshotSeries series = start("a");
    for (int i = 0; i < 2; i++) {
      String newest = add(series);
      assertThatThrownBy(() -> series.prune(newest)).isInstanceOf(IOException.class);
      assertThat(stored()).containsExactly(newest);
    }
  }

  @Test
  void rejectsANameThatExists() {
    assertThatThrownBy(() -> start("a").add(now, () -> false))
        .hasMessageContaining("another node has this node's name");
  }

  private void assertStartsAnotherSeries(String node) throws IOException {
    assertThat(start(node).latest()).isNull();
    backUp(node);
    String newest = backUp(node);
    assertThat(stored()).containsExactlyInAnyOrder(FIRST, newest);
    assertThat(start(node).unmanaged(List.of(node))).containsExactly(FIRST);
  }

  private void restore(Restore.Identity identity) throws IOException {
    Restore.run(backups.resolve(FIRST), database("a"), identity, BackupProgress.NONE);
  }

  private String backUp(String node) throws IOException {
    SnapshotSeries series = start(node);
    String name = add(series);
    series.prune(name);
    return name;
  }

  private String add(SnapshotSeries series) throws IOException {
    now = now.plusSeconds(1);
    return series.add(now, () -> false).name();
  }

  private SnapshotSeries start(String node) throws IOException {
    Files.createDirectories(home.resolve(node));
    try (TestNode running = TestNode.start(database(node), Snapshots.newActor())) {
      running.write("REPLACE INTO t VALUES (1, random())");
      BackupOwner owner = BackupOwner.of(node, running.store());
      return new SnapshotSeries(database(node), new SnapshotDirectory(backups), 1, () -> owner);
    }
  }

  private Path database(String node) {
    return home.resolve(node).resolve("state.db");
  }

  private List<String> stored() throws IOException {
    return new SnapshotDirectory(backups).names("", _ -> true);
  }
}
