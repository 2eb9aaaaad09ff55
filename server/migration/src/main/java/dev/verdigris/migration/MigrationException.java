package dev.verdigris.migration;

/// Thrown if a step of a move cannot proceed. The message explains the problem and the remedy.
public final class MigrationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MigrationException(String message) {
    super(message);
  }
}
