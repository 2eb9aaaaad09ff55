package dev.verdigris.discovery.history;

/// Selects the newest entries that overlap a period. Gaps match every service and node.
///
/// @param service empty for all services
/// @param node empty for all nodes
/// @param cursor [HistoryPage#next] of the previous page, or 0 for the first page
public record HistoryQuery(
    String service, String node, long sinceMillis, long untilMillis, long cursor, long limit) {
  public static final int LIMIT_MAX = 2_000;

  public HistoryQuery {
    if (limit < 1 || limit > LIMIT_MAX) {
      throw new IllegalArgumentException("limit must be from 1 to " + LIMIT_MAX + ", not " + limit);
    }
  }

  /// Selects the first page of a service's whole history.
  public static HistoryQuery of(String service) {
    return new HistoryQuery(service, "", 0, Long.MAX_VALUE, 0, LIMIT_MAX);
  }
}
