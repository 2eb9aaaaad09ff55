package dev.verdigris.crr.reap;

/// A condition on tombstones that SQLite does not take. Nothing was changed.
public final class BadFilter extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String table;

  BadFilter(String table, String message, Throwable cause) {
    super(message, cause);
    this.table = table;
  }

  public String table() {
    return table;
  }
}
