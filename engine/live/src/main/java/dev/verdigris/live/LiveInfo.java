package dev.verdigris.live;

import java.util.List;
import java.util.UUID;

/// The state and cost of a live query.
///
/// @param sql the query with its parameters expanded
/// @param hash the hash of `sql`, as 16 hexadecimal digits
/// @param tables the tables whose changes can affect the result
/// @param strategy how changes to the result are computed
/// @param reason why the query cannot be evaluated incrementally; empty if it can
/// @param rows the number of rows in the result
/// @param lastChange the ID of the last change; 0 before the first
/// @param subscribers the number of open streams
/// @param costMillisPerSecond the evaluation time per second, averaged over the last few seconds
/// @param pauseMillis the pause between full re-evaluations, which grows with their cost
public record LiveInfo(
    UUID id,
    String hash,
    String sql,
    List<String> tables,
    Strategy strategy,
    String reason,
    long rows,
    long lastChange,
    int subscribers,
    double costMillisPerSecond,
    long pauseMillis) {
  /// How changes to a result are computed.
  public enum Strategy {
    /// Incremental evaluation: only the rows that a write can affect are read.
    KEYED,
    /// Full re-evaluation: the query runs again and its result is compared with the stored one.
    WHOLE,
    /// Not known yet, because the query is waiting for its first run.
    PENDING
  }
}
