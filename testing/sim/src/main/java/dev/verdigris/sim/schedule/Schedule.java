package dev.verdigris.sim.schedule;

import dev.verdigris.time.Moment;
import java.time.Duration;

/// Virtual time: a queue of actions in the order in which they happen.
///
/// Actions of the same moment run in the order in which they were put, so a run depends on nothing
/// but what was put.
public final class Schedule {
  /// An action that has not happened yet.
  public static final class Entry {
    private final Runnable action;
    private boolean cancelled;

    private Entry(Runnable action) {
      this.action = action;
    }

    /// The action will not happen. Does nothing if it already has.
    public void cancel() {
      cancelled = true;
    }
  }

  private final EntryHeap queue = new EntryHeap();
  private long nowNanos;

  public Moment now() {
    return new Moment(nowNanos);
  }

  /// How long ago the simulation began.
  public Duration elapsed() {
    return Duration.ofNanos(nowNanos);
  }

  public long elapsedNanos() {
    return nowNanos;
  }

  /// @param delay not negative
  public Entry after(Duration delay, Runnable action) {
    return at(nowNanos + delay.toNanos(), action);
  }

  /// @param nanos since the simulation began; not before now
  public Entry at(long nanos, Runnable action) {
    if (nanos < nowNanos) {
      throw new IllegalArgumentException("an action in the past: " + (nanos - nowNanos));
    }
    var entry = new Entry(action);
    queue.add(nanos, entry);
    return entry;
  }

  /// Runs the next action if it is due until `endNanos`; otherwise moves time there.
  ///
  /// @return whether an action ran
  public boolean step(long endNanos) {
    while (!queue.isEmpty() && queue.firstNanos() <= endNanos) {
      long nanos = queue.firstNanos();
      Entry next = queue.removeFirst();
      if (!next.cancelled) {
        nowNanos = nanos;
        next.action.run();
        return true;
      }
    }
    nowNanos = Math.max(nowNanos, endNanos);
    return false;
  }
}
