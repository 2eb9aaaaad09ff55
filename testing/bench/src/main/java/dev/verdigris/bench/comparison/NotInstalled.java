package dev.verdigris.bench.comparison;

/// A product is not to be had. The message says what to install.
public final class NotInstalled extends Exception {
  private static final long serialVersionUID = 1;

  public NotInstalled(String message) {
    super(message);
  }
}
