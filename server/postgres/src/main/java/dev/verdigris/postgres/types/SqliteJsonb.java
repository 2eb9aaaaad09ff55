package dev.verdigris.postgres.types;

import dev.verdigris.sqlite.JsonScanner;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Converts SQLite's binary JSONB format to the text that SQLite's `json()` would return. Each
/// element is prefixed with its type and size.
///
/// Sources: sqlite.org/jsonb.html.
final class SqliteJsonb {
  private static final int DEPTH_MAX = 1000;

  /// Sizes up to this value fit in the first byte. Larger sizes follow it in 1, 2, 4 or 8 bytes.
  private static final int SHORT_SIZE_MAX = 11;

  private static final String SHORT_ESCAPED = "\"\b\f\n\r\t";
  private static final String SHORT_ESCAPES = "\"bfnrt";

  private final StringBuilder json = new StringBuilder();

  private SqliteJsonb() {}

  /// @throws JsonScanner.MalformedJsonException if `blob` is not valid JSONB
  static String text(byte[] blob) throws JsonScanner.MalformedJsonException {
    var jsonb = new SqliteJsonb();
    ByteBuffer in = ByteBuffer.wrap(blob);
    try {
      jsonb.element(in, 0);
    } catch (BufferUnderflowException | NumberFormatException _) {
      throw new JsonScanner.MalformedJsonException("malformed JSONB");
    }
    if (in.hasRemaining()) {
      throw new JsonScanner.MalformedJsonException("malformed JSONB");
    }
    return jsonb.json.toString();
  }

  private void element(ByteBuffer in, int depth) throws JsonScanner.MalformedJsonException {
    int head = in.get();
    long size = size(in, head >> 4 & 0xf);
    if (size < 0 || size > in.remaining() || depth > DEPTH_MAX) {
      throw new JsonScanner.MalformedJsonException("malformed JSONB");
    }
    int end = in.position() + (int) size;
    int kind = head & 0xf;
    switch (kind) {
      case 0 -> json.append("null");
      case 1 -> json.append("true");
      case 2 -> json.append("false");
      case 3, 5 -> json.append(characters(in, end));
      case 4 -> json.append(decimal(characters(in, end)));
      case 6 -> json.append(withDigits(characters(in, end)));
      case 7, 8 -> json.append('"').append(characters(in, end)).append('"');
      case 9 -> string(characters(in, end), true);
      case 10 -> string(characters(in, end), false);
      case 11, 12 -> elements(in, end, kind == 12, depth);
      default -> throw new JsonScanner.MalformedJsonException("malformed JSONB");
    }
    if (in.position() != end) {
      throw new JsonScanner.MalformedJsonException("malformed JSONB");
    }
  }

  private static long size(ByteBuffer in, int size) {
    return switch (size - SHORT_SIZE_MAX) {
      case 1 -> in.get() & 0xff;
      case 2 -> in.getShort() & 0xffff;
      case 3 -> in.getInt() & 0xffff_ffffL;
      case 4 -> in.getLong();
      default -> size;
    };
  }

  private void elements(ByteBuffer in, int end, boolean isObject, int depth)
      throws JsonScanner.MalformedJsonException {
    json.append(isObject ? '{' : '[');
    for (int i = 0; in.position() < end; i++) {
      json.append(i == 0 ? "" : isObject && i % 2 == 1 ? ":" : ",");
      element(in, depth + 1);
    }
    json.append(isObject ? '}' : ']');
  }

  private static String characters(ByteBuffer in, int end) {
    byte[] utf8 = new byte[end - in.position()];
    in.get(utf8);
    return new String(utf8, StandardCharsets.UTF_8);
  }

  /// Converts a JSON5 hexadecimal integer such as `0x1F` or `-0x1F` to decimal.
  private static String decimal(String hexadecimal) {
    return new BigInteger(hexadecimal.replaceFirst("0[xX]", ""), 16).toString();
  }

  /// Adds the missing zero to a JSON5 number such as `.5` or `5.`.
  private static String withDigits(String real) {
    return real.replaceFirst("^(-?)\\.", "$10.").replaceFirst("\\.(?!\\d)", ".0");
  }

  /// @param isEscaped whether the text uses JSON5 escapes, a superset of JSON's
  private void string(String text, boolean isEscaped) {
    json.append('"');
    for (int i = 0; i < text.length(); i++) {
      char character = text.charAt(i);
      if (character != '\\') {
        append(character);
      } else if (!isEscaped) {
        json.append("\\\\");
      } else {
        i = escape(text, i + 1);
      }
    }
    json.append('"');
  }

  private void append(char character) {
    int letter = SHORT_ESCAPED.indexOf(character);
    if (letter >= 0) {
      json.append('\\').append(SHORT_ESCAPES.charAt(letter));
    } else if (character < ' ') {
      json.append("\\u%04x".formatted((int) character));
    } else {
      json.append(character);
    }
  }

  /// @return the index of the escape's last character
  private int escape(String text, int at) {
    char letter = text.charAt(at);
    switch (letter) {
      case '\'' -> json.append('\'');
      case 'v' -> json.append("\\u000b");
      case '0' -> json.append("\\u0000");
      case 'x' -> {
        json.append("\\u00").append(text, at + 1, at + 3);
        return at + 2;
      }
      case '\n', '\u2028', '\u2029' -> {} // a line continuation
      case '\r' -> {
        return text.startsWith("\n", at + 1) ? at + 1 : at;
      }
      default -> json.append('\\').append(letter);
    }
    return at;
  }
}
