package dev.verdigris.cli.load;

import dev.verdigris.cli.input.TableText;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decodes a stream whose encoding may be unknown, and reports invalid bytes with their line.
///
/// Without a byte order mark or the pattern of UTF-16, the stream is read as UTF-8. If its first
/// non-ASCII byte is not valid UTF-8, the rest is read as Windows-1252. Both encodings agree on
/// ASCII, so this is correct however late that byte arrives.
final class DecodingReader extends Reader {
  private static final Charset WINDOWS = Charset.forName("windows-1252");
  private static final char BYTE_ORDER_MARK = '\ufeff';

  /// UTF-32LE precedes UTF-16LE, whose mark is a prefix of its own.
  private static final List<Charset> MARKED =
      List.of(
          StandardCharsets.UTF_8,
          StandardCharsets.UTF_32LE,
          StandardCharsets.UTF_32BE,
          StandardCharsets.UTF_16LE,
          StandardCharsets.UTF_16BE);

  private static final int BUFFER_SIZE = 64 * 1024;

  private final Source source;
  private final Consumer<String> notices;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE).flip();
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
  private CharsetDecoder decoder;

  /// Whether the encoding is still open, because all bytes so far were ASCII.
  private boolean isUndecided;

  private boolean isWindowsAssumed;
  private boolean isAtEnd;
  private long line = 1;
  private char previous;

  /// @param specified the encoding, or null to detect it. A byte order mark takes precedence
  DecodingReader(Source source, @Nullable Charset specified, Consumer<String> notices)
      throws IOException {
    this.source = source;
    this.notices = notices;
    readBytes();
    byte[] start = Arrays.copyOf(bytes.array(), bytes.limit());
    String binaryFormat = TableText.describeBinaryFormat(start);
    if (binaryFormat != null) {
      throw new LoadException("the input is " + binaryFormat);
    }
    Charset known = skipByteOrderMark(start);
    if (known == null) {
      known = specified == null ? TableText.unmarkedUtf16(start) : specified;
    }
    isUndecided = known == null;
    decoder = (known == null ? StandardCharsets.UTF_8 : known).newDecoder();
  }

  private @Nullable Charset skipByteOrderMark(byte[] start) {
    for (Charset charset : MARKED) {
      byte[] mark = String.valueOf(BYTE_ORDER_MARK).getBytes(charset);
      if (Arrays.equals(mark, Arrays.copyOf(start, mark.length)) && start.length >= mark.length) {
        bytes.position(mark.length);
        return charset;
      }
    }
    return null;
  }

  /// Returns the first characters without consuming them. Call this before reading.
  String peek() throws IOException {
    if (!chars.hasRemaining()) {
      decode();
    }
    return chars.toString();
  }

  /// Returns whether [#peek] has returned all of the input.
  boolean isFullyDecoded() {
    return isAtEnd && !bytes.hasRemaining();
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    if (!chars.hasRemaining() && !decode()) {
      return -1;
    }
    int count = Math.min(length, chars.remaining());
    chars.get(target, offset, count);
    return count;
  }

  /// Refills the characters, and returns false at the end of the input.
  private boolean decode() throws IOException {
    readBytes();
    chars.clear();
    CoderResult result = decoder.decode(bytes, chars, isAtEnd);
    isUndecided &= bytes.position() == chars.position();
    if (result.isError() && isUndecided) {
      isUndecided = false;
      isWindowsAssumed = true;
      notices.accept("the input is not UTF-8; reading it as Windows-1252 (see --encoding)");
      decoder = WINDOWS.newDecoder();
      result = decoder.decode(bytes, chars, isAtEnd);
    }
    chars.flip();
    // In Windows-1252, each byte is one character.
    int foreign =
        isWindowsAssumed ? TableText.indexOfNonWestern(bytes.array(), bytes.position()) : -1;
    countLines(foreign < 0 ? chars.limit() : foreign);
    if (foreign >= 0 || result.isError() && isWindowsAssumed) {
      throw LoadException.inLine(
          line,
          "the text is neither UTF-8 nor Western European text in Windows-1252;"
              + " specify its encoding with --encoding");
    }
    if (result.isError()) {
      throw LoadException.inLine(
          line,
          "byte 0x%02X is not valid %s; correct it, or specify the encoding with --encoding"
              .formatted(bytes.get(bytes.position()), decoder.charset()));
    }
    return chars.hasRemaining();
  }

  private void readBytes() throws IOException {
    bytes.compact();
    while (!isAtEnd && bytes.hasRemaining()) {
      isAtEnd = source.read(bytes) < 0;
    }
    bytes.flip();
  }

  private void countLines(int end) {
    char[] text = chars.array();
    for (int i = 0; i < end; i++) {
      char c = text[i];
      if (c > '\r') {
        continue;
      }
      if (c == '\r' || c == '\n' && (i == 0 ? previous : text[i - 1]) != '\r') {
        line++;
      } else if (c == 0) {
        throw LoadException.inLine(
            line, "the text contains a zero byte; remove it, or specify --encoding UTF-16LE");
      }
    }
    previous = end == 0 ? previous : text[end - 1];
  }

  @Override
  public void close() {
    // The source may be read again, so its owner closes it.
  }
}
