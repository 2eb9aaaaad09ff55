package dev.verdigris.node.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// Files that people write, as their editors save them: UTF-8 with or without a byte-order mark, or
/// UTF-16 with one. Any other encoding is refused, never guessed: a wrong guess changes names.
///
/// What is no part of the text is left out: the mark, and the Ctrl-Z that old programs end a file
/// with. Lines that end with CR alone end with LF afterwards; CR LF stays as it is.
public final class TextFile {
  /// A larger file is refused: it is no text that somebody wrote.
  public static final int BYTES_MAX = 64 * 1024 * 1024;

  private static final int PART_CHARS = 8 * 1024;
  private static final char CTRL_Z = '\u001a';

  private TextFile() {}

  /// @throws TextFileException if the file cannot be read or is not such text; the message names
  ///     the file and, if it is about one, the line, and says what to do
  public static String read(Path file) throws TextFileException {
    return decode(bytes(file), file.toString());
  }

  /// As [#read], for formats that allow nothing but UTF-8.
  public static String readUtf8(Path file) throws TextFileException {
    byte[] bytes = bytes(file);
    if (startsWith(bytes, 0xfe, 0xff) || startsWith(bytes, 0xff, 0xfe)) {
      throw new TextFileException(file.toString(), 0, "is in UTF-16: save it as UTF-8");
    }
    return decode(bytes, file.toString());
  }

  private static byte[] bytes(Path file) throws TextFileException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (IOException failure) {
      throw new TextFileException(
          file.toString(),
          0,
          Files.isDirectory(file) ? "is a folder, not a file" : FileProblem.inWords(failure));
    }
    if (bytes.length > BYTES_MAX) {
      throw new TextFileException(
          file.toString(), 0, "has more than " + BYTES_MAX / (1024 * 1024) + " MiB");
    }
    return bytes;
  }

  /// The text that a file holds.
  ///
  /// @param name what people call the file, for messages
  /// @throws TextFileException as [#read] does
  public static String decode(byte[] bytes, String name) throws TextFileException {
    Charset charset = StandardCharsets.UTF_8;
    int mark = 0;
    if (startsWith(bytes, 0xef, 0xbb, 0xbf)) {
      mark = 3;
    } else if (startsWith(bytes, 0xfe, 0xff)) {
      charset = StandardCharsets.UTF_16BE;
      mark = 2;
    } else if (startsWith(bytes, 0xff, 0xfe)) {
      charset = StandardCharsets.UTF_16LE;
      mark = 2;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, mark, bytes.length - mark);
    var text = new StringBuilder(in.remaining());
    if (!decode(in, charset.newDecoder(), text)) {
      throw new TextFileException(
          name,
          lineAt(text, text.length()),
          mark == 2
              ? "is not in UTF-16, as the file begins: save it as UTF-8"
              : "holds a character that is not in UTF-8: save the file as UTF-8");
    }
    int nul = text.indexOf("\0");
    if (nul >= 0) {
      throw new TextFileException(
          name,
          lineAt(text, nul),
          "holds a NUL character, as files"
              + " in UTF-16 without a byte-order mark do: save the file as UTF-8");
    }
    return clean(text);
  }

  private static boolean startsWith(byte[] bytes, int... mark) {
    for (int i = 0; i < mark.length; i++) {
      if (i >= bytes.length || (bytes[i] & 0xff) != mark[i]) {
        return false;
      }
    }
    return true;
  }

  /// In parts, so that a large file is not held in memory many times.
  ///
  /// @return false if there are bytes that mean nothing; `text` ends before them
  private static boolean decode(ByteBuffer in, CharsetDecoder decoder, StringBuilder text) {
    CharBuffer part = CharBuffer.allocate(PART_CHARS);
    CoderResult result;
    do {
      result = decoder.decode(in, part, true);
      text.append(part.flip());
      part.clear();
    } while (result.isOverflow());
    return !result.isError();
  }

  private static String clean(StringBuilder text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == CTRL_Z) {
      end--;
    }
    text.setLength(end);
    return text.indexOf("\n") < 0 ? text.toString().replace('\r', '\n') : text.toString();
  }

  private static int lineAt(CharSequence text, int end) {
    return 1 + (int) text.chars().limit(end).filter(c -> c == '\n').count();
  }
}
