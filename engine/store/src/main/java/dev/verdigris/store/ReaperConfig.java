package dev.verdigris.store;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Which tombstones a store removes once the cluster no longer needs them.
///
/// @param checkInterval the interval between the starts of two scans of all clocks
/// @param rowsPerStep the maximum number of tombstones removed in one write transaction
/// @param tables the retention of individual tables
/// @param defaultRetention how long the tombstones of all other tables are kept; null to keep them
///     forever
public record ReaperConfig(
    Duration checkInterval,
    int rowsPerStep,
    SortedMap<String, Retention> tables,
    @Nullable Duration defaultRetention) {
  public static final Duration CHECK_INTERVAL = Duration.ofHours(1);
  public static final int ROWS_PER_STEP = 500;

  /// Keeps all tombstones.
  public static final ReaperConfig OFF =
      new ReaperConfig(CHECK_INTERVAL, ROWS_PER_STEP, Collections.emptySortedMap(), null);

  /// The tombstone retention of one table.
  ///
  /// @param minAge the minimum time for which a tombstone is kept
  /// @param filter a SQL condition on the key columns; only matching tombstones are removed. Null
  ///     for no condition.
  public record Retention(Duration minAge, @Nullable String filter) {}

  public ReaperConfig {
    tables = Collections.unmodifiableSortedMap(new TreeMap<>(tables));
    if (!checkInterval.isPositive() || rowsPerStep < 1) {
      throw new IllegalArgumentException(
          "checkInterval and rowsPerStep must be positive, but are "
              + checkInterval
              + " and "
              + rowsPerStep);
    }
  }

  public boolean isOff() {
    return tables.isEmpty() && defaultRetention == null;
  }

  /// Returns the retention of a table, or null if its tombstones are kept forever.
  public @Nullable Retention retentionOf(String table) {
    Retention specific = tables.get(table);
    return specific != null || defaultRetention == null
        ? specific
        : new Retention(defaultRetention, null);
  }
}
