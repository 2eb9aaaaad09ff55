package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// A subscriber's place in what is told, from which it pulls. Used by one thread at a time; only
/// [#close] may be called by any.
///
/// Costs no thread while nothing happens. Whoever is slow is waited for: what it has not taken
/// stays on disk, and if that is gone one day, the last line says so.
public interface EventStream extends AutoCloseable {
  /// Bytes given at once, about; a line that is longer is given whole.
  int BYTES_AT_ONCE = 64 * 1024;

  /// Told apart by being this very array.
  byte[] WAIT = {};

  /// The next lines of JSON, whole ones. May wait for the disk. The array is shared with other
  /// streams: nobody may change it.
  ///
  /// @param wake called once, from any thread, when there is more after this has returned null
  ///     and the stream has not ended; it must be quick
  /// @return null if there is nothing now
  byte @Nullable [] next(Runnable wake);

  /// As [#next], but waits for nothing.
  ///
  /// @return [#WAIT], with nothing done, if [#next] might have to
  byte @Nullable [] nextAtHand(Runnable wake);

  /// True once the last line was given, or nothing will come: the subscription or the node ends.
  boolean isEnded();

  @Override
  void close();
}
