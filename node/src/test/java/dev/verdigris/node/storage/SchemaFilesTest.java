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
  @TempDir Path folder;

  @Test
  void foldersGiveTheirSqlFilesInOrderAndFilesAreTakenWhateverTheirName() throws IOException {
    Files.writeString(folder.resolve("b.sql"), "B");
    Files.writeString(folder.resolve("a.sql"), "A");
    Files.writeString(folder.resolve("notes.txt"), "no");
    Path other = Files.writeString(folder.resolve("schema.ddl"), "D");
    assertThat(SchemaFiles.read(List.of(other, folder)).texts())
        .containsExactly(
            new SchemaText(other.toString(), "D"),
            new SchemaText(folder.resolve("a.sql").toString(), "A"),
            new SchemaText(folder.resolve("b.sql").toString(), "B"));
  }

  @Test
  void aFileThatCannotBeReadIsNamedAndKeepsNoOtherOut() throws IOException {
    Path latin = Files.write(folder.resolve("a.sql"), new byte[] {'\n', '-', '-', (byte) 0xfc});
    Path gone = Files.createSymbolicLink(folder.resolve("b.sql"), folder.resolve("none"));
    Files.createSymbolicLink(folder.resolve(".#c.sql"), folder.resolve("an.editor's.lock"));
    Path good = Files.writeString(folder.resolve("c.sql"), "C");
    SchemaFiles files = SchemaFiles.read(List.of(folder));
    assertThat(files.texts()).containsExactly(new SchemaText(good.toString(), "C"));
    assertThat(files.unreadable())
        .containsExactly(
            latin + " line 2 contains invalid UTF-8; save the file as UTF-8",
            gone + " does not exist");
  }

  @Test
  void filesOfOtherSystemsAreRead() throws IOException {
    Files.write(folder.resolve("A.SQL"), "\ufeffCREATE\r\n".getBytes(StandardCharsets.UTF_16LE));
    assertThat(SchemaFiles.read(List.of(folder)).texts())
        .containsExactly(new SchemaText(folder.resolve("A.SQL").toString(), "CREATE\r\n"));
  }

  @Test
  void aMissingPathIsNamed() {
    SchemaFiles files = SchemaFiles.read(List.of(folder.resolve("none")));
    assertThat(files.texts()).isEmpty();
    assertThat(files.unreadable()).singleElement().asString().contains("none");
  }
}
