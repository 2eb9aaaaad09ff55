package dev.verdigris.store;

/// The logger of the store's threads.
public final class StoreLog {
  /// Log filters and log processors refer to this name, so it must not follow a class that moves.
  public static final System.Logger LOG = System.getLogger("dev.verdigris.store.Store");

  private StoreLog() {}
}
