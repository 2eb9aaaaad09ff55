package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackFolderTest {
  @TempDir private Path folder;

  @Test
  void theFirstFolderThatCanBeWrittenIsTakenAndMadeIfItIsMissing() throws Exception {
    Path file = Files.createFile(folder.resolve("file"));
    Path missing = folder.resolve("a/b");
    assertThat(UnpackFolder.find(List.of(file, missing, folder))).isEqualTo(missing);
    assertThat(missing).isEmptyDirectory();
  }

  @Test
  void ifNoneWillDoEachIsNamedWithItsTroubleAndTheWayOut() throws Exception {
    Path file = Files.createFile(folder.resolve("file"));
    assertThatThrownBy(() -> UnpackFolder.find(List.of(file, file.resolve("x"))))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file + " cannot be written; " + file.resolve("x"))
        .hasMessageContaining("-Djava.io.tmpdir=");
  }

  @Test
  void aFolderInWhichNothingMayRunIsLeftAlone() throws Exception {
    Path shared = Path.of("/dev/shm"); // so mounted on many hosts
    assumeTrue(
        Files.isWritable(shared)
            && Files.readString(Path.of("/proc/mounts"))
                .lines()
                .anyMatch(mount -> mount.contains(" /dev/shm ") && mount.contains("noexec")));
    assertThat(UnpackFolder.find(List.of(shared, folder))).isEqualTo(folder);
    assertThatThrownBy(() -> UnpackFolder.find(List.of(shared)))
        .hasMessageContaining("/dev/shm is mounted noexec");
  }
}
