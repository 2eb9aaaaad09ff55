package dev.verdigris.sim.stats;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Compares the nodes' failure detection with the true state of the hosts.
public final class MembershipStats {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Map<Integer, Long> crashedNanos = new HashMap<>();
  private final Map<Integer, Double> firstSeconds = new HashMap<>();
  private final List<Double> everySeconds = new ArrayList<>();
  private long falseSuspicions;
  private long falseDowns;
  private long falseDownsOfHealthy;
  private long falseVerdictsOnHealthy;

  public void crashed(int host, long nowNanos) {
    crashedNanos.put(host, nowNanos);
    firstSeconds.remove(host);
  }

  public void restarted(int host) {
    crashedNanos.remove(host);
  }

  /// Records a suspicion.
  ///
  /// @param alive whether the suspected process is still running
  public void suspected(boolean alive) {
    falseSuspicions += alive ? 1 : 0;
  }

  /// Records that a node declared a member down.
  ///
  /// @param alive whether the member's process is still running
  /// @param healthy whether the member's host is free of CPU starvation
  /// @param verdict whether the declaring node detected the failure itself
  public void declaredDown(
      int host, boolean alive, boolean healthy, boolean verdict, long nowNanos) {
    Long crashed = crashedNanos.get(host);
    if (alive) {
      falseDowns++;
      falseDownsOfHealthy += healthy ? 1 : 0;
      falseVerdictsOnHealthy += healthy && verdict ? 1 : 0;
    } else if (crashed != null) {
      double seconds = (nowNanos - crashed) / NANOS_PER_SECOND;
      everySeconds.add(seconds);
      firstSeconds.putIfAbsent(host, seconds);
    }
  }

  /// Failure detection statistics.
  ///
  /// @param firstDetection the seconds from a crash until the first node declared it down
  /// @param detection the seconds from a crash until each node declared it down
  /// @param falseSuspicions suspicions of running nodes, counted at each suspecting node
  /// @param falseDowns running nodes declared down, counted at each declaring node
  /// @param falseDownsOfHealthy the subset of `falseDowns` about nodes that are not starved
  /// @param falseVerdictsOnHealthy the subset of those in which the declaring node detected the
  ///     failure itself
  public record Report(
      Distribution firstDetection,
      Distribution detection,
      long falseSuspicions,
      long falseDowns,
      long falseDownsOfHealthy,
      long falseVerdictsOnHealthy) {}

  public Report report() {
    return new Report(
        Distribution.of(firstSeconds.values().stream().mapToDouble(s -> s).toArray()),
        Distribution.of(everySeconds.stream().mapToDouble(s -> s).toArray()),
        falseSuspicions,
        falseDowns,
        falseDownsOfHealthy,
        falseVerdictsOnHealthy);
  }
}
