package dev.verdigris.cli;

/// Thrown to end a command with exit code 1. The message explains the problem and the remedy.
public final class CommandFailed extends RuntimeException {
  private static final long serialVersionUID = 1;

  public CommandFailed(String message) {
    super(message);
  }
}
