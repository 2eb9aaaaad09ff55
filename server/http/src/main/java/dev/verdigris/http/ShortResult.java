package dev.verdigris.http;

import java.io.ByteArrayOutputStream;

/// A result that is sent as a whole.
final class ShortResult implements Lines {
  private static final int BYTES_MAX = 16 * 1024;

  /// It is longer than that.
  static final class TooLong extends RuntimeException {
    private static final long serialVersionUID = 1;

    private TooLong() {
      super("a result of more than " + BYTES_MAX + " bytes", null, false, false);
    }
  }

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);

  /// @throws TooLong if it is not a short one
  @Override
  public void append(byte[] line, int length) {
    if (bytes.size() + length > BYTES_MAX) {
      throw new TooLong();
    }
    bytes.write(line, 0, length);
  }

  /// @throws TooLong as [#append]
  @Override
  public void appendPart(byte[] part, int length) {
    append(part, length);
  }

  byte[] toByteArray() {
    return bytes.toByteArray();
  }
}
