package dev.verdigris.store.database;

import static dev.verdigris.store.database.Replicas.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a node that has lost commits, for example in a power failure, which peers have already
/// received.
class NewActorTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a, b)",
          "CREATE TABLE n(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL)");
  private static final ActorId PREVIOUS_ACTOR = new ActorId(0, 1);
  private static final ActorId NEW_ACTOR = new ActorId(0, 3);

  private final HybridClock clock = new HybridClock(() -> 1_000_000_000L);
  @TempDir private Path directory;

  private static long count(Replica replica) {
    try (Statement row = replica.connection().prepare("SELECT count(*) FROM t")) {
      row.step();
      return row.columnLong(0);
    }
  }

  @Test
  void newActorRecoversLostCommitsAndKeepsNewOnes() throws IOException {
    Path file = directory.resolve("state.db");
    Path stored = directory.resolve("stored.db");
    try (Replica peer = Replica.open(ReplicaConfig.memory(new ActorId(0, 2)), clock)) {
      peer.applySchema(SCHEMA);
      try (Replica node = Replica.open(ReplicaConfig.file(file, PREVIOUS_ACTOR), clock)) {
        node.applySchema(SCHEMA);
        write(
            node,
            "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3)",
            "INSERT INTO n VALUES ('Key')");
        Peers.sendMissing(node, peer);
        write(peer, "UPDATE t SET a = 'peer' WHERE id < 3");
        Peers.sendMissing(peer, node);
        write(node, "UPDATE t SET b = 'node' WHERE id > 1", "DELETE FROM t WHERE id = 3");
      }
      Files.copy(file, stored); // The state that survives the power failure.
      try (Replica node = Replica.open(ReplicaConfig.file(file, null), clock)) {
        write(node, "INSERT INTO t VALUES (4, 'lost here', 4)");
        Peers.sendMissing(node, peer);
      }
      Replica.assignNewActor(stored, NEW_ACTOR, Long.MAX_VALUE);
      assertThat(DatabaseCheck.run(stored, CheckProgress.NONE).findings()).isEmpty();
      try (Replica node = Replica.open(ReplicaConfig.file(stored, null), clock)) {
        assertThat(node.actor()).isEqualTo(NEW_ACTOR);
        write(node, "INSERT INTO t VALUES (5, 'new', 5)", "UPDATE t SET b = 0");
        Peers.sendMissing(node, peer);
        Peers.sendMissing(peer, node);
        assertThat(node.digest()).isEqualTo(peer.digest());
        assertThat(count(node)).isEqualTo(4);
        assertThat(node.versionVector()).isEqualTo(peer.versionVector());
        assertThat(node.versionVector().get(PREVIOUS_ACTOR))
            .isNotNull()
            .satisfies(versions -> assertThat(versions.head()).isEqualTo(new DbVersion(3)));
      }
      assertThat(DatabaseCheck.run(stored, CheckProgress.NONE).findings()).isEmpty();
    }
  }

  @Test
  void writesOnOldCopyReachPeersUnderNewActor() throws IOException {
    Path file = directory.resolve("state.db");
    Path copy = directory.resolve("copy.db");
    try (Replica peer = Replica.open(ReplicaConfig.memory(new ActorId(0, 2)), clock)) {
      peer.applySchema(SCHEMA);
      try (Replica node = Replica.open(ReplicaConfig.file(file, PREVIOUS_ACTOR), clock)) {
        node.applySchema(SCHEMA);
        write(node, "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3)");
        write(node, "UPDATE t SET a = 'old' WHERE id = 2");
      }
      Files.copy(file, copy);
      try (Replica node = Replica.open(ReplicaConfig.file(file, null), clock)) {
        write(node, "INSERT INTO t VALUES (4, 'after the copy', 4)");
        write(node, "UPDATE t SET b = 'after the copy' WHERE id = 1");
        write(node, "DELETE FROM t WHERE id = 2");
        Peers.sendMissing(node, peer);
      }
      try (Replica node = Replica.open(ReplicaConfig.file(copy, null), clock)) {
        write(node, "INSERT INTO t VALUES (5, 'on the copy', 5)");
        write(node, "UPDATE t SET a = 'on the copy' WHERE id IN (1, 3)");
        Peers.sendMissing(node, peer);
        assertThat(count(peer)).as("the peer ignores the reused version numbers").isEqualTo(3);
      }
      Replica.assignNewActor(copy, NEW_ACTOR, 2);
      assertThat(DatabaseCheck.run(copy, CheckProgress.NONE).findings()).isEmpty();
      try (Replica node = Replica.open(ReplicaConfig.file(copy, null), clock)) {
        write(node, "UPDATE t SET b = 'new' WHERE id = 5");
        Peers.sendMissing(node, peer);
        Peers.sendMissing(peer, node);
        assertThat(count(peer)).isEqualTo(4);
        assertThat(node.digest()).isEqualTo(peer.digest());
        assertThat(node.versionVector()).isEqualTo(peer.versionVector());
        assertThat(node.versionVector().get(NEW_ACTOR))
            .isNotNull()
            .satisfies(versions -> assertThat(versions.head()).isEqualTo(new DbVersion(5)));
      }
      assertThat(DatabaseCheck.run(copy, CheckProgress.NONE).findings()).isEmpty();
    }
  }
}
