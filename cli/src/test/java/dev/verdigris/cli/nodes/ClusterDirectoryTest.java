package dev.verdigris.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterDirectoryTest {
  @Test
  void persistentDirectoryIsPrivateAndServesOneClusterAtATime(@TempDir Path parent)
      throws IOException {
    Path path = parent.resolve("state");
    ClusterDirectory first = ClusterDirectory.persistent(path);
    Files.writeString(first.subdirectory("a").resolve("data"), "kept");

    assertThat(Files.getPosixFilePermissions(path))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    assertThatIOException()
        .isThrownBy(() -> ClusterDirectory.persistent(path))
        .withMessageContaining("another cluster is running in " + path);

    first.release();
    ClusterDirectory second = ClusterDirectory.persistent(path);
    assertThat(second.subdirectory("a").resolve("data")).hasContent("kept");
    second.release();
  }
}
