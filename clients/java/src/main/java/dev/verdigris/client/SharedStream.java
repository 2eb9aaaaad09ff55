package dev.verdigris.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Distributes the events of one live query stream to many subscribers in this process. A dedicated
/// thread reads the stream.
///
/// The events form a linked list in which each subscriber has its own [Cursor]. Subscribers
/// therefore never wait for each other, and events that all of them have consumed are
/// garbage-collected.
final class SharedStream implements Runnable {
  /// The maximum number of events by which a subscriber may lag. A slower subscriber is
  /// disconnected and resumes on its own stream, where it exerts backpressure on the node.
  static final int LAG_EVENTS_MAX = 1_000;

  /// An element of the event list.
  ///
  /// @param event the event; null for the start and end markers
  /// @param changeId the ID of the latest change up to and including this event
  private record Entry(
      @Nullable StreamEvent event, long changeId, long number, AtomicReference<Entry> next) {
    Entry(@Nullable StreamEvent event, long change, long number) {
      this(event, change, number, new AtomicReference<>());
    }
  }

  private final EventStream source;

  // Guarded by `this`.
  private final Set<Cursor> cursors = new HashSet<>();
  private Entry last;
  private boolean isClosed;

  private volatile @Nullable IOException failure;

  /// @param source the stream to read, which must have no other reader
  /// @param lastChangeId the ID of the last change that `source` delivered
  SharedStream(EventStream source, long lastChangeId) {
    this.source = source;
    this.last = new Entry(null, lastChangeId, 0);
  }

  /// The position of one subscriber in the event list. Only one thread may read from it, but any
  /// thread may call [#leave].
  final class Cursor {
    private final long afterChangeId;

    /// The last entry that was consumed; null once the subscriber has left or was disconnected.
    private final AtomicReference<@Nullable Entry> position;

    private volatile @Nullable Thread waiting;

    private Cursor(long afterChangeId, Entry position) {
      this.afterChangeId = afterChangeId;
      this.position = new AtomicReference<>(position);
    }

    /// Behaves like [EventStream#next].
    @Nullable StreamEvent next() throws IOException {
      while (true) {
        Entry current = position.get();
        if (current == null) {
          throw new IOException(
              "the stream was closed, or the subscriber fell more than "
                  + LAG_EVENTS_MAX
                  + " events behind");
        }
        Entry next = current.next.get();
        if (next == null) {
          await(current);
        } else if (next.event == null) {
          IOException cause = failure;
          if (cause != null) {
            throw new IOException(cause.getMessage(), cause);
          }
          return null;
        } else if (position.compareAndSet(current, next)
            && (next.changeId > afterChangeId || !(next.event instanceof StreamEvent.Change))) {
          return next.event;
        }
      }
    }

    private void await(Entry current) throws InterruptedIOException {
      waiting = Thread.currentThread();
      try {
        while (current.next.get() == null && position.get() == current) {
          if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
          }
          LockSupport.park(this);
        }
      } finally {
        waiting = null;
      }
    }

    private void wake() {
      LockSupport.unpark(waiting); // does nothing if no thread is waiting
    }

    /// Unsubscribes and wakes the reading thread if it is waiting.
    void leave() {
      position.set(null);
      wake();
      remove(this);
    }
  }

  /// Adds a subscriber that receives the changes after `lastChangeId`.
  ///
  /// @return its cursor, or null if this stream has already passed that change or has ended
  synchronized @Nullable Cursor join(long lastChangeId) {
    if (isClosed || last.changeId > lastChangeId) {
      return null;
    }
    var cursor = new Cursor(lastChangeId, last);
    cursors.add(cursor);
    return cursor;
  }

  private synchronized void remove(Cursor cursor) {
    if (cursors.remove(cursor) && cursors.isEmpty()) {
      isClosed = true;
      source.close();
    }
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  @Override
  public void run() {
    try {
      for (StreamEvent event = source.next(); event != null; event = source.next()) {
        publish(event);
      }
    } catch (IOException readError) {
      failure = readError;
    } finally {
      source.close();
      publish(null);
    }
  }

  /// @param event the event, or null at the end of the stream
  private synchronized void publish(@Nullable StreamEvent event) {
    isClosed |= event == null;
    var entry = new Entry(event, changeId(event, last.changeId), last.number + 1);
    last.next.set(entry);
    last = entry;
    for (Cursor cursor : cursors) {
      Entry position = cursor.position.get();
      if (position != null && entry.number - position.number > LAG_EVENTS_MAX) {
        cursor.position.set(null);
      }
      cursor.wake();
    }
  }

  private static long changeId(@Nullable StreamEvent event, long previousId) {
    return event instanceof StreamEvent.Change change && change.changeId() != StreamEvent.UNKNOWN
        ? change.changeId()
        : previousId;
  }
}
