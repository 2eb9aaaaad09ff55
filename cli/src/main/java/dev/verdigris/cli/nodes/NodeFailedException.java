package dev.verdigris.cli.nodes;

/// Thrown when a node exits or does not reach an expected state in time. The message ends with the
/// last lines of its log.
public final class NodeFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NodeFailedException(String message) {
    super(message);
  }
}
