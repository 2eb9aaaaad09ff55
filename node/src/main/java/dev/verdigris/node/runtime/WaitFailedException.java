package dev.verdigris.node.runtime;

/// Thrown when a wait of [Positions] ends without reaching its goal.
public final class WaitFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isTimeout;

  WaitFailedException(boolean isTimeout, String message) {
    super(message, null, false, false);
    this.isTimeout = isTimeout;
  }

  /// Returns false if the node is overloaded or stopping, or the caller has stopped the wait.
  public boolean isTimeout() {
    return isTimeout;
  }

  public String message() {
    return String.valueOf(getMessage());
  }
}
