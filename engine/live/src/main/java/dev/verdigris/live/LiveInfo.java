package dev.verdigris.live;

import java.util.List;
import java.util.UUID;

/// What a live query is and costs.
///
/// @param sql with its parameters filled in
/// @param hash of `sql`, 16 hexadecimal digits
/// @param tables whose changes can change the result
/// @param strategy how its changes are found
/// @param reason why not by keys; empty if it is
/// @param rows of the result
/// @param lastChange id of the last change, 0 before the first
/// @param followers streams
/// @param costMillisPerSecond work for it during the last seconds, per second
/// @param pauseMillis between two runs of a query that is run as a whole, as it costs so much
public record LiveInfo(
    UUID id,
    String hash,
    String sql,
    List<String> tables,
    Strategy strategy,
    String reason,
    long rows,
    long lastChange,
    int followers,
    double costMillisPerSecond,
    long pauseMillis) {
  /// How changes are found.
  public enum Strategy {
    /// Only rows that a change can concern are read.
    KEYED,
    /// The whole query is run again and compared.
    WHOLE,
    /// Not known yet: the query waits for its first run.
    PENDING
  }
}
