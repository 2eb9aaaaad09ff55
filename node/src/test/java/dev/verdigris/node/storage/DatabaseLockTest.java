package dev.verdigris.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseLockTest {
  @TempDir private Path folder;

  @Test
  void noLinkLeadsPastTheLock() throws IOException {
    Path home = Files.createDirectory(folder.resolve("home"));
    Path database = Files.createFile(home.resolve("state.db"));
    Path link = Files.createSymbolicLink(folder.resolve("link.db"), database);
    Path other = Files.createSymbolicLink(folder.resolve("other.db"), database);
    try (DatabaseLock lock = DatabaseLock.take(database)) {
      assertThat(lock.actorEnded()).isFalse();
      assertThatThrownBy(() -> DatabaseLock.takeToReplace(link))
          .hasMessageContaining("another node is running");
    }
    try (DatabaseLock lock = DatabaseLock.take(link)) {
      assertThat(lock.actorEnded()).isFalse();
      assertThatThrownBy(() -> DatabaseLock.take(database))
          .hasMessageContaining("another node is running");
      assertThatThrownBy(() -> DatabaseLock.take(other)).hasMessageContaining("another node is running");
    }
    Path sameHome = Files.createSymbolicLink(folder.resolve("same"), home);
    try (DatabaseLock lock = DatabaseLock.take(sameHome.resolve("state.db"))) {
      assertThat(lock.actorEnded()).as("a linked directory does not make the lock conflict with itself").isFalse();
    }
  }
}
