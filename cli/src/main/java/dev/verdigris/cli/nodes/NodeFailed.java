package dev.verdigris.cli.nodes;

/// Thrown when a node exits or does not reach an expected state in time. The message ends with the
/// last lines of its log.
public final class NodeFailed extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NodeFailed(String message) {
    super(message);
  }
}
