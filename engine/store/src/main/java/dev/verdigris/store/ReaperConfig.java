package dev.verdigris.store;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Which tombstones a store removes, once it is told that the cluster can do without them.
///
/// @param checkInterval between the beginnings of two looks at all clocks
/// @param rowsPerStep tombstones that one write transaction removes at most
/// @param tables what holds for single tables
/// @param others for how long tombstones of all other tables are kept; null for ever
public record ReaperConfig(
    Duration checkInterval,
    int rowsPerStep,
    SortedMap<String, Retention> tables,
    @Nullable Duration others) {
  public static final Duration CHECK_INTERVAL = Duration.ofHours(1);
  public static final int ROWS_PER_STEP = 500;

  /// Removes nothing.
  public static final ReaperConfig OFF =
      new ReaperConfig(CHECK_INTERVAL, ROWS_PER_STEP, Collections.emptySortedMap(), null);

  /// @param least for how long a tombstone is kept at least
  /// @param filter a condition in SQL on the key's columns; tombstones that do not meet it stay.
  ///     Null for none
  public record Retention(Duration least, @Nullable String filter) {}

  public ReaperConfig {
    tables = Collections.unmodifiableSortedMap(new TreeMap<>(tables));
    if (!checkInterval.isPositive() || rowsPerStep < 1) {
      throw new IllegalArgumentException(
          "check interval " + checkInterval + ", " + rowsPerStep + " rows per step");
    }
  }

  public boolean isOff() {
    return tables.isEmpty() && others == null;
  }

  /// What holds for a table; null if its tombstones are kept for ever.
  public @Nullable Retention of(String table) {
    Retention named = tables.get(table);
    return named != null || others == null ? named : new Retention(others, null);
  }
}
