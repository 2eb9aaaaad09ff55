package dev.verdigris.http.result;

import dev.verdigris.http.message.ClientDisconnectedException;
import dev.verdigris.http.message.ErrorFormat;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.store.Deadline;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Buffers a query result between the reader that produces it and the client that consumes it.
///
/// The reader holds a database connection and a snapshot, so it must not wait for the client.
/// Unsent data stays in memory up to [#MEMORY_BYTES_MAX], and the rest spills to a file. The reader
/// waits only when the spill space is exhausted, and only for a limited time. Data is sent in
/// chunks. A partial chunk is sent after [#FLUSH_DELAY_MILLIS], so that a slow row does not delay
/// the rows before it.
///
/// One thread appends and another takes. Any thread may call [#abandon].
public final class Spool implements LineSink, AutoCloseable {
  static final int CHUNK_BYTES = 32 * 1024;
  static final int MEMORY_BYTES_MAX = 128 * 1024;

  /// The total memory use of a spool: [#MEMORY_BYTES_MAX], the chunk being filled, and the data
  /// being read from the file.
  public static final int BYTES_MAX = MEMORY_BYTES_MAX + 4 * CHUNK_BYTES;

  static final int FLUSH_DELAY_MILLIS = 5;
  private static final long FLUSH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(FLUSH_DELAY_MILLIS);

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final byte[] EMPTY_LINE = {'\n'};

  private final SpillSpace space;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();
  private final byte[] filling = new byte[CHUNK_BYTES];
  private long readerWaitNanos;
  private int filled;
  private int chunkBytes;
  private @Nullable SpillFile file;
  private byte @Nullable [] lastLine;
  private @Nullable SqlFailureException failure;
  private boolean started;
  private boolean withinLine;
  private boolean ended;
  private volatile boolean abandoned;

  // Data is sent in this order: chunks, file, filling, lastLine.

  /// @param readerWaitNanos the total time that [#append] may wait for space
  public Spool(SpillSpace space, long readerWaitNanos) {
    this.space = space;
    this.readerWaitNanos = readerWaitNanos;
  }

  /// Returns whether the consumer has stopped reading.
  public boolean isAbandoned() {
    return abandoned;
  }

  // Called by the reader.

  /// Appends a line.
  ///
  /// @throws ClientDisconnectedException if the spool was abandoned
  /// @throws SqlFailureException if the client is too slow for a result of this size
  @Override
  public void append(byte[] bytes, int length) {
    append(bytes, length, true);
  }

  /// Appends part of a line. If the line is never completed, the client is disconnected.
  @Override
  public void appendPart(byte[] bytes, int length) {
    append(bytes, length, false);
  }

  /// Appends any number of complete lines.
  public void appendLines(byte[] lines) {
    for (int from = 0; from < lines.length; from += CHUNK_BYTES) {
      int to = Math.min(from + CHUNK_BYTES, lines.length);
      append(Arrays.copyOfRange(lines, from, to), to - from, to == lines.length);
    }
  }

  private void append(byte[] bytes, int length, boolean endsLine) {
    lock.lock();
    try {
      if (abandoned) {
        throw new ClientDisconnectedException("disconnected while a result was being sent");
      }
      started = true;
      if (length > filling.length - filled) {
        add(copyOf(filling, filled));
        filled = 0;
      }
      if (length > filling.length) {
        add(copyOf(bytes, length));
      } else {
        System.arraycopy(bytes, 0, filling, filled, length);
        boolean isFirst = filled == 0;
        filled += length;
        if (isFirst) {
          changed.signalAll(); // The consumer starts the flush delay.
        }
      }
      withinLine = !endsLine;
    } finally {
      lock.unlock();
    }
  }

