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

/// Collects the partitions and probes of a plan during planning.
final class PlanBuilder {
  private final Map<String, Set<Probe>> tableProbes = new TreeMap<>();
  private final List<PartitionBuilder> partitions = new ArrayList<>();

  private static final class PartitionBuilder {
    private final int keyColumns;
    private final Set<Probe> onward = new LinkedHashSet<>();
    private @Nullable RowQuery rows;

    private PartitionBuilder(int keyColumns) {
      this.keyColumns = keyColumns;
    }
  }

  int addPartition(int keyColumns) {
    partitions.add(new PartitionBuilder(keyColumns));
    return partitions.size() - 1;
  }

  void setRows(int partition, RowQuery rows) {
    partitions.get(partition).rows = rows;
  }

  void addTableProbe(String table, Probe probe) {
    tableProbes.computeIfAbsent(table, _ -> new LinkedHashSet<>()).add(probe);
  }

  void addOnward(int partition, Probe probe) {
    partitions.get(partition).onward.add(probe);
  }

  /// Returns the probes of each table. A partition without rows that is reached by its own key is
  /// elided, and its onward probes are run directly.
  SortedMap<String, List<Probe>> tableProbes() {
    var result = new TreeMap<String, List<Probe>>();
    int[] newIndexes = newIndexes();
    tableProbes.forEach((table, probes) -> result.put(table, simplify(probes, newIndexes)));
    return result;
  }

  List<ResultPartition> partitions() {
    int[] newIndexes = newIndexes();
    return IntStream.range(0, newIndexes.length)
        .filter(i -> newIndexes[i] >= 0)
        .mapToObj(partitions::get)
        .map(partition ->
            new ResultPartition(
                partition.keyColumns, simplify(partition.onward, newIndexes), partition.rows))
        .toList();
  }

  private List<Probe> simplify(Set<Probe> probes, int[] newIndexes) {
    return probes.stream()
        .flatMap(this::skipPassThrough)
        .distinct()
        .<Probe>map(probe ->
            switch (probe) {
              case Probe.SameKey(int partition, var range) ->
                  new Probe.SameKey(newIndexes[partition], range);
              case Probe.Always(int partition) -> new Probe.Always(newIndexes[partition]);
              case Probe.Lookup(String sql, int partition, boolean keepsKey) ->
                  new Probe.Lookup(sql, newIndexes[partition], keepsKey);
            })
        .toList();
  }

  private Stream<Probe> skipPassThrough(Probe probe) {
    return probe instanceof Probe.SameKey(int partition, _)
            && partitions.get(partition).rows == null
        ? partitions.get(partition).onward.stream().flatMap(this::skipPassThrough)
        : Stream.of(probe);
  }

  /// Returns the new index of each reachable partition, and -1 for the others.
  private int[] newIndexes() {
    var reached = new boolean[partitions.size()];
    tableProbes.values().stream()
        .flatMap(Set::stream)
        .flatMap(this::skipPassThrough)
        .forEach(probe -> reached[probe.partition()] = true);
    var newIndexes = new int[partitions.size()];
    int count = 0;
    for (int i = 0; i < reached.length; i++) {
      newIndexes[i] = reached[i] ? count++ : -1;
      if (reached[i]) {
        partitions.get(i).onward.stream()
            .flatMap(this::skipPassThrough)
            .forEach(probe -> reached[probe.partition()] = true);
      }
    }
    return newIndexes;
  }
}
