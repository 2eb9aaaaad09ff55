package dev.verdigris.live.plan;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parts and probes while they are being found.
final class PlanDraft {
  private final Map<String, Set<Probe>> touched = new TreeMap<>();
  private final List<PartDraft> parts = new ArrayList<>();

  private static final class PartDraft {
    private final int keyColumns;
    private final Set<Probe> onward = new LinkedHashSet<>();
    private @Nullable Rows rows;

    private PartDraft(int keyColumns) {
      this.keyColumns = keyColumns;
    }
  }

  int addPart(int keyColumns) {
    parts.add(new PartDraft(keyColumns));
    return parts.size() - 1;
  }

  void setRows(int part, Rows rows) {
    parts.get(part).rows = rows;
  }

  void addTouched(String table, Probe probe) {
    touched.computeIfAbsent(table, _ -> new LinkedHashSet<>()).add(probe);
  }

  void addOnward(int part, Probe probe) {
    parts.get(part).onward.add(probe);
  }

  /// What rows of each table lead to. A part without rows that is reached by its own key is left
  /// out: its probes are asked at once.
  SortedMap<String, List<Probe>> touched() {
    var result = new TreeMap<String, List<Probe>>();
    int[] numbers = numbers();
    touched.forEach((table, probes) -> result.put(table, shortened(probes, numbers)));
    return result;
  }

  List<ResultPartition> parts() {
    int[] numbers = numbers();
    return IntStream.range(0, numbers.length)
        .filter(i -> numbers[i] >= 0)
        .mapToObj(parts::get)
        .map(
            part ->
                new ResultPartition(part.keyColumns, shortened(part.onward, numbers), part.rows))
        .toList();
  }

  private List<Probe> shortened(Set<Probe> probes, int[] numbers) {
    return probes.stream()
        .flatMap(this::direct)
        .distinct()
        .<Probe>map(
            probe ->
                switch (probe) {
                  case Probe.Same(int part, var range) -> new Probe.Same(numbers[part], range);
                  case Probe.Always(int part) -> new Probe.Always(numbers[part]);
                  case Probe.Ask(String sql, int part) -> new Probe.Ask(sql, numbers[part]);
                })
        .toList();
  }

  private Stream<Probe> direct(Probe probe) {
    return probe instanceof Probe.Same(int part, _) && parts.get(part).rows == null
        ? parts.get(part).onward.stream().flatMap(this::direct)
        : Stream.of(probe);
  }

  /// The new number of each part that is reached, -1 for the others.
  private int[] numbers() {
    var reached = new boolean[parts.size()];
    touched.values().stream()
        .flatMap(Set::stream)
        .flatMap(this::direct)
        .forEach(probe -> reached[probe.part()] = true);
    var numbers = new int[parts.size()];
    int count = 0;
    for (int i = 0; i < reached.length; i++) {
      numbers[i] = reached[i] ? count++ : -1;
      if (reached[i]) {
        parts.get(i).onward.stream()
            .flatMap(this::direct)
            .forEach(probe -> reached[probe.part()] = true);
      }
    }
    return numbers;
  }
}
