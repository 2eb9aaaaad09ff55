package dev.verdigris.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What is told of one query or table while it happens, and who follows.
///
/// A chain of moments, of which each stream holds the one up to which it has taken all: lines are
/// there for as long as somebody still needs them, and one array serves all. Guarded by its own
/// monitor, in which nobody waits.
final class Channel {
  /// What a stream may leave untaken in memory if it can go on from disk.
  static final int LAG_BYTES_MAX = 256 * 1024;

  private static final byte[] NO_LINES = {};

  /// A moment, and what became known between it and the next. So nobody holds on to lines that
  /// all have taken.
  private static final class Moment {
    private final long lastChange;
    private final long position;
    private byte[] lines = NO_LINES;
    private @Nullable Moment next;

    /// @param position in bytes from the beginning of the channel
    private Moment(long lastChange, long position) {
      this.lastChange = lastChange;
      this.position = position;
    }
  }

  /// A stream's place. Its fields are guarded by the channel.
  abstract static class Place implements EventStream {
    /// Up to where it has taken all; null if that is not in memory.
    private @Nullable Moment at;

    private @Nullable Runnable wake;

    /// Where it stands in [Channel#places]; -1 if it follows no more.
    private int index = -1;

    /// The last change that was given, or is not to be.
    private long lastChange;
  }

  /// What [#take] found.
  sealed interface Taken {
    /// Lines to be given.
    record Lines(byte[] lines) implements Taken {}

    /// There is nothing now; whoever asked is woken.
    record Nothing() implements Taken {}

    /// What comes next is not in memory.
    ///
    /// @param after the last change that was given
    record NotHere(long after) implements Taken {}

    /// Nothing will come but this last line, if any.
    record End(byte @Nullable [] line) implements Taken {}
  }

  private static final Taken NOTHING = new Taken.Nothing();

  private final ArrayList<Place> places = new ArrayList<>(1);
  private final int lagBytesMax;
  private final BufferedBytes untaken;
  private long countedBytes;
  private Moment newest;
  private boolean open;
  private boolean ended;
  private byte @Nullable [] lastLine;

  /// @param open whether there is something to be told yet
  /// @param lagBytesMax what a stream may leave untaken in memory
  /// @param untaken of all channels; while that is too much, a stream may leave nothing
  Channel(long lastChange, boolean open, int lagBytesMax, BufferedBytes untaken) {
    this.newest = new Moment(lastChange, 0);
    this.lagBytesMax = lagBytesMax;
    this.untaken = untaken;
    this.open = open;
  }

  /// Begins to tell.
  void open(long lastChange) {
    List<Runnable> waiting;
    synchronized (this) {
      open = true;
      newest = new Moment(lastChange, newest.position);
      for (Place place : places) {
        place.at = newest;
        place.lastChange = lastChange;
      }
      waiting = waiting();
    }
    waiting.forEach(Runnable::run);
  }

  /// Tells what has happened.
  ///
  /// @param lines owned by the channel from now on
  void tell(byte[] lines, long lastChange) {
    List<Runnable> waiting;
    synchronized (this) {
      var now = new Moment(lastChange, newest.position + lines.length);
      newest.lines = lines;
      newest.next = now;
      newest = now;
      long lagMax = untaken.isTooMuch() ? lines.length : lagBytesMax;
      for (Place place : places) {
        if (place.at != null && now.position - place.at.position > lagMax) {
          place.at = null;
        }
      }
      count();
      waiting = waiting();
    }
    waiting.forEach(Runnable::run);
  }

  /// Counts again what is untaken. To be called now and then, as nobody does who takes.
  synchronized void count() {
    long oldest = newest.position;
    for (Place place : places) {
      if (place.at != null) {
        oldest = Math.min(oldest, place.at.position);
      }
    }
    long bytes = newest.position - oldest;
    if (bytes != countedBytes) {
      untaken.add(bytes - countedBytes);
      countedBytes = bytes;
    }
  }

