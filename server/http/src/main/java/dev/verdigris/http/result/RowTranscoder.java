package dev.verdigris.http.result;

import dev.verdigris.json.JsonBytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Converts rows from the default encoding, which `RowValues` writes, to a [RowFormat]. Live queries
/// encode each row once for all subscribers, so other formats are derived from those bytes.
///
/// A row may arrive in parts of any size. Not thread-safe.
final class RowTranscoder {
  private static final byte[] BASE64 =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
          .getBytes(StandardCharsets.US_ASCII);

  /// Shorter integers need no tag.
  private static final int UNSAFE_DIGITS_MIN = 16;

  private enum State {
    BEFORE_VALUE,
    STRING,
    ESCAPE,
    BLOB,
    SCALAR,
    AFTER_VALUE
  }

  private final RowFormat format;
  private final List<byte[]> keys = new ArrayList<>();
  private final StringBuilder scalar = new StringBuilder();
  private State state = State.BEFORE_VALUE;
  private int column;

  /// The number being read from a blob, or -1 between numbers.
  private int blobByte;

  /// The bytes of a blob that do not fill a Base64 group yet, and their number.
  private int group;

  private int groupBytes;

  /// @param columns a repeated name gets the suffix `:1`, `:2` and so on, as in a SQLite subquery
  RowTranscoder(RowFormat format, List<String> columns) {
    this.format = format;
    var used = new HashSet<>(columns);
    var seen = new HashSet<String>();
    for (String name : columns) {
      String key = name;
      if (!seen.add(name)) {
        for (int suffix = 1; !used.add(key); suffix++) {
          key = name + ":" + suffix;
        }
      }
      keys.add(new JsonBytes().string(key).raw(':').toByteArray());
    }
  }

  /// Starts a row, whose opening bracket the caller has consumed.
  void begin(JsonBytes out) {
    out.raw(format.hasNames() ? '{' : '[');
    state = State.BEFORE_VALUE;
    column = 0;
  }

  /// Converts the next bytes of the row.
  ///
  /// @return the index after the row's closing bracket, or -1 if the row continues after `to`
  int convert(byte[] in, int from, int to, JsonBytes out) {
    for (int at = from; at < to; at++) {
      char c = (char) (in[at] & 0xff);
      if (state == State.SCALAR && (c == ',' || c == ']')) {
        endScalar(out);
      }
      switch (state) {
        case BEFORE_VALUE -> beginValue(c, out);
        case STRING -> {
          out.raw(c);
          state = c == '"' ? State.AFTER_VALUE : c == '\\' ? State.ESCAPE : State.STRING;
        }
        case ESCAPE -> {
          out.raw(c);
          state = State.STRING;
        }
        case BLOB -> continueBlob(c, out);
        case SCALAR -> scalar.append(c);
        case AFTER_VALUE -> {
          if (c == ']') {
            out.raw(format.hasNames() ? '}' : ']');
            return at + 1;
          }
          out.raw(',');
          state = State.BEFORE_VALUE;
        }
      }
    }
    return -1;
  }

  private void beginValue(char c, JsonBytes out) {
    if (format.hasNames()) {
      out.raw(keys.get(column++));
    }
    if (c == '"') {
      out.raw(c);
      state = State.STRING;
    } else if (c == '[') {
      out.raw(format.isLossless() ? "{\"$blob\":\"" : "[");
      blobByte = -1;
      state = State.BLOB;
    } else {
      scalar.setLength(0);
      scalar.append(c);
      state = State.SCALAR;
    }
  }

  private void endScalar(JsonBytes out) {
    String text = scalar.toString();
    char last = text.charAt(text.length() - 1);
    if (Character.isWhitespace(last)) {
      String sign = last == JsonBytes.NEGATIVE_INFINITY_MARK ? "-" : "";
      out.raw(format.isLossless() ? "{\"$real\":\"" + sign + "Infinity\"}" : "null");
    } else if (text.length() >= UNSAFE_DIGITS_MIN
        && text.chars().allMatch(c -> c == '-' || Character.isDigit(c))) {
      format.appendInteger(out, Long.parseLong(text));
    } else {
      out.raw(text);
    }
    state = State.AFTER_VALUE;
  }

  private void continueBlob(char c, JsonBytes out) {
    state = c == ']' ? State.AFTER_VALUE : State.BLOB;
    if (!format.isLossless()) {
      out.raw(c);
    } else if (c != ',' && c != ']') {
      blobByte = Math.max(blobByte, 0) * 10 + c - '0';
    } else {
      if (blobByte >= 0) {
        group |= blobByte << (16 - 8 * groupBytes++);
        blobByte = -1;
      }
      if (groupBytes == 3 || (groupBytes > 0 && c == ']')) {
        writeGroup(out);
      }
      if (c == ']') {
        out.raw("\"}");
      }
    }
  }

  private void writeGroup(JsonBytes out) {
    for (int i = 0; i < 4; i++) {
      out.raw(i <= groupBytes ? (char) BASE64[(group >> (18 - 6 * i)) & 0x3f] : '=');
    }
    group = 0;
    groupBytes = 0;
  }
}
