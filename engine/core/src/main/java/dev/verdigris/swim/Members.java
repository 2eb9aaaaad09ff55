package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The member list, excluding this node, and the rules that decide which membership update wins.
final class Members {
  /// The last second that a timestamp can represent. A generation from this time on could not be
  /// superseded.
  private static final Timestamp GENERATION_END = new Timestamp(0xffff_ffff_0000_0000L);

  private final ActorId self;
  private final int membersMax;

  /// Queried for every update. It is iterated only after sorting or where order is irrelevant.
  private final HashMap<ActorId, Member> byActor = new HashMap<>();

  private final RandomAccessSet active = new RandomAccessSet();
  private final RandomAccessSet down = new RandomAccessSet();
  private final Neighbors neighbors;

  /// The members of `down`, longest down first.
  private final LinkedHashSet<ActorId> downSince = new LinkedHashSet<>();

  /// The active members that have never contacted this node directly, oldest first.
  private final IndirectlyKnownMembers indirectlyKnown = new IndirectlyKnownMembers();

  /// The active members in the nearest ring.
  private final TreeMap<ActorId, Member> near = new TreeMap<>();

  /// The active members ordered by actor ID, current except for those in `outdated`. The list is
  /// updated incrementally because members of a large cluster change constantly.
  private final ArrayList<Peer> ordered = new ArrayList<>();

  /// The active members whose entry in `ordered` is missing or outdated, without duplicates.
  private final ArrayList<Member> outdated = new ArrayList<>();

  /// The cached result of [#all]; null if a member was added or removed since.
  private @Nullable List<Member> sorted;

  /// The cached result of [#peers]; null if a peer has changed since.
  private @Nullable List<Peer> peers;

  /// Whether a member in the nearest ring has changed since the last [#computeZone].
  private boolean nearMembersChanged;

  /// Whether any peer has changed since the last [#takePeersChanged].
  private boolean peersChanged;

  private int suspected;
  private long rejected;

  Members(ActorId self, int membersMax) {
    this(self, membersMax, SwimConfig.Rings.DEFAULT);
  }

  Members(ActorId self, int membersMax, SwimConfig.Rings rings) {
    this.self = self;
    this.membersMax = membersMax;
    neighbors = new Neighbors(self, active, rings);
  }

  /// Returns whether the update's fields are in range. Implausible updates are ignored.
  static boolean isPlausible(MemberUpdate update) {
    return !update.member().actor().isNil()
        && update.incarnation() >= 0
        && update.incarnation() <= LocalMember.INCARNATION_MAX
        && update.member().generation().compareTo(GENERATION_END) < 0;
  }

  /// Applies an update.
  ///
  /// @param direct whether the update comes from the member itself
  /// @return null if the update changed nothing or the member list is full
  @Nullable MemberChange apply(MemberUpdate update, boolean direct) {
    InvariantViolationError.check(
        !update.member().actor().equals(self), "the member list must not contain the local node");
    Member member = byActor.get(update.member().actor());
    if (member == null) {
      return insert(update, direct);
    }
    if (member.isSupersededBy(update)) {
      MemberUpdate before = member.state();
      transition(member, update);
      return new MemberChange(member, before, null);
    }
    if (!member.isSameSuspicion(update)) {
      return null;
    }
    MemberUpdate before = member.state();
    List<ActorId> accusers = mergeAccusers(before.accusers(), update.accusers());
    if (accusers.size() == before.accusers().size()) {
      return null;
    }
    transition(
        member,
        new MemberUpdate(
            update.member(), update.incarnation(), Liveness.SUSPECT, accusers, update.zone()));
    return new MemberChange(member, before, null);
  }

  private void transition(Member member, MemberUpdate update) {
    removeFromIndexes(member, update.liveness().isActive());
    MemberUpdate current = member.state();
    boolean incarnationDecreases =
        update.member().equals(current.member())
            && update.incarnation() < current.incarnation(); // DOWN wins at any incarnation.
    int zone =
        update.member().address().equals(current.member().address())
            ? lowerZone(current.zone(), update.zone())
            : update.zone();
    member.transitionTo(
        incarnationDecreases
            ? new MemberUpdate(
                update.member(), current.incarnation(), update.liveness(), update.accusers())
            : update);
    member.setZone(zone);
    addToIndexes(member);
    if (member.isActive() != current.liveness().isActive()) {
      neighbors.onActivityChanged(member);
    } else if (member.liveness() != current.liveness()) {
      neighbors.onSuspicionChanged(member);
    }
  }

  /// Records the zone of an active member.
  ///
  /// @return the member, or null if nothing changed
  @Nullable Member assignZone(ActorId actor, int zone) {
    Member member = byActor.get(actor);
    return member != null && member.isActive() && assignZone(member, zone) ? member : null;
  }

