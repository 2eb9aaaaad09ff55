package dev.verdigris.sqlite;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The arguments of one SQL function call, indexed from 0. The object is a reused view; see
/// [ScalarFunction].
public final class Arguments {
  private long values;
  private int count;

  Arguments() {}

  /// Points this view at an array of `count` values (`sqlite3_value**`).
  void pointAt(int count, long values) {
    this.count = count;
    this.values = values;
  }

  int currentCount() {
    return count;
  }

  long currentValues() {
    return values;
  }

  public int count() {
    return count;
  }

  public ValueType type(int argument) {
    return ValueType.of(Native.valueType(value(argument)));
  }

  public boolean isNull(int argument) {
    return type(argument) == ValueType.NULL;
  }

  /// Returns the value as an integer, or 0 for NULL.
  public long longAt(int argument) {
    return Native.valueLong(value(argument));
  }

  /// Returns the value as a double, or 0 for NULL.
  public double doubleAt(int argument) {
    return Native.valueDouble(value(argument));
  }

  /// Returns the value as text, or null for NULL.
  public @Nullable String textAt(int argument) {
    byte[] utf8 = textUtf8At(argument);
    return utf8 == null ? null : new String(utf8, StandardCharsets.UTF_8);
  }

  /// Returns the value as UTF-8 text, or null for NULL.
  public byte @Nullable [] textUtf8At(int argument) {
    long value = value(argument);
    long text = Native.valueText(value);
    return text == 0 ? null : Native.copy(text, Native.valueBytes(value));
  }

  /// Returns the bytes of a blob or of the value's text form, or null for NULL.
  public byte @Nullable [] blobAt(int argument) {
    long value = value(argument);
    if (Native.valueType(value) == Native.NULL_TYPE) {
      return null;
    }
    long bytes = Native.valueBlob(value);
    return Native.copy(bytes, Native.valueBytes(value));
  }

  /// Returns the size of a string or blob in bytes, and 0 for other types.
  public int lengthAt(int argument) {
    ValueType type = type(argument);
    return type == ValueType.TEXT || type == ValueType.BLOB
        ? Native.valueBytes(value(argument))
        : 0;
  }

  /// Returns SQLite's own memory for a blob or for the value's UTF-8 text; empty for NULL. The
  /// segment is valid until the call returns or the argument is read as another type. Later access
  /// is not detected.
  public MemorySegment bytesAt(int argument) {
    long value = value(argument);
    long bytes =
        type(argument) == ValueType.BLOB ? Native.valueBlob(value) : Native.valueText(value);
    return Native.MEMORY.asSlice(bytes, Native.valueBytes(value));
  }

  /// Returns the argument's `sqlite3_value*`.
  long value(int argument) {
    return Native.readPointer(values + (long) Objects.checkIndex(argument, count) * Long.BYTES);
  }
}
