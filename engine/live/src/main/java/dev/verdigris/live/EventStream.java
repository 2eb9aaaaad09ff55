package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// A stream of events that a subscriber pulls from. Only one thread may use it at a time, but any
/// thread may call [#close].
///
/// An idle stream needs no thread. Unread changes stay on disk for a slow subscriber. If they have
/// been removed by the time it reads, the stream ends with an error line.
public interface EventStream extends AutoCloseable {
  /// The approximate size of a batch. A longer line is returned in one piece.
  int BATCH_BYTES = 64 * 1024;

  /// The sentinel that [#tryNext] returns. Compare it by identity.
  byte[] WOULD_BLOCK = {};

  /// Why a stream ended with an error line.
  enum Failure {
    /// The subscriber must discard its rows and subscribe again.
    CHANGES_LOST,
    /// The subscriber may resume later.
    UNAVAILABLE,
    /// The query no longer works.
    QUERY_FAILED
  }

  /// A `wake` callback that can also send the events itself.
  interface Sender extends Runnable {
    /// Called instead of [#run] if few events are published to few subscribers, so that sending
    /// them takes less time than waking another thread. May call [EventStream#tryNext], and must
    /// neither block nor throw.
    void sendNow();
  }

  /// Returns the next complete lines of JSON. May block on disk I/O. The array is shared with other
  /// streams and must not be modified.
  ///
  /// @param wake if this method returns null and the stream has not ended, called once, on any
  ///     thread, when more events are available; it must not block
  /// @return null if no events are available now
  byte @Nullable [] next(Runnable wake);

  /// Like [#next], but never blocks.
  ///
  /// @return [#WOULD_BLOCK], without side effects, if [#next] might block
  byte @Nullable [] tryNext(Runnable wake);

  /// Returns whether the last line has been returned, or the subscription or node has been closed.
  boolean isEnded();

  /// Returns the cause of the error line. Meaningful only after that line has been returned.
  Failure failure();

  @Override
  void close();
}