  /// Completes a successful result.
  public void end(byte[] line) {
    lock.lock();
    try {
      lastLine = line;
      ended = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Ends the result with an error. The error becomes the last line, or the response itself if
  /// nothing has been appended yet.
  public void fail(SqlFailureException cause, ErrorFormat errorFormat, Deadline deadline) {
    lock.lock();
    try {
      if (withinLine) {
        abandon(); // The client would parse the error as part of the row.
        return;
      }
      if (!started) {
        failure = cause;
      }
      end(cause.toQueryLine(errorFormat, deadline));
    } finally {
      lock.unlock();
    }
  }

  private static byte[] copyOf(byte[] bytes, int length) {
    return Arrays.copyOf(bytes, length);
  }

  private void add(byte[] chunk) {
    if (chunk.length == 0) {
      return;
    }
    boolean inMemory = chunkBytes == 0 || chunkBytes + chunk.length <= MEMORY_BYTES_MAX;
    if (inMemory && (file == null || file.isEmpty())) {
      chunks.add(chunk);
      chunkBytes += chunk.length;
    } else {
      spill(chunk);
    }
    changed.signalAll();
  }

  private void spill(byte[] chunk) {
    SpillFile target = file;
    if (target == null) {
      target = new SpillFile(space);
      file = target;
    }
    try {
      while (!target.add(chunk)) {
        if (readerWaitNanos <= 0) {
          throw SqlFailureException.executionFailed(
              "the client reads the result too slowly: the spill file limit was reached");
        }
        readerWaitNanos = changed.awaitNanos(readerWaitNanos);
        if (abandoned) {
          throw new ClientDisconnectedException("disconnected while a result was being sent");
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new ClientDisconnectedException("the server is shutting down");
    }
  }

  // Called by the request thread.

  /// Blocks until data is available and returns it. Returns null at the end of the result.
  ///
  /// @param mayBeDisconnected whether the client may have disconnected unnoticed. If so, an empty
  ///     line is returned whenever the result pauses, because only a write can detect the
  ///     disconnect
  /// @throws SqlFailureException if the query failed before producing output
  /// @throws ClientDisconnectedException if the spool was abandoned
  public byte @Nullable [] take(BooleanSupplier mayBeDisconnected) {
    lock.lock();
    try {
      while (!abandoned) {
        byte[] chunk = chunks.poll();
        if (chunk != null) {
          chunkBytes -= chunk.length;
          return chunk;
        }
        if (file != null && !file.isEmpty()) {
          byte[] spilled = file.take(2 * CHUNK_BYTES);
          changed.signalAll(); // The reader may be waiting for space.
          return spilled;
        }
        if (ended) {
          return takeRest();
        }
        if (filled == 0) {
          boolean isPausing = changed.awaitNanos(PAUSE_NANOS) <= 0 && started && !ended;
          if (isPausing
              && !withinLine
              && filled == 0
              && hasNoChunk()
              && mayBeDisconnected.getAsBoolean()) {
            return EMPTY_LINE;
          }
        } else if (changed.awaitNanos(FLUSH_DELAY_NANOS) <= 0 && filled > 0 && hasNoChunk()) {
          return takeCurrentBuffer();
        }
      }
      throw new ClientDisconnectedException("disconnected while a result was being sent");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new ClientDisconnectedException("the server is shutting down");
    } finally {
      lock.unlock();
    }
  }

  private boolean hasNoChunk() {
    return chunks.isEmpty() && (file == null || file.isEmpty());
  }

  private byte[] takeCurrentBuffer() {
    byte[] bytes = copyOf(filling, filled);
    filled = 0;
    return bytes;
  }

  private byte @Nullable [] takeRest() {
    if (failure != null) {
      throw failure;
    }
    byte[] line = lastLine;
    if (line == null) {
      return null;
    }
    lastLine = null;
    byte[] rest = Arrays.copyOf(filling, filled + line.length);
    System.arraycopy(line, 0, rest, filled, line.length);
    filled = 0;
    return rest;
  }

  /// Returns whether all data of the result has been taken.
  public boolean isDrained() {
    lock.lock();
    try {
      return ended && lastLine == null;
    } finally {
      lock.unlock();
    }
  }

  /// Marks the result as no longer needed. The reader's next append fails.
  public void abandon() {
    lock.lock();
    try {
      abandoned = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Abandons any remaining data and releases its space.
  @Override
  public void close() {
    lock.lock();
    try {
      abandoned = true;
      chunks.clear();
      if (file != null) {
        file.close();
        file = null;
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
