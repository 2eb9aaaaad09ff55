package dev.verdigris.net;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The unidirectional streams of one connection that stay open for further messages. Opening and
/// closing a stream costs both sides more than sending a small message.
///
/// A stream delivers in order, so a lost packet would delay the later messages on it (head-of-line
/// blocking). A stream is therefore reused only when its last message should have arrived; while
/// none is free, each message gets its own stream. Confined to the connection's event loop.
///
/// @param <S> the stream type
final class StreamPool<S> {
  static final int STREAMS_MAX = 8;

  /// Larger messages get their own streams.
  static final int MESSAGE_BYTES_MAX = 8 << 10;

  private static final int DELIVERY_ROUND_TRIPS = 2;

  private static final class Entry<S> {
    private final S stream;
    private long usedNanos;

    private Entry(S stream, long usedNanos) {
      this.stream = stream;
      this.usedNanos = usedNanos;
    }
  }

  private final List<Entry<S>> streams = new ArrayList<>(STREAMS_MAX);

  /// Returns a stream for a message that is written now, or null if none is free.
  @Nullable S acquire(long nowNanos, long rttNanos) {
    for (Entry<S> each : streams) {
      if (nowNanos - each.usedNanos >= DELIVERY_ROUND_TRIPS * rttNanos) {
        each.usedNanos = nowNanos;
        return each.stream;
      }
    }
    return null;
  }

  /// Adds a stream on which a message is written now.
  ///
  /// @return false if the pool is full, in which case the stream must end with its message
  boolean offer(S stream, long nowNanos) {
    return streams.size() < STREAMS_MAX && streams.add(new Entry<>(stream, nowNanos));
  }

  /// Removes a stream that accepts no more data.
  void remove(S stream) {
    streams.removeIf(each -> each.stream == stream);
  }
}
