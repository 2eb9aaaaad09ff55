package dev.verdigris.store;

import dev.verdigris.crr.types.HostOwnedTables;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Which tombstones a store removes.
///
/// @param checkInterval the interval between the starts of two scans of all clocks
/// @param rowsPerStep the maximum number of tombstones removed in one write transaction
/// @param tables the retention of individual tables
/// @param defaultRetention how long the tombstones of all other tables are kept; null for the
///     cluster's retention
public record ReaperConfig(
    Duration checkInterval,
    int rowsPerStep,
    SortedMap<String, Retention> tables,
    @Nullable Duration defaultRetention) {
  public static final Duration CHECK_INTERVAL = Duration.ofHours(1);
  public static final int ROWS_PER_STEP = 500;

  /// A shorter retention counts as this one.
  public static final Duration RETENTION_MIN = Duration.ofDays(1);

  /// The retention of the [HostOwnedTables] if none is set.
  public static final Duration CATALOG_RETENTION = Duration.ofDays(7);

  /// Sets no retention.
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

  /// Returns the retention of a table, or null if its tombstones are kept forever.
  ///
  /// @param cluster the retention that this node has inherited, or zero
  public @Nullable Retention retentionOf(String table, Duration cluster) {
    Retention specific = tables.get(table);
    if (specific != null) {
      return specific;
    }
    Duration longest =
        defaultRetention == null || cluster.compareTo(defaultRetention) > 0
            ? cluster
            : defaultRetention;
    if (longest.isPositive()) {
      return new Retention(longest, null);
    }
    return HostOwnedTables.contains(table) ? new Retention(CATALOG_RETENTION, null) : null;
  }
}
