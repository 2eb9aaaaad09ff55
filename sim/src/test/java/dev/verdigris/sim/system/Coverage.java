package dev.verdigris.sim.system;

import dev.verdigris.sim.RareState;
import dev.verdigris.sim.Threshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Counts the seeds that have used each pair of features, reached each rare state and crossed each size
/// threshold. Thread-safe.
public final class Coverage {
  /// Of all seeds that [SystemSimulationTest] has run in this process.
  public static final Coverage TOTAL = new Coverage();

  private static final int RAREST_PAIRS = 5;

  private final int[][] pairs = new int[Feature.values().length][Feature.values().length];
  private final Map<RareState, Integer> states = new EnumMap<>(RareState.class);
  private final Map<Threshold, Integer> thresholds = new EnumMap<>(Threshold.class);
  private int seeds;
  private long writes;

  private record Pair(Feature first, Feature second, int seeds) {
    @Override
    public String toString() {
      return first + " with " + second + "=" + seeds;
    }
  }

  Coverage() {
    Stream.of(RareState.values()).forEach(state -> states.put(state, 0));
    Stream.of(Threshold.values()).forEach(threshold -> thresholds.put(threshold, 0));
  }

  synchronized void add(SystemRun.Outcome outcome) {
    seeds++;
    writes += outcome.writes();
    for (Feature first : outcome.usedFeatures()) {
      outcome.usedFeatures().forEach(second -> pairs[first.ordinal()][second.ordinal()]++);
    }
    outcome.rareStates().forEach(state -> states.merge(state, 1, Integer::sum));
    outcome.thresholds().forEach(threshold -> thresholds.merge(threshold, 1, Integer::sum));
  }

  public synchronized int seeds() {
    return seeds;
  }

  /// Returns the pairs, states and thresholds that no seed has reached.
  synchronized List<String> unreached() {
    var missing = new ArrayList<String>();
    rarestFirst().stream().filter(pair -> pair.seeds == 0).forEach(pair -> missing.add("" + pair));
    for (var counts : List.of(states, thresholds)) {
      counts.entrySet().stream()
          .filter(entry -> entry.getValue() == 0)
          .forEach(entry -> missing.add(entry.getKey().name()));
    }
    return missing;
  }

  private List<Pair> rarestFirst() {
    var all = new ArrayList<Pair>();
    Feature[] features = Feature.values();
    for (int i = 0; i < features.length; i++) {
      for (int j = i + 1; j < features.length; j++) {
        all.add(new Pair(features[i], features[j], pairs[i][j]));
      }
    }
    all.sort(Comparator.comparingInt(Pair::seeds));
    return all;
  }

  public synchronized String report() {
    List<Pair> all = rarestFirst();
    return """
    the whole-system simulation has run %d seeds with %d writes
      pairs of features: %d of %d; the rarest: %s
      seeds per rare state: %s
      seeds per size threshold: %s\
    """
        .formatted(
            seeds,
            writes,
            all.stream().filter(pair -> pair.seeds > 0).count(),
            all.size(),
            all.subList(0, RAREST_PAIRS),
            states,
            thresholds);
  }
}
