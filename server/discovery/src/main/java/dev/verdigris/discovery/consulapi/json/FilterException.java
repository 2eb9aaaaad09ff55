package dev.verdigris.discovery.consulapi.json;

/// Thrown when a filter is malformed, exceeds a limit, or does not fit the type that it filters.
public final class FilterException extends Exception {
  private static final long serialVersionUID = 1;

  FilterException(String message) {
    super(message);
  }
}
