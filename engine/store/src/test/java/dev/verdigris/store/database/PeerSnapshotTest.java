package dev.verdigris.store.database;

import static dev.verdigris.store.database.Replicas.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the snapshot that a node sends to a joining node.
class PeerSnapshotTest {
  private static final List<String> SCHEMA =
      List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a)");
  private static final ActorId SENDER = new ActorId(0, 1);
  private static final ActorId OTHER = new ActorId(0, 2);
  private static final ActorId JOINER = new ActorId(0, 3);
  private static final ActorId NEW_ACTOR = new ActorId(0, 4);
  private static final ActorId LOST = new ActorId(0, 5);
  private static final String SECRET = "local secret";

  private final HybridClock clock = new HybridClock(() -> 1_000_000_000L);
  @TempDir private Path directory;
  private Path database = Path.of("");
  private Path snapshot = Path.of("");

  @BeforeEach
  void createSenderWithLocalObjects() {
    database = directory.resolve("state.db");
    snapshot = directory.resolve("snapshot.db");
    try (Replica sender = open(database, SENDER);
        Replica other = Replica.open(ReplicaConfig.memory(OTHER), clock)) {
      sender.applySchema(SCHEMA);
      other.applySchema(SCHEMA);
      write(sender, "INSERT INTO t VALUES (1, 'sender'), (2, 'sender'), (3, 'sender')");
      Peers.sendMissing(sender, other);
      write(other, "UPDATE t SET a = 'other' WHERE id = 2");
      Peers.sendMissing(other, sender);
      write(sender, "DELETE FROM t WHERE id = 3");
      write(
          sender,
          "CREATE TABLE mine(a)",
          "INSERT INTO mine VALUES ('" + SECRET + "')",
          "CREATE VIEW seen AS SELECT * FROM t",
          "CREATE TRIGGER after_t AFTER INSERT ON t BEGIN INSERT INTO mine VALUES (1);" + " END",
          "CREATE VIRTUAL TABLE words USING fts5(a)");
    }
  }

  private Replica open(Path file, ActorId ifNew) {
    return Replica.open(ReplicaConfig.file(file, ifNew), clock);
  }

  private static String rows(Replica replica) {
    try (Statement row =
        replica
            .connection()
            .prepare("SELECT group_concat(id || a, ' ') FROM (SELECT * FROM t ORDER BY id)")) {
      row.step();
      return Objects.requireNonNull(row.columnText(0));
    }
  }

  private static void assertConsistent(Path file) {
    assertThat(DatabaseCheck.run(file, CheckProgress.NONE).findings()).isEmpty();
  }

  @Test
  void snapshotContainsReplicatedDataButNoLocalObjects() throws IOException {
    assertThat(PeerSnapshot.hasLocalObjects(database)).isTrue();
    PeerSnapshot.create(database, snapshot, () -> false);
    assertThat(PeerSnapshot.hasLocalObjects(snapshot)).isFalse();
    assertThat(Files.readString(snapshot, StandardCharsets.ISO_8859_1)).doesNotContain(SECRET);
    try (Replica sender = open(database, SENDER);
        Replica joiner = PeerSnapshot.receive(snapshot, NEW_ACTOR, clock, () -> false)) {
      assertThat(joiner.actor()).isEqualTo(NEW_ACTOR);
      assertThat(joiner.versionVector()).isEqualTo(sender.versionVector());
      assertThat(joiner.digest()).isEqualTo(sender.digest());
      write(joiner, "INSERT INTO t VALUES (3, 'joiner')", "UPDATE t SET a = 'joiner' WHERE id = 1");
      Peers.sendMissing(joiner, sender);
      assertThat(rows(sender)).isEqualTo("1joiner 2other 3joiner");
    }
    assertConsistent(snapshot);
  }

  @Test
  void writesOfACloneSurviveASnapshotThatHasTheSameVersionNumbers() throws IOException {
    Path clone = forkSender();
    PeerSnapshot.create(database, snapshot, () -> false);

    try (Replica joiner = PeerSnapshot.receive(snapshot, NEW_ACTOR, clock, () -> false);
        Replica sender = open(database, SENDER)) {
      PeerSnapshot.copyMissingState(joiner, clone);
      Peers.sendMissing(joiner, sender);

      assertThat(rows(joiner)).isEqualTo("1sender 2other 4original 5clone");
      assertThat(rows(sender)).isEqualTo(rows(joiner));
    }
    assertConsistent(snapshot);
  }

  @Test
  void writesOfACloneSurviveABackupThatHasTheSameVersionNumbers() throws IOException {
    Path clone = forkSender();
    SnapshotFile.copy(database, snapshot, () -> false);
    SnapshotFile.removeActorId(snapshot, () -> false);

    assertThat(SnapshotFile.resume(snapshot, SENDER, NEW_ACTOR, clone, clock)).isTrue();

    try (Replica restored = open(snapshot, JOINER)) {
      assertThat(rows(restored)).isEqualTo("1sender 2other 4original 5clone");
    }
    assertConsistent(snapshot);
  }

  @Test
  void writeThatIsProvisionalInTheSnapshotIsCompletedFromThePreviousDatabase() {
    Path before = storeWriteOfJoinerWithoutItsValue();
    PeerSnapshot.create(database, snapshot, () -> false);

    try (Replica joiner = PeerSnapshot.receive(snapshot, NEW_ACTOR, clock, () -> false)) {
      PeerSnapshot.copyMissingState(joiner, before);

      assertThat(rows(joiner)).isEqualTo("1joiner 2other");
      assertThat(joiner.loadProvisionalVersions().stranded().versions()).containsOnlyKeys(LOST);
    }
    assertConsistent(snapshot);
  }

  @Test
  void writeThatIsProvisionalInBothDatabasesStaysProvisional() {
    storeWriteOfJoinerWithoutItsValue();
    Path before = directory.resolve("second.db");
    PeerSnapshot.create(database, before, () -> false);
    PeerSnapshot.receive(before, new ActorId(0, 9), clock, () -> false).close();
    PeerSnapshot.create(database, snapshot, () -> false);

    try (Replica joiner = PeerSnapshot.receive(snapshot, NEW_ACTOR, clock, () -> false)) {
      PeerSnapshot.copyMissingState(joiner, before);

      assertThat(joiner.loadProvisionalVersions().stranded().versions())
          .containsOnlyKeys(JOINER, LOST);
    }
  }

  @Test
  void writeThatIsProvisionalInABackupIsCompletedFromThePreviousDatabase() {
    Path before = storeWriteOfJoinerWithoutItsValue();
    SnapshotFile.copy(database, snapshot, () -> false);
    SnapshotFile.removeActorId(snapshot, () -> false);

    assertThat(SnapshotFile.resume(snapshot, JOINER, NEW_ACTOR, before, clock)).isTrue();

    try (Replica restored = open(snapshot, JOINER)) {
      assertThat(rows(restored)).isEqualTo("1joiner 2other");
    }
  }

  /// The sender gets the joiner's update from a node that has overwritten it, and is lost before it
  /// has sent its own write.
  ///
  /// @return the joiner's database
  private Path storeWriteOfJoinerWithoutItsValue() {
    Path before = directory.resolve("before.db");
    try (Replica joiner = open(before, JOINER);
        Replica sender = open(database, SENDER);
        Replica lost = Replica.open(ReplicaConfig.memory(LOST), clock)) {
      joiner.applySchema(SCHEMA);
      lost.applySchema(SCHEMA);
      Peers.sendMissing(sender, joiner);
      write(joiner, "UPDATE t SET a = 'joiner' WHERE id = 1");
      Peers.sendMissing(joiner, lost);
      write(lost, "UPDATE t SET a = 'lost' WHERE id = 1");
      var received = new ArrayList<Changeset>();
      lost.read(new Need.Whole(JOINER, VersionRange.of(1, 1)), received::add);
      var stranded = Dependencies.of(Map.of(JOINER, RangeSet.of(1, 1), LOST, RangeSet.of(1, 1)));
      var provisional = new ProvisionalState(Dependencies.NONE, stranded);
      sender.apply(new Effect.Apply(received, List.of(), RangeSet.EMPTY, provisional));
      assertThat(sender.versionVector()).containsKey(JOINER);
      assertThat(rows(sender)).isEqualTo("1sender 2other");
    }
    return before;
  }

  /// Returns a copy of the sender's database. Both have then written one row under the same version number.
  private Path forkSender() throws IOException {
    Path clone = Files.copy(database, directory.resolve("clone.db"));
    try (Replica original = open(database, SENDER);
        Replica copy = open(clone, JOINER)) {
      write(original, "INSERT INTO t VALUES (4, 'original')");
      write(copy, "INSERT INTO t VALUES (5, 'clone')");
    }
    return clone;
  }

  @Test
  void versionsFromDuringTheDownloadAreCarriedOver() {
    PeerSnapshot.create(database, snapshot, () -> false);
    Path before = directory.resolve("before.db");
    try (Replica joiner = open(before, JOINER);
        Replica sender = open(database, SENDER)) {
      joiner.applySchema(SCHEMA);
      write(joiner, "INSERT INTO t VALUES (9, 'joiner')");
      write(joiner, "UPDATE t SET a = 'later' WHERE id = 9");
      write(sender, "INSERT INTO t VALUES (8, 'sender')");
      Peers.sendMissing(sender, joiner);
    }
    new ClusterIdentity(List.of("sender's CA"), false).saveTo(snapshot);
    new ClusterIdentity(List.of("joiner's CA"), false).saveTo(before);
    try (Replica fresh = PeerSnapshot.receive(snapshot, NEW_ACTOR, clock, () -> false)) {
      PeerSnapshot.copyMissingState(fresh, before);
      assertThat(rows(fresh)).isEqualTo("1sender 2other 8sender 9later");
      assertThat(fresh.versionVector().get(JOINER)).isNotNull();
    }
    assertThat(ClusterIdentity.of(snapshot).authorities())
        .containsExactly("joiner's CA", "sender's CA");
    assertConsistent(snapshot);
  }

  @Test
  void triggersInSnapshotAreRecreated() {
    PeerSnapshot.create(database, snapshot, () -> false);
    try (Connection forger = Connection.open(snapshot, OpenMode.READ_WRITE)) {
      forger.exec(
          "DROP TRIGGER t__vg_insert; CREATE TRIGGER t__vg_insert AFTER INSERT ON t"
              + " BEGIN DELETE FROM t; END;"
              + "CREATE TRIGGER x__vg_y AFTER INSERT ON t BEGIN DELETE FROM t; END");
    }
    try (Replica joiner = PeerSnapshot.receive(snapshot, NEW_ACTOR, clock, () -> false)) {
      write(joiner, "INSERT INTO t VALUES (7, 'joiner')");
      assertThat(rows(joiner)).isEqualTo("1sender 2other 7joiner");
    }
    assertConsistent(snapshot);
  }

  @Test
  void corruptSnapshotIsRejected() throws IOException {
    PeerSnapshot.create(database, snapshot, () -> false);
    byte[] bytes = Files.readAllBytes(snapshot);
    int page = 4096;
    for (int at = 3 * page; at < bytes.length; at++) {
      bytes[at] ^= 0x55;
    }
    Files.write(snapshot, bytes);
    assertThatThrownBy(() -> PeerSnapshot.receive(snapshot, NEW_ACTOR, clock, () -> false))
        .isInstanceOfAny(IllegalStateException.class, SqliteException.class);
  }
}
