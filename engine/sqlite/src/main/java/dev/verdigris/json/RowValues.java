package dev.verdigris.json;

import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;

/// The values of a row, straight from SQLite's own bytes. Values that differ in type or content
/// differ in their JSON, and equal ones have equal bytes; only numbers that are not finite are all
/// `null`.
public final class RowValues {
  /// Bytes of text and blobs in one row; a blob grows up to fourfold as JSON.
  public static final int ROW_BYTES_MAX = 64 << 20;

  /// Bytes of JSON up to which a row is put together as a whole: less where the heap is small.
  public static final int WHOLE_JSON_BYTES_MAX =
      (int) Math.min(4L * ROW_BYTES_MAX, Runtime.getRuntime().maxMemory() / 32);

  /// The same of a row that [#appendIfShort] takes.
  public static final int SHORT_BYTES_MAX = 64 << 10;

  private static final int JSON_BYTES_PER_BLOB_BYTE = 4;

  /// Bytes of a value that [#appendInParts] writes at once.
  private static final int PART_BYTES = 8 << 10;

  private RowValues() {}

  /// A row that cannot be sent.
  public static final class Unsendable extends RuntimeException {
    private static final long serialVersionUID = 1;

    Unsendable(String message) {
      super(message, null, false, false);
    }

    /// Why, for people.
    public String message() {
      return String.valueOf(getMessage());
    }
  }

  /// Appends the current row's values from column `from` on, with commas between them.
  ///
  /// @throws Unsendable if a text in it is not UTF-8, or it is too large; then a part is appended
  public static void append(JsonBytes json, Statement row, int from) {
    append(json, row, from, row.columnCount());
  }

  /// As the other, up to but without column `to`.
  public static void append(JsonBytes json, Statement row, int from, int to) {
    if (!append(json, row, from, to, ROW_BYTES_MAX, WHOLE_JSON_BYTES_MAX)) {
      throw new Unsendable(
          "a row has more than "
              + ROW_BYTES_MAX
              + " bytes, or more than "
              + WHOLE_JSON_BYTES_MAX
              + " as JSON, which is what this node's heap allows");
    }
  }

  /// Appends all values of the current row if it has at most [#SHORT_BYTES_MAX].
  ///
  /// @return false if it has more; then a part is appended
  /// @throws Unsendable if a text in it is not UTF-8; then a part is appended too
  public static boolean appendIfShort(JsonBytes json, Statement row) {
    return append(json, row, 0, row.columnCount(), SHORT_BYTES_MAX, Integer.MAX_VALUE);
  }

  /// Appends all values of the current row if they take at most `jsonMax` bytes, about.
  ///
  /// @return false if they take more; then a part is appended
  /// @throws Unsendable if a text in it is not UTF-8; then a part is appended too
  public static boolean appendUpTo(JsonBytes json, Statement row, int jsonMax) {
    return append(json, row, 0, row.columnCount(), ROW_BYTES_MAX, jsonMax);
  }

  /// @param bytesMax of text and blobs
  /// @param jsonMax of what is appended, about
  /// @return false if there is more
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
          long more = bytes.byteSize() * (isBlob ? JSON_BYTES_PER_BLOB_BYTE : 1);
          bytesLeft -= bytes.byteSize();
          if (bytesLeft < 0 || json.length() + more > jsonEnd) {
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
    } catch (JsonBytes.MalformedText malformed) {
      throw unsendable(column, malformed);
    }
  }

  /// Appends all values of the current row, however long it is, in little memory: what is there
  /// is taken away whenever it has grown.
  ///
  /// @param taker gets `json`, which is cleared then
  /// @throws Unsendable as [#append]; then nothing is appended
  public static void appendInParts(JsonBytes json, Statement row, Consumer<JsonBytes> taker) {
    requireSendable(row);
    for (int i = 0; i < row.columnCount(); i++) {
      if (i > 0) {
        json.raw(',');
      }
      ValueType type = row.columnType(i);
      if (type == ValueType.TEXT) {
        string(json, row.columnBytes(i), taker);
      } else if (type == ValueType.BLOB) {
        blob(json, row.columnBytes(i), taker);
      } else {
        append(json, row, i, i + 1);
      }
    }
  }

  private static void string(JsonBytes json, MemorySegment utf8, Consumer<JsonBytes> taker) {
    json.raw('"');
    for (long at = 0; at < utf8.byteSize(); ) {
      long end = Math.min(at + PART_BYTES, utf8.byteSize());
      while (end < utf8.byteSize() && isWithinCharacter(utf8, end)) {
        end--;
      }
      json.partOfString(utf8.asSlice(at, end - at));
      takeIfLong(json, taker);
      at = end;
    }
    json.raw('"');
  }

  private static boolean isWithinCharacter(MemorySegment utf8, long at) {
    return (utf8.get(ValueLayout.JAVA_BYTE, at) & 0xc0) == 0x80;
  }

  private static void blob(JsonBytes json, MemorySegment blob, Consumer<JsonBytes> taker) {
    json.raw('[');
    for (long at = 0; at < blob.byteSize(); at += PART_BYTES) {
      if (at > 0) {
        json.raw(',');
      }
      json.partOfBlob(blob.asSlice(at, Math.min(PART_BYTES, blob.byteSize() - at)));
      takeIfLong(json, taker);
    }
    json.raw(']');
  }

  private static void takeIfLong(JsonBytes json, Consumer<JsonBytes> taker) {
    if (json.length() >= PART_BYTES) {
      taker.accept(json);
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
          throw new Unsendable("a row has more than " + ROW_BYTES_MAX + " bytes");
        }
        long malformed = type == ValueType.TEXT ? Utf8.firstMalformed(bytes) : -1;
        if (malformed >= 0) {
          throw unsendable(i, new JsonBytes.MalformedText((int) malformed));
        }
      }
    }
  }

  private static Unsendable unsendable(int column, JsonBytes.MalformedText malformed) {
    return new Unsendable(
        "Conversion error from type Text at index: " + column + ", " + malformed.getMessage());
  }
}
