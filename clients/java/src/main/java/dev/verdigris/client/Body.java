package dev.verdigris.client;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/// The body of an answer, in any of the forms that it may come in; RFC 9112, sections 6 and 7.
final class Body extends InputStream {
  /// How a body tells where it ends.
  enum Form {
    /// It says its length first.
    MEASURED,
    /// Each piece says its length, and the last one is empty.
    CHUNKED,
    /// It goes on until the connection ends.
    OPEN
  }

  private static final int SHORT_BYTES_MAX = 64 * 1024;

  private final Incoming in;
  private final Form form;
  private final Consumer<Boolean> release;
  private long left;
  private boolean hasBegun;
  private boolean hasEnded;
  private boolean isReleased;

  /// @param length in bytes, of a body that is measured
  /// @param release called once, when nobody reads on: with whether this was read to its end
  Body(Incoming in, Form form, long length, Consumer<Boolean> release) {
    this.in = in;
    this.form = form;
    this.release = release;
    left = form == Form.OPEN ? Long.MAX_VALUE : length;
    hasEnded = form == Form.MEASURED && length == 0;
  }

  @Override
  public int read() throws IOException {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] to, int from, int length) throws IOException {
    return hasMore() ? taken(in.read(to, from, (int) Math.min(length, left))) : -1;
  }

  /// The same without the connection, if it is short: others need not wait until it is taken in.
  InputStream detached() throws IOException {
    if (form != Form.MEASURED || left > SHORT_BYTES_MAX) {
      return this;
    }
    try (this) {
      var whole = new byte[(int) left];
      readNBytes(whole, 0, whole.length);
      return new ByteArrayInputStream(whole);
    }
  }

  private boolean hasMore() throws IOException {
    if (form == Form.CHUNKED && left == 0 && !hasEnded) {
      nextChunk();
    }
    return !hasEnded;
  }

  /// @param count of bytes; negative at the end of the connection
  private int taken(int count) throws IOException {
    if (count >= 0) {
      left -= count;
      hasEnded = form == Form.MEASURED && left == 0;
    } else if (form == Form.OPEN) {
      hasEnded = true;
    } else {
      throw new EOFException("the node hung up");
    }
    return count;
  }

  private void nextChunk() throws IOException {
    if (hasBegun) {
      in.readLine(); // the end of the chunk before
    }
    hasBegun = true;
    left = length(in.readLine().split(";", 2)[0].strip(), 16);
    if (left == 0) {
      while (!in.readLine().isEmpty()) {
        // Headers that come last mean nothing to us.
      }
      hasEnded = true;
    }
  }

  /// @param radix of the digits
  static long length(String digits, int radix) throws IOException {
    long length;
    try {
      length = Long.parseLong(digits, radix);
    } catch (NumberFormatException malformed) {
      length = -1;
    }
    if (length < 0) {
      throw new IOException("a length of \"" + digits + "\" bytes");
    }
    return length;
  }

  @Override
  public void close() {
    if (!isReleased) {
      isReleased = true;
      release.accept(hasEnded);
    }
  }
}
