package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.testing.TestStores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeletedKeysTest {
  static final String KV =
      "CREATE TABLE discovery_kv (key TEXT PRIMARY KEY NOT NULL, value BLOB, flags INTEGER NOT NULL"
          + " DEFAULT 0)";

  private static final Duration RETENTION = Duration.ofHours(1);

  @TempDir Path directory;

  private Store open(int actor) {
    var config =
        StoreConfig.of(ReplicaConfig.file(directory.resolve(actor + ".db"), new ActorId(0, actor)));
    Store store = TestStores.open(config, TestStores.systemClock(), List.of(KV));
    store.deletedKeys().startRecording();
    return store;
  }

  @Test
  void peerRecoversAMergedDeletionAfterItsRestart() {
    try (Store origin = open(1)) {
      try (Store peer = open(2)) {
        for (String value : List.of("first", "last")) {
          TestStores.write(origin, "INSERT INTO discovery_kv VALUES ('a', '" + value + "', 7)");
          TestStores.replicate(origin, peer);
          TestStores.write(origin, "DELETE FROM discovery_kv");
          TestStores.replicate(origin, peer);
        }
      }
      try (Store peer = open(2)) {
        DeletedKeys deleted = peer.deletedKeys();
        assertThat(deleted.recover(deleted.list(""))).hasSize(1);
        TestStores.replicate(peer, origin);
      }
      assertThat(TestStores.select(origin, "SELECT * FROM discovery_kv"))
          .containsExactly("[\"a\",\"last\",7]");
    }
  }

  @Test
  void recordingSurvivesSchemaChangesAndClientsCannotReadIt() {
    try (Store store = open(1)) {
      store.applySchema(
          Deadline.NONE, List.of(KV, "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
      TestStores.write(store, "CREATE TABLE notes (a)", "ALTER TABLE notes RENAME TO memos");
      TestStores.write(
          store, "INSERT INTO discovery_kv VALUES ('a', 'secret', 0)", "DELETE FROM discovery_kv");

      assertThat(store.deletedKeys().list("")).hasSize(1);
      assertThatThrownBy(() -> TestStores.select(store, "SELECT * FROM __vg_deleted_keys"))
          .hasMessageContaining("protected");
    }
  }

  @Test
  void pruningAppliesTheSizeLimitAndTheRetention() {
    try (Store store = open(1)) {
      for (int key = 1; key <= 64; key++) {
        TestStores.write(
            store,
            "INSERT INTO discovery_kv VALUES (%d, zeroblob(%d), 0)"
                .formatted(key, DeletedKeys.BYTES_MAX / 64),
            "DELETE FROM discovery_kv");
      }
      DeletedKeys deleted = store.deletedKeys();

      deleted.prune(Instant.now(), RETENTION);
      assertThat(deleted.oldestTimeIfFull()).contains(deleted.list("").getFirst().deletedAt());
      assertThat(deleted.list("")).map(DeletedKeys.Entry::key).hasSize(63).doesNotContain("1");
      deleted.prune(Instant.now().plus(RETENTION).plusSeconds(1), RETENTION);
      assertThat(deleted.list("")).isEmpty();
      assertThat(deleted.oldestTimeIfFull()).isEmpty();
    }
  }

  @Test
  void erasureCoversADeletionThatAPeerAppliesLaterButNoLaterDeletion() {
    try (Store origin = open(1);
        Store peer = open(2)) {
      TestStores.write(
          origin, "INSERT INTO discovery_kv VALUES ('a', 'leaked', 0), ('b', 'other', 0)");
      TestStores.replicate(origin, peer);
      TestStores.write(origin, "DELETE FROM discovery_kv");
      origin.deletedKeys().erase("a", Instant.now().minusSeconds(60)); // This clock is behind.
      assertThat(replicateAndList(origin, peer)).containsExactly("b");

      TestStores.write(origin, "INSERT INTO discovery_kv VALUES ('a', 'new', 0)");
      TestStores.replicate(origin, peer);
      TestStores.write(origin, "DELETE FROM discovery_kv");
      assertThat(replicateAndList(origin, peer)).containsExactlyInAnyOrder("a", "b");
    }
  }

  private static Stream<String> replicateAndList(Store origin, Store peer) {
    TestStores.replicate(origin, peer);
    peer.deletedKeys().applyErasures();
    return peer.deletedKeys().list("").stream().map(DeletedKeys.Entry::key);
  }

  @Test
  void erasureRemovesTheDiscardedWritesOfItsKey() {
    String discarded = "SELECT DISTINCT key FROM verdigris_discarded_writes ORDER BY 1";
    try (Store origin = open(1);
        Store peer = open(2)) {
      TestStores.write(peer, "INSERT INTO discovery_kv VALUES ('a', 'lost', 0), ('b', 'lost', 0)");
      TestStores.write(
          origin, "INSERT INTO discovery_kv VALUES ('a', 'leaked', 0), ('b', 'won', 0)");
      TestStores.replicate(origin, peer);
      assertThat(TestStores.select(peer, discarded)).hasSize(2);

      TestStores.write(origin, "DELETE FROM discovery_kv");
      origin.deletedKeys().erase("a", Instant.now());

      assertThat(replicateAndList(origin, peer)).containsExactly("b");
      assertThat(TestStores.select(peer, discarded)).containsExactly("[\"b\"]");
    }
  }

  @Test
  void erasureRemovesTheRecordsOfOldErasures() {
    try (Store store = open(1)) {
      TestStores.write(
          store, "INSERT INTO discovery_kv (key) VALUES ('a'), ('b')", "DELETE FROM discovery_kv");
      store.deletedKeys().erase("a", Instant.now());
      store.deletedKeys().erase("b", Instant.now().plus(DeletedKeys.RETENTION_MAX).plusSeconds(1));

      assertThat(store.protectedRecords().read("erased_keys")).containsOnlyKeys("b");
    }
  }

  @Test
  void backupsAndSnapshotsForPeersHaveNoDeletedValue() throws IOException {
    Path database = directory.resolve("1.db");
    Path backup = directory.resolve("backup.db");
    Path seed = directory.resolve("seed.db");
    Path snapshot = directory.resolve("snapshot.db");
    try (Store store = open(1)) {
      TestStores.write(store, "INSERT INTO discovery_kv VALUES ('a', 'retired password', 0)");
      TestStores.write(store, "INSERT INTO discovery_kv VALUES ('b', 'present password', 0)");
      TestStores.write(store, "DELETE FROM discovery_kv WHERE key = 'a'");

      SnapshotFile.copy(database, backup, () -> false);
      SnapshotFile.removeActorId(backup, () -> false);
      SnapshotFile.copy(database, seed, () -> false);
      SnapshotFile.resetForNewCluster(seed, () -> false);
      PeerSnapshot.create(database, snapshot, () -> false);
      assertThat(store.deletedKeys().list("")).hasSize(1);
    }

    for (Path copy : List.of(backup, seed, snapshot)) {
      String bytes = Files.readString(copy, StandardCharsets.ISO_8859_1);
      assertThat(Stream.of("retired password", "present password").filter(bytes::contains))
          .as(copy.toString())
          .containsExactly("present password");
    }
  }
}
