package dev.verdigris.discovery.history;

import dev.verdigris.discovery.history.InstanceChange.Subject;
import dev.verdigris.discovery.model.Instance;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The instances that have just left the catalog, so that the history can show how a new registration
/// differs. An instance with a new address is hidden until its row arrives, and some deployments
/// deregister it first. Confined to the health thread.
final class RecentRemovals {
  private static final long AGE_MILLIS_MAX = 60_000;

  /// Beyond this number, the oldest is evicted, and its next registration appears as a new instance.
  private static final int SIZE_MAX = 128;

  private record Removal(Instance instance, long unixMillis) {}

  private final SequencedMap<Subject, Removal> removals = new LinkedHashMap<>();

  void add(Instance instance, long unixMillis) {
    removals.putLast(Subject.of(instance), new Removal(instance, unixMillis));
    if (removals.size() > SIZE_MAX) {
      removals.pollFirstEntry();
    }
  }

  /// Removes and returns the instance that `successor` replaces, if there is one.
  @Nullable Instance takePredecessor(Instance successor, long unixMillis) {
    Removal removal = removals.remove(Subject.of(successor));
    return removal == null || unixMillis - removal.unixMillis() > AGE_MILLIS_MAX
        ? null
        : removal.instance();
  }
}
