package dev.verdigris.live;

import dev.verdigris.memory.MemoryAccount;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Distributes the events of one query or table to its subscribers.
///
/// Events form a linked list, and each subscriber points to the entry up to which it has read.
/// Events therefore stay in memory only while a subscriber needs them, and all subscribers share
/// the same arrays. Guarded by its own monitor, which is never held while blocking.
final class EventChannel {
  /// The most unread bytes that are buffered for a subscriber that can catch up from disk.
  static final int LAG_BYTES_MAX = 256 * 1024;

  /// Stands for the change ID of an end of batch where there is none.
  static final long NO_BATCH_END = -1;

  private static final byte[] NO_LINES = {};

  /// A position in the stream, with the events between it and the next position. Storing the events
  /// that follow a position means that events read by all subscribers become unreachable.
  private static final class Entry {
    private final long lastChange;
    private final long position;
    private final boolean endsBatch;
    private byte[] lines = NO_LINES;
    private @Nullable Entry next;

    /// @param position the byte offset from the start of the channel
    /// @param endsBatch whether the changes up to here are whole transactions
    private Entry(long lastChange, long position, boolean endsBatch) {
      this.endsBatch = endsBatch;
      this.lastChange = lastChange;
      this.position = position;
    }
  }

  /// A subscriber's position. Its fields are guarded by the channel.
  abstract static class Cursor implements EventStream {
    /// The entry up to which the subscriber has read; null if that position is no longer in memory.
    private @Nullable Entry entry;

    private @Nullable Runnable wake;

    /// The index in [EventChannel#cursors], or -1 if not subscribed.
    private int index = -1;

    /// The ID of the last change that was delivered or skipped.
    private long lastChange;
  }

  /// The result of [#poll].
  sealed interface PollResult {
    /// Lines to deliver.
    record Lines(byte[] lines) implements PollResult {}

    /// No events are available. The callback runs when there are some.
    record Empty() implements PollResult {}

    /// The next events are no longer in memory.
    ///
    /// @param after the ID of the last delivered change
    record Evicted(long after) implements PollResult {}

    /// The stream has ended, with an optional last line.
    record End(byte @Nullable [] line) implements PollResult {}
  }

  /// A part of the events that are published together.
  record Part(byte[] lines, long lastChange) {}

  private static final PollResult EMPTY = new PollResult.Empty();

  private final ArrayList<Cursor> cursors = new ArrayList<>(1);
  private final int lagBytesMax;
  private final MemoryAccount bufferedBytes;
  private long countedBytes;
  private Entry newest;
  private long lastBatchEnd = NO_BATCH_END;

  /// The end position and size of the last events that were published in parts and are buffered.
  private long bulkEnd;

  private long bulkBytes;
  private boolean open;
  private boolean ended;
  private byte @Nullable [] lastLine;

  /// @param open whether the channel starts out publishing
  /// @param lagBytesMax the most unread bytes that are buffered for one subscriber
  /// @param bufferedBytes the total for all channels; while it exceeds its limit, only the newest
  ///     events are buffered
  EventChannel(long lastChange, boolean open, int lagBytesMax, MemoryAccount bufferedBytes) {
    this.newest = new Entry(lastChange, 0, false);
    this.lagBytesMax = lagBytesMax;
    this.bufferedBytes = bufferedBytes;
    this.open = open;
  }

  /// Starts publishing.
  void open(long lastChange) {
    List<Runnable> wakeups;
    synchronized (this) {
      open = true;
      newest = new Entry(lastChange, newest.position, true);
      lastBatchEnd = lastChange;
      for (Cursor cursor : cursors) {
        cursor.entry = newest;
        cursor.lastChange = lastChange;
      }
      wakeups = takeWakeups();
    }
    wakeups.forEach(Runnable::run);
  }

  /// Publishes events to all subscribers.
  ///
  /// @param lines the channel takes ownership of the array
  /// @param endsBatch whether the changes up to `lastChange` are whole transactions
  void publish(byte[] lines, long lastChange, boolean endsBatch) {
    append(lines, lastChange, endsBatch).forEach(Runnable::run);
  }