  /// Ends all streams, with a last line unless it is null.
  void end(byte @Nullable [] line) {
    List<Runnable> waiting;
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      lastLine = line;
      waiting = waiting();
    }
    waiting.forEach(Runnable::run);
  }

  private List<Runnable> waiting() {
    List<Runnable> waiting = List.of();
    for (Place place : places) {
      if (place.wake != null) {
        waiting = waiting.isEmpty() ? new ArrayList<>() : waiting;
        waiting.add(place.wake);
        place.wake = null;
      }
    }
    return waiting;
  }

  synchronized int followers() {
    return places.size();
  }

  synchronized boolean isEnded() {
    return ended;
  }

  /// Begins to follow, with the next change.
  ///
  /// @return false if the channel has ended
  synchronized boolean add(Place place) {
    if (ended) {
      return false;
    }
    place.index = places.size();
    place.at = newest;
    place.lastChange = newest.lastChange;
    places.add(place);
    return true;
  }

  synchronized void remove(Place place) {
    if (place.index >= 0) {
      Place last = places.removeLast();
      if (last != place) {
        places.set(place.index, last);
        last.index = place.index;
      }
      place.index = -1;
    }
    place.at = null;
    place.wake = null;
    if (places.isEmpty()) {
      count();
    }
  }

  /// Whether there is something to be told, or never will be; else `wake` is called then.
  synchronized boolean hasBegun(Place place, Runnable wake) {
    boolean begun = open || ended;
    if (!begun) {
      place.wake = wake;
    }
    return begun;
  }

  synchronized long lastChange() {
    return newest.lastChange;
  }

  /// Has a stream go on after a change.
  ///
  /// @param isWhole whether what became known at once is all before it or all after it; else it
  ///     must be followed from disk until that is so
  synchronized void moveTo(Place place, long lastChange, boolean isWhole) {
    place.lastChange = lastChange;
    place.at = isWhole && lastChange >= newest.lastChange ? newest : null;
  }

  /// Takes what comes next, or leaves `wake` to be called when there is something.
  synchronized Taken take(Place place, Runnable wake) {
    if (place.at == null) {
      return ended ? new Taken.End(lastLine) : new Taken.NotHere(place.lastChange);
    }
    byte[] lines = next(place);
    if (lines != null) {
      return new Taken.Lines(lines);
    }
    if (ended) {
      return new Taken.End(lastLine);
    }
    place.wake = wake;
    return NOTHING;
  }

  /// Takes what comes next if it is here, as [EventStream#nextAtHand].
  byte @Nullable [] takeAtHand(Place place, Runnable wake) {
    return switch (take(place, wake)) {
      case Taken.Lines(var lines) -> lines;
      case Taken.Nothing() -> null;
      case Taken.NotHere _, Taken.End _ -> EventStream.WAIT;
    };
  }

  /// The next lines, as many as are given at once; null if there are none.
  private static byte @Nullable [] next(Place place) {
    Moment at = Objects.requireNonNull(place.at);
    Moment next = at.next;
    while (next != null && next.lastChange <= place.lastChange) { // known from disk already
      at = next;
      next = at.next;
    }
    if (next == null) {
      place.at = at;
      return null;
    }
    Moment first = at;
    int bytes = 0;
    do {
      bytes += at.lines.length;
      at = next;
      next = at.next;
    } while (next != null && bytes + at.lines.length <= EventStream.BYTES_AT_ONCE);
    place.at = at;
    place.lastChange = at.lastChange;
    return first.next == at ? first.lines : joined(first, bytes);
  }

  private static byte[] joined(Moment first, int bytes) {
    var joined = new byte[bytes];
    int filled = 0;
    for (Moment at = first; at != null && filled < bytes; at = at.next) {
      System.arraycopy(at.lines, 0, joined, filled, at.lines.length);
      filled += at.lines.length;
    }
    return joined;
  }
}
