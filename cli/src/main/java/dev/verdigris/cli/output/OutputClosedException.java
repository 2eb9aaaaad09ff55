package dev.verdigris.cli.output;

/// Thrown when the reader of standard output has closed it, as `head` does. No error is reported.
public final class OutputClosedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public OutputClosedException() {
    super("the output was closed");
  }
}
