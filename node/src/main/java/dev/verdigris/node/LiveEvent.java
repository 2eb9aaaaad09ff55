package dev.verdigris.node;

import java.util.List;
import java.util.SequencedMap;

/// An event of a [LiveQuery]. A row ID identifies a row of the result until the next [Snapshot].
public sealed interface LiveEvent {
  /// The complete result, which replaces everything received before. It is the first event, and
  /// occurs again if the changes cannot be continued: after the node has restarted as a new actor,
  /// or if the subscriber has fallen too far behind.
  ///
  /// @param rows the rows by their row IDs
  record Snapshot(List<String> columns, SequencedMap<Long, Row> rows) implements LiveEvent {}

  /// A row was added to the result.
  record Inserted(long rowId, Row row) implements LiveEvent {}

  /// A row of the result has new values.
  record Updated(long rowId, Row row) implements LiveEvent {}

  /// A row was removed from the result.
  ///
  /// @param row its last values
  record Deleted(long rowId, Row row) implements LiveEvent {}
}
