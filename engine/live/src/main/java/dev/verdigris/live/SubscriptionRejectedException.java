package dev.verdigris.live;

/// Thrown when a subscription is rejected. Nothing has been created.
public final class SubscriptionRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The reason for the rejection.
  public enum Reason {
    /// The statement is not a query, or is not supported as a live query.
    NOT_A_QUERY,
    /// The query reads something other than replicated tables.
    NOT_REPLICATED,
    /// The result can change without any change to the data.
    NOT_DETERMINISTIC,
    /// The client tried to resume a live query that does not exist.
    NOT_FOUND,
    /// The SQL text exceeds the node's limit for one query.
    TOO_LONG,
    /// The node has reached its limit on live queries.
    TOO_MANY,
    /// Live queries have failed and will be reopened shortly.
    UNAVAILABLE
  }

  private final Reason reason;

  SubscriptionRejectedException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /// Returns a message for users that describes the problem and its remedy.
  public String message() {
    return String.valueOf(getMessage());
  }
}
