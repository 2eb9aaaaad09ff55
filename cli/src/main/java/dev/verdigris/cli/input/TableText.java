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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The decoded text of a file that may have been saved by a spreadsheet.
///
/// In addition to the encodings that [TextFile] reads, it accepts UTF-16 without a byte order mark,
/// and Windows-1252 if the content looks like Western European text. The latter is a guess that the
/// user should verify. If all line endings are CRLF, they are converted to LF, including those
/// within quotes.
///
/// @param isGuessed whether Windows-1252 was assumed because no other encoding fits
public record TableText(String text, boolean isGuessed) {
  private static final Charset WINDOWS = Charset.forName("windows-1252");

  /// Matches patterns that do not occur in Western European text when it is decoded as ISO 8859-1:
  /// UTF-8 sequences, runs of non-ASCII letters, and unassigned bytes.
  private static final Pattern NOT_WESTERN =
      Pattern.compile(
          "[\u00c2-\u00df][\u0080-\u00bf]"
              + "|[\u00c0-\u00ff]{3}|[\u0080-\u00ff]{4}"
              + "|[\\x00\u0081\u008d\u008f\u0090\u009d]");

  /// The number of bytes examined to detect UTF-16 without a byte order mark.
  private static final int SAMPLE_BYTES = 4096;

  /// @throws InputException if the file cannot be read, is too large or is not text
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
                + " MiB; use a smaller file");
      }
      return bytes;
    } catch (IOException failure) {
      throw new InputException(
          file
              + " "
              + (Files.isDirectory(file)
                  ? "is a directory, not a file"
                  : FileProblem.describe(failure)));
    }
  }

  /// @param name the file name, for error messages
  static TableText of(byte[] bytes, String name) {
    String binaryFormat = describeBinaryFormat(bytes);
    if (binaryFormat != null) {
      throw new InputException(name + " is " + binaryFormat);
    }
    Charset utf16 = unmarkedUtf16(bytes);
    if (utf16 != null) {
      return new TableText(withLineFeeds(new String(bytes, utf16)), false);
    }
    try {
      return new TableText(withLineFeeds(TextFile.decode(bytes, name)), false);
    } catch (TextFileException notUnicode) {
      if (indexOfNonWestern(bytes, bytes.length) >= 0) {
        throw new InputException(String.valueOf(notUnicode.getMessage()));
      }
      return new TableText(withLineFeeds(new String(bytes, WINDOWS)), true);
    }
  }

  /// Returns the position of the first byte that is implausible in Western European text in
  /// Windows-1252, or -1 if there is none.
  public static int indexOfNonWestern(byte[] bytes, int length) {
    Matcher matcher =
        NOT_WESTERN.matcher(new String(bytes, 0, length, StandardCharsets.ISO_8859_1));
    for (int i = 0; i < length; i++) {
      if (bytes[i] <= 0 && matcher.region(i, length).lookingAt()) {
        return i;
      }
    }
    return -1;
  }

  /// Recognizes binary formats that users may pass by mistake. Returns a description with advice,
  /// or null for other content.
  public static @Nullable String describeBinaryFormat(byte[] bytes) {
    String start = new String(bytes, 0, Math.min(bytes.length, 16), StandardCharsets.ISO_8859_1);
    if (start.startsWith("PK\u0003\u0004") || start.startsWith("\u00d0\u00cf\u0011\u00e0")) {
      return "a spreadsheet or a ZIP archive; save the table as CSV";
    }
    return start.startsWith("\u001f\u008b") ? "compressed with gzip; decompress it first" : null;
  }

  /// Detects UTF-16 from ASCII characters, whose zero byte is always at the same position in each
  /// byte pair.
  public static @Nullable Charset unmarkedUtf16(byte[] bytes) {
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

  /// Converts CRLF to LF. Text with mixed line endings is left unchanged, because the endings
  /// inside its values may be intentional.
  private static String withLineFeeds(String text) {
    String changed = text.replace("\r\n", "\n");
    long lines = changed.chars().filter(c -> c == '\n').count();
    return text.length() - changed.length() == lines ? changed : text;
  }
}
