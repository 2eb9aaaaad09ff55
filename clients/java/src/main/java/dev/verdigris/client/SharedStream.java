package dev.verdigris.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
  /// The maximum number of events by which a subscriber may lag. A slower subscriber is disconnected
  /// and resumes on its own stream, where it exerts backpressure on the node.
  static final int UNTAKEN_MAX = 1_000;

  /// An element of the event list.
  ///
  /// @param event the event; null for the start and end markers
  /// @param change the ID of the latest change up to and including this event
  private record Told(
      @Nullable Map<?, ?> event, long change, long number, AtomicReference<Told> next) {
    Told(@Nullable Map<?, ?> event, long change, long number) {
      this(event, change, number, new AtomicReference<>());
    }
  }

  private final EventStream source;

  // Guarded by `this`.
  private final Set<Place> places = new HashSet<>();
  private Told last;
  private boolean isOver;

  private volatile @Nullable IOException failure;

  /// @param source the stream to read, which must have no other reader
  /// @param lastChangeId the ID of the last change that `source` delivered
  SharedStream(EventStream source, long reached) {
    this.source = source;
    this.last = new Told(null, reached, 0);
  }

  /// The position of one subscriber in the event list. Only one thread may read from it, but any
  /// thread may call [#leave].
  final class Place {
    private final long after;

    /// The last entry that was consumed; null once the subscriber has left or was disconnected.
    private final AtomicReference<@Nullable Told> at;

    private volatile @Nullable Thread waiting;

    private Place(long after, Told at) {
      this.after = after;
      this.at = new AtomicReference<>(at);
    }

    /// Behaves like [EventStream#next].
    @Nullable Map<?, ?> next() throws IOException {
      while (true) {
        Told here = at.get();
        if (here == null) {
          throw new IOException("the stream was closed, or the subscriber fell more than " + UNTAKEN_MAX + " events behind");
        }
        Told next = here.next.get();
        if (next == null) {
          await(here);
        } else if (next.event == null) {
          IOException why = failure;
          if (why != null) {
            throw new IOException(why.getMessage(), why);
          }
          return null;
        } else if (at.compareAndSet(here, next)
            && (next.change > after || !next.event.containsKey("change"))) {
          return next.event;
        }
      }
    }

    private void await(Told here) throws InterruptedIOException {
      waiting = Thread.currentThread();
      try {
        while (here.next.get() == null && at.get() == here) {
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
      at.set(null);
      wake();
      forget(this);
    }
  }

  /// Adds a subscriber that receives the changes after `lastChangeId`.
  ///
  /// @return its cursor, or null if this stream has already passed that change or has ended
  synchronized @Nullable Place join(long reached) {
    if (isOver || last.change > reached) {
      return null;
    }
    var place = new Place(reached, last);
    places.add(place);
    return place;
  }

  private synchronized void forget(Place place) {
    if (places.remove(place) && places.isEmpty()) {
      isOver = true;
      source.close();
    }
  }

  synchronized boolean isOver() {
    return isOver;
  }

  @Override
  public void run() {
    try {
      for (Map<?, ?> event = source.next(); event != null; event = source.next()) {
        tell(event);
      }
    } catch (IOException broken) {
      failure = broken;
    } finally {
      source.close();
      tell(null);
    }
  }

  /// @param event the event, or null at the end of the stream
  private synchronized void tell(@Nullable Map<?, ?> event) {
    isOver |= event == null;
    var now = new Told(event, change(event, last.change), last.number + 1);
    last.next.set(now);
    last = now;
    for (Place place : places) {
      Told at = place.at.get();
      if (at != null && now.number - at.number > UNTAKEN_MAX) {
        place.at.set(null);
      }
      place.wake();
    }
  }

  private static long change(@Nullable Map<?, ?> event, long before) {
    return event != null
            && event.get("change") instanceof List<?> change
            && change.size() == 4
            && change.get(3) instanceof Long id
        ? id
        : before;
  }
}
