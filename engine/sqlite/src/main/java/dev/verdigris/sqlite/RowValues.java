package dev.verdigris.sqlite;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.memory.MemoryPlan;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;

/// Encodes the values of a row as JSON directly from SQLite's memory. Values that differ in type or
/// content produce different JSON, and equal values produce identical bytes. The exception is
/// non-finite numbers, which all become `null`.
public final class RowValues {
  /// The maximum bytes of text and blobs in one row. A blob grows up to fourfold as JSON.
  public static final int ROW_BYTES_MAX = 64 << 20;

  /// The maximum bytes of JSON for a row that is encoded in one buffer. Lower on a small heap.
  public static final int WHOLE_JSON_BYTES_MAX =
      (int) Math.min(4L * ROW_BYTES_MAX, MemoryPlan.PROCESS.heapBytes() / 32);

  /// The maximum bytes of text and blobs in a row that [#appendIfShort] accepts.
  public static final int SHORT_BYTES_MAX = 64 << 10;

  private static final int JSON_BYTES_PER_BLOB_BYTE = 4;

  /// The number of bytes of a value that [#appendInParts] encodes at a time.
  private static final int PART_BYTES = 8 << 10;

  private RowValues() {}

  /// Thrown when a row cannot be encoded for a client.
  public static final class UnsendableRowException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnsendableRowException(String message) {
      super(message, null, false, false);
    }

