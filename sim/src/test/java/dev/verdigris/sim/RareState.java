package dev.verdigris.sim;

/// A state that ordinary runs rarely reach, and in which bugs have hidden.
public enum RareState {
  PARTIAL_VERSION,
  PARKED_VERSION,
  PROVISIONAL_VERSION,
  /// A node repairs its rows because no peer offers the versions on which others depend.
  STRANDED_VERSION,
  FORK_DETECTED,
  VERSIONS_REISSUED,
  /// A stale node compares its keys with a peer.
  KEYS_COMPARED,
  SNAPSHOT_INSTALLED,
  /// A node has written on its own, for example to run a constraint's action after a merge.
  WRITE_AFTER_MERGE,
  CATCH_UP_TIMED_OUT,
  /// A shutdown has exited with 1.
  HANDOVER_FAILED,
  ENDED_DURING_HANDOVER,
  ENDED_DURING_SNAPSHOT,
  /// A host is destroyed while a peer has only a part of one of its transactions.
  DESTROYED_DURING_TRANSACTION,
  /// A host that lacks the cluster's table runs the migrations from the beginning.
  MIGRATIONS_REPLAYED,
  /// Two hosts run the same rebuild.
  REBUILD_REPEATED,
  /// A table is rebuilt while one of its rows shows a placeholder.
  PLACEHOLDER_REBUILT
}
