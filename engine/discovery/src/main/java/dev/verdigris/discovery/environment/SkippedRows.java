package dev.verdigris.discovery.environment;

import dev.verdigris.discovery.definition.Json;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Counts the invalid rows in one result of a live query, and logs the first of them. Not thread-safe.
public final class SkippedRows {
  private static final int LOGGED_MAX = 10;
  private static final int LOGGED_VALUE_CHARS_MAX = 100;

  /// Further rows are not counted. This exceeds the row limit of a DNS zone.
  private static final int COUNTED_MAX = 300_000;

  private final System.Logger log;
  private final String message;
  private final Set<Long> ids = new HashSet<>();
  private int logged;

  /// @param message the start of each log line
  public SkippedRows(System.Logger log, String message) {
    this.log = log;
    this.message = message;
  }

  public void add(long rowId, List<@Nullable String> values, String reason) {
    if (ids.size() < COUNTED_MAX) {
      ids.add(rowId);
    }
    log(values, reason);
  }

  /// Logs a row that the caller counts itself.
  public void log(List<@Nullable String> values, String reason) {
    if (logged < LOGGED_MAX) {
      logged++;
      String row =
          values.stream().map(SkippedRows::quoted).collect(Collectors.joining(",", "[", "]"));
      log.log(Level.WARNING, "{0} row={1} reason={2}", message, row, reason);
    }
  }

  public void remove(long rowId) {
    ids.remove(rowId);
  }

  public int count() {
    return ids.size();
  }

  private static String quoted(@Nullable String value) {
    return value == null
        ? "null"
        : Json.write(value.substring(0, Math.min(value.length(), LOGGED_VALUE_CHARS_MAX)));
  }
}
