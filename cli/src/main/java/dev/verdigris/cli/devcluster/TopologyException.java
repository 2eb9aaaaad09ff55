package dev.verdigris.cli.devcluster;

/// Thrown when a topology is invalid. The message gives the file and line and describes what is
/// allowed.
public final class TopologyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  TopologyException(String message) {
    super(message);
  }
}