  private boolean assignZone(Member member, int zone) {
    boolean differs = lowerZone(member.zone(), zone) != member.zone();
    if (differs) {
      member.setZone(zone);
      markOutdated(member);
    }
    return differs;
  }

  /// Returns `before` plus as many accusers from `more` as an update can carry.
  private static List<ActorId> mergeAccusers(List<ActorId> before, List<ActorId> more) {
    var merged = new LinkedHashSet<>(before);
    for (ActorId accuser : more) {
      if (merged.size() < MemberUpdate.ACCUSERS_MAX) {
        merged.add(accuser);
      }
    }
    return List.copyOf(merged);
  }

  /// Records that the member contacted this node, which proves that it is not invented.
  void markContactedDirectly(Member member) {
    if (!member.contactedDirectly) {
      member.contactedDirectly = true;
      indirectlyKnown.remove(member);
    }
  }

  /// Returns whether `update` overrides the current state of the same actor. A later generation
  /// always does. Within a generation, DOWN is final; otherwise the higher incarnation wins, and
  /// SUSPECT wins over ALIVE at the same incarnation.
  static boolean overrides(MemberUpdate current, MemberUpdate update) {
    if (!update.member().equals(current.member())) {
      return update.member().supersedes(current.member());
    }
    if (current.liveness() == Liveness.DOWN) {
      return false;
    }
    return switch (update.liveness()) {
      case DOWN -> true;
      case ALIVE -> update.incarnation() > current.incarnation();
      case SUSPECT ->
          current.liveness() == Liveness.SUSPECT
              ? update.incarnation() > current.incarnation()
              : update.incarnation() >= current.incarnation();
    };
  }

  private @Nullable MemberChange insert(MemberUpdate update, boolean direct) {
    ActorId evicted = null;
    if (byActor.size() >= membersMax) {
      evicted = update.liveness().isActive() ? evictionCandidate(direct) : null;
      if (evicted == null) {
        rejected++;
        return null;
      }
      Member leaving = Objects.requireNonNull(byActor.remove(evicted));
      removeFromIndexes(leaving, false);
      neighbors.onActivityChanged(leaving);
    }
    var member = new Member(update);
    byActor.put(member.actor(), member);
    sorted = null;
    addToIndexes(member);
    if (member.isActive()) {
      neighbors.onActivityChanged(member);
    }
    return new MemberChange(member, null, evicted);
  }

  /// Returns the member to evict in favor of a new active member, or null if none may be evicted.
  private @Nullable ActorId evictionCandidate(boolean direct) {
    if (!downSince.isEmpty()) {
      return downSince.getFirst();
    }
    Member neverContacted = direct ? indirectlyKnown.first() : null;
    return neverContacted == null ? null : neverContacted.actor();
  }

  /// Removes a member if it is down.
  void removeIfDown(ActorId actor) {
    Member member = byActor.get(actor);
    if (member != null && !member.isActive()) {
      removeFromIndexes(member, false);
      byActor.remove(actor);
      sorted = null;
    }
  }

  private void addToIndexes(Member member) {
    if (member.isActive()) {
      active.add(member);
      updateProximity(member);
      if (!member.contactedDirectly) {
        indirectlyKnown.add(member);
      }
      suspected += member.liveness() == Liveness.SUSPECT ? 1 : 0;
    } else {
      down.add(member);
      downSince.add(member.actor());
    }
    MembershipInvariants.checkCounts(this, byActor.size());
  }

  /// @param staysActive whether the member remains active and so keeps its peer entry
  private void removeFromIndexes(Member member, boolean staysActive) {
    if (member.isActive()) {
      active.remove(member);
      if (!staysActive) {
        removePeerEntry(member);
      }
      indirectlyKnown.remove(member);
      suspected -= member.liveness() == Liveness.SUSPECT ? 1 : 0;
    } else {
      down.remove(member);
      downSince.remove(member.actor());
    }
  }

  void recordRoundTrip(Member member, Duration roundTrip) {
    Integer ring = member.rtt().ring();
    boolean distanceChanged =
        member.addRoundTrip(roundTrip) || !Objects.equals(ring, member.rtt().ring());
    if (distanceChanged && member.isActive()) {
      updateProximity(member);
    }
  }

  /// Sets the distance of an active member's zone, or null to use the member's own.
  void setZoneDistance(Member member, @Nullable Duration distance) {
    if (member.setZoneDistance(distance)) {
      markOutdated(member);
    }
  }

  /// Returns whether any active member has changed since the last call.
  boolean takePeersChanged() {
    boolean changed = peersChanged;
    peersChanged = false;
    return changed;
  }

  /// Updates whether an active member is in the nearest ring, and marks its peer entry as outdated.
  private void updateProximity(Member member) {
    Integer ring = member.rtt().ring();
    boolean isNear = ring != null && ring == 0;
    if (isNear != member.isNear) {
      setNear(member, isNear);
    }
    markOutdated(member);
  }

