package dev.verdigris.broadcast;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.time.Moment;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Changesets waiting to be sent. Those that are ready go out least-sent first; the others wait for
/// their resend delay.
final class Backlog {
  private static final Comparator<BroadcastState> LEAST_SENT_FIRST =
      Comparator.comparingInt((BroadcastState state) -> state.sends)
          .thenComparingLong(state -> state.number);
  private static final Comparator<BroadcastState> EARLIEST_DUE_FIRST =
      Comparator.comparing((BroadcastState state) -> state.due)
          .thenComparingLong(state -> state.number);
  private static final Comparator<BroadcastState> MOST_SENT_FIRST =
      Comparator.comparingInt((BroadcastState state) -> -state.sends)
          .thenComparingLong(state -> state.number);

  private final TreeSet<BroadcastState> ready = new TreeSet<>(LEAST_SENT_FIRST);
  private final TreeSet<BroadcastState> paused = new TreeSet<>(EARLIEST_DUE_FIRST);
  private final TreeSet<BroadcastState> all = new TreeSet<>(MOST_SENT_FIRST);
  private long bytes;

  int count() {
    return all.size();
  }

  long bytes() {
    return bytes;
  }

  boolean hasReady() {
    return !ready.isEmpty();
  }

  void addReady(BroadcastState state) {
    add(ready, state);
  }

  void addPaused(BroadcastState state) {
    add(paused, state);
  }

  private void add(Set<BroadcastState> queue, BroadcastState state) {
    InvariantViolationError.check(
        all.add(state) && queue.add(state), "a changeset must not be in the backlog twice");
    bytes += state.bytes;
  }

  /// Marks every changeset that is due at `now` as ready.
  void releaseDue(Moment now) {
    while (!paused.isEmpty() && !paused.first().due.isAfter(now)) {
      ready.add(paused.removeFirst());
    }
  }

  /// Returns when the first paused changeset is due, or null if none is paused.
  @Nullable Moment nextDue() {
    return paused.isEmpty() ? null : paused.first().due;
  }

  /// Removes and returns the least-sent ready changeset. One must exist.
  BroadcastState takeReady() {
    BroadcastState state = ready.removeFirst();
    all.remove(state);
    bytes -= state.bytes;
    return state;
  }

  /// Drops the most-sent changeset, the oldest if there is a tie. The backlog must not be empty.
  void dropOne() {
    BroadcastState state = all.removeFirst();
    bytes -= state.bytes;
    InvariantViolationError.check(
        ready.remove(state) || paused.remove(state),
        "a changeset in the backlog must be ready or paused");
  }
}
