package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.MalformedMessageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Compares the encoding of each message with a golden file. Any difference is a change of the wire
/// format.
///
/// Each file has a one-line description followed by the bytes in hexadecimal. `-Dgolden=write`
/// rewrites the bytes and keeps the descriptions; review the resulting diff.
class GoldenTest {
  private static final Path DIRECTORY = Path.of("src/test/resources/wire");
  private static final int BYTES_PER_LINE = 32;

  private record Case(String name, byte[] bytes) {
    Path file() {
      return DIRECTORY.resolve(name + ".hex");
    }

    /// Returns the expected file content: the existing description line, or the name for a new
    /// file, followed by the current encoding.
    String text() throws IOException {
      String description =
          Files.exists(file()) ? Files.readAllLines(file()).getFirst() : "# " + name;
      var text = new StringBuilder(description).append('\n');
      for (int at = 0; at < bytes.length; at += BYTES_PER_LINE) {
        int end = Math.min(at + BYTES_PER_LINE, bytes.length);
        text.append(HexFormat.of().formatHex(bytes, at, end)).append('\n');
      }
      return text.toString();
    }
  }

  @BeforeAll
  static void rewriteIfRequested() throws IOException {
    if ("write".equals(System.getProperty("golden"))) {
      for (Case golden : cases()) {
        Files.createDirectories(golden.file().getParent());
        Files.writeString(golden.file(), golden.text());
      }
    }
  }

  @Test
  void encodingsMatchGoldenFiles() throws IOException {
    for (Case golden : cases()) {
      assertThat(golden.file()).hasContent(golden.text()).content().startsWith("# ");
    }
  }

  @Test
  void goldenFilesDecodeToTheirMessages() throws IOException, MalformedMessageException {
    for (var entry : GoldenMessages.messages().entrySet()) {
      assertThat(MessageCodec.decode(readGoldenBytes(entry.getKey())))
          .as(entry.getKey())
          .isEqualTo(new Decoded.Known<>(entry.getValue(), 0));
    }
    for (var entry : GoldenMessages.syncMessages().entrySet()) {
      assertThat(SyncCodec.decode(readGoldenBytes(entry.getKey())))
          .as(entry.getKey())
          .isEqualTo(new Decoded.Known<>(entry.getValue(), 0));
    }
    for (var entry : GoldenMessages.storedChanges().entrySet()) {
      assertThat(ChangesetCodec.decode(readGoldenBytes(entry.getKey())))
          .as(entry.getKey())
          .isEqualTo(entry.getValue());
    }
  }

  @Test
  void everyFileBelongsToAMessage() throws IOException {
    var expected = new TreeSet<String>();
    cases().forEach(golden -> expected.add(golden.name() + ".hex"));
    try (var files = Files.walk(DIRECTORY)) {
      assertThat(
              files
                  .filter(Files::isRegularFile)
                  .map(file -> DIRECTORY.relativize(file).toString().replace('\\', '/')))
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  private static List<Case> cases() {
    var cases = new ArrayList<Case>();
    GoldenMessages.messages()
        .forEach((name, message) -> cases.add(new Case(name, MessageCodec.encode(message))));
    GoldenMessages.syncMessages()
        .forEach((name, message) -> cases.add(new Case(name, SyncCodec.encode(message))));
    GoldenMessages.storedChanges()
        .forEach((name, changes) -> cases.add(new Case(name, ChangesetCodec.encode(changes))));
    return cases;
  }

  private static byte[] readGoldenBytes(String name) throws IOException {
    var hex = new StringBuilder();
    for (String line : Files.readAllLines(DIRECTORY.resolve(name + ".hex"))) {
      hex.append(line.startsWith("#") ? "" : line);
    }
    return HexFormat.of().parseHex(hex);
  }
}
