package dev.verdigris.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;

/// What comes in on a connection, read through one buffer.
///
/// The buffer is as large as what comes at a time: a thousand streams that are mostly silent should
/// not keep a thousand large ones.
final class Incoming {
  static final String NO_HTTP = "what answers does not speak HTTP";

  private static final int BUFFER_BYTES_MIN = 1024;
  private static final int BUFFER_BYTES_MAX = 16 * 1024;
  private static final int LINE_BYTES_MAX = 64 * 1024;

  private final InputStream in;
  private byte[] buffer = new byte[BUFFER_BYTES_MIN];
  private int next;
  private int end;

  /// By [System#nanoTime], of a thread that waits for more; zero while none does.
  private volatile long waitingNanos;

  private volatile boolean isGivenUp;

  Incoming(InputStream in) {
    this.in = in;
  }

  /// Whether something has come that nobody has read, as far as one can tell without waiting.
  boolean hasMore() throws IOException {
    return next < end || in.available() > 0;
  }

  /// As [InputStream#read(byte\[\], int, int)].
  int read(byte[] to, int from, int length) throws IOException {
    if (next == end) {
      if (length >= BUFFER_BYTES_MAX) {
        return receive(to, from, length);
      }
      if (!fill()) {
        return -1;
      }
    }
    int count = Math.min(length, end - next);
    System.arraycopy(buffer, next, to, from, count);
    next += count;
    return count;
  }

  /// A line of what surrounds bodies, without its end.
  String readLine() throws IOException {
    String begin = "";
    while (true) {
      int i = next;
      while (i < end && buffer[i] != '\n') {
        i++;
      }
      String rest = new String(buffer, next, i - next, StandardCharsets.ISO_8859_1);
      String line = begin.isEmpty() ? rest : begin + rest;
      next = Math.min(i + 1, end);
      if (i < end) {
        return line.stripTrailing();
      } else if (line.length() > LINE_BYTES_MAX) {
        throw new IOException(NO_HTTP);
      } else if (!fill()) {
        throw new EOFException("the node hung up");
      }
      begin = line;
    }
  }

  private boolean fill() throws IOException {
    if (end == buffer.length && end < BUFFER_BYTES_MAX) {
      buffer = new byte[2 * buffer.length];
    } else if (end < buffer.length / 8 && buffer.length > BUFFER_BYTES_MIN) {
      buffer = new byte[buffer.length / 2];
    }
    next = 0;
    end = 0; // also if this fails
    end = Math.max(0, receive(buffer, 0, buffer.length));
    return end > 0;
  }

  private int receive(byte[] to, int from, int length) throws IOException {
    waitingNanos = System.nanoTime() | 1;
    try {
      return in.read(to, from, length);
    } catch (IOException failure) {
      if (isGivenUp) {
        throw new SocketTimeoutException("Read timed out");
      }
      throw failure;
    } finally {
      waitingNanos = 0;
    }
  }

  /// How long a thread has waited for what comes next; zero if none does. From any thread.
  long waitedNanos() {
    long since = waitingNanos;
    return since == 0 ? 0 : System.nanoTime() - since;
  }

  /// The connection is about to be closed as nothing has come for too long. From any thread.
  void giveUp() {
    isGivenUp = true;
  }
}
