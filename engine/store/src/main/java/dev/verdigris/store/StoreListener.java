package dev.verdigris.store;

/// Told what happens to a store, on the writer's thread. Must be quick and must not call the store.
@FunctionalInterface
public interface StoreListener {
  /// A version of our own is durable. Called in the order of the versions, on any platform thread
  /// or on that of who wrote it, before [Store#transact] returns.
  void committed(Commit commit);

  /// Whether [#committed] wants the [changes][Commit#changes] of small versions. The writer reads
  /// them while their pages are at hand, for a fraction of what it costs to read them back. Asked
  /// once.
  default boolean wantsChanges() {
    return false;
  }

  /// Rows of which nothing is known begin with this causal length from now on, since tombstones
  /// may be missing here.
  default void livesBegin(long from) {}

  /// The writer has stopped because of a bug or a database that is unfit: nothing is written any
  /// more.
  default void stopped(Throwable cause) {}
}
