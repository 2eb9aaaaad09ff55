package dev.verdigris.live.plan;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Detects queries that SQLite can only run with a full table scan. Confined to the thread of its
/// connection.
///
/// Sources: sqlite.org/eqp.html.
public final class FullScanDetector {
  /// The cache size. Queries of the same template use the same lookups.
  private static final int CACHE_SIZE_MAX = 1_000;

  /// Matches a full scan of a table or index, or an automatic index built for one query.
  private static final Pattern SCAN =
      Pattern.compile("SCAN (?!CONSTANT)(\\w+)(?! VIRTUAL)\\b.*|SEARCH (\\w+) USING AUTOMATIC .*");

  private final Connection connection;
  private final Map<String, String> cache = new HashMap<>();

  public FullScanDetector(Connection connection) {
    this.connection = connection;
  }

  /// Clears the cache. Must be called after a schema change, because the indexes may have changed.
  public void clear() {
    cache.clear();
  }

  /// Returns the alias of the table that would be scanned in full, or null if there is none.
  @Nullable String scannedTable(String sql) {
    if (cache.size() >= CACHE_SIZE_MAX) {
      cache.clear();
    }
    String alias = cache.computeIfAbsent(sql, this::explain);
    return alias.isEmpty() ? null : alias;
  }

  private String explain(String sql) {
    try (Statement step = connection.prepare("EXPLAIN QUERY PLAN " + sql)) {
      while (step.step()) {
        Matcher scan = SCAN.matcher(String.valueOf(step.columnText(3)));
        if (scan.matches()) {
          return scan.group(1) == null ? scan.group(2) : scan.group(1);
        }
      }
      return "";
    }
  }
}