  /// Like [#publish], for many events at once. No subscriber could have read them sooner, so they do
  /// not count as its lag if they need at most half of the free memory for events.
  void publishInParts(List<Part> parts, boolean endsBatch) {
    List<Runnable> wakeups;
    synchronized (this) {
      long start = newest.position;
      for (int i = 0; i < parts.size(); i++) {
        link(parts.get(i).lines(), parts.get(i).lastChange(), endsBatch && i == parts.size() - 1);
      }
      long bytes = newest.position - start;
      if (bytes <= bufferedBytes.availableBytes() / 2) {
        bulkEnd = newest.position;
        bulkBytes = bytes;
      }
      wakeups = evictLagging(0);
    }
    wakeups.forEach(Runnable::run);
  }

  /// Like [#publish], but lets each [EventStream.Sender] send on the calling thread.
  void publishAndSend(byte[] lines, long lastChange, boolean endsBatch) {
    for (Runnable wake : append(lines, lastChange, endsBatch)) {
      if (wake instanceof EventStream.Sender sender) {
        sender.sendNow();
      } else {
        wake.run();
      }
    }
  }

  /// @return the callbacks of the subscribers that were waiting
  private synchronized List<Runnable> append(byte[] lines, long lastChange, boolean endsBatch) {
    link(lines, lastChange, endsBatch);
    return evictLagging(lines.length);
  }

  private void link(byte[] lines, long lastChange, boolean endsBatch) {
    var appended = new Entry(lastChange, newest.position + lines.length, endsBatch);
    lastBatchEnd = endsBatch ? lastChange : lastBatchEnd;
    newest.lines = lines;
    newest.next = appended;
    newest = appended;
  }

  /// @param lagBytesMin the lag that is allowed even without free memory
  /// @return the callbacks of the subscribers that were waiting
  private List<Runnable> evictLagging(int lagBytesMin) {
    boolean hasMemory = bufferedBytes.availableBytes() >= 0;
    for (Cursor cursor : cursors) {
      if (cursor.entry != null) {
        long position = cursor.entry.position;
        long lagMax = hasMemory ? lagBytesMax + (position < bulkEnd ? bulkBytes : 0) : lagBytesMin;
        if (newest.position - position > lagMax) {
          cursor.entry = null;
        }
      }
    }
    updateBufferedBytes();
    return takeWakeups();
  }

  /// Recomputes this channel's share of the buffered bytes. Must be called periodically, because
  /// polling does not update it.
  synchronized void updateBufferedBytes() {
    long oldest = newest.position;
    for (Cursor cursor : cursors) {
      if (cursor.entry != null) {
        oldest = Math.min(oldest, cursor.entry.position);
      }
    }
    long bytes = newest.position - oldest;
    if (bytes != countedBytes) {
      bufferedBytes.add(bytes - countedBytes);
      countedBytes = bytes;
    }
  }

