package dev.verdigris.cli.input;

import dev.verdigris.node.files.FileProblem;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The text of a table as spreadsheets save it.
///
/// Besides what [TextFile] reads, it may be UTF-16 without a byte-order mark, or Windows-1252 if it
/// looks like a text of Western Europe; that is a guess, for people to check. Where every line ends
/// as on Windows, all end in a line feed, those within quotes too.
///
/// @param isGuessed whether the text is Windows-1252 only because it is nothing else
record TableText(String text, boolean isGuessed) {
  private static final Charset WINDOWS = Charset.forName("windows-1252");

  /// What such texts do not have, here in ISO 8859-1: characters of UTF-8, words of letters that
  /// are not of ASCII, and bytes without a meaning.
  private static final Pattern NOT_WESTERN =
      Pattern.compile(
          "[\u00c2-\u00df][\u0080-\u00bf]"
              + "|[\u00c0-\u00ff]{3}|[\u0080-\u00ff]{4}"
              + "|[\\x00\u0081\u008d\u008f\u0090\u009d]");

  /// So many bytes tell whether it is UTF-16 without a mark.
  private static final int SAMPLE_BYTES = 4096;

  /// @throws InputException if the file cannot be read, is too large, or is no text
  static TableText read(Path file) {
    return of(bytes(file), file.toString());
  }

  /// @throws InputException if the file cannot be read or is too large
  static byte[] bytes(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(TextFile.BYTES_MAX + 1);
      if (bytes.length > TextFile.BYTES_MAX) {
        throw new InputException(
            file
                + " has more than "
                + TextFile.BYTES_MAX / (1024 * 1024)
                + " MiB; give a smaller file");
      }
      return bytes;
    } catch (IOException failure) {
      throw new InputException(
          file
              + " "
              + (Files.isDirectory(file)
                  ? "is a folder, not a file"
                  : FileProblem.inWords(failure)));
    }
  }

  /// @param name of the file, for messages
  static TableText of(byte[] bytes, String name) {
    String other = otherThanText(bytes);
    if (other != null) {
      throw new InputException(name + " is " + other);
    }
    Charset utf16 = unmarkedUtf16(bytes);
    if (utf16 != null) {
      return new TableText(withLineFeeds(new String(bytes, utf16)), false);
    }
    try {
      return new TableText(withLineFeeds(TextFile.decode(bytes, name)), false);
    } catch (TextFileException noUnicode) {
      if (NOT_WESTERN.matcher(new String(bytes, StandardCharsets.ISO_8859_1)).find()) {
        throw new InputException(String.valueOf(noUnicode.getMessage()));
      }
      return new TableText(withLineFeeds(new String(bytes, WINDOWS)), true);
    }
  }

  /// What people take for a table, and is none yet.
  private static @Nullable String otherThanText(byte[] bytes) {
    String start = new String(bytes, 0, Math.min(bytes.length, 16), StandardCharsets.ISO_8859_1);
    if (start.startsWith("PK\u0003\u0004") || start.startsWith("\u00d0\u00cf\u0011\u00e0")) {
      return "a spreadsheet, or packed; save the table as CSV";
    }
    return start.startsWith("\u001f\u008b") ? "packed with gzip; unpack it" : null;
  }

  /// The letters, digits and separators of ASCII have a zero on the same side of each pair.
  private static @Nullable Charset unmarkedUtf16(byte[] bytes) {
    int length = Math.min(bytes.length, SAMPLE_BYTES);
    var zeros = new int[2];
    for (int i = 0; i < length; i++) {
      zeros[i % 2] += bytes[i] == 0 ? 1 : 0;
    }
    boolean hasMark = length > 1 && (bytes[0] & bytes[1] & 0xff) == 0xfe;
    if (hasMark || length % 2 == 1) {
      return null;
    }
    if (zeros[0] == 0 && zeros[1] > length / 4) {
      return StandardCharsets.UTF_16LE;
    }
    return zeros[1] == 0 && zeros[0] > length / 4 ? StandardCharsets.UTF_16BE : null;
  }

  /// Leaves a text alone whose lines end in different ways: what stands in its values is meant.
  private static String withLineFeeds(String text) {
    String changed = text.replace("\r\n", "\n");
    long lines = changed.chars().filter(c -> c == '\n').count();
    return text.length() - changed.length() == lines ? changed : text;
  }
}
