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

/// One thread that follows many live queries and notes when it hears of each stamp.
///
/// The queries end with the column `stamp`, so that it is found from the end of the line.
final class SubscriberThread implements AutoCloseable {
  private static final byte[] CHANGE = "{\"change\"".getBytes(StandardCharsets.US_ASCII);

  private final LiveQueries live;
  private final List<EventStream> streams = new ArrayList<>();
  private final BlockingQueue<EventStream> ready = new LinkedBlockingQueue<>();
  private final Thread thread = Thread.ofPlatform().name("audience").unstarted(this::listen);

  // Written by the thread, read when it has ended.
  private long[] stamps = new long[1 << 16];
  private long[] heardNanos = new long[1 << 16];
  private int heard;

  SubscriberThread(LiveQueries live) {
    this.live = live;
    thread.start();
  }

  void follow(String sql) {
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
          hear(lines, System.nanoTime());
          lines = stream.next(() -> ready.add(stream));
        }
        if (stream.isEnded()) {
          throw new IllegalStateException("a stream has ended");
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  private void hear(byte[] lines, long now) {
    int start = 0;
    for (int i = 0; i < lines.length; i++) {
      if (lines[i] == '\n') {
        if (Arrays.equals(
            lines, start, Math.min(start + CHANGE.length, i), CHANGE, 0, CHANGE.length)) {
          note(stamp(lines, i), now);
        }
        start = i + 1;
      }
    }
  }

  /// Of a line like `{"change":["update",7,[1,"a",STAMP],12]}`.
  private static long stamp(byte[] lines, int end) {
    int at = end - 3; // before ]}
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

  private void note(long stamp, long now) {
    if (heard == stamps.length) {
      stamps = Arrays.copyOf(stamps, 2 * heard);
      heardNanos = Arrays.copyOf(heardNanos, 2 * heard);
    }
    stamps[heard] = stamp;
    heardNanos[heard++] = now;
  }

  /// From when a stamp was durable until it was heard of, for every event; ends the audience.
  ///
  /// @param durableNanos by stamp; 0 for those that do not count
  long[] nanosUntilHeard(long[] durableNanos) {
    live.awaitTold();
    while (!ready.isEmpty()) {
      LockSupport.parkNanos(100_000);
    }
    stop();
    return IntStream.range(0, heard)
        .filter(i -> durableNanos[(int) stamps[i]] != 0)
        .mapToLong(i -> Math.max(0, heardNanos[i] - durableNanos[(int) stamps[i]]))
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
