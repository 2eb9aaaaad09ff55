package dev.verdigris.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An event of a [Subscription]. A subscription delivers a [Start], a [Row] for each existing row,
/// and a [Complete]. After that it delivers a [Change] whenever a row is inserted, updated or
/// deleted. Use [LiveRows] to maintain the current result from these events. In a [Session], the
/// last steps towards a consistent initial result may be changes before the [Complete].
///
/// Each value is null or a `Long`, `Double`, `String` or `byte[]`.
public sealed interface LiveEvent {
  /// Marks the start of the result. It is sent again if changes may have been missed; in that case,
  /// discard all rows received earlier.
  ///
  /// @param columns the column names; empty if the initial rows are skipped
  record Start(List<String> columns) implements LiveEvent {
    public Start {
      columns = List.copyOf(columns);
    }
  }

  /// A row of the initial result.
  ///
  /// @param rowId identifies the row in later changes, until the next [Start]
  record Row(long rowId, List<@Nullable Object> values) implements LiveEvent {
    public Row {
      values = LiveValues.of(values);
    }
  }

  /// Marks the end of the initial result.
  ///
  /// @param changeId the ID of the last change that the initial rows include; 0 if there was none
  record Complete(long changeId) implements LiveEvent {}

  /// Reports that a row was inserted into, updated in or deleted from the result.
  ///
  /// @param values the new values, or the last values of a deleted row
  /// @param changeId the ID of this change, which is one greater than that of the previous change
  record Change(Kind kind, long rowId, List<@Nullable Object> values, long changeId)
      implements LiveEvent {
    public Change {
      values = LiveValues.of(values);
    }

    /// Returns the other changes of a batch of whole transactions, if this is its first change in
    /// a [Session]. They are also delivered as events.
    public List<Change> restOfBatch() {
      return LiveValues.of(values).rest;
    }
  }

  /// The type of change to a row of the result.
  enum Kind {
    INSERT,
    UPDATE,
    DELETE
  }
}
