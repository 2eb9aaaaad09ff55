package dev.verdigris.agent;

/// Thrown when the server cannot start or keep running. The message tells the operator what to do.
public final class AgentException extends Exception {
  private static final long serialVersionUID = 1;

  public AgentException(String message) {
    super(message);
  }

  public AgentException(String message, Throwable cause) {
    super(message, cause);
  }
}
