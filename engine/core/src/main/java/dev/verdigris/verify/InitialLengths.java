package dev.verdigris.verify;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The causal length with which each table starts a row that has no clock. It is odd, and above that of
/// every tombstone that was collected from the table.
///
/// @param base applies to all tables. Only releases up to 0.4.0 raise it
/// @param byTable by the name that changes carry
public record InitialLengths(long base, SortedMap<String, Long> byTable) {
  public static final InitialLengths NONE = ofAllTables(1);

  public InitialLengths {
    byTable = Collections.unmodifiableSortedMap(new TreeMap<>(byTable));
  }

  public static InitialLengths ofAllTables(long length) {
    return new InitialLengths(length, Collections.emptySortedMap());
  }

  public long of(String table) {
    return Math.max(base, byTable.getOrDefault(table, 1L));
  }

  /// Returns these lengths with at least `length` for a table.
  public InitialLengths with(String table, long length) {
    if (length <= of(table)) {
      return this;
    }
    var raised = new TreeMap<>(byTable);
    raised.put(table, length);
    return new InitialLengths(base, raised);
  }

  /// Returns the greater length of each table.
  public InitialLengths max(InitialLengths other) {
    var both = new InitialLengths(Math.max(base, other.base), byTable);
    for (Map.Entry<String, Long> table : other.byTable.entrySet()) {
      both = both.with(table.getKey(), table.getValue());
    }
    return both;
  }
}
