package dev.verdigris.discovery.bridge;

/// The state of a gateway, as in `bridge_gateways`. The package `dev.verdigris.bridge` has the
/// transition table.
public enum GatewayState {
  /// The gateway has not polled its nodes yet, or the last poll failed.
  WAITING,
  /// The gateway runs its bridges.
  ACTIVE,
  /// The gateway is on the small side of a partition, and copies nothing.
  STANDBY,
  /// Another gateway contradicts this one's region name, so it copies nothing.
  CONFLICT,
  /// The gateway has shut down, or is reloading.
  STOPPED,
  /// The gateway's regional node receives no heartbeat from it.
  DOWN,
  /// A value that a later release or a client has stored.
  UNKNOWN;

  static GatewayState of(String label) {
    return Labels.parse(label, values(), UNKNOWN);
  }

  @Override
  public String toString() {
    return Labels.of(this);
  }
}
