package dev.verdigris.live.plan;

/// Thrown when a query, or part of one, cannot be evaluated incrementally. It is unchecked because
/// it passes through a [dev.verdigris.sql.Rewriter]. It never leaves this package.
final class NotIncrementalException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// @param reason describes the unsupported construct to users
  NotIncrementalException(String reason) {
    super(reason, null, false, false);
  }

  String reason() {
    return String.valueOf(getMessage());
  }
}
