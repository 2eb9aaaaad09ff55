package dev.verdigris.store;

/// Thrown when SQLite itself has rolled back a client transaction, as `INSERT OR ROLLBACK` can make
/// it do.
public final class TransactionRolledBackException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TransactionRolledBackException() {
    super("the transaction was rolled back by one of its statements");
  }
}
