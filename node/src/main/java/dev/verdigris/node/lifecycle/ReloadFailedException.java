package dev.verdigris.node.lifecycle;

/// A part of the node cannot go by what the configuration says now, and goes on as before. The
/// message says which one, and why.
public final class ReloadFailedException extends Exception {
  private static final long serialVersionUID = 1;

  public ReloadFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
