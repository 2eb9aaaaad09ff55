package dev.verdigris.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseLockTest {
  @TempDir private Path directory;

  @Test
  void actorThatIsEndedWhileItsNodeRunsStaysEndedAfterACleanStop() throws IOException {
    Path database = directory.resolve("state.db");
    try (DatabaseLock running = DatabaseLock.acquire(database)) {
      running.markRunning();
      DatabaseLock.endActor(database, 0);
    }

    try (DatabaseLock next = DatabaseLock.acquire(database)) {
      assertThat(next.actorEnded()).isTrue();
      assertThat(next.lastVersionOfEndedActor()).isZero();
    }
  }

  @Test
  void symbolicLinksDoNotBypassTheLock() throws IOException {
    Path home = Files.createDirectory(directory.resolve("home"));
    Path database = Files.createFile(home.resolve("state.db"));
    Path link = Files.createSymbolicLink(directory.resolve("link.db"), database);
    Path other = Files.createSymbolicLink(directory.resolve("other.db"), database);
    try (DatabaseLock lock = DatabaseLock.acquire(database)) {
      assertThat(lock.actorEnded()).isFalse();
      assertThatThrownBy(() -> DatabaseLock.acquireForReplacement(link))
          .hasMessageContaining("another node is running");
    }
    try (DatabaseLock lock = DatabaseLock.acquire(link)) {
      assertThat(lock.actorEnded()).isFalse();
      assertThatThrownBy(() -> DatabaseLock.acquire(database))
          .hasMessageContaining("another node is running");
      assertThatThrownBy(() -> DatabaseLock.acquire(other))
          .hasMessageContaining("another node is running");
    }
    Path sameHome = Files.createSymbolicLink(directory.resolve("same"), home);
    try (DatabaseLock lock = DatabaseLock.acquire(sameHome.resolve("state.db"))) {
      assertThat(lock.actorEnded())
          .as("a linked directory does not make the lock conflict with itself")
          .isFalse();
    }
  }
}
