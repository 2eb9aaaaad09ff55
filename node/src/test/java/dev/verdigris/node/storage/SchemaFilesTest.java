package dev.verdigris.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.schema.SchemaText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaFilesTest {
  @TempDir Path directory;

  @Test
  void readsDirectoriesInNameOrderAndExplicitFilesWithAnyExtension() throws IOException {
    Files.writeString(directory.resolve("b.sql"), "B");
    Files.writeString(directory.resolve("a.sql"), "A");
    Files.writeString(directory.resolve("notes.txt"), "no");
    Path other = Files.writeString(directory.resolve("schema.ddl"), "D");
    assertThat(SchemaFiles.read(List.of(other, directory)).texts())
        .containsExactly(
            new SchemaText(other.toString(), "D"),
            new SchemaText(directory.resolve("a.sql").toString(), "A"),
            new SchemaText(directory.resolve("b.sql").toString(), "B"));
  }

  @Test
  void reportsUnreadableFilesAndReadsTheRest() throws IOException {
    Path latin = Files.write(directory.resolve("a.sql"), new byte[] {'\n', '-', '-', (byte) 0xfc});
    Path dangling = Files.createSymbolicLink(directory.resolve("b.sql"), directory.resolve("none"));
    Files.createSymbolicLink(directory.resolve(".#c.sql"), directory.resolve("an.editor's.lock"));
    Path good = Files.writeString(directory.resolve("c.sql"), "C");
    SchemaFiles files = SchemaFiles.read(List.of(directory));
    assertThat(files.texts()).containsExactly(new SchemaText(good.toString(), "C"));
    assertThat(files.unreadable())
        .containsExactly(
            latin + " line 2 contains invalid UTF-8; save the file as UTF-8",
            dangling + " does not exist");
  }

  @Test
  void readsUtf16FileWithUppercaseExtension() throws IOException {
    Files.write(directory.resolve("A.SQL"), "\ufeffCREATE\r\n".getBytes(StandardCharsets.UTF_16LE));
    assertThat(SchemaFiles.read(List.of(directory)).texts())
        .containsExactly(new SchemaText(directory.resolve("A.SQL").toString(), "CREATE\r\n"));
  }

  @Test
  void reportsMissingPath() {
    SchemaFiles files = SchemaFiles.read(List.of(directory.resolve("none")));
    assertThat(files.texts()).isEmpty();
    assertThat(files.unreadable()).singleElement().asString().contains("none");
  }
}
