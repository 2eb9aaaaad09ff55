package dev.verdigris.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.io.AtomicFiles.Access;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AtomicFilesTest {
  private static final byte[] OLD = {1, 2, 3};
  private static final byte[] NEW = {4};
  private static final Access PRIVATE = Access.atMost("rw-------");

  private final Path directory;
  private final Path target;

  AtomicFilesTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    target = directory.resolve("target");
    AtomicFiles.create(target, OLD, Access.atMost("rw-r--r--"));
  }

  @Test
  void openReaderKeepsOldContentAfterReplacement() throws IOException {
    try (var reader = Files.newInputStream(target)) {
      AtomicFiles.replace(target, NEW, PRIVATE);
      assertThat(reader.readAllBytes()).isEqualTo(OLD);
    }
    assertOnlyTargetExistsWith(NEW);
    assertThat(modeOf(target)).isEqualTo("rw-------");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw-rw-rw-", "r--------"})
  void exactModeAppliesWhateverTheUmask(String mode) throws IOException {
    AtomicFiles.replace(target, NEW, Access.exactly(mode));
    assertThat(modeOf(target)).isEqualTo(mode);
  }

  @Test
  void failedAdjustmentExposesAndChangesNothing() {
    var failing =
        Access.setBy(file -> {
          throw new IOException("failed with mode " + modeOf(file));
        });
    assertThatThrownBy(() -> AtomicFiles.replace(target, NEW, failing))
        .hasMessage("failed with mode rw-------");
    assertOnlyTargetExistsWith(OLD);
  }

  @Test
  void replacementRemovesTemporaryFileOfKilledProcess() throws IOException {
    Path temporary = Files.write(directory.resolve(".new"), OLD);
    AtomicFiles.replace(target, temporary, NEW, PRIVATE);
    assertOnlyTargetExistsWith(NEW);
  }

  @Test
  void creationRejectsExistingFile() {
    assertThatThrownBy(() -> AtomicFiles.create(target, NEW, PRIVATE))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertOnlyTargetExistsWith(OLD);
  }

  private void assertOnlyTargetExistsWith(byte[] content) {
    assertThat(directory.toFile().list()).containsExactly("target");
    assertThat(target).hasBinaryContent(content);
  }

  private static String modeOf(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
