package dev.verdigris.bench.torture;

import dev.verdigris.model.RangeSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// What the victims of one database have said to be durable.
final class Acknowledged {
  private final Set<String> own = new LinkedHashSet<>();
  private final Map<Long, RangeSet> merged = new TreeMap<>();
  private long lastVersion;
  private long bulks;
  private int columns;
  private long schemas;
  private long checkpoints;

  /// Takes one whole line of a victim; see [Victim].
  void add(long round, String line) {
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case "own" -> {
        own.add(words[1]);
        lastVersion = Math.max(lastVersion, Long.parseLong(words[2]));
        bulks += Integer.parseInt(words[3]) == Layout.BULK_ROWS ? 1 : 0;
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
      default -> throw new IllegalStateException("the victim says: " + line);
    }
  }

  /// Keys of `ledger`.
  Set<String> own() {
    return own;
  }

  /// By round, versions of its peer.
  Map<Long, RangeSet> merged() {
    return merged;
  }

  long lastVersion() {
    return lastVersion;
  }

  /// Columns of `hot` in the last schema, beside its key.
  int columns() {
    return columns;
  }

  Tally tally() {
    return new Tally(
        own.size(),
        bulks,
        merged.values().stream()
            .flatMap(held -> held.ranges().stream())
            .mapToLong(range -> range.last() - range.first() + 1)
            .sum(),
        schemas,
        checkpoints);
  }
}
