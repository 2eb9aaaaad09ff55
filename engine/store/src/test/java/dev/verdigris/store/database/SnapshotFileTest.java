package dev.verdigris.store.database;

import static dev.verdigris.store.database.Replicas.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.connection.DatabaseFiles;
import dev.verdigris.store.replica.BuiltInObjects;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests copying a node's database and starting or resuming other nodes from the copy.
class SnapshotFileTest {
  private static final List<String> SCHEMA =
      List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)");
  private static final ActorId NODE = new ActorId(0, 1);
  private static final ActorId PEER = new ActorId(0, 2);
  private static final ActorId OTHER = new ActorId(0, 3);
  private static final ActorId ANOTHER = new ActorId(0, 4);

  private final HybridClock clock = new HybridClock(() -> 1_000_000_000L);
  @TempDir private Path directory;
  private Path database = Path.of("");
  private Path snapshot = Path.of("");

  @BeforeEach
  void snapshotNodeThatKeepsWriting() {
    database = directory.resolve("state.db");
    snapshot = directory.resolve("snapshot.db");
    try (Replica node = Replica.open(ReplicaConfig.file(database, NODE), clock);
        Replica peer = Replica.open(ReplicaConfig.memory(PEER), clock)) {
      node.applySchema(SCHEMA);
      peer.applySchema(SCHEMA);
      write(node, "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3)");
      Peers.sendMissing(node, peer);
      write(peer, "UPDATE t SET a = 'peer' WHERE id < 3");
      Peers.sendMissing(peer, node);
      write(node, "DELETE FROM t WHERE id = 3");
      SnapshotFile.copy(database, snapshot, () -> false);
      write(node, "INSERT INTO t VALUES (4, 'later', 4)", "UPDATE t SET b = 'later'");
    }
  }

  private Replica open(Path file, ActorId ifNew) {
    return Replica.open(ReplicaConfig.file(file, ifNew), clock);
  }

  private static String rows(Replica replica) {
    try (Statement row =
        replica
            .connection()
            .prepare("SELECT group_concat(id || a || b, ' ') FROM (SELECT * FROM t ORDER BY id)")) {
      row.step();
      return Objects.requireNonNull(row.columnText(0));
    }
  }

  private static void assertConsistent(Path file) {
    assertThat(DatabaseCheck.run(file, CheckProgress.NONE).findings()).isEmpty();
  }

  @Test
  void nodesStartedFromOneSnapshotAreDistinctActorsAndConverge() throws Exception {
    assertThat(SnapshotFile.actor(snapshot)).isEqualTo(NODE);
    SnapshotFile.removeActorId(snapshot, () -> false);
    assertThat(SnapshotFile.actor(snapshot)).isNull();
    assertConsistent(snapshot);
    assertThatThrownBy(() -> Replica.open(ReplicaConfig.file(snapshot, null), clock))
        .isInstanceOf(IncompatibleDatabaseException.class)
        .hasMessageContaining("verdigris restore");
    Path second = directory.resolve("second.db");
    SnapshotFile.copy(snapshot, second, () -> false);
    try (Replica node = open(database, NODE);
        Replica one = open(snapshot, OTHER);
        Replica two = open(second, ANOTHER)) {
      assertThat(rows(one)).isEqualTo("1peer1 2peer2");
      assertThat(List.of(one.actor(), two.actor())).containsExactly(OTHER, ANOTHER);
      write(one, "INSERT INTO t VALUES (5, 'one', 5)");
      write(two, "INSERT INTO t VALUES (6, 'two', 6)");
      for (Replica from : List.of(one, two, node)) {
        for (Replica to : List.of(one, two, node)) {
          Peers.sendMissing(from, to);
        }
      }
      assertThat(rows(two)).isEqualTo("1peerlater 2peerlater 4laterlater 5one5 6two6");
      assertThat(List.of(one.digest(), two.digest())).containsOnly(node.digest());
    }
    assertConsistent(snapshot);
  }

  @Test
  void actorResumesInSnapshotWithItsLaterWrites() {
    SnapshotFile.removeActorId(snapshot, () -> false);
    assertThat(SnapshotFile.resume(snapshot, NODE, OTHER, database, clock)).isTrue();
    assertConsistent(snapshot);
    try (Replica previous = open(database, NODE);
        Replica node = open(snapshot, OTHER)) {
      assertThat(node.actor()).isEqualTo(NODE);
      assertThat(node.digest()).isEqualTo(previous.digest());
      assertThat(node.versionVector()).isEqualTo(previous.versionVector());
      assertThat(node.loadProvisionalVersions().isEmpty()).isTrue();
      write(node, "INSERT INTO t VALUES (7, 7, 7)");
      assertThat(node.versionVector().getOrDefault(NODE, ActorVersions.EMPTY).head())
          .isEqualTo(new DbVersion(4));
      Peers.sendMissing(node, previous);
      assertThat(rows(previous)).endsWith("777");
    }
  }

  @Test
  void laterWritesOfAResumedActorAwaitWhatMayHaveOverwrittenThem() {
    try (Replica node = open(database, NODE);
        Replica peer = Replica.open(ReplicaConfig.memory(ANOTHER), clock)) {
      peer.applySchema(SCHEMA);
      write(node, "UPDATE t SET a = 'own' WHERE id = 1");
      Peers.sendMissing(node, peer);
      write(peer, "UPDATE t SET a = 'newer' WHERE id = 1");
      Peers.sendMissing(peer, node);
    }
    SnapshotFile.removeActorId(snapshot, () -> false);
    assertThat(SnapshotFile.resume(snapshot, NODE, OTHER, database, clock)).isTrue();
    assertConsistent(snapshot);
    try (Replica node = open(snapshot, OTHER)) {
      assertThat(rows(node)).startsWith("1peerlater ");
      assertThat(node.loadProvisionalVersions().awaited().versions())
          .isEqualTo(Map.of(NODE, RangeSet.of(3, 4), ANOTHER, RangeSet.of(1, 1)));
    }
  }

  /// Lets the node merge a write of another actor that the snapshot lacks.
  private void mergeLaterWriteOfPeer(String statement) {
    try (Replica node = open(database, NODE);
        Replica peer = Replica.open(ReplicaConfig.memory(ANOTHER), clock)) {
      peer.applySchema(SCHEMA);
      Peers.sendMissing(node, peer);
      write(peer, statement);
      Peers.sendMissing(peer, node);
    }
  }

  @Test
  void laterWritesOfAResumedActorDoNotAwaitWritesToOtherRows() {
    mergeLaterWriteOfPeer("INSERT INTO t VALUES (9, 9, 9)");
    SnapshotFile.removeActorId(snapshot, () -> false);

    assertThat(SnapshotFile.resume(snapshot, NODE, OTHER, database, clock)).isTrue();

    try (Replica node = open(snapshot, OTHER)) {
      assertThat(node.loadProvisionalVersions()).isEqualTo(ProvisionalState.NONE);
    }
  }

  @Test
  void laterWritesOfAResumedActorAwaitEverythingIfTheirOverwrittenRowsWerePruned() {
    mergeLaterWriteOfPeer("DELETE FROM t WHERE id = 4");
    try (Replica node = open(database, NODE)) {
      node.pruneLog();
    }
    SnapshotFile.removeActorId(snapshot, () -> false);

    assertThat(SnapshotFile.resume(snapshot, NODE, OTHER, database, clock)).isTrue();

    try (Replica node = open(snapshot, OTHER)) {
      assertThat(node.loadProvisionalVersions().awaited().versions())
          .isEqualTo(Map.of(NODE, RangeSet.of(3, 3), ANOTHER, RangeSet.of(1, 1)));
    }
  }

  @Test
  void ownWriteSurvivesRestoresOfABackupInWhichItIsProvisionalAndOfAnOlderOne() throws IOException {
    mergeLaterWriteOfPeer("UPDATE t SET b = 'newer' WHERE id = 1");
    SnapshotFile.removeActorId(snapshot, () -> false);
    Path older = Files.copy(snapshot, directory.resolve("older.db"));
    Path newer = directory.resolve("newer.db");
    assertThat(SnapshotFile.resume(snapshot, NODE, OTHER, database, clock)).isTrue();
    SnapshotFile.copy(snapshot, newer, () -> false);
    SnapshotFile.removeActorId(newer, () -> false);

    assertThat(SnapshotFile.resume(newer, NODE, new ActorId(0, 5), snapshot, clock)).isTrue();
    assertThat(SnapshotFile.resume(older, NODE, new ActorId(0, 6), newer, clock)).isTrue();

    assertConsistent(older);
    try (Replica node = open(older, OTHER)) {
      assertThat(rows(node)).endsWith("4laterlater");
      assertThat(node.loadProvisionalVersions().listed(NODE)).isEqualTo(RangeSet.of(3, 3));
    }
  }

  @Test
  void writeThatIsWholeInTheBackupDoesNotBecomeProvisionalInARestore() {
    try (Replica node = open(database, NODE)) {
      var lost = new ActorId(9, 9);
      var stranded =
          Dependencies.of(
              Map.of(NODE, RangeSet.of(1, 3), PEER, RangeSet.of(1, 1), lost, RangeSet.of(1, 1)));
      node.apply(
          new Effect.Apply(
              List.of(),
              List.of(),
              RangeSet.EMPTY,
              new ProvisionalState(Dependencies.NONE, stranded)));
    }
    SnapshotFile.removeActorId(snapshot, () -> false);

    assertThat(SnapshotFile.resume(snapshot, NODE, ANOTHER, database, clock)).isTrue();

    try (Replica node = open(snapshot, OTHER)) {
      ProvisionalState provisional = node.loadProvisionalVersions();
      assertThat(provisional.listed(PEER)).isEqualTo(RangeSet.EMPTY);
      assertThat(provisional.listed(NODE))
          .as("copied into the backup")
          .isEqualTo(RangeSet.of(3, 3));
    }
  }

  /// The previous database has adopted a peer's horizon, but has not synced the rows yet.
  @Test
  void resumedActorStaysStaleIfItsPreviousDatabaseCannotJudgeTheRows() {
    Path joining = directory.resolve("joining.db");
    try (Replica node = open(database, NODE);
        Replica joiner = open(joining, OTHER)) {
      write(node, "DELETE FROM t WHERE id = 1");
      Replicas.collectTombstones(node);
      joiner.applySchema(SCHEMA);
      Peers.compareKeys(joiner, node);
    }
    SnapshotFile.removeActorId(snapshot, () -> false);

    assertThat(SnapshotFile.resume(snapshot, OTHER, ANOTHER, joining, clock)).isTrue();

    try (Replica node = open(database, NODE);
        Replica resumed = open(snapshot, ANOTHER)) {
      assertThat(rows(resumed)).isEqualTo("1peer1 2peer2");
      assertThat(resumed.loadGcState().horizon().versionOf(NODE))
          .isLessThan(node.loadGcState().horizon().versionOf(NODE));
    }
  }

  @Test
  void resumedActorDoesNotResurrectRowWhoseTombstoneItHasCollected() {
    try (Replica node = open(database, NODE)) {
      write(node, "DELETE FROM t WHERE id = 1");
      write(node, "INSERT INTO t VALUES (5, 5, 5)");
      Reaper.Rules all = _ -> new Reaper.Rule(Long.MAX_VALUE, null);
      assertThat(node.reap(all) + node.reap(all)).isEqualTo(2);
    }
    SnapshotFile.removeActorId(snapshot, () -> false);
    assertThat(SnapshotFile.resume(snapshot, NODE, OTHER, database, clock)).isTrue();
    assertConsistent(snapshot);
    try (Replica node = open(snapshot, OTHER)) {
      assertThat(rows(node)).isEqualTo("2peerlater 4laterlater 555");
    }
  }

  @Test
  void actorCannotResumeInSnapshotThatHasAGapInItsVersions() {
    SnapshotFile.removeActorId(snapshot, () -> false);
    try (Replica other = open(snapshot, OTHER)) {
      other.apply(List.of(new Changeset.Cleared(PEER, VersionRange.of(3, 3))));
    }
    SnapshotFile.removeActorId(snapshot, () -> false);
    assertThat(SnapshotFile.resume(snapshot, PEER, ANOTHER, null, clock)).isFalse();
  }

  @Test
  void actorUnknownToSnapshotCanResumeInIt() {
    SnapshotFile.removeActorId(snapshot, () -> false);
    assertThat(SnapshotFile.resume(snapshot, ANOTHER, OTHER, null, clock)).isTrue();
    assertThat(SnapshotFile.actor(snapshot)).isEqualTo(ANOTHER);
    assertConsistent(snapshot);
  }

  @Test
  void newClusterKeepsBuiltInViewsReadable() {
    defineBuiltInView();
    SnapshotFile.resetForNewCluster(snapshot, () -> false);
    assertConsistent(snapshot);
    assertThat(countOfBuiltInView()).isZero();
  }

  @Test
  void missingTableOfBuiltInViewIsReportedAndRecreated() {
    defineBuiltInView();
    damageSnapshot("DROP TABLE " + SqlNames.DOWN_NODES);
    assertThat(DatabaseCheck.run(snapshot, CheckProgress.NONE).findings())
        .singleElement()
        .asString()
        .contains("down", "no such table");
    assertThat(countOfBuiltInView()).isZero();
    assertConsistent(snapshot);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DROP TABLE __vg_member",
        "DROP TABLE __vg_gap",
        "INSERT INTO __vg_member VALUES (zeroblob(16), x'7f000001', 1, 1, 0, 0, 'LOST', NULL)",
        "REPLACE INTO __vg_state VALUES ('standing', '1')",
        "REPLACE INTO __vg_state VALUES ('standing', '0 0 0 0' || char(10) || 'x')",
        "REPLACE INTO __vg_state VALUES ('divergence', 'x')"
      })
  void checkReportsStateOnWhichNoNodeCanStart(String damage) {
    damageSnapshot(damage);
    assertThat(DatabaseCheck.run(snapshot, CheckProgress.NONE).findings())
        .singleElement()
        .asString()
        .contains("a node cannot start");
  }

  private void defineBuiltInView() {
    try (Replica node = open(snapshot, NODE)) {
      BuiltInObjects.defineView(node.core(), "down", "SELECT name FROM " + SqlNames.DOWN_NODES);
      BuiltInObjects.replaceRows(node.core(), LocalTable.DOWN_NODES, List.of(List.of("web-1", 1L)));
    }
  }

  private long countOfBuiltInView() {
    try (Replica node = open(snapshot, OTHER)) {
      return node.sql().queryLong("SELECT count(*) FROM down");
    }
  }

  private void damageSnapshot(String statement) {
    DatabaseFiles.rewrite(snapshot, () -> false, (sql, _) -> sql.connection().exec(statement));
  }

  @Test
  void newClusterKeepsRowsButNoPreviousMetadata() {
    Path second = directory.resolve("second.db");
    SnapshotFile.copy(snapshot, second, () -> false);
    assertThat(SnapshotFile.resetForNewCluster(snapshot, () -> false)).isEqualTo(1);
    assertThat(SnapshotFile.resetForNewCluster(second, () -> false)).isEqualTo(1);
    assertThat(SnapshotFile.actor(snapshot)).isNull();
    assertConsistent(snapshot);
    try (Replica first = open(snapshot, ANOTHER);
        Replica empty = Replica.open(ReplicaConfig.memory(PEER), clock)) {
      assertThat(rows(first)).isEqualTo("1peer1 2peer2");
      assertThat(first.clusterId()).isEqualTo(1);
      assertThat(first.versionVector()).hasSize(1).doesNotContainKeys(NODE, PEER, ANOTHER);
      try (Replica other = open(second, OTHER)) {
        assertThat(other.digest()).isEqualTo(first.digest());
        assertThat(other.versionVector()).isEqualTo(first.versionVector());
      }
      write(first, "DELETE FROM t WHERE id = 1");
      empty.applySchema(SCHEMA);
      Peers.sendMissing(first, empty);
      assertThat(rows(empty)).isEqualTo("2peer2");
      assertThat(empty.digest()).isEqualTo(first.digest());
    }
  }
}
