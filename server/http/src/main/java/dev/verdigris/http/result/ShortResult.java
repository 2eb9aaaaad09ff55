package dev.verdigris.http.result;

import java.io.ByteArrayOutputStream;

/// Buffers a result that is small enough to be sent in a single response.
public final class ShortResult implements LineSink {
  private static final int BYTES_MAX = 16 * 1024;

  /// Thrown when the result exceeds the size limit.
  public static final class TooLongException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private TooLongException() {
      super("the result exceeds " + BYTES_MAX + " bytes", null, false, false);
    }
  }

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);

  /// @throws TooLongException if the result exceeds the size limit
  @Override
  public void append(byte[] line, int length) {
    if (bytes.size() + length > BYTES_MAX) {
      throw new TooLongException();
    }
    bytes.write(line, 0, length);
  }

  /// @throws TooLongException see [#append]
  @Override
  public void appendPart(byte[] part, int length) {
    append(part, length);
  }

  public byte[] toByteArray() {
    return bytes.toByteArray();
  }
}
