package dev.verdigris.node.loop;

import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Timers identified by key. Starting a running timer replaces it. Confined to the event loop.
///
/// They are data, not scheduled tasks, so that [Loop] can process queued inputs before an expired timer.
final class Timers {
  private record Entry(Moment due, long order, TimerKey key) implements Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      int byDue = due.compareTo(other.due);
      return byDue != 0 ? byDue : Long.compare(order, other.order);
    }
  }

  private final Map<TimerKey, Entry> byKey = new HashMap<>();
  private final TreeSet<Entry> byDue = new TreeSet<>();
  private long started;

  void start(TimerKey key, Duration after, Moment now) {
    stop(key);
    var entry = new Entry(now.plus(after), started++, key);
    byKey.put(key, entry);
    byDue.add(entry);
  }

  void stop(TimerKey key) {
    Entry entry = byKey.remove(key);
    if (entry != null) {
      byDue.remove(entry);
    }
  }

  /// Returns when the next timer expires, or null if none is running.
  @Nullable Moment next() {
    return byDue.isEmpty() ? null : byDue.first().due();
  }

  /// Removes and returns the earliest timer that has expired at `now`, or returns null if none has.
  @Nullable TimerKey takeDue(Moment now) {
    if (byDue.isEmpty() || byDue.first().due().isAfter(now)) {
      return null;
    }
    Entry entry = byDue.removeFirst();
    byKey.remove(entry.key());
    return entry.key();
  }
}
