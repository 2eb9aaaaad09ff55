package dev.verdigris.sim.schedule;

import dev.verdigris.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The virtual clock and its queue of pending actions.
///
/// Actions due at the same time run in insertion order, which keeps runs deterministic.
public final class Schedule {
  /// A scheduled action.
  public static final class Entry {
    /// Null once cancelled, so that a long timer does not keep a killed process in the heap.
    private @Nullable Runnable action;

    private Entry(Runnable action) {
      this.action = action;
    }

    /// Cancels the action. Has no effect if it has already run.
    public void cancel() {
      action = null;
    }
  }

  private final EntryHeap queue = new EntryHeap();
  private long nowNanos;

  public Moment now() {
    return new Moment(nowNanos);
  }

  /// Returns the virtual time since the simulation started.
  public Duration elapsed() {
    return Duration.ofNanos(nowNanos);
  }

  public long elapsedNanos() {
    return nowNanos;
  }

  /// Schedules an action after a non-negative delay.
  public Entry after(Duration delay, Runnable action) {
    return at(nowNanos + delay.toNanos(), action);
  }

  /// Schedules an action at an absolute time.
  ///
  /// @param nanos the time since the simulation started, which must not be in the past
  public Entry at(long nanos, Runnable action) {
    if (nanos < nowNanos) {
      throw new IllegalArgumentException(
          "cannot schedule an action in the past; offset in nanoseconds: " + (nanos - nowNanos));
    }
    var entry = new Entry(action);
    queue.add(nanos, entry);
    return entry;
  }

  /// Advances the clock without running anything, as if all processes were suspended. The actions that
  /// fall due run late.
  public void skip(Duration duration) {
    nowNanos += duration.toNanos();
  }

  /// Runs the next action if it is due by `endNanos`, and otherwise advances the clock to that
  /// time.
  ///
  /// @return whether an action ran
  public boolean step(long endNanos) {
    while (!queue.isEmpty() && queue.firstNanos() <= endNanos) {
      long nanos = queue.firstNanos();
      Runnable action = queue.removeFirst().action;
      if (action != null) {
        nowNanos = Math.max(nowNanos, nanos);
        action.run();
        return true;
      }
    }
    nowNanos = Math.max(nowNanos, endNanos);
    return false;
  }
}
