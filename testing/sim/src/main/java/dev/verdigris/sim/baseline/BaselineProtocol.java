package dev.verdigris.sim.baseline;

/// How nodes spread changes, and nothing else: no work, no sync, no changes of membership.
public interface BaselineProtocol {
  /// A node commits a transaction.
  void originate(int node, int message);

  /// A node is gone for good; nobody notices.
  void crash(int node);
}
