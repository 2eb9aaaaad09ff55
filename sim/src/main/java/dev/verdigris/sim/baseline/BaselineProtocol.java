package dev.verdigris.sim.baseline;

/// A model of change dissemination only, without processing time, sync or membership changes.
public interface BaselineProtocol {
  /// Commits a transaction on a node.
  void originate(int node, int message);

  /// Crashes a node permanently. The other nodes do not detect it.
  void crash(int node);
}
