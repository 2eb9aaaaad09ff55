package dev.verdigris.store;

/// A client's transaction cannot go on, since others have changed what it was told. Nothing of it
/// is kept; done once more from its beginning it may succeed.
public final class TransactionChanged extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TransactionChanged(String message) {
    super(message);
  }
}