  private void setNear(Member member, boolean isNear) {
    member.isNear = isNear;
    if (isNear) {
      near.put(member.actor(), member);
    } else {
      near.remove(member.actor());
    }
  }

  private void markOutdated(Member member) {
    if (!member.isPeerEntryOutdated) {
      member.isPeerEntryOutdated = true;
      outdated.add(member);
    }
    peers = null;
    peersChanged = true;
    nearMembersChanged |= member.isNear;
  }

  private void removePeerEntry(Member member) {
    refreshPeerEntries();
    ordered.remove(indexOf(member));
    peers = null;
    peersChanged = true;
    if (member.isNear) {
      setNear(member, false);
    }
  }

  /// Brings the outdated peer entries up to date.
  private void refreshPeerEntries() {
    for (Member member : outdated) {
      member.isPeerEntryOutdated = false;
      Peer peer = member.toPeer();
      int at = indexOf(member);
      if (at >= 0) {
        ordered.set(at, peer);
      } else {
        ordered.add(-at - 1, peer);
      }
    }
    outdated.clear();
  }

  /// Searches `ordered`, with the result convention of [java.util.Collections#binarySearch(List,
  /// Object)].
  private int indexOf(Member member) {
    int low = 0;
    int high = ordered.size() - 1;
    while (low <= high) {
      int middle = low + high >>> 1;
      int order = ordered.get(middle).actor().compareTo(member.actor());
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  @Nullable Member find(ActorId actor) {
    return byActor.get(actor);
  }

  /// Returns false for a member that has been removed, even if its actor has been added again.
  boolean contains(Member member) {
    List<Member> set = (member.isActive() ? active : down).members();
    return member.setIndex >= 0
        && member.setIndex < set.size()
        && set.get(member.setIndex) == member;
  }

  Neighbors neighbors() {
    return neighbors;
  }

  /// Returns a view of the active members, in no particular order.
  List<Member> active() {
    return active.members();
  }

  int activeCount() {
    return active.size();
  }

  int suspectedCount() {
    return suspected;
  }

  int downCount() {
    return down.size();
  }

  /// Returns the number of members that are down without having left gracefully.
  int failedCount() {
    return down.expectedCount();
  }

  long rejected() {
    return rejected;
  }

  List<Member> sampleActive(int count, @Nullable ActorId except, RandomGenerator random) {
    return active.sample(count, except, random);
  }

  List<Member> sampleDown(int count, RandomGenerator random) {
    return down.sample(count, null, random);
  }

  /// Computes this node's latency zone: the lowest of the current and default zone numbers of this
  /// node and all members in the nearest ring. Nearby nodes thus agree even if each knows only some
  /// of the others. Members in the nearest ring are assigned to the same zone, whether or not they
  /// have adopted it yet.
  ///
  /// @param currentZone this node's zone so far, which is returned if the nearest ring is empty
  /// @param onAssigned receives each member that is newly assigned to the zone
  int computeZone(int currentZone, Consumer<Member> onAssigned) {
    if (!nearMembersChanged) {
      return currentZone;
    }
    nearMembersChanged = false;
    if (near.isEmpty()) {
      return currentZone;
    }
    int lowest = lowerZone(currentZone, defaultZoneOf(self));
    for (Member member : near.values()) {
      lowest = lowerZone(lowest, lowerZone(defaultZoneOf(member.actor()), member.zone()));
    }
    for (Member member : near.values()) {
      if (assignZone(member, lowest)) {
        onAssigned.accept(member);
      }
    }
    nearMembersChanged = false;
    return lowest;
  }

  /// Makes the next [#computeZone] pass a lower zone of this node on to the nearest members.
  void onOwnZoneChanged() {
    nearMembersChanged = true;
  }

  /// Returns the lower of two zone numbers, where 0 means no zone.
  static int lowerZone(int a, int b) {
    return a == 0 || b == 0 ? a + b : Math.min(a, b);
  }

  private static int defaultZoneOf(ActorId actor) {
    long mixed = (actor.high() ^ Long.rotateLeft(actor.low(), 32)) * 0x9e3779b97f4a7c15L;
    return 1 + (int) Long.remainderUnsigned(mixed, MemberUpdate.ZONE_MAX);
  }

  /// Returns all members ordered by actor ID.
  List<Member> all() {
    if (sorted == null) {
      sorted = byActor.values().stream().sorted(Comparator.comparing(Member::actor)).toList();
    }
    return sorted;
  }

  /// Returns the active members ordered by actor ID. The same list instance is returned until any
  /// of them changes.
  List<Peer> peers() {
    if (peers == null) {
      refreshPeerEntries();
      peers = Collections.unmodifiableList(new ArrayList<>(ordered));
    }
    return peers;
  }

  /// Returns the result of [#peers] if it is cached.
  @Nullable List<Peer> cachedPeers() {
    return peers;
  }
}
