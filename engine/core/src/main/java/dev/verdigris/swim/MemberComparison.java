package dev.verdigris.swim;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.SwimBody;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// Anti-entropy for the member list. It repairs what gossip has missed, and what has changed while
/// this node was offline.
///
/// The range of positions on the first ring of [Neighbors] is divided into buckets. One node sends
/// a hash of the active members in each, and the other responds with its active members in the buckets
/// that differ. A verdict never travels this way, because it may be outdated. The requester instead
/// probes the members that only it considers active.
final class MemberComparison {
  private static final int MEMBERS_PER_BUCKET = 8;

  /// The requester compares again soon if a response was incomplete, because it has learned something.
  private static final int PACKETS_PER_RESPONSE_MAX = 64;

  private final int packetBytesMax;
  private final LocalMember self;
  private final Members members;
  private final PacketSender sender;
  private final RandomGenerator random;

  MemberComparison(
      int packetBytesMax,
      LocalMember self,
      Members members,
      PacketSender sender,
      RandomGenerator random) {
    this.packetBytesMax = packetBytesMax;
    this.self = self;
    this.members = members;
    this.sender = sender;
    this.random = random;
  }

  /// Starts a comparison with each of the peers.
  void request(List<Member> peers, Consumer<? super Effect> out) {
    // Half of the packet is left for the header and for the recipient's own state.
    int bucketsMax =
        Math.min(SwimBody.CompareMembers.BUCKETS_MAX, packetBytesMax / 2 / Integer.BYTES);
    int buckets =
        Integer.highestOneBit(
            Math.clamp(members.activeCount() / MEMBERS_PER_BUCKET, 1, bucketsMax));
    var body =
        new SwimBody.CompareMembers(Arrays.stream(digest(states(), buckets)).boxed().toList());
    peers.forEach(peer -> sender.send(peer, body, out));
  }

  /// Sends a peer the members of some buckets that differ from its digest.
  void respond(Identity peer, List<Integer> theirs, Consumer<? super Effect> out) {
    int buckets = theirs.size();
    List<MemberUpdate> states = states();
    int[] ours = digest(states, buckets);
    var differing = new ArrayList<Integer>();
    for (int bucket = 0; bucket < buckets; bucket++) {
      if (ours[bucket] != theirs.get(bucket)) {
        differing.add(bucket);
      }
    }
    if (differing.isEmpty()) {
      return;
    }
    // In random order, so that differences that last cannot hide the others.
    Collections.shuffle(differing, random);
    Map<Integer, List<MemberUpdate>> byBucket =
        states.stream()
            .collect(
                Collectors.groupingBy(
                    state -> bucketOf(positionOf(state.member().actor()), buckets)));
    int packetsLeft = PACKETS_PER_RESPONSE_MAX;
    for (int i = 0; i < differing.size() && packetsLeft > 0; i++) {
      int bucket = differing.get(i);
      packetsLeft -=
          sendBucket(
              peer, byBucket.getOrDefault(bucket, List.of()), bucket, buckets, packetsLeft, out);
    }
  }

  /// @return the number of packets sent
  private int sendBucket(
      Identity peer,
      List<MemberUpdate> states,
      int bucket,
      int buckets,
      int packetsMax,
      Consumer<? super Effect> out) {
    var byPosition = new TreeMap<Long, MemberUpdate>(Long::compareUnsigned);
    states.forEach(state -> byPosition.put(positionOf(state.member().actor()), state));
    long lastOffset = -1L >>> Integer.numberOfTrailingZeros(buckets);
    long first = bucket * (lastOffset + 1);
    long end = first + lastOffset;
    int capacity =
        packetBytesMax
            - PacketSize.header(
                self.identity(), peer.address(), new SwimBody.MemberRange(first, end));
    int packets = 0;
    do {
      var updates = new ArrayList<MemberUpdate>();
      int free = capacity;
      while (!byPosition.isEmpty() && PacketSize.of(byPosition.firstEntry().getValue()) <= free) {
        updates.add(byPosition.pollFirstEntry().getValue());
        free -= PacketSize.of(updates.getLast());
      }
      long last = byPosition.isEmpty() ? end : byPosition.firstKey() - 1;
      sender.sendExactly(peer, new SwimBody.MemberRange(first, last), updates, out);
      first = last + 1;
      packets++;
    } while (!byPosition.isEmpty() && packets < packetsMax);
    return packets;
  }

  /// Returns the active members in a range that a peer's complete list of that range omits.
  List<Member> omittedFrom(SwimBody.MemberRange range, List<MemberUpdate> listed) {
    var omitted = new ArrayList<Member>();
    var actors = new HashSet<ActorId>();
    listed.forEach(update -> actors.add(update.member().actor()));
    for (Member member : members.active()) {
      long position = positionOf(member.actor());
      if (Long.compareUnsigned(position, range.first()) >= 0
          && Long.compareUnsigned(position, range.last()) <= 0
          && !actors.contains(member.actor())) {
        omitted.add(member);
      }
    }
    return omitted;
  }

  /// Returns the states of the active members and of this node.
  private List<MemberUpdate> states() {
    var states = new ArrayList<MemberUpdate>(members.activeCount() + 1);
    members.active().forEach(member -> states.add(member.state()));
    states.add(self.toUpdate(Liveness.ALIVE));
    return states;
  }

  /// Suspicions are not hashed, because they end within seconds.
  private static int[] digest(List<MemberUpdate> states, int buckets) {
    int[] hashes = new int[buckets];
    for (MemberUpdate state : states) {
      long position = positionOf(state.member().actor());
      long hash = mix(position, state.member().generation().ntp64());
      hashes[bucketOf(position, buckets)] ^=
          (int) mix(mix(hash, state.incarnation()), state.zone());
    }
    return hashes;
  }

  private static long positionOf(ActorId actor) {
    return Neighbors.positionOf(actor, 0);
  }

  private static int bucketOf(long position, int buckets) {
    return (int) Math.unsignedMultiplyHigh(position, buckets);
  }
}
