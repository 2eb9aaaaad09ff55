package dev.verdigris.http.statement;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Decides what the parameters of one statement mean if they are arrays of integers from 0 to 255.
///
/// Corrosion's clients send a BLOB that way, so it is one by default. However, SQLite's JSON
/// functions would read the BLOB `[19,55]` as the JSONB number 7. An array that is
/// [used as JSON][JsonArguments] is therefore bound as JSON text, like any other array.
///
/// Sources: sqlite.org/jsonb.html.
final class ByteArrays {
  private static final int JSONB_ARRAY = 11;
  private static final int JSONB_OBJECT = 12;

  /// A larger size field in the first byte of JSONB means that 1, 2, 4 or 8 size bytes follow.
  private static final int JSONB_INLINE_SIZE_MAX = 11;

  private final Statement statement;
  private final SqlStatement request;
  private @Nullable BitSet usedAsJson;

  ByteArrays(Statement statement, SqlStatement request) {
    this.request = request;
    this.statement = statement;
  }

  /// Returns the value to bind to a parameter.
  ///
  /// @throws SqlFailureException if it could be either a list of numbers or an encoded document
  SqlValue resolve(int parameter, SqlValue value) {
    if (!(value instanceof SqlValue.Blob(byte[] bytes)) || request.taggedBlobs().contains(value)) {
      return value;
    }
    if (usedAsJson == null) {
      usedAsJson = JsonArguments.of(statement);
    }
    if (!usedAsJson.get(parameter)) {
      return value;
    }
    if (isJsonb(bytes) || isJsonText(bytes)) {
      throw SqlFailureException.notAllowed(
          "parameter "
              + parameter
              + " is used as JSON, but is ambiguous: its integers are also the bytes of a JSON"
              + " document. Send a list of numbers as a string, such as \"[1,2]\", or write CAST(?"
              + " AS BLOB) for bytes");
    }
    var text = new StringJoiner(",", "[", "]");
    for (byte element : bytes) {
      text.add(Integer.toString(element & 0xff));
    }
    return new SqlValue.Text(text.toString().getBytes(StandardCharsets.US_ASCII));
  }

  /// Returns whether the bytes start with the header of a JSONB array or object of their length.
  private static boolean isJsonb(byte[] bytes) {
    int type = bytes.length == 0 ? 0 : bytes[0] & 0x0f;
    if (type != JSONB_ARRAY && type != JSONB_OBJECT) {
      return false;
    }
    long size = (bytes[0] & 0xff) >> 4;
    int header = 1;
    if (size > JSONB_INLINE_SIZE_MAX) {
      header += 1 << (size - JSONB_INLINE_SIZE_MAX - 1);
      size = 0;
      for (int i = 1; i < Math.min(header, bytes.length); i++) {
        size = size << 8 | bytes[i] & 0xff;
      }
    }
    return header + size == bytes.length;
  }

  private static boolean isJsonText(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1).strip();
    return text.startsWith("[") && text.endsWith("]") || text.startsWith("{") && text.endsWith("}");
  }
}
