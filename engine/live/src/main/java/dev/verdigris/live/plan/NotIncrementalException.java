package dev.verdigris.live.plan;

/// Says that changes of a query, or of a part of one, cannot be found from keys. Unchecked, as it
/// passes through a [dev.verdigris.sql.Rewriter]; it never leaves this package.
final class NotIncrementalException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// @param reason for people, as what the query does
  NotIncrementalException(String reason) {
    super(reason, null, false, false);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
