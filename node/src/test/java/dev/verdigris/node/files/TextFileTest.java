package dev.verdigris.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
  /// Longer than one decoding chunk, so that multi-byte characters span a chunk boundary.
  private static final String TEXT = "# Zürich, 東京 😀\nkey = 1\n".repeat(2_000);

  @TempDir Path folder;

  private static byte[] saved(String mark, String text, Charset charset) throws IOException {
    var file = new ByteArrayOutputStream();
    file.write((mark + text).getBytes(charset));
    return file.toByteArray();
  }

  @Test
  void whateverEncodingTheMarkNamesTheTextIsTheSame() throws IOException {
    String mark = "\ufeff";
    assertThat(TextFile.decode(saved("", TEXT, StandardCharsets.UTF_8), "f")).isEqualTo(TEXT);
    for (Charset marked :
        new Charset[] {
          StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE
        }) {
      assertThat(TextFile.decode(saved(mark, TEXT, marked), "f")).as(marked.name()).isEqualTo(TEXT);
      assertThat(TextFile.decode(saved(mark, "", marked), "f")).isEmpty();
    }
  }

  @Test
  void whatIsNeitherUtf8NorMarkedIsRefusedWithItsLine() throws IOException {
    byte[] latin = saved("", "a = 1\n\n# Zürich\n", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextFile.decode(latin, "node.toml"))
        .isInstanceOf(TextFileException.class)
        .hasMessage(
            "node.toml line 3 contains invalid UTF-8; save the file as UTF-8");
    byte[] unmarked = saved("", "a = 1\n", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> TextFile.decode(unmarked, "node.toml"))
        .hasMessageContaining("node.toml line 1 contains a NUL character")
        .hasMessageContaining("save the file as UTF-8");
    byte[] half = {(byte) 0xff, (byte) 0xfe, 'a', 0, 'b'};
    assertThatThrownBy(() -> TextFile.decode(half, "node.toml"))
        .hasMessageContaining("not valid UTF-16");
  }

  @Test
  void oldEndsOfLinesAndFilesAreNoPartOfTheText() throws IOException {
    assertThat(TextFile.decode("a\r\nb\r\n\u001a".getBytes(StandardCharsets.UTF_8), "f"))
        .isEqualTo("a\r\nb\r\n");
    assertThat(TextFile.decode("-- a\rb\r".getBytes(StandardCharsets.UTF_8), "f"))
        .isEqualTo("-- a\nb\n");
  }

  @Test
  void whatCannotBeReadIsNamedInWords() {
    assertThatThrownBy(() -> TextFile.read(folder)).hasMessage(folder + " is a directory, not a file");
    Path none = folder.resolve("none");
    assertThatThrownBy(() -> TextFile.read(none)).hasMessage(none + " does not exist");
    assertThat(Files.exists(none)).isFalse();
  }

  @Test
  void whatMustBeUtf8IsRefusedInUtf16WithWhatToDo() throws IOException {
    Path file = folder.resolve("node.toml");
    Files.writeString(file, "\ufeffa = 1\n", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> TextFile.readUtf8(file))
        .hasMessage(file + " is encoded as UTF-16; save it as UTF-8");
    Files.writeString(file, "\ufeffa = 1\n");
    assertThat(TextFile.readUtf8(file)).isEqualTo("a = 1\n");
  }
}
