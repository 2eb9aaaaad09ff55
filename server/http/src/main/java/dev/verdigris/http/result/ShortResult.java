package dev.verdigris.http.result;

import java.io.ByteArrayOutputStream;

/// Buffers a result up to a size limit, so that it can still be discarded.
public final class ShortResult implements LineSink {
  /// Thrown when the result exceeds the size limit.
  public static final class TooLongException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private TooLongException() {
      super("the result exceeds the size limit", null, false, false);
    }
  }

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
  private final int bytesMax;

  public ShortResult(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// @throws TooLongException if the result exceeds the size limit
  @Override
  public void append(byte[] line, int length) {
    if (bytes.size() + length > bytesMax) {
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
