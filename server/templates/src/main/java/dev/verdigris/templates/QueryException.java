package dev.verdigris.templates;

import org.jspecify.annotations.Nullable;

/// Thrown when a [QuerySource] cannot run or watch a query.
public final class QueryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean invalidQuery;

  public QueryException(String message, boolean invalidQuery, @Nullable Throwable cause) {
    super(message, cause);
    this.invalidQuery = invalidQuery;
  }

  /// Returns whether the query itself is at fault, as opposed to the node or the connection.
  public boolean isInvalidQuery() {
    return invalidQuery;
  }
}
