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

class UnpackDirectoryTest {
  @TempDir private Path directory;

  @Test
  void selectsAndCreatesFirstWritableDirectory() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    Path missing = directory.resolve("a/b");
    assertThat(UnpackDirectory.find(List.of(file, missing, directory))).isEqualTo(missing);
    assertThat(missing).isEmptyDirectory();
  }

  @Test
  void errorListsEachProblemAndRemedy() throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    assertThatThrownBy(() -> UnpackDirectory.find(List.of(file, file.resolve("x"))))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file + " cannot be written; " + file.resolve("x"))
        .hasMessageContaining("-Djava.io.tmpdir=");
  }

  @Test
  void skipsNoexecDirectory() throws Exception {
    Path shared = Path.of("/dev/shm"); // mounted noexec on many hosts
    assumeTrue(
        Files.isWritable(shared)
            && Files.readString(Path.of("/proc/mounts"))
                .lines()
                .anyMatch(mount -> mount.contains(" /dev/shm ") && mount.contains("noexec")));
    assertThat(UnpackDirectory.find(List.of(shared, directory))).isEqualTo(directory);
    assertThatThrownBy(() -> UnpackDirectory.find(List.of(shared)))
        .hasMessageContaining("/dev/shm is mounted noexec");
  }
}
