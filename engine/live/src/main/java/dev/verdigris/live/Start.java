package dev.verdigris.live;

import org.jspecify.annotations.Nullable;

/// Where a stream of a live query begins.
public sealed interface Start {
  /// Whether the query must have been followed before; else it is taken in.
  boolean isReturn();

  /// With the columns, all rows and the id of the last change, then every change after it.
  record Rows(boolean isReturn) implements Start {
    public Rows() {
      this(false);
    }
  }

  /// With the next change.
  record Changes(boolean isReturn) implements Start {
    public Changes() {
      this(false);
    }
  }

  /// With the change after the one with this id, from 1, which must have been told.
  record After(long change) implements Start {
    @Override
    public boolean isReturn() {
      return true;
    }
  }

  /// What the parameters of a request mean.
  ///
  /// @param from the last change the client has; 0 if it has none but has been here before
  static Start of(@Nullable Long from, boolean skipRows) {
    if (from != null && from != 0) {
      return new After(from);
    }
    return skipRows ? new Changes(from != null) : new Rows(from != null);
  }
}
