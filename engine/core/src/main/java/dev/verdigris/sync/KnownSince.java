package dev.verdigris.sync;

import dev.verdigris.model.DbVersion;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// When this node learned of each missing version of one actor. Not thread-safe.
///
/// Versions share an entry if they became known within an eighth of the oldest entry's age. A lag of a
/// year thus needs fewer than 200 entries.
final class KnownSince {
  private static final Duration RESOLUTION_MIN = Duration.ofMillis(100);
  private static final int RESOLUTION_DIVISOR = 8;

  private record Entry(DbVersion last, Moment since) {}

  /// Ordered by version, and thus by time.
  private final ArrayDeque<Entry> entries = new ArrayDeque<>(2);

  /// Records that all versions up to `last` exist.
  void add(DbVersion last, Moment now) {
    Entry latest = entries.peekLast();
    if (latest != null && !last.isAfter(latest.last())) {
      return;
    }
    if (latest != null && isRecent(latest, now)) {
      entries.removeLast();
      entries.add(new Entry(last, latest.since()));
    } else {
      entries.add(new Entry(last, now));
    }
  }

  private boolean isRecent(Entry entry, Moment now) {
    Duration age = now.since(entry.since());
    return age.compareTo(RESOLUTION_MIN) < 0
        || age.compareTo(oldestAge(now).dividedBy(RESOLUTION_DIVISOR)) < 0;
  }

  /// Removes the versions before the first that is missing.
  void removeBefore(long firstMissing) {
    while (!entries.isEmpty() && entries.element().last().value() < firstMissing) {
      entries.remove();
    }
  }

  /// Treats all versions as if they had just become known.
  void restart(Moment now) {
    Entry latest = entries.peekLast();
    entries.clear();
    if (latest != null) {
      entries.add(new Entry(latest.last(), now));
    }
  }

  /// Returns when the oldest missing version became known, or null if there is none.
  @Nullable Moment oldest() {
    return entries.isEmpty() ? null : entries.element().since();
  }

  /// Returns for how long the oldest missing version has been known.
  Duration oldestAge(Moment now) {
    return entries.isEmpty() ? Duration.ZERO : now.since(entries.element().since());
  }
}
