package dev.verdigris.net;

import java.io.IOException;
import java.time.Duration;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A bidirectional stream of frames to one peer. Each side finishes its own direction.
///
/// The methods block and are meant for a virtual thread. One thread may read while another writes;
/// two concurrent readers or writers are not supported. QUIC flow control provides backpressure: a
/// slow reader blocks its peer's `write`.
public interface BiStream extends AutoCloseable {
  /// Sends one frame. Returns when the frame is queued, not when it has arrived. Blocks while
  /// [TransportLimits#biBufferedBytes] are already waiting to be sent.
  ///
  /// @param frame 1 to [TransportLimits#biFrameBytes] bytes; must not be modified afterwards
  /// @throws java.net.SocketTimeoutException if the queue stays full, and nothing leaves it, for `timeout`; the frame was
  ///     not queued
  /// @throws IOException if the stream is closed or has failed
  void write(byte[] frame, Duration timeout) throws IOException, InterruptedException;

  /// Returns the next frame, or null once the peer has finished its direction.
  ///
  /// @throws java.net.SocketTimeoutException if no frame arrived within `timeout`; the caller may
  ///     read again
  /// @throws IOException if the stream was closed or reset before the peer finished
  byte @Nullable [] read(Duration timeout) throws IOException, InterruptedException;

  /// Returns the time since data last arrived, even a part of a frame.
  Duration silence();

  /// Resets the stream when `admission` rejects the size of an incoming frame, before the frame is
  /// buffered. It is called on an event loop, so it must not block.
  void setFrameAdmission(IntPredicate admission);

  /// Discards each incoming frame whose size `filter` rejects, without buffering it. This is tested
  /// before the admission, and must not block either.
  void setFrameFilter(IntPredicate filter);

  /// Returns whether the peer accepts compressed frames.
  boolean acceptsCompression();

  /// Finishes the sending direction: the peer's `read` returns null after the last frame. Writing
  /// afterwards is a bug; reading is still possible. Never blocks.
  void finish();

  /// Aborts both directions. Never blocks, and does nothing if the stream is already closed.
  void reset();

  /// Aborts the stream because the peer sent malformed data, and counts and logs the error.
  void reject(MalformedFrameException cause);

  /// Resets the stream unless [#finish] was called, in which case the peer has
  /// [TransportTimes#idleTimeout] to finish too. Never blocks.
  @Override
  void close();
}
