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

/// Reads text files as editors save them: UTF-8 with or without a byte-order mark, or UTF-16 with
/// one. Other encodings are rejected rather than guessed, because a wrong guess would alter
/// identifiers.
///
/// The byte-order mark and a trailing Ctrl-Z (a legacy end-of-file marker) are removed. CR line
/// endings are converted to LF; CR LF is preserved.
public final class TextFile {
  /// The size limit. A larger file is unlikely to be handwritten text and is rejected.
  public static final int BYTES_MAX = 64 * 1024 * 1024;

  private static final int CHUNK_CHARS = 8 * 1024;
  private static final char CTRL_Z = '\u001a';

  private TextFile() {}

  /// @throws TextFileException if the file is unreadable or has an unsupported encoding; the
  ///     message gives the file, the line if applicable, and the remedy
  public static String read(Path file) throws TextFileException {
    return decode(readBytes(file), file.toString());
  }

  /// Like [#read], for formats that allow only UTF-8.
  public static String readUtf8(Path file) throws TextFileException {
    byte[] bytes = readBytes(file);
    if (startsWith(bytes, 0xfe, 0xff) || startsWith(bytes, 0xff, 0xfe)) {
      throw new TextFileException(file.toString(), 0, "is encoded as UTF-16; save it as UTF-8");
    }
    return decode(bytes, file.toString());
  }

  private static byte[] readBytes(Path file) throws TextFileException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (IOException failure) {
      throw new TextFileException(
          file.toString(),
          0,
          Files.isDirectory(file) ? "is a directory, not a file" : FileProblem.describe(failure));
    }
    if (bytes.length > BYTES_MAX) {
      throw new TextFileException(
          file.toString(), 0, "is larger than " + BYTES_MAX / (1024 * 1024) + " MiB");
    }
    return bytes;
  }

  /// Decodes the content of a file.
  ///
  /// @param name the file name to use in error messages
  /// @throws TextFileException if the encoding is not supported
  public static String decode(byte[] bytes, String name) throws TextFileException {
    Charset charset = StandardCharsets.UTF_8;
    int bomLength = 0;
    if (startsWith(bytes, 0xef, 0xbb, 0xbf)) {
      bomLength = 3;
    } else if (startsWith(bytes, 0xfe, 0xff)) {
      charset = StandardCharsets.UTF_16BE;
      bomLength = 2;
    } else if (startsWith(bytes, 0xff, 0xfe)) {
      charset = StandardCharsets.UTF_16LE;
      bomLength = 2;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, bomLength, bytes.length - bomLength);
    var text = new StringBuilder(in.remaining());
    if (!decode(in, charset.newDecoder(), text)) {
      throw new TextFileException(
          name,
          lineAt(text, text.length()),
          bomLength == 2
              ? "is not valid UTF-16, although the file has a UTF-16 byte-order mark; save it as"
                  + " UTF-8"
              : "contains invalid UTF-8; save the file as UTF-8");
    }
    int nul = text.indexOf("\0");
    if (nul >= 0) {
      throw new TextFileException(
          name,
          lineAt(text, nul),
          "contains a NUL character, which suggests UTF-16 without a byte-order mark; save the file"
              + " as UTF-8");
    }
    return normalize(text);
  }

  private static boolean startsWith(byte[] bytes, int... prefix) {
    for (int i = 0; i < prefix.length; i++) {
      if (i >= bytes.length || (bytes[i] & 0xff) != prefix[i]) {
        return false;
      }
    }
    return true;
  }

  /// Decodes in chunks, to avoid several copies of a large file in memory.
  ///
  /// @return false if the input is malformed; `text` then ends before the invalid bytes
  private static boolean decode(ByteBuffer in, CharsetDecoder decoder, StringBuilder text) {
    CharBuffer chunk = CharBuffer.allocate(CHUNK_CHARS);
    CoderResult result;
    do {
      result = decoder.decode(in, chunk, true);
      text.append(chunk.flip());
      chunk.clear();
    } while (result.isOverflow());
    return !result.isError();
  }

  private static String normalize(StringBuilder text) {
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
