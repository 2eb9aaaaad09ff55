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

/// One stream of a live query for many who follow it in this process. A thread of its own reads it.
///
/// What is told is a chain, in which each of them has its [Place]. So nobody waits for another, and
/// what all have taken is forgotten.
final class SharedStream implements Runnable {
  /// Events that one of them may leave untaken. Then it has to go on with a stream of its own,
  /// for which the node waits.
  static final int UNTAKEN_MAX = 1_000;

  /// @param event null for the beginning and the end
  /// @param change the last one that the node has told of
  private record Told(
      @Nullable Map<?, ?> event, long change, long number, AtomicReference<Told> next) {
    Told(@Nullable Map<?, ?> event, long change, long number) {
      this(event, change, number, new AtomicReference<>());
    }
  }

  private final EventStream source;

  // Guarded by this.
  private final Set<Place> places = new HashSet<>();
  private Told last;
  private boolean isOver;

  private volatile @Nullable IOException failure;

  /// @param source which nobody else reads
  /// @param reached the last change that it has told of
  SharedStream(EventStream source, long reached) {
    this.source = source;
    this.last = new Told(null, reached, 0);
  }

  /// Who follows. For one thread; [#leave] for any.
  final class Place {
    private final long after;

    /// The last that was taken; null for one that follows no more.
    private final AtomicReference<@Nullable Told> at;

    private volatile @Nullable Thread waiting;

    private Place(long after, Told at) {
      this.after = after;
      this.at = new AtomicReference<>(at);
    }

    /// As [EventStream#next].
    @Nullable Map<?, ?> next() throws IOException {
      while (true) {
        Told here = at.get();
        if (here == null) {
          throw new IOException("closed, or " + UNTAKEN_MAX + " events were not taken");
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
      LockSupport.unpark(waiting); // if anybody is
    }

    /// Ends it, also for a thread that waits.
    void leave() {
      at.set(null);
      wake();
      forget(this);
    }
  }

  /// Begins to follow behind a change.
  ///
  /// @return null if later ones were told here already, or nothing will be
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

  /// @param event null if there will be no more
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
