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
  @TempDir private Path folder;

  private void assertRefused(Path database, String... parts) {
    var config = StorageSettings.of(database);
    assertThatThrownBy(
            () -> Stores.open(config, ReaperConfig.OFF, new HybridClock(() -> 1), _ -> {}).close())
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(parts);
  }

  @Test
  void aFileThatIsNoDatabaseIsLeftAlone() throws IOException {
    Path file = folder.resolve("text.db");
    Files.writeString(file, "x".repeat(5_000));
    assertRefused(file, "cannot open the database " + file, "Set db.path to a different file");
    assertThat(Files.readString(file)).isEqualTo("x".repeat(5_000));
  }

  @Test
  void aFolderIsNoDatabase() {
    assertRefused(folder, "unable to open", "needs write access");
  }

  @Test
  void aDatabaseOfCorrosionIsToBeImported() {
    Path file = folder.resolve("state.db");
    try (Connection corrosion = Connection.open(file, OpenMode.READ_WRITE_CREATE)) {
      corrosion.exec("CREATE TABLE crsql_site_id(site_id BLOB, ordinal INTEGER PRIMARY KEY)");
    }
    assertRefused(file, "is a Corrosion database", "verdigris import");
  }

  @Test
  void aDatabaseOfALaterVersionIsLeftAlone() {
    Path file = folder.resolve("state.db");
    try (Connection later = Connection.open(file, OpenMode.READ_WRITE_CREATE)) {
      later.exec(
          "CREATE TABLE __vg_state(key TEXT PRIMARY KEY NOT NULL, value); "
              + "INSERT INTO __vg_state VALUES ('format', 1000)");
    }
    assertRefused(file, "format 1000", "created by a newer version");
  }

  @Test
  void twoNodesDoNotShareADatabase() throws IOException {
    Path file = folder.resolve("new/state.db");
    try (DatabaseLock first = DatabaseLock.take(file)) {
      assertThat(first).isNotNull();
      assertThatThrownBy(() -> DatabaseLock.take(file).close())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("another node is running on the database " + file);
    }
    DatabaseLock.take(file).close();
  }

  @Test
  void aHostThatWentDownUnderANodeIsNoticedOnce() throws IOException {
    Path file = folder.resolve("state.db");
    Files.writeString(folder.resolve("state.db-lock"), "another boot");
    try (DatabaseLock lock = DatabaseLock.take(file)) {
      assertThat(lock.actorEnded()).isTrue(); // simulates a start that fails at this point
    }
    try (DatabaseLock lock = DatabaseLock.take(file)) {
      assertThat(lock.actorEnded()).isTrue();
      lock.nodeRuns();
    }
    try (DatabaseLock lock = DatabaseLock.take(file)) {
      assertThat(lock.actorEnded()).isFalse();
    }
  }

  @Test
  void anActorThatWasEndedIsNotTakenUpByTheNextNode() throws IOException {
    Path file = folder.resolve("state.db");
    try (DatabaseLock lock = DatabaseLock.take(file)) {
      lock.nodeRuns();
      lock.endActor(17);
    }
    try (DatabaseLock lock = DatabaseLock.take(file)) {
      assertThat(lock.actorEnded()).isTrue();
      assertThat(lock.lastOfEnded()).isEqualTo(17);
      lock.nodeRuns();
    }
    try (DatabaseLock lock = DatabaseLock.take(file)) {
      assertThat(lock.actorEnded()).isFalse();
    }
  }

  @Test
  void aFolderThatCannotBeMadeIsNamed() throws IOException {
    Path file = Files.createFile(folder.resolve("file")).resolve("state.db");
    assertThatThrownBy(() -> DatabaseLock.take(file).close())
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(file.toString(), "is not writable");
  }
}
