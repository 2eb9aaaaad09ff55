package dev.verdigris.discovery.history;

import dev.verdigris.discovery.catalog.Ranking.Rank;
import dev.verdigris.discovery.history.HistoryEntry.Changes;
import dev.verdigris.discovery.history.InstanceChange.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which entries of an instance a summary replaces.
///
/// An *interruption* consists of the entries between two occurrences of a state, none of which is better than
/// that state. A summary stands for short interruptions that repeat the causes of the one before. An
/// interruption is judged only when it has ended, so an outage always begins with an entry of its own.
final class Flapping {

  /// An instance flaps once it has this many entries within [#WINDOW].
  static final int ENTRIES_MIN = 10;

  private static final Duration WINDOW = Duration.ofHours(1);

  /// Allows for one failure of a check that has the usual interval of 10 s.
  private static final Duration SHORT = Duration.ofSeconds(15);

  /// An instance that is healthy for this long has ceased to flap.
  private static final Duration STABLE = Duration.ofMinutes(5);

  /// How well an instance serves, best first.
  private enum Condition {
    HEALTHY,
    DEGRADED,
    OUT
  }

  /// @param replaced the number of the instance's newest entries that `entry` replaces
  record Summary(int replaced, Changes entry) {}

  private Flapping() {}

  /// Returns the summary that ends with a change, or null if the change needs its own entry.
  ///
  /// @param recent the instance's last [#ENTRIES_MIN] entries, the newest first
  static @Nullable Summary summarize(InstanceChange change, List<Changes> recent, long event) {
    List<InstanceChange> interruption = interruptionBefore(change, recent);
    if (interruption.isEmpty()) {
      return null;
    }
    int length = interruption.size();
    long start = interruption.getFirst().atMillis();
    Changes previous = recent.get(length);
    Duration pauseMax = conditionOf(change) == Condition.HEALTHY ? STABLE : SHORT;
    if (!isWithin(pauseMax, previous.last().atMillis(), start)) {
      return null;
    }

    List<Cause> causes = causesOf(interruption);
    InstanceChange last = change.withBefore(change.after());
    if (previous.count() > 1) {
      long count = previous.count() + length + 1;
      return areAlike(causes, previous.between())
          ? new Summary(length + 1, new Changes(event, previous.sinceMillis(), count, last, causes))
          : null;
    }
    List<InstanceChange> earlier =
        interruptionBefore(previous.last(), recent.subList(length + 1, recent.size()));
    return isFrequent(recent, change.atMillis()) && areAlike(causes, causesOf(earlier))
        ? new Summary(length, new Changes(event, start, length + 1L, last, causes))
        : null;
  }

  /// Returns the short interruption that a change ends, the oldest entry first, or else nothing.
  private static List<InstanceChange> interruptionBefore(InstanceChange end, List<Changes> recent) {
    var interruption = new ArrayList<InstanceChange>();
    for (Changes entry : recent) {
      InstanceChange each = entry.last();
      if (!each.address().equals(end.address())) {
        break;
      }
      if (isSameState(each, end)) {
        return interruption.reversed();
      }
      if (entry.count() > 1
          || conditionOf(each).compareTo(conditionOf(end)) < 0
          || !isWithin(SHORT, each.atMillis(), end.atMillis())) {
        break;
      }
      interruption.add(each);
    }
    return List.of();
  }

  private static boolean isFrequent(List<Changes> recent, long nowMillis) {
    return recent.stream()
            .filter(each -> isWithin(WINDOW, each.last().atMillis(), nowMillis))
            .mapToLong(Changes::count)
            .sum()
        >= ENTRIES_MIN;
  }

  private static boolean isSameState(InstanceChange one, InstanceChange other) {
    return one.after() == other.after()
        && one.evidence().equals(other.evidence())
        && Cause.of(one).normalized().equals(Cause.of(other).normalized());
  }

  private static Condition conditionOf(InstanceChange change) {
    if (change.after() != State.RETURNED) {
      return Condition.OUT;
    }
    return change.evidence().equals(Rank.CURRENT.label()) && !change.isWarning()
        ? Condition.HEALTHY
        : Condition.DEGRADED;
  }

  private static List<Cause> causesOf(List<InstanceChange> changes) {
    return changes.stream().map(Cause::of).toList();
  }

  private static boolean areAlike(List<Cause> some, List<Cause> others) {
    return some.stream()
        .map(Cause::normalized)
        .toList()
        .equals(others.stream().map(Cause::normalized).toList());
  }

  /// Returns false if the clock has been set back.
  static boolean isWithin(Duration window, long earlierMillis, long laterMillis) {
    return laterMillis >= earlierMillis && laterMillis - earlierMillis < window.toMillis();
  }
}
