package dev.verdigris.cli.input;

/// Thrown when input is unusable. The message gives the file, the line if applicable, and what was
/// expected.
public final class InputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  InputException(String message) {
    super(message);
  }
}
