package dev.verdigris.node;

import org.jspecify.annotations.Nullable;

/// Thrown when an operation of an embedded node fails. A failed transaction has changed nothing.
public final class VerdigrisException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// The kind of failure.
  public enum Code {
    /// The statement is invalid or not allowed, or failed while it ran.
    SQL,
    /// The statement violates a constraint, such as a primary key, `UNIQUE` or `NOT NULL`.
    CONSTRAINT,
    /// The operation took longer than the node's timeout.
    TIMEOUT,
    /// A queue or another limit is full. The operation may succeed later.
    BUSY,
    /// The disk is full or has failed.
    STORAGE,
    /// The node could not start, has failed or is closed, or the calling thread was interrupted
    /// while it waited for the node.
    UNAVAILABLE
  }

  private final Code code;

  VerdigrisException(Code code, @Nullable String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  public Code code() {
    return code;
  }
}
