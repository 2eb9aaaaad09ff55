package dev.verdigris.net;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One-way streams of one connection that stay open for further messages. To open a stream and to
/// end it costs both sides more than the few bytes of a small message do.
///
/// What is sent on a stream arrives in its order, so that a lost packet would hold up the messages
/// behind it. A stream is therefore free for the next one only when the last must have arrived;
/// while none is, messages have streams of their own. Owned by the connection's event loop.
///
/// @param <S> what writes to a stream
final class StreamPool<S> {
  static final int STREAMS_MAX = 8;

  /// Larger messages have streams of their own.
  static final int MESSAGE_BYTES_MAX = 8 << 10;

  private static final int ARRIVED_ROUND_TRIPS = 2;

  private static final class Kept<S> {
    private final S stream;
    private long usedNanos;

    private Kept(S stream, long usedNanos) {
      this.stream = stream;
      this.usedNanos = usedNanos;
    }
  }

  private final List<Kept<S>> streams = new ArrayList<>(STREAMS_MAX);

  /// Takes a stream for a message that is written now.
  ///
  /// @return null if none is free
  @Nullable S take(long nowNanos, long rttNanos) {
    for (Kept<S> each : streams) {
      if (nowNanos - each.usedNanos >= ARRIVED_ROUND_TRIPS * rttNanos) {
        each.usedNanos = nowNanos;
        return each.stream;
      }
    }
    return null;
  }

  /// Keeps a stream on which a message is written now, if there is room.
  ///
  /// @return false if it is to end with its message
  boolean keep(S stream, long nowNanos) {
    return streams.size() < STREAMS_MAX && streams.add(new Kept<>(stream, nowNanos));
  }

  /// The stream takes no more.
  void forget(S stream) {
    streams.removeIf(each -> each.stream == stream);
  }
}
