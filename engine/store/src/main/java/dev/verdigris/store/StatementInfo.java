package dev.verdigris.store;

import java.time.Duration;
import java.util.Locale;

/// A snapshot of a [TrackedStatement].
///
/// @param sql on one line, and truncated to [#SQL_CHARS_MAX] characters
/// @param elapsed the time since the node received the statement
/// @param running the time for which it has occupied its current connection
/// @param memoryBytes an estimate of the memory that SQLite has allocated for it
public record StatementInfo(
    long id,
    StatementOrigin origin,
    State state,
    String sql,
    Duration elapsed,
    Duration running,
    long memoryBytes) {
  public static final int SQL_CHARS_MAX = 500;

  /// What a statement occupies.
  public enum State {
    /// It is queued for a connection.
    WAITING,
    /// It runs on a read connection.
    READING,
    /// It runs on the writer, so all other writes and replication wait.
    WRITING;

    /// Returns the name in logs and JSON.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Identifies the statement for an operator, without revealing its SQL.
  public String describe() {
    String client = origin.client();
    return "statement "
        + id
        + " ("
        + origin.source().label()
        + (origin.user().isEmpty() ? "" : ", user " + origin.user())
        + (client.isEmpty() ? "" : ", from " + client)
        + ")";
  }
}