    /// Returns the human-readable reason.
    public String message() {
      return String.valueOf(getMessage());
    }
  }

  /// Appends the current row's values, comma-separated, starting at column `from`.
  ///
  /// @throws UnsendableRowException if the row is too large or contains text that is not UTF-8;
  ///     part of it has then been appended
  public static void append(JsonBytes json, Statement row, int from) {
    append(json, row, from, row.columnCount());
  }

  /// Like [#append(JsonBytes, Statement, int)], but stops before column `to`.
  public static void append(JsonBytes json, Statement row, int from, int to) {
    if (!append(json, row, from, to, ROW_BYTES_MAX, WHOLE_JSON_BYTES_MAX)) {
      throw new UnsendableRowException(
          "a row has more than "
              + ROW_BYTES_MAX
              + " bytes, or more than "
              + WHOLE_JSON_BYTES_MAX
              + " as JSON, the limit for this node's heap size");
    }
  }

  /// Appends all values of the current row if it has at most [#SHORT_BYTES_MAX] bytes.
  ///
  /// @return false if the row is larger; part of it has then been appended
  /// @throws UnsendableRowException if the row contains text that is not UTF-8; part of it has then
  ///     been appended
  public static boolean appendIfShort(JsonBytes json, Statement row) {
    return append(json, row, 0, row.columnCount(), SHORT_BYTES_MAX, Integer.MAX_VALUE);
  }

  /// Appends all values of the current row if their JSON needs at most about `jsonMax` bytes.
  ///
  /// @return false if the row is larger; part of it has then been appended
  /// @throws UnsendableRowException if the row contains text that is not UTF-8; part of it has then
  ///     been appended
  public static boolean appendUpTo(JsonBytes json, Statement row, int jsonMax) {
    return append(json, row, 0, row.columnCount(), ROW_BYTES_MAX, jsonMax);
  }

  /// @param bytesMax the limit on the bytes of text and blobs
  /// @param jsonMax the approximate limit on the bytes appended
  /// @return false if a limit is exceeded
  private static boolean append(
      JsonBytes json, Statement row, int from, int to, int bytesMax, int jsonMax) {
    long bytesLeft = bytesMax;
    long jsonEnd = json.length() + (long) jsonMax;
    for (int i = from; i < to; i++) {
      if (i > from) {
        json.raw(',');
      }
      ValueType type = row.columnType(i);
      switch (type) {
        case NULL -> json.raw("null");
        case INTEGER -> json.number(row.columnLong(i));
        case FLOAT -> json.number(row.columnDouble(i));
        case TEXT, BLOB -> {
          MemorySegment bytes = row.columnBytes(i);
          boolean isBlob = type == ValueType.BLOB;
          long jsonBytes = bytes.byteSize() * (isBlob ? JSON_BYTES_PER_BLOB_BYTE : 1);
          bytesLeft -= bytes.byteSize();
          if (bytesLeft < 0 || json.length() + jsonBytes > jsonEnd) {
            return false;
          }
          if (isBlob) {
            json.blob(bytes);
          } else {
            string(json, i, bytes);
          }
        }
      }
    }
    return true;
  }

  private static void string(JsonBytes json, int column, MemorySegment utf8) {
    try {
      json.string(utf8);
    } catch (JsonBytes.MalformedTextException malformed) {
      throw unsendable(column, malformed);
    }
  }

  /// Appends all values of the current row in bounded memory, by flushing the buffer whenever it
  /// fills up.
  ///
  /// @param sink receives `json`, which is cleared afterwards
  /// @throws UnsendableRowException as for [#append]; nothing has then been appended
  public static void appendInParts(JsonBytes json, Statement row, Consumer<JsonBytes> sink) {
    requireSendable(row);
    for (int i = 0; i < row.columnCount(); i++) {
      if (i > 0) {
        json.raw(',');
      }
      ValueType type = row.columnType(i);
      if (type == ValueType.TEXT) {
        string(json, row.columnBytes(i), sink);
      } else if (type == ValueType.BLOB) {
        blob(json, row.columnBytes(i), sink);
      } else {
        append(json, row, i, i + 1);
      }
    }
  }

  private static void string(JsonBytes json, MemorySegment utf8, Consumer<JsonBytes> sink) {
    json.raw('"');
    for (long at = 0; at < utf8.byteSize(); ) {
      long end = Math.min(at + PART_BYTES, utf8.byteSize());
      while (end < utf8.byteSize() && isWithinCharacter(utf8, end)) {
        end--;
      }
      json.stringSlice(utf8.asSlice(at, end - at));
      flushIfFull(json, sink);
      at = end;
    }
    json.raw('"');
  }

  private static boolean isWithinCharacter(MemorySegment utf8, long at) {
    return (utf8.get(ValueLayout.JAVA_BYTE, at) & 0xc0) == 0x80;
  }

  private static void blob(JsonBytes json, MemorySegment blob, Consumer<JsonBytes> sink) {
    json.raw('[');
    for (long at = 0; at < blob.byteSize(); at += PART_BYTES) {
      if (at > 0) {
        json.raw(',');
      }
      json.blobSlice(blob.asSlice(at, Math.min(PART_BYTES, blob.byteSize() - at)));
      flushIfFull(json, sink);
    }
    json.raw(']');
  }

  private static void flushIfFull(JsonBytes json, Consumer<JsonBytes> sink) {
    if (json.length() >= PART_BYTES) {
      sink.accept(json);
      json.clear();
    }
  }

  private static void requireSendable(Statement row) {
    long bytesLeft = ROW_BYTES_MAX;
    for (int i = 0; i < row.columnCount(); i++) {
      ValueType type = row.columnType(i);
      if (type == ValueType.TEXT || type == ValueType.BLOB) {
        MemorySegment bytes = row.columnBytes(i);
        bytesLeft -= bytes.byteSize();
        if (bytesLeft < 0) {
          throw new UnsendableRowException("a row has more than " + ROW_BYTES_MAX + " bytes");
        }
        if (type == ValueType.TEXT) {
          requireUtf8(i, bytes);
        }
      }
    }
  }

  private static void requireUtf8(int column, MemorySegment text) {
    try {
      JsonBytes.requireUtf8(text);
    } catch (JsonBytes.MalformedTextException malformed) {
      throw unsendable(column, malformed);
    }
  }

  private static UnsendableRowException unsendable(
      int column, JsonBytes.MalformedTextException malformed) {
    return new UnsendableRowException(
        "Conversion error from type Text at index: " + column + ", " + malformed.getMessage());
  }
}
