package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {
  @TempDir private Path directory;

  private static boolean write(Path file, String content) throws IOException {
    var target = new Target(new Template(Path.of("t.rhai"), file, List.of()));
    if (target.begin(Content.of(content))) {
      target.write(Content.of(content));
    }
    return target.takeWritten();
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void createsFileWithParentDirectoriesAndDefaultMode() throws IOException {
    Path file = directory.resolve("a/b/new.conf");

    assertThat(write(file, "text")).isTrue();

    Path other = Files.createFile(directory.resolve("other"));
    assertThat(file).hasContent("text");
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(Files.getPosixFilePermissions(other));
  }

  @Test
  void unchangedContentDoesNotTouchFile() throws IOException {
    Path file = Files.writeString(directory.resolve("x.conf"), "same");
    Object identity = Files.readAttributes(file, BasicFileAttributes.class).fileKey();

    assertThat(write(file, "same")).isFalse();

    assertThat(Files.readAttributes(file, BasicFileAttributes.class).fileKey()).isEqualTo(identity);
    assertThat(names()).containsExactly("x.conf");
  }

  @Test
  void replacementKeepsModeAndSavesPreviousContent() throws IOException {
    Path file = Files.writeString(directory.resolve("x.conf"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r----x"));
    Object identity = Files.readAttributes(file, BasicFileAttributes.class).fileKey();

    assertThat(write(file, "new")).isTrue();

    assertThat(file).hasContent("new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-r----x");
    assertThat(Files.readAttributes(file, BasicFileAttributes.class).fileKey())
        .as("readers with the file open keep the old content")
        .isNotEqualTo(identity);
    assertThat(names()).containsExactly(".x.conf.previous", "x.conf");
    assertThat(directory.resolve(".x.conf.previous")).hasContent("old");
  }

  @Test
  void deletedFileReturnsWithItsMode() throws IOException {
    Path file = Files.writeString(directory.resolve("x.conf"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    write(file, "secret");
    Files.delete(file);

    write(file, "secret");

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void writesThroughSymlinkAndPreservesIt() throws IOException {
    Path file = Files.writeString(directory.resolve("x.conf"), "old");
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("x.conf"));

    write(link, "new");

    assertThat(link).isSymbolicLink().hasContent("new");
    assertThat(file).isRegularFile().hasContent("new");
  }

  @Test
  void failedWriteLeavesNoTemporaryFile() throws IOException {
    Path file = directory.resolve("x");
    Files.createDirectories(file);

    assertThatThrownBy(() -> write(file, "new")).isInstanceOf(IOException.class);
    assertThat(names()).containsExactly("x");
  }
}
