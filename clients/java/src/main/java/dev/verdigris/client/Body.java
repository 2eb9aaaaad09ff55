package dev.verdigris.client;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/// The body of an HTTP response, with any of the framings in RFC 9112, sections 6 and 7.
final class Body extends InputStream {
  /// How the end of the body is determined.
  enum Framing {
    /// The `Content-Length` header gives the length.
    CONTENT_LENGTH,
    /// Each chunk starts with its length, and an empty chunk ends the body.
    CHUNKED,
    /// The body ends when the server closes the connection.
    UNTIL_CLOSE
  }

  private static final int SHORT_BYTES_MAX = 64 * 1024;

  private final ConnectionInput in;
  private final Framing framing;
  private final Consumer<Boolean> release;
  private long remaining;
  private boolean hasReadChunk;
  private boolean hasEnded;
  private boolean isReleased;

  /// @param length the length in bytes if the framing is `CONTENT_LENGTH`
  /// @param release called once when the body is closed, with whether it was read to its end
  Body(ConnectionInput in, Framing framing, long length, Consumer<Boolean> release) {
    this.in = in;
    this.framing = framing;
    this.release = release;
    remaining = framing == Framing.UNTIL_CLOSE ? Long.MAX_VALUE : length;
    hasEnded = framing == Framing.CONTENT_LENGTH && length == 0;
  }

  @Override
  public int read() throws IOException {
    var single = new byte[1];
    return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    return hasMore() ? recordRead(in.read(buffer, offset, (int) Math.min(length, remaining))) : -1;
  }

  /// Reads a short body into memory and releases the connection, so that other requests can use it
  /// while the caller processes the body. Returns this stream if the body is long or its length is
  /// unknown.
  InputStream bufferIfShort() throws IOException {
    if (framing != Framing.CONTENT_LENGTH || remaining > SHORT_BYTES_MAX) {
      return this;
    }
    try (this) {
      var content = new byte[(int) remaining];
      readNBytes(content, 0, content.length);
      return new ByteArrayInputStream(content);
    }
  }

  private boolean hasMore() throws IOException {
    if (framing == Framing.CHUNKED && remaining == 0 && !hasEnded) {
      nextChunk();
    }
    return !hasEnded;
  }

  /// @param count the number of bytes read; negative if the connection was closed
  private int recordRead(int count) throws IOException {
    if (count >= 0) {
      remaining -= count;
      hasEnded = framing == Framing.CONTENT_LENGTH && remaining == 0;
    } else if (framing == Framing.UNTIL_CLOSE) {
      hasEnded = true;
    } else {
      throw new EOFException("the node closed the connection");
    }
    return count;
  }

  private void nextChunk() throws IOException {
    if (hasReadChunk) {
      in.readLine(); // the line break after the previous chunk
    }
    hasReadChunk = true;
    remaining = parseLength(in.readLine().split(";", 2)[0].strip(), 16);
    if (remaining == 0) {
      while (!in.readLine().isEmpty()) {
        // Ignore trailer fields.
      }
      hasEnded = true;
    }
  }

  /// Parses a content length or a chunk size.
  static long parseLength(String digits, int radix) throws IOException {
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
