package dev.verdigris.bench.scale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Records each time that a node marks a member as down. Thread-safe.
final class DownLog {
  private final List<Down> downs = new ArrayList<>();

  record Down(int observer, int member, Duration at) {}

  synchronized void add(int observer, int member, Duration at) {
    downs.add(new Down(observer, member, at));
  }

  /// Returns and removes all entries.
  synchronized List<Down> drain() {
    List<Down> drained = List.copyOf(downs);
    downs.clear();
    return drained;
  }
}
