package dev.verdigris.cli;

/// Thrown when the reader of standard output has closed it, as `head` does. No error is reported.
final class OutputClosedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  OutputClosedException() {
    super("the output was closed");
  }
}
