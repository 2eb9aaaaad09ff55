package dev.verdigris.broadcast;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RelayInstruction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable list of all peers sorted by position, so that each latency zone is contiguous.
///
/// A member's *position* has its zone in the high bits and a hash of its actor ID in the low 32.
/// Every node computes the same position for a member, so a range of positions denotes the same
/// share of the cluster even to nodes with different member lists.
public final class ClusterMap {
  private static final int HASH_BITS = 32;
  private static final long HASH_MASK = (1L << HASH_BITS) - 1;

  static final ClusterMap EMPTY = new ClusterMap(List.of());

  private record PositionedPeer(long position, Peer peer) implements Comparable<PositionedPeer> {
    @Override
    public int compareTo(PositionedPeer other) {
      int byPosition = Long.compare(position, other.position);
      return byPosition != 0 ? byPosition : peer.actor().compareTo(other.peer.actor());
    }
  }

  /// One latency zone.
  ///
  /// @param from the index of its first peer
  /// @param to the index after its last peer
  /// @param rttMin the minimum round-trip time to any of its peers; null if none was measured
  record Zone(int number, int from, int to, @Nullable Duration rttMin) {
    int size() {
      return to - from;
    }

    long first() {
      return firstPosition(number);
    }

    long last() {
      return lastPosition(number);
    }
  }

  private final long[] positions;
  private final Peer[] peers;
  private final List<Zone> zones;

  /// Never iterated, so its order cannot affect determinism.
  private final HashMap<ActorId, Peer> byActor;

  public ClusterMap(List<Peer> members) {
    var sorted = new PositionedPeer[members.size()];
    for (int i = 0; i < sorted.length; i++) {
      sorted[i] = new PositionedPeer(positionOf(members.get(i)), members.get(i));
    }
    Arrays.sort(sorted);
    positions = new long[sorted.length];
    peers = new Peer[sorted.length];
    byActor = HashMap.newHashMap(sorted.length);
    for (int i = 0; i < sorted.length; i++) {
      positions[i] = sorted[i].position();
      peers[i] = sorted[i].peer();
      byActor.put(peers[i].actor(), peers[i]);
    }
    zones = groupByZone();
  }

  private List<Zone> groupByZone() {
    var found = new ArrayList<Zone>();
    for (int from = 0; from < peers.length; ) {
      int number = peers[from].zone();
      int to = from;
      Duration rttMin = null;
      while (to < peers.length && peers[to].zone() == number) {
        Duration rtt = peers[to].rttMin();
        rttMin = rttMin == null || rtt != null && rtt.compareTo(rttMin) < 0 ? rtt : rttMin;
        to++;
      }
      found.add(new Zone(number, from, to, rttMin));
      from = to;
    }
    return List.copyOf(found);
  }

  static long positionOf(Peer peer) {
    return positionOf(peer.actor(), peer.zone());
  }

  /// Returns the position of a member in a zone, to which a [RelayInstruction.Slice] refers.
  public static long positionOf(ActorId actor, int zone) {
    return firstPosition(zone) | mix(actor.high() ^ mix(actor.low())) & HASH_MASK;
  }

  static long firstPosition(int zone) {
    return (long) zone << HASH_BITS;
  }

  static long lastPosition(int zone) {
    return firstPosition(zone) | HASH_MASK;
  }

  static int zoneOf(long position) {
    return (int) (position >>> HASH_BITS);
  }

  int size() {
    return peers.length;
  }

  Peer peer(int index) {
    return peers[index];
  }

  /// Returns the peers ordered by position.
  List<Peer> peers() {
    return Collections.unmodifiableList(Arrays.asList(peers));
  }

  long position(int index) {
    return positions[index];
  }

  @Nullable Peer find(ActorId actor) {
    return byActor.get(actor);
  }

  /// Returns the zones ordered by number.
  List<Zone> zones() {
    return zones;
  }

  @Nullable Zone find(int zone) {
    int at = indexOf(zone);
    return at < zones.size() && zones.get(at).number() == zone ? zones.get(at) : null;
  }

  /// Returns the index of a zone in [#zones], or its insertion point.
  int indexOf(int zone) {
    int low = 0;
    int high = zones.size();
    while (low < high) {
      int middle = low + high >>> 1;
      if (zones.get(middle).number() < zone) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Returns the index of the first peer at or after `position`.
  int indexFrom(long position) {
    int found = Arrays.binarySearch(positions, position);
    if (found < 0) {
      return -found - 1;
    }
    while (found > 0 && positions[found - 1] == position) {
      found--;
    }
    return found;
  }

  /// Returns the index after the last peer at or before `position`.
  int indexAfter(long position) {
    return position == RelayInstruction.Slice.POSITION_MAX
        ? positions.length
        : indexFrom(position + 1);
  }
}
