package dev.verdigris.broadcast;

import dev.verdigris.protocol.RelayInstruction;
import java.time.Duration;

/// Tuning parameters for the tree broadcast.
///
/// @param entries how many nodes of another zone receive a rumor from outside it, each covering a
///     share of the zone. More entries tolerate more crashes, but each costs a long-distance copy.
///     Recommended: 2 to 5
/// @param entriesBulky the same number for bulky rumors
/// @param bulkyBytes the size from which a rumor is bulky. Bulky rumors use fewer copies and a
///     separate tree per writer
/// @param farRttMin the round-trip time from which a zone is *far*. The entry nodes of a far zone
///     forward to each other, which costs about one copy per entry and avoids waiting for the
///     slowest path
/// @param fanoutMax a node pushes directly to up to this many members instead of delegating.
///     Recommended: 8 to 32
/// @param zonesDirectMax the origin enters up to this many zones directly. With more zones, it
///     delegates several to a node in one of them, which adds a hop
/// @param unzonedDirectMax a node pushes directly to up to this many members without a known zone,
///     unless the rumor is bulky. This is fast and reliable but expensive, and lasts until a newly
///     started cluster has formed its zones
/// @param lazyPeers how many peers in the local zone receive advertisements. More peers repair more
///     losses at once, but each costs one short message per round trip while there is traffic.
///     Recommended: 2 to 4
/// @param remoteLazyZones how many other zones the entry nodes of one zone advertise to in total,
///     while all peers are neighbors
/// @param readvertiseAfter the interval at which recent rumor IDs are advertised again to random
///     peers in the local zone, so that nodes missed by every other path eventually learn of them.
///     Each interval costs two messages, or five in a cluster of 800 nodes
/// @param requestsMax how many times a rumor is requested before it is left to sync
/// @param hublessPeersMax a writer with more peers than this sends through hubs
public record TreeConfig(
    int entries,
    int entriesBulky,
    long bulkyBytes,
    Duration farRttMin,
    int fanoutMax,
    int zonesDirectMax,
    int unzonedDirectMax,
    int lazyPeers,
    int remoteLazyZones,
    Duration readvertiseAfter,
    int requestsMax,
    int hublessPeersMax) {
  public static final TreeConfig DEFAULT =
      new TreeConfig(
          4,
          2,
          4L << 10,
          Duration.ofMillis(100),
          16,
          32,
          1_000,
          4,
          4,
          Duration.ofMillis(500),
          6,
          256);

  private static final int FANOUT_MIN = 2;

  public TreeConfig {
    if (entries < 1
        || entries > RelayInstruction.Slice.SIBLINGS_MAX
        || entriesBulky < 1
        || entriesBulky > entries
        || bulkyBytes < 1
        || !farRttMin.isPositive()
        || fanoutMax < FANOUT_MIN
        || zonesDirectMax < 2
        || unzonedDirectMax < 1
        || lazyPeers < 1
        || remoteLazyZones < 1
        || !readvertiseAfter.isPositive()
        || requestsMax < 1
        || hublessPeersMax < 4) {
      throw new IllegalArgumentException("a broadcast tree setting is out of range: " + this);
    }
  }

  public TreeConfig withHublessPeersMax(int peers) {
    return new TreeConfig(
        entries,
        entriesBulky,
        bulkyBytes,
        farRttMin,
        fanoutMax,
        zonesDirectMax,
        unzonedDirectMax,
        lazyPeers,
        remoteLazyZones,
        readvertiseAfter,
        requestsMax,
        peers);
  }

  /// A zone is halved until its blocks of writers have at most this many members on average.
  int blockSizeMax() {
    return hublessPeersMax / 4;
  }

  /// Returns the number of parts into which a range of `count` members is split. Unless the range
  /// is too large, one relay can push directly to each part.
  int fanout(int count) {
    return Math.clamp(count / (fanoutMax / 2), FANOUT_MIN, fanoutMax);
  }
}
