package dev.verdigris.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;

/// The buffered input of a connection.
///
/// The buffer grows and shrinks with the amount of data that arrives per read, so that thousands of
/// mostly idle streams do not each hold a large buffer.
final class ConnectionInput {
  static final String INVALID_HTTP = "the server did not send a valid HTTP response";

  private static final int BUFFER_BYTES_MIN = 1024;
  private static final int BUFFER_BYTES_MAX = 16 * 1024;
  private static final int LINE_BYTES_MAX = 64 * 1024;

  private final InputStream in;
  private byte[] buffer = new byte[BUFFER_BYTES_MIN];
  private int next;
  private int end;

  /// The [System#nanoTime] at which the current blocking read started; zero if no read is in
  /// progress.
  private volatile long readStartNanos;

  private volatile boolean isTimedOut;

  ConnectionInput(InputStream in) {
    this.in = in;
  }

  /// Returns whether unread input is available without blocking.
  boolean hasMore() throws IOException {
    return next < end || in.available() > 0;
  }

  /// Behaves like [InputStream#read(byte\[\], int, int)].
  int read(byte[] target, int offset, int length) throws IOException {
    if (next == end) {
      if (length >= BUFFER_BYTES_MAX) {
        return receive(target, offset, length);
      }
      if (!fill()) {
        return -1;
      }
    }
    int count = Math.min(length, end - next);
    System.arraycopy(buffer, next, target, offset, count);
    next += count;
    return count;
  }

  /// Reads a status, header or chunk size line and returns it without the line terminator.
  String readLine() throws IOException {
    String prefix = "";
    while (true) {
      int i = next;
      while (i < end && buffer[i] != '\n') {
        i++;
      }
      String rest = new String(buffer, next, i - next, StandardCharsets.ISO_8859_1);
      String line = prefix.isEmpty() ? rest : prefix + rest;
      next = Math.min(i + 1, end);
      if (i < end) {
        return line.stripTrailing();
      } else if (line.length() > LINE_BYTES_MAX) {
        throw new IOException(INVALID_HTTP);
      } else if (!fill()) {
        throw new EOFException("the node closed the connection");
      }
      prefix = line;
    }
  }

  private boolean fill() throws IOException {
    if (end == buffer.length && end < BUFFER_BYTES_MAX) {
      buffer = new byte[2 * buffer.length];
    } else if (end < buffer.length / 8 && buffer.length > BUFFER_BYTES_MIN) {
      buffer = new byte[buffer.length / 2];
    }
    next = 0;
    end = 0; // leaves the buffer empty if the read fails
    end = Math.max(0, receive(buffer, 0, buffer.length));
    return end > 0;
  }

  private int receive(byte[] target, int offset, int length) throws IOException {
    readStartNanos = System.nanoTime() | 1;
    try {
      return in.read(target, offset, length);
    } catch (IOException failure) {
      if (isTimedOut) {
        throw new SocketTimeoutException("Read timed out");
      }
      throw failure;
    } finally {
      readStartNanos = 0;
    }
  }

  /// Returns how long the current read has been blocked, or zero if no read is in progress. Any
  /// thread may call this method.
  long waitedNanos() {
    long since = readStartNanos;
    return since == 0 ? 0 : System.nanoTime() - since;
  }

  /// Records that the connection is about to be closed because of a read timeout. Any thread may
  /// call this method.
  void markTimedOut() {
    isTimedOut = true;
  }
}
