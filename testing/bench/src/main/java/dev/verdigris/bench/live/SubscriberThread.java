package dev.verdigris.bench.live;

import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// A thread that subscribes to many live queries and records when each stamp arrives.
///
/// The last column of each query must be `stamp`, because it is parsed from the end of the line.
final class SubscriberThread implements AutoCloseable {
  private static final byte[] CHANGE = "{\"change\"".getBytes(StandardCharsets.US_ASCII);

  private final LiveQueries live;
  private final List<EventStream> streams = new ArrayList<>();
  private final BlockingQueue<EventStream> ready = new LinkedBlockingQueue<>();
  private final Thread thread = Thread.ofPlatform().name("subscriber").unstarted(this::listen);

  // Written by the subscriber thread and read after it ends.
  private long[] stamps = new long[1 << 16];
  private long[] receivedNanos = new long[1 << 16];
  private int received;

  SubscriberThread(LiveQueries live) {
    this.live = live;
    thread.start();
  }

  void subscribe(String sql) {
    EventStream stream = live.subscribe(sql, Statement::expandedSql, new Start.Changes()).events();
    streams.add(stream);
    ready.add(stream);
  }

  private void listen() {
    try {
      while (true) {
        EventStream stream = ready.take();
        byte[] lines = stream.next(() -> ready.add(stream));
        while (lines != null) {
          receive(lines, System.nanoTime());
          lines = stream.next(() -> ready.add(stream));
        }
        if (stream.isEnded()) {
          throw new IllegalStateException("a subscription ended unexpectedly");
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  private void receive(byte[] lines, long now) {
    int start = 0;
    for (int i = 0; i < lines.length; i++) {
      if (lines[i] == '\n') {
        if (Arrays.equals(
            lines, start, Math.min(start + CHANGE.length, i), CHANGE, 0, CHANGE.length)) {
          recordEvent(stamp(lines, i), now);
        }
        start = i + 1;
      }
    }
  }

  /// Parses the stamp from a line such as `{"change":["update",7,[1,"a",STAMP],12]}`.
  private static long stamp(byte[] lines, int end) {
    int at = end - 3; // skip the closing ]}
    while (lines[at] != ']') {
      at--;
    }
    long stamp = 0;
    long place = 1;
    for (at--; lines[at] >= '0' && lines[at] <= '9'; at--, place *= 10) {
      stamp += (lines[at] - '0') * place;
    }
    return stamp;
  }

  private void recordEvent(long stamp, long now) {
    if (received == stamps.length) {
      stamps = Arrays.copyOf(stamps, 2 * received);
      receivedNanos = Arrays.copyOf(receivedNanos, 2 * received);
    }
    stamps[received] = stamp;
    receivedNanos[received++] = now;
  }

  /// Stops the thread and returns, for every event, the time from the commit to its arrival.
  ///
  /// @param durableNanos the commit times by stamp; 0 for stamps to exclude
  long[] eventLatencyNanos(long[] durableNanos) {
    live.awaitPublished();
    while (!ready.isEmpty()) {
      LockSupport.parkNanos(100_000);
    }
    stop();
    return IntStream.range(0, received)
        .filter(i -> durableNanos[(int) stamps[i]] != 0)
        .mapToLong(i -> Math.max(0, receivedNanos[i] - durableNanos[(int) stamps[i]]))
        .toArray();
  }

  private void stop() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stop();
    streams.forEach(EventStream::close);
  }
}
