package dev.verdigris.discovery.bridge;

/// The state of a bridge. While it runs, this is the state of its [Breaker]. The package
/// `dev.verdigris.bridge` has the transition table.
public enum BridgeState {
  /// The bridge is loading its two sides.
  STARTING,
  /// The bridge has failed, and will retry.
  FAILING,
  /// The bridge copies all changes within its limits.
  FLOWING,
  /// The breaker holds back all changes except those of health.
  PAUSED,
  /// The bridge copies the changes that were held back, whatever its limits.
  RELEASED,
  /// A value that a later release or a client has stored.
  UNKNOWN;

  static BridgeState of(String label) {
    return Labels.parse(label, values(), UNKNOWN);
  }

  @Override
  public String toString() {
    return Labels.of(this);
  }
}
