package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// Where the stream of a live query starts.
public sealed interface Start {
  /// Returns whether the live query must already exist. Otherwise it is created if needed.
  boolean isResume();

  /// Returns the last change that the client has received, or 0 if the stream does not depend on it.
  default long after() {
    return switch (this) {
      case After(long change) -> change;
      case InBatches(var start) -> start.after();
      case Rows _, Changes _ -> 0;
    };
  }

  /// Starts with the columns, all rows and the ID of the last change, followed by every later
  /// change.
  record Rows(boolean isResume) implements Start {
    public Rows() {
      this(false);
    }
  }

  /// Starts with the next change.
  record Changes(boolean isResume) implements Start {
    public Changes() {
      this(false);
    }
  }

  /// Starts after the change with this ID. IDs start at 1, and the change must have been published.
  record After(long change) implements Start {
    @Override
    public boolean isResume() {
      return true;
    }
  }

  /// Starts like `start`, and marks each end of a batch of whole transactions. The rows of a query
  /// with `ORDER BY` carry their sort keys.
  record InBatches(Start start) implements Start {
    @Override
    public boolean isResume() {
      return start.isResume();
    }
  }

  /// Converts the parameters of a request to a start position.
  ///
  /// @param from the last change that the client received; 0 if it is resuming but has received
  ///     none
  static Start of(@Nullable Long from, boolean skipRows) {
    if (from != null && from != 0) {
      return new After(from);
    }
    return skipRows ? new Changes(from != null) : new Rows(from != null);
  }
}
