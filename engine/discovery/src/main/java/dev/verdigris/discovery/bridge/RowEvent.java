package dev.verdigris.discovery.bridge;

/// An event of a live query. The rows of its first result are insertions.
///
/// @param id identifies the row among the query's events
public record RowEvent(Kind kind, long id, Row row) {
  /// Ends the first result.
  public static final RowEvent COMPLETE = new RowEvent(Kind.COMPLETE, 0, Row.ABSENT);

  /// The type of event.
  public enum Kind {
    INSERT,
    UPDATE,
    DELETE,
    COMPLETE
  }
}
