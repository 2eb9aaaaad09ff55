package dev.verdigris.importer;

/// Thrown when a database cannot be imported. No database was created, and the message explains
/// what to do.
public final class ImportException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ImportException(String message) {
    super(message);
  }
}
