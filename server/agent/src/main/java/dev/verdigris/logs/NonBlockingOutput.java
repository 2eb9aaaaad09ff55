package dev.verdigris.logs;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/// Buffers encoded log events and writes them on its own thread, so that a stalled disk or a full
/// pipe stops no thread that logs. Each write is one event, and is dropped whole if the buffer is
/// full. Thread-safe.
///
/// Logback's `AsyncAppender` does not count what it drops, limits events instead of bytes, and can
/// be flushed only by stopping it.
final class NonBlockingOutput extends OutputStream {
  private static final int RECENT_BYTES_MAX = 256 << 10;

  private final int bytesMax;
  private final ArrayDeque<byte[]> recent = new ArrayDeque<>();
  private int recentBytes;
  private ByteArrayOutputStream pending = new ByteArrayOutputStream();
  private long dropped;
  private boolean isIdle = true;

  private NonBlockingOutput(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// @param onDropped receives the number of dropped events once `target` accepts data again
  static NonBlockingOutput start(PrintStream target, int bytesMax, LongConsumer onDropped) {
    var output = new NonBlockingOutput(bytesMax);
    Thread.ofPlatform().name("log").daemon().start(() -> output.copyTo(target, onDropped));
    return output;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] event, int offset, int length) {
    remember(event, offset, length);
    if (pending.size() >= bytesMax) {
      dropped++;
      return;
    }
    pending.write(event, offset, length);
    isIdle = false;
    notifyAll();
  }

  private void remember(byte[] event, int offset, int length) {
    if (length <= RECENT_BYTES_MAX / 4) {
      recent.add(Arrays.copyOfRange(event, offset, offset + length));
      recentBytes += length;
      while (recentBytes > RECENT_BYTES_MAX) {
        recentBytes -= recent.remove().length;
      }
    }
  }

  /// Returns the last events, whether or not they were written, except for very long ones.
  synchronized String recent() {
    return recent.stream()
        .map(each -> new String(each, StandardCharsets.UTF_8))
        .collect(Collectors.joining());
  }

  /// Waits until the buffer has been written, or the timeout has elapsed.
  synchronized void awaitWritten(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!isIdle && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void copyTo(PrintStream target, LongConsumer onDropped) {
    try {
      while (true) {
        Batch batch = take();
        if (batch.droppedAfter() > 0) {
          onDropped.accept(batch.droppedAfter());
        }
        target.writeBytes(batch.events().toByteArray());
        target.flush();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private record Batch(ByteArrayOutputStream events, long droppedAfter) {}

  private synchronized Batch take() throws InterruptedException {
    while (pending.size() == 0) {
      isIdle = true;
      notifyAll();
      wait();
    }
    var batch = new Batch(pending, dropped);
    pending = new ByteArrayOutputStream();
    dropped = 0;
    return batch;
  }
}
