package dev.verdigris.node.lifecycle;

/// Thrown when a node cannot start or continue. The message tells the operator what to do.
public final class NodeException extends Exception {
  private static final long serialVersionUID = 1;

  public NodeException(String message) {
    super(message);
  }

  public NodeException(String message, Throwable cause) {
    super(message, cause);
  }
}
