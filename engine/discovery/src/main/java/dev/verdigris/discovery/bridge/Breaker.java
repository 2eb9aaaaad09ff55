package dev.verdigris.discovery.bridge;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// The circuit breaker of one bridge. Its state is a row in the global cluster, which all gateways
/// of the region obey. Each gateway counts the target's recent changes, whichever gateway wrote
/// them. Confined to the bridge's thread.
public final class Breaker {
  /// Changes the shared row. Any gateway may do so at the same time.
  public interface SharedRow {
    /// Pauses the bridge if it is flowing.
    void pause(String reason);

    /// Follows a release of the rows that the bridge reads.
    void followRelease(long released);

    /// Resumes the bridge if its stored state is `from`, and keeps the `discarded` keys as the target has
    /// them for as long as they differ.
    void resume(List<Row> discarded, String from);
  }

  /// How long a state lasts at least, so that the other gateways see it and its effects.
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// The first filling of an empty table ends after this time without an added row.
  private static final long FILL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final BridgeLimits limits;
  private final SharedRow row;

  /// The keys that the target has gained and lost within the window, oldest first.
  private final SequencedMap<Row, Long> added = new LinkedHashMap<>();

  private final SequencedMap<Row, Long> deleted = new LinkedHashMap<>();
  private Row shared = Row.ABSENT;
  private Set<String> discarded = Set.of();
  private long changedNanos;

  /// Whether the changes of the last [#check] exceeded a limit.
  private boolean isExceeded;

  Breaker(BridgeLimits limits, SharedRow row) {
    this.limits = limits;
    this.row = row;
  }

  /// @param next the state, the reason, the discarded keys, and the numbers of the last release of
  ///     this bridge and of those that it reads
  void onShared(Row next, long now) {
    if (shared.exists()
        && state() != BridgeState.FLOWING
        && BridgeState.of(next.text(0)) != BridgeState.PAUSED) {
      added.clear(); // an operator has dealt with them, or the source has its rows again
      deleted.clear();
    }
    shared = next;
    discarded = next.text(2).lines().collect(Collectors.toSet());
    changedNanos = now;
  }

  void onTarget(Row key, boolean exists, long now) {
    if (!limits.hasBreaker()) {
      return;
    } else if (!exists) {
      added.remove(key);
      deleted.put(key, now);
    } else if (deleted.remove(key) == null) {
      added.put(key, now);
    }
  }

  /// Returns [BridgeState#STARTING] until the shared row has been read.
  BridgeState state() {
    return shared.exists() ? BridgeState.of(shared.text(0)) : BridgeState.STARTING;
  }

  String reason() {
    return state() == BridgeState.PAUSED && limits.hasBreaker() ? shared.text(1) : "";
  }

  boolean isDiscarded(Row key) {
    return !discarded.isEmpty() && discarded.contains(key.toString());
  }

  /// Returns why the pending changes must be held back, or an empty string.
  ///
  /// @param size the rows of the target
  String check(List<Row> adds, List<Row> deletes, int size, long now) {
    for (SequencedMap<Row, Long> recent : List.of(added, deleted)) {
      while (recent.size() > limits.rows()
          || (!recent.isEmpty()
              && now - recent.firstEntry().getValue() > limits.window().toNanos())) {
        recent.pollFirstEntry();
      }
    }
    if (added.size() == size && size > 0 && now - added.lastEntry().getValue() > FILL_NANOS) {
      added.clear();
    }
    int old = size - added.size();
    long gained = added.size() + adds.stream().filter(key -> !deleted.containsKey(key)).count();
    int lost = deleted.size() + deletes.size();
    int all = size + deleted.size();
    String excess = "";
    if (!deletes.isEmpty() && exceeds(lost, all, limits.deletePercent())) {
      excess = "%d of %d rows would be deleted".formatted(lost, all);
    } else if (gained > added.size() && old > 0 && exceeds(gained, old, limits.addPercent())) {
      excess = "%d rows would be added to %d".formatted(gained, old);
    }
    isExceeded = !excess.isEmpty();
    return state() == BridgeState.FLOWING ? excess : reason();
  }

  private boolean exceeds(long rows, long base, long percent) {
    return limits.hasBreaker() && rows > limits.minRows() && rows * 100 > base * percent;
  }

  /// Makes the transitions that need no operator. One gateway calls this, after [#check].
  ///
  /// @param pending the keys that only one side has, including the discarded ones
  void maintain(List<Row> pending, long now) {
    if (shared.number(4) > shared.number(3)) { // a region has released rows that this bridge reads
      row.followRelease(shared.number(4));
    } else if (now - changedNanos > SETTLE_NANOS) {
      List<Row> kept = pending.stream().filter(this::isDiscarded).toList();
      boolean isDue =
          switch (state()) {
            case FLOWING -> kept.size() < discarded.size();
            case PAUSED -> !isExceeded;
            case RELEASED, STARTING, FAILING, UNKNOWN -> kept.size() == pending.size();
          };
      if (isDue) {
        row.resume(kept, shared.text(0));
      }
    }
  }
}
