package dev.verdigris.crr.tables;

/// A database that this program cannot run on, though SQLite can read it. Nothing was changed; the
/// message says what it is.
public final class ForeignDatabase extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public ForeignDatabase(String message) {
    super(message);
  }
}
