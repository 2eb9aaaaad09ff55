package dev.verdigris.node.lifecycle;

/// Thrown when a component cannot apply reloaded settings and keeps its previous ones. The message
/// identifies the component and the cause.
public final class ReloadFailedException extends Exception {
  private static final long serialVersionUID = 1;

  public ReloadFailedException(String message) {
    super(message);
  }

  public ReloadFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
