package dev.verdigris.postgres.types;

/// Values that clients send, as parameters and in `COPY`.
public final class ValueReader {
  private ValueReader() {}

  /// What SQLite stores for the `length` bytes from `offset` on, which are copied; NULL if
  /// `length` is negative.
  ///
  /// @throws BadValue if they are no value of `type`
  public static Value read(PgType type, byte[] message, int offset, int length, boolean binary) {
    if (length < 0) {
      return Value.Null.NULL;
    }
    return binary
        ? BinaryInput.read(type, message, offset, length)
        : TextInput.read(type, message, offset, length);
  }
}