  /// Ends all streams, with `line` as the last line unless it is null.
  void end(byte @Nullable [] line) {
    List<Runnable> wakeups;
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      lastLine = line;
      wakeups = takeWakeups();
    }
    wakeups.forEach(Runnable::run);
  }

  private List<Runnable> takeWakeups() {
    List<Runnable> wakeups = List.of();
    for (Cursor cursor : cursors) {
      if (cursor.wake != null) {
        wakeups = wakeups.isEmpty() ? new ArrayList<>() : wakeups;
        wakeups.add(cursor.wake);
        cursor.wake = null;
      }
    }
    return wakeups;
  }

  synchronized int subscriberCount() {
    return cursors.size();
  }

  synchronized boolean isEnded() {
    return ended;
  }

  /// Adds a subscriber, which starts at the next change.
  ///
  /// @return false if the channel has ended
  synchronized boolean add(Cursor cursor) {
    if (ended) {
      return false;
    }
    cursor.index = cursors.size();
    cursor.entry = newest;
    cursor.lastChange = newest.lastChange;
    cursors.add(cursor);
    return true;
  }

  synchronized void remove(Cursor cursor) {
    if (cursor.index >= 0) {
      Cursor last = cursors.removeLast();
      if (last != cursor) {
        cursors.set(cursor.index, last);
        last.index = cursor.index;
      }
      cursor.index = -1;
    }
    cursor.entry = null;
    cursor.wake = null;
    if (cursors.isEmpty()) {
      updateBufferedBytes();
    }
  }

  /// Returns whether the channel has opened or ended. If not, `wake` is called when it does.
  synchronized boolean hasStarted(Cursor cursor, Runnable wake) {
    boolean started = open || ended;
    if (!started) {
      cursor.wake = wake;
    }
    return started;
  }

  synchronized long lastChange() {
    return newest.lastChange;
  }

  /// Returns the last change that completed a transaction, or [#NO_BATCH_END].
  synchronized long lastBatchEnd() {
    return lastBatchEnd;
  }

  /// Returns a subscriber's last change if it is known to end a batch, or else [#NO_BATCH_END].
  ///
  /// @param earlierEnd an earlier result of [#lastBatchEnd]
  synchronized long batchEndAt(Cursor cursor, long earlierEnd) {
    Entry entry = cursor.entry;
    boolean isAtEnd =
        cursor.lastChange == lastBatchEnd
            || cursor.lastChange == earlierEnd
            || entry != null && entry.endsBatch && entry.lastChange == cursor.lastChange;
    return isAtEnd ? cursor.lastChange : NO_BATCH_END;
  }

  /// Positions a subscriber after the given change.
  ///
  /// @param isEntry whether the position lies between two calls of [#publish]. If not, the
  ///     subscriber must read from disk until it reaches such a position
  synchronized void moveTo(Cursor cursor, long lastChange, boolean isEntry) {
    cursor.lastChange = lastChange;
    cursor.entry = isEntry && lastChange >= newest.lastChange ? newest : null;
  }

  /// Returns the next events. If there are none, registers `wake` to be called when there are.
  synchronized PollResult poll(Cursor cursor, Runnable wake) {
    if (cursor.entry == null) {
      return ended ? new PollResult.End(lastLine) : new PollResult.Evicted(cursor.lastChange);
    }
    byte[] lines = next(cursor);
    if (lines != null) {
      return new PollResult.Lines(lines);
    }
    if (ended) {
      return new PollResult.End(lastLine);
    }
    cursor.wake = wake;
    return EMPTY;
  }

  /// Returns the next events if they are in memory, like [EventStream#tryNext].
  byte @Nullable [] pollInMemory(Cursor cursor, Runnable wake) {
    return switch (poll(cursor, wake)) {
      case PollResult.Lines(var lines) -> lines;
      case PollResult.Empty() -> null;
      case PollResult.Evicted _, PollResult.End _ -> EventStream.WOULD_BLOCK;
    };
  }

  /// Returns the next batch of lines, or null if there are none.
  private static byte @Nullable [] next(Cursor cursor) {
    Entry entry = Objects.requireNonNull(cursor.entry);
    Entry next = entry.next;
    while (next != null && next.lastChange <= cursor.lastChange) { // Already read from disk.
      entry = next;
      next = entry.next;
    }
    if (next == null) {
      cursor.entry = entry;
      return null;
    }
    Entry first = entry;
    int bytes = 0;
    do {
      bytes += entry.lines.length;
      entry = next;
      next = entry.next;
    } while (next != null && bytes + entry.lines.length <= EventStream.BATCH_BYTES);
    cursor.entry = entry;
    cursor.lastChange = entry.lastChange;
    return first.next == entry ? first.lines : concatenated(first, bytes);
  }

  private static byte[] concatenated(Entry first, int bytes) {
    var concatenated = new byte[bytes];
    int filled = 0;
    for (Entry entry = first; entry != null && filled < bytes; entry = entry.next) {
      System.arraycopy(entry.lines, 0, concatenated, filled, entry.lines.length);
      filled += entry.lines.length;
    }
    return concatenated;
  }
}
