package dev.verdigris.client;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/// The body of an HTTP response, with any of the framings in RFC 9112, sections 6 and 7.
final class Body extends InputStream {
  /// How the end of the body is determined.
  enum Form {
    /// The `Content-Length` header gives the length.
    MEASURED,
    /// Each chunk starts with its length, and an empty chunk ends the body.
    CHUNKED,
    /// The body ends when the server closes the connection.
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

  /// @param length the length in bytes if the framing is `CONTENT_LENGTH`
  /// @param release called once when the body is closed, with whether it was read to its end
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

  /// Reads a short body into memory and releases the connection, so that other requests can use it
  /// while the caller processes the body. Returns this stream if the body is long or its length is
  /// unknown.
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

  /// @param count the number of bytes read; negative if the connection was closed
  private int taken(int count) throws IOException {
    if (count >= 0) {
      left -= count;
      hasEnded = form == Form.MEASURED && left == 0;
    } else if (form == Form.OPEN) {
      hasEnded = true;
    } else {
      throw new EOFException("the node closed the connection");
    }
    return count;
  }

  private void nextChunk() throws IOException {
    if (hasBegun) {
      in.readLine(); // the line break after the previous chunk
    }
    hasBegun = true;
    left = length(in.readLine().split(";", 2)[0].strip(), 16);
    if (left == 0) {
      while (!in.readLine().isEmpty()) {
        // Ignore trailer fields.
      }
      hasEnded = true;
    }
  }

  /// Parses a content length or a chunk size.
  static long length(String digits, int radix) throws IOException {
    long length;
    try {
      length = Long.parseLong(digits, radix);
    } catch (NumberFormatException malformed) {
      length = -1;
    }
    if (length < 0) {
      throw new IOException("invalid length in the HTTP response: \"" + digits + "\"");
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
