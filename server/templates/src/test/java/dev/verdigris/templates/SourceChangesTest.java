package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceChangesTest {
  @TempDir private Path folder;

  private static SourceChanges read(Path file) {
    var changes = new SourceChanges(file);
    changes.isRead();
    assertThat(changes.haveCome()).isFalse();
    return changes;
  }

  private static void assertToldOnce(SourceChanges changes) {
    assertThat(changes.haveCome()).as("it may still be being written").isFalse();
    assertThat(changes.haveCome()).isTrue();
    assertThat(changes.haveCome()).isFalse();
  }

  @Test
  void aFileThatIsWrittenInPlaceIsSeen() throws IOException {
    Path file = Files.writeString(folder.resolve("a"), "old");
    SourceChanges changes = read(file);

    Files.writeString(file, "newer");

    assertToldOnce(changes);
  }

  @Test
  void aFileThatAnEditorPutsInItsPlaceIsSeen() throws IOException {
    Path file = Files.writeString(folder.resolve("a"), "old");
    SourceChanges changes = read(file);

    Path next = Files.writeString(folder.resolve("a.swp"), "new");
    Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);

    assertToldOnce(changes);
  }

  @Test
  void aFolderThatIsSwappedBehindALinkIsSeen() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("1")).resolve("a"), "old");
    Files.writeString(Files.createDirectory(folder.resolve("2")).resolve("a"), "new");
    Files.createSymbolicLink(folder.resolve("data"), Path.of("1"));
    Path file = Files.createSymbolicLink(folder.resolve("a"), Path.of("data/a"));
    SourceChanges changes = read(file);

    Files.createSymbolicLink(folder.resolve("next"), Path.of("2"));
    Files.move(folder.resolve("next"), folder.resolve("data"), StandardCopyOption.ATOMIC_MOVE);

    assertToldOnce(changes);
  }
}
