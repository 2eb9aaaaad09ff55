package dev.verdigris.broadcast;

import java.time.Duration;

/// Tuning parameters for gossip mode, which pushes to random peers.
///
/// @param directPeersMax up to this many peers, the writer pushes to all of them and none relays.
///     There are no duplicates, but the writer sends every copy. Recommended: 2 to 20
/// @param fanoutExtra in larger clusters, each hop sends to ln(peers) plus this many peers. A
///     fanout of ln(n) + c reaches every node with probability e^(-e^(-c)), and sync repairs the
///     rest. Each extra peer costs one more duplicate per node. Recommended: 1 to 4
/// @param hopsMax how many times a changeset may be relayed. It must exceed the logarithm of the
///     cluster size to the base of the fanout. A higher value costs nothing, because nodes relay
///     only what they see for the first time
/// @param originSendsMax how many times the origin sends a changeset, each time to different peers
/// @param relaySendsMax the same limit for a relaying node
/// @param resendAfter the delay before the second send; it doubles for each further send
public record GossipConfig(
    int directPeersMax,
    int fanoutExtra,
    int hopsMax,
    int originSendsMax,
    int relaySendsMax,
    Duration resendAfter) {
  public static final GossipConfig DEFAULT =
      new GossipConfig(8, 2, 10, 2, 1, Duration.ofMillis(500));

  /// Limits the exponent of the resend delay, which doubles with each send.
  private static final int SENDS_MAX = 16;

  public GossipConfig {
    if (directPeersMax < 1
        || fanoutExtra < 0
        || hopsMax < 1
        || originSendsMax < 1
        || relaySendsMax < 1
        || originSendsMax > SENDS_MAX
        || relaySendsMax > SENDS_MAX
        || !resendAfter.isPositive()) {
      throw new IllegalArgumentException("a gossip setting is out of range: " + this);
    }
  }
}
