package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.store.Deadline;
import dev.verdigris.store.testing.TestStores;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeletedKeysTest {
  private static final String KV =
      "CREATE TABLE kv (key TEXT PRIMARY KEY NOT NULL, value BLOB, flags INTEGER NOT NULL DEFAULT"
          + " 0)";

  @TempDir Path directory;

  private Store open(int actor) {
    Store store = TestStores.open(directory.resolve(actor + ".db"), actor, List.of(KV));
    store.deletedKeys("kv").startRecording();
    return store;
  }

  @Test
  void peerRecoversAMergedDeletionAfterItsRestart() {
    try (Store origin = open(1)) {
      try (Store peer = open(2)) {
        for (String value : List.of("first", "last")) {
          TestStores.write(origin, "INSERT INTO kv VALUES ('a', '" + value + "', 7)");
          TestStores.replicate(origin, peer);
          TestStores.write(origin, "DELETE FROM kv");
          TestStores.replicate(origin, peer);
        }
      }
      try (Store peer = open(2)) {
        DeletedKeys deleted = peer.deletedKeys("kv");
        assertThat(deleted.recover(deleted.list(""))).hasSize(1);
        TestStores.replicate(peer, origin);
      }
      assertThat(TestStores.select(origin, "SELECT * FROM kv"))
          .containsExactly("[\"a\",\"last\",7]");
    }
  }

  @Test
  void recordingSurvivesSchemaChangesAndClientsCannotReadIt() {
    try (Store store = open(1)) {
      store.applySchema(
          Deadline.NONE, List.of(KV, "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
      TestStores.write(store, "CREATE TABLE notes (a)", "ALTER TABLE notes RENAME TO memos");
      TestStores.write(store, "INSERT INTO kv VALUES ('a', 'secret', 0)", "DELETE FROM kv");

      assertThat(store.deletedKeys("kv").list("")).hasSize(1);
      assertThatThrownBy(() -> TestStores.select(store, "SELECT * FROM __vg_deleted_keys"))
          .hasMessageContaining("protected");
    }
  }

  @Test
  void pruningAppliesTheSizeLimitAndTheRetention() {
    try (Store store = open(1)) {
      for (int key = 1; key <= 8; key++) {
        TestStores.write(
            store,
            "INSERT INTO kv VALUES (%d, zeroblob(%d), 0)".formatted(key, DeletedKeys.BYTES_MAX / 8),
            "DELETE FROM kv");
      }
      DeletedKeys deleted = store.deletedKeys("kv");

      deleted.prune(Instant.now());
      assertThat(deleted.list("")).map(DeletedKeys.Entry::key).hasSize(7).doesNotContain("1");
      deleted.prune(Instant.now().plus(DeletedKeys.RETENTION).plusSeconds(1));
      assertThat(deleted.list("")).isEmpty();
    }
  }
}
