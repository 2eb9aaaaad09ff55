package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Contender.Entry;
import dev.verdigris.model.PackedKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Finds the hidden rows of a table, and the rows that compete with them, by their unique values.
/// SQLite's indexes have only the values that are visible. Its size follows the number of listed
/// conflicts.
final class ContenderIndex {
  private final Map<PackedKey, Set<Entry>> entriesByRow = new HashMap<>();
  private final Map<Entry, Set<PackedKey>> rowsByEntry = new HashMap<>();

  boolean isEmpty() {
    return entriesByRow.isEmpty();
  }

  boolean contains(PackedKey row) {
    return entriesByRow.containsKey(row);
  }

  /// Returns whether an indexed row has one of the values of this one.
  boolean competesWith(Contender row) {
    return row.claims().keySet().stream().anyMatch(rowsByEntry::containsKey);
  }

  /// Adds a row that is not indexed.
  void add(Contender row) {
    entriesByRow.put(row.key(), Set.copyOf(row.claims().keySet()));
    for (Entry entry : row.claims().keySet()) {
      rowsByEntry.computeIfAbsent(entry, _ -> new HashSet<>()).add(row.key());
    }
  }

  /// Removes a row, and returns the entries that it had when it was added. The caller must
  /// [take][#takeRows] each of them.
  Set<Entry> takeEntries(PackedKey row) {
    return Objects.requireNonNullElse(entriesByRow.remove(row), Set.of());
  }

  /// Removes an entry, and returns its rows. The caller must [take][#takeEntries] each of them.
  List<PackedKey> takeRows(Entry entry) {
    Set<PackedKey> rows = rowsByEntry.remove(entry);
    return rows == null ? List.of() : List.copyOf(rows);
  }
}
