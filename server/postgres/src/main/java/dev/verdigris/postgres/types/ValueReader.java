package dev.verdigris.postgres.types;

/// Decodes the values that clients send as parameters and in `COPY`.
public final class ValueReader {
  private ValueReader() {}

  /// Decodes the `length` bytes at `offset` into the value that SQLite stores. The bytes are
  /// copied. A negative `length` means NULL.
  ///
  /// @throws InvalidValueException if the bytes are not valid for `type`
  public static Value read(PgType type, byte[] message, int offset, int length, boolean binary) {
    if (length < 0) {
      return Value.Null.NULL;
    }
    return binary
        ? BinaryInput.read(type, message, offset, length)
        : TextInput.read(type, message, offset, length);
  }
}
