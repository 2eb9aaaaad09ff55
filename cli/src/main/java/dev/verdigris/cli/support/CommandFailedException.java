package dev.verdigris.cli.support;

/// Thrown to end a command with exit code 1. The message explains the problem and the remedy.
public final class CommandFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public CommandFailedException(String message) {
    super(message);
  }
}
