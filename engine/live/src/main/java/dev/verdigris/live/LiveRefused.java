package dev.verdigris.live;

/// A subscription that cannot be had. Nothing was made.
public final class LiveRefused extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Why.
  public enum Reason {
    /// It is no query, or one whose result cannot be followed.
    NOT_A_QUERY,
    /// It reads something that is not a replicated table.
    NOT_REPLICATED,
    /// Its result changes without any change of data.
    NOT_DETERMINISTIC,
    /// Changes are asked for of a query that nobody follows.
    NOT_FOLLOWED,
    /// Its text takes more memory than the node has for one.
    TOO_LONG,
    /// There are as many as the node takes.
    TOO_MANY,
    /// They have failed, and are opened again soon.
    UNAVAILABLE
  }

  private final Reason reason;

  LiveRefused(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /// What is wrong and what to do instead, for people.
  public String message() {
    return String.valueOf(getMessage());
  }
}
