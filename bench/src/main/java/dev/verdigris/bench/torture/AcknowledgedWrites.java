package dev.verdigris.bench.torture;

import dev.verdigris.model.RangeSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The writes that the victim processes of one database have reported as durable.
final class AcknowledgedWrites {
  private final Set<String> localTransactions = new LinkedHashSet<>();
  private final Map<Long, RangeSet> merged = new TreeMap<>();
  private long lastVersion;
  private long bulks;
  private int columns;
  private long schemas;
  private long checkpoints;

  /// Records one complete output line of a [Victim].
  void add(long round, String line) {
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case "own" -> {
        localTransactions.add(words[1]);
        lastVersion = Math.max(lastVersion, Long.parseLong(words[2]));
        bulks += Integer.parseInt(words[3]) == TortureSchema.BULK_ROWS ? 1 : 0;
      }
      case "merged" ->
          merged.merge(
              round,
              RangeSet.of(Long.parseLong(words[1]), Long.parseLong(words[2])),
              RangeSet::plus);
      case "columns" -> {
        columns = Integer.parseInt(words[1]);
        schemas++;
      }
      case "copied" -> checkpoints++;
      case "begun" -> {}
      default -> throw new IllegalStateException("unexpected output from the victim: " + line);
    }
  }

  /// Returns the `ledger` keys of the local transactions.
  Set<String> localTransactions() {
    return localTransactions;
  }

  /// Returns the merged versions of each round's peer.
  Map<Long, RangeSet> merged() {
    return merged;
  }

  long lastVersion() {
    return lastVersion;
  }

  /// Returns the number of non-key columns of `hot` in the latest schema.
  int columns() {
    return columns;
  }

  OperationCounts counts() {
    return new OperationCounts(
        localTransactions.size(),
        bulks,
        merged.values().stream()
            .flatMap(applied -> applied.ranges().stream())
            .mapToLong(range -> range.last() - range.first() + 1)
            .sum(),
        schemas,
        checkpoints);
  }
}
