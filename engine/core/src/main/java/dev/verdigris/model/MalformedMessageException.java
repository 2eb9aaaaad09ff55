package dev.verdigris.model;

/// Thrown when external bytes are not a valid encoding. No state has been changed.
public final class MalformedMessageException extends Exception {
  private static final long serialVersionUID = 1;

  /// @param problem describes what is wrong with the bytes
  public MalformedMessageException(String problem) {
    super(problem);
  }

  public MalformedMessageException(String field, long value) {
    super("invalid " + field + ": " + value);
  }
}
