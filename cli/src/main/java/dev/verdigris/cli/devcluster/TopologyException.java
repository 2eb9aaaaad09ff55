package dev.verdigris.cli.devcluster;

/// No topology can be made of this. The message names the file and the line, and says what is
/// allowed.
public final class TopologyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  TopologyException(String message) {
    super(message);
  }
}
