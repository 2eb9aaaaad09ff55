package dev.verdigris.postgres.copy;

import java.nio.charset.Charset;
import java.util.Arrays;

/// The text format: delimited columns in which special characters are escaped with a backslash.
final class TextFormat implements LineFormat {
  private static final int HEX_DIGITS_MAX = 2;
  private static final int OCTAL_DIGITS_MAX = 3;

  private final byte delimiter;
  private final byte[] nullText;
  private byte[] plain = new byte[256];

  TextFormat(CopyOptions options, Charset encoding) {
    delimiter = (byte) options.delimiter();
    nullText = options.nullText().getBytes(encoding);
  }

  @Override
  public int scanLine(byte[] bytes, int from, int end, boolean isLast) {
    int at = from;
    while (at < end && bytes[at] != '\n' && bytes[at] != '\r') {
      if (bytes[at] != '\\') {
        at++;
      } else if (at + 1 < end) {
        at += 2;
      } else {
        return isLast ? end : at;
      }
    }
    return at;
  }

  @Override
  public int takeInnerLineEnds() {
    return 0; // PostgreSQL does not count escaped line endings either
  }

  @Override
  public void split(byte[] line, int from, int to, Fields fields) {
    int column = 0;
    int start = from;
    while (start <= to) {
      int at = start;
      boolean hasEscape = false;
      while (at < to && line[at] != delimiter) {
        hasEscape |= line[at] == '\\';
        at += line[at] == '\\' ? 2 : 1;
      }
      at = Math.min(at, to);
      if (Arrays.equals(line, start, at, nullText, 0, nullText.length)) {
        fields.accept(column, line, start, -1);
      } else if (hasEscape) {
        int length = unescape(line, start, at);
        fields.accept(column, plain, 0, length);
      } else {
        fields.accept(column, line, start, at - start);
      }
      column++;
      start = at + 1;
    }
  }

  private int unescape(byte[] line, int from, int to) {
    if (plain.length < to - from) {
      plain = new byte[to - from];
    }
    int length = 0;
    int at = from;
    while (at < to) {
      byte character = line[at++];
      if (character != '\\') {
        plain[length++] = character;
      } else if (at < to) {
        character = line[at++];
        int digitsMax = character == 'x' ? HEX_DIGITS_MAX : OCTAL_DIGITS_MAX;
        int radix = character == 'x' ? 16 : 8;
        int digits = character == 'x' ? at : at - 1;
        int value = 0;
        int next = digits;
        while (next < to && next < digits + digitsMax && Character.digit(line[next], radix) >= 0) {
          value = radix * value + Character.digit(line[next++], radix);
        }
        plain[length++] = next > digits ? (byte) value : unescaped(character);
        at = Math.max(at, next);
      }
    }
    return length;
  }

  private static byte unescaped(byte letter) {
    return switch (letter) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'v' -> 0x0b;
      case '.' ->
          throw new CopyException(
              CopyException.BAD_FORMAT, "end-of-copy marker is not alone on its line", null);
      default -> letter;
    };
  }

  @Override
  public String unexpectedLineEndMessage(String name) {
    return "literal " + name + " found in data";
  }
}
