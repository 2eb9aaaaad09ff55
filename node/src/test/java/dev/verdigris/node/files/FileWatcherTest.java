package dev.verdigris.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatcherTest {
  @TempDir private Path directory;

  private static FileWatcher watch(Path file) {
    var watcher = new FileWatcher(List.of(file));
    assertThat(watcher.pollForChange()).isFalse();
    return watcher;
  }

  private static void assertReportedOnce(FileWatcher watcher) {
    assertThat(watcher.pollForChange()).as("it may still be being written").isFalse();
    assertThat(watcher.pollForChange()).isTrue();
    assertThat(watcher.pollForChange()).isFalse();
  }

  @Test
  void detectsInPlaceWrite() throws IOException {
    Path file = Files.writeString(directory.resolve("a"), "old");
    FileWatcher watcher = watch(file);

    Files.writeString(file, "newer");

    assertReportedOnce(watcher);
  }

  @Test
  void detectsReplacementByRename() throws IOException {
    Path file = Files.writeString(directory.resolve("a"), "old");
    FileWatcher watcher = watch(file);

    Path next = Files.writeString(directory.resolve("a.swp"), "new");
    Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);

    assertReportedOnce(watcher);
  }

  @Test
  void detectsDirectorySwappedThroughSymlink() throws IOException {
    Files.writeString(Files.createDirectory(directory.resolve("1")).resolve("a"), "old");
    Files.writeString(Files.createDirectory(directory.resolve("2")).resolve("a"), "new");
    Files.createSymbolicLink(directory.resolve("data"), Path.of("1"));
    Path file = Files.createSymbolicLink(directory.resolve("a"), Path.of("data/a"));
    FileWatcher watcher = watch(file);

    Files.createSymbolicLink(directory.resolve("next"), Path.of("2"));
    Files.move(
        directory.resolve("next"), directory.resolve("data"), StandardCopyOption.ATOMIC_MOVE);

    assertReportedOnce(watcher);
  }
}
