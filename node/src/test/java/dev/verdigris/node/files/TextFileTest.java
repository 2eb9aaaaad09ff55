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

  @TempDir Path directory;

  private static byte[] encode(String bom, String text, Charset charset) throws IOException {
    var file = new ByteArrayOutputStream();
    file.write((bom + text).getBytes(charset));
    return file.toByteArray();
  }

  @Test
  void decodesEveryEncodingWithAByteOrderMark() throws IOException {
    String bom = "\ufeff";
    assertThat(TextFile.decode(encode("", TEXT, StandardCharsets.UTF_8), "f")).isEqualTo(TEXT);
    for (Charset charset :
        new Charset[] {
          StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE
        }) {
      assertThat(TextFile.decode(encode(bom, TEXT, charset), "f"))
          .as(charset.name())
          .isEqualTo(TEXT);
      assertThat(TextFile.decode(encode(bom, "", charset), "f")).isEmpty();
    }
  }

  @Test
  void rejectsUnsupportedEncodingWithLineNumber() throws IOException {
    byte[] latin = encode("", "a = 1\n\n# Zürich\n", StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextFile.decode(latin, "node.toml"))
        .isInstanceOf(TextFileException.class)
        .hasMessage("node.toml line 3 contains invalid UTF-8; save the file as UTF-8");
    byte[] unmarked = encode("", "a = 1\n", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> TextFile.decode(unmarked, "node.toml"))
        .hasMessageContaining("node.toml line 1 contains a NUL character")
        .hasMessageContaining("save the file as UTF-8");
    byte[] truncated = {(byte) 0xff, (byte) 0xfe, 'a', 0, 'b'};
    assertThatThrownBy(() -> TextFile.decode(truncated, "node.toml"))
        .hasMessageContaining("not valid UTF-16");
  }

  @Test
  void normalizesLegacyLineEndingsAndEofMarker() throws IOException {
    assertThat(TextFile.decode("a\r\nb\r\n\u001a".getBytes(StandardCharsets.UTF_8), "f"))
        .isEqualTo("a\r\nb\r\n");
    assertThat(TextFile.decode("-- a\rb\r".getBytes(StandardCharsets.UTF_8), "f"))
        .isEqualTo("-- a\nb\n");
  }

  @Test
  void reportsPathAndCauseOfUnreadableFile() {
    assertThatThrownBy(() -> TextFile.read(directory))
        .hasMessage(directory + " is a directory, not a file");
    Path missing = directory.resolve("none");
    assertThatThrownBy(() -> TextFile.read(missing)).hasMessage(missing + " does not exist");
    assertThat(Files.exists(missing)).isFalse();
  }

  @Test
  void readUtf8RejectsUtf16() throws IOException {
    Path file = directory.resolve("node.toml");
    Files.writeString(file, "\ufeffa = 1\n", StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> TextFile.readUtf8(file))
        .hasMessage(file + " is encoded as UTF-16; save it as UTF-8");
    Files.writeString(file, "\ufeffa = 1\n");
    assertThat(TextFile.readUtf8(file)).isEqualTo("a = 1\n");
  }
}
