package dev.verdigris.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the errors for a database that a node cannot use, and the state kept in its lock file.
class StoresTest {
  @TempDir private Path directory;

  private void assertRejected(Path database, String... messageParts) {
    var config = StorageSettings.of(database);
    assertThatThrownBy(
            () -> Stores.open(config, ReaperConfig.OFF, new HybridClock(() -> 1), _ -> {}).close())
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(messageParts);
  }

  @Test
  void rejectsNonDatabaseFileWithoutModifyingIt() throws IOException {
    Path file = directory.resolve("text.db");
    Files.writeString(file, "x".repeat(5_000));
    assertRejected(file, "cannot open the database " + file, "Set db.path to a different file");
    assertThat(Files.readString(file)).isEqualTo("x".repeat(5_000));
  }

  @Test
  void rejectsDirectoryAsDatabase() {
    assertRejected(directory, "unable to open", "needs write access");
  }

  @Test
  void rejectsCorrosionDatabaseAndSuggestsImport() {
    Path file = directory.resolve("state.db");
    try (Connection corrosion = Connection.open(file, OpenMode.READ_WRITE_CREATE)) {
      corrosion.exec("CREATE TABLE crsql_site_id(site_id BLOB, ordinal INTEGER PRIMARY KEY)");
    }
    assertRejected(file, "is a Corrosion database", "verdigris import --in-place --from " + file);
  }

  @Test
  void rejectsDatabaseFromNewerVersion() {
    Path file = directory.resolve("state.db");
    try (Connection newer = Connection.open(file, OpenMode.READ_WRITE_CREATE)) {
      newer.exec(
          "CREATE TABLE __vg_state(key TEXT PRIMARY KEY NOT NULL, value); "
              + "INSERT INTO __vg_state VALUES ('format', 1000)");
    }
    assertRejected(file, "format 1000", "created by a newer version");
  }

  @Test
  void rejectsSecondNodeOnSameDatabase() throws IOException {
    Path file = directory.resolve("new/state.db");
    try (DatabaseLock first = DatabaseLock.acquire(file)) {
      assertThat(first).isNotNull();
      assertThatThrownBy(() -> DatabaseLock.acquire(file).close())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("another node is running on the database " + file);
    }
    DatabaseLock.acquire(file).close();
  }

  @Test
  void reportsHostCrashUntilAStartSucceeds() throws IOException {
    Path file = directory.resolve("state.db");
    Files.writeString(directory.resolve("state.db-lock"), "another boot");
    try (DatabaseLock lock = DatabaseLock.acquire(file)) {
      assertThat(lock.actorEnded()).isTrue(); // simulates a start that fails at this point
    }
    try (DatabaseLock lock = DatabaseLock.acquire(file)) {
      assertThat(lock.actorEnded()).isTrue();
      lock.markRunning();
    }
    try (DatabaseLock lock = DatabaseLock.acquire(file)) {
      assertThat(lock.actorEnded()).isFalse();
    }
  }

  @Test
  void endedActorIsNotResumedOnNextStart() throws IOException {
    Path file = directory.resolve("state.db");
    try (DatabaseLock lock = DatabaseLock.acquire(file)) {
      lock.markRunning();
      lock.endActor(17);
    }
    try (DatabaseLock lock = DatabaseLock.acquire(file)) {
      assertThat(lock.actorEnded()).isTrue();
      assertThat(lock.lastVersionOfEndedActor()).isEqualTo(17);
      lock.markRunning();
    }
    try (DatabaseLock lock = DatabaseLock.acquire(file)) {
      assertThat(lock.actorEnded()).isFalse();
    }
  }

  @Test
  void reportsDirectoryThatCannotBeCreated() throws IOException {
    Path file = Files.createFile(directory.resolve("file")).resolve("state.db");
    assertThatThrownBy(() -> DatabaseLock.acquire(file).close())
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(file.toString(), "is not writable");
  }
}
