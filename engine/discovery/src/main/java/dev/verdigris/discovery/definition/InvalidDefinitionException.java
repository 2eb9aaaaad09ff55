package dev.verdigris.discovery.definition;

/// Thrown when a definition is malformed or exceeds a limit. The message identifies the field.
public final class InvalidDefinitionException extends Exception {
  private static final long serialVersionUID = 1;

  public InvalidDefinitionException(String message) {
    super(message);
  }
}
