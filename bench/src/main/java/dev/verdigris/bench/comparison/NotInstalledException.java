package dev.verdigris.bench.comparison;

/// Thrown when a product is missing and cannot be installed. The message says what to install.
public final class NotInstalledException extends Exception {
  private static final long serialVersionUID = 1;

  public NotInstalledException(String message) {
    super(message);
  }
}
