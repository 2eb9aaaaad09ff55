package dev.verdigris.healthprotocol;

import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The active members, and the ring of those that take part in the health protocol.
///
/// A member is *on the ring* while it is not suspected and this node has its presence. The ring is
/// ordered by actor ID and includes this node. It assigns both relays and probers, so nodes with the
/// same view agree on them without a message.
final class Ring {
  /// The number of peers that probe the instances of one owner.
  static final int PROBERS = 3;

  /// The number of nodes that ask a member itself for its log. The others ask each other.
  private static final int ASKERS = 8;

  private static final class Member {
    Identity identity;
    boolean isSuspected;

    /// When it entered the ring; null while it is off the ring.
    @Nullable Moment enteredAt;

    Member(Identity identity) {
      this.identity = identity;
    }
  }

  private final Map<ActorId, Member> members = new HashMap<>();

  /// Sorted. It is a list because every relayed datagram and every verdict reads a range of it.
  private final List<ActorId> ring = new ArrayList<>();

  private final NavigableSet<ActorId> offRing = new TreeSet<>();

  /// The nodes on the ring that have a catalog.
  private final NavigableSet<ActorId> withCatalog = new TreeSet<>();

  /// The owners that a [Sweep] has found unreachable. Other nodes may disagree, so that affects only the
  /// choice of relays.
  private final Set<ActorId> unreachable = new HashSet<>();

  private final int fanout;
  private Identity self;
  private int unreachableUnsuspected;
  private int suspects;
  private boolean hasChanged;

  /// The cached result of [#relays]; null if the ring has changed since.
  private @Nullable List<ActorId> relays;

  private int relayTurn;

  Ring(Identity self, int fanout) {
    this.fanout = fanout;
    this.self = self;
    ring.add(self.actor());
    withCatalog.add(self.actor());
  }

  Identity self() {
    return self;
  }

  void setSelf(Identity identity) {
    self = identity;
  }

  /// Adds or replaces an active member. The caller must then call [#place].
  void put(Identity identity, boolean isSuspected) {
    countUnreachable(identity.actor(), -1);
    Member member = members.computeIfAbsent(identity.actor(), _ -> new Member(identity));
    suspects += (isSuspected ? 1 : 0) - (member.isSuspected ? 1 : 0);
    member.identity = identity;
    member.isSuspected = isSuspected;
    countUnreachable(identity.actor(), 1);
  }

  void remove(ActorId actor) {
    countUnreachable(actor, -1);
    Member before = members.remove(actor);
    suspects -= before != null && before.isSuspected ? 1 : 0;
    offRing.remove(actor);
    if (before != null) {
      takeOffRing(before);
    }
  }

  void setUnreachable(ActorId actor, boolean isUnreachable) {
    countUnreachable(actor, -1);
    var _ = isUnreachable ? unreachable.add(actor) : unreachable.remove(actor);
    countUnreachable(actor, 1);
    relays = null;
  }

  private void countUnreachable(ActorId actor, int change) {
    unreachableUnsuspected += isUnreachable(actor) && isUnsuspected(actor) ? change : 0;
  }

  boolean isUnreachable(ActorId actor) {
    return unreachable.contains(actor);
  }

  boolean isUnsuspected(ActorId actor) {
    Member member = members.get(actor);
    return member != null && !member.isSuspected;
  }

  /// Returns the number of members that are not suspected, but that this node cannot reach.
  int unreachableUnsuspectedCount() {
    return unreachableUnsuspected;
  }

  /// Returns the number of other members that are alive or suspected.
  int memberCount() {
    return members.size();
  }

  /// Moves a member onto or off the ring.
  void place(ActorId actor, boolean isPresent, Moment now) {
    Member member = members.get(actor);
    if (member == null) {
      return;
    }
    if (!isPresent || member.isSuspected) {
      offRing.add(actor);
      takeOffRing(member);
    } else if (member.enteredAt == null) {
      offRing.remove(actor);
      member.enteredAt = now;
      ring.add(countBelow(actor), actor);
      withCatalog.add(actor);
      markChanged();
    }
  }

  private void takeOffRing(Member member) {
    if (member.enteredAt != null) {
      member.enteredAt = null;
      ring.remove(countBelow(member.identity.actor()));
      withCatalog.remove(member.identity.actor());
      markChanged();
    }
  }

  /// Does nothing unless the node is on the ring.
  void setHasCatalog(ActorId actor, boolean hasCatalog) {
    if (Collections.binarySearch(ring, actor) >= 0) {
      hasChanged |= hasCatalog ? withCatalog.add(actor) : withCatalog.remove(actor);
    }
  }

  private int countBelow(ActorId actor) {
    int index = Collections.binarySearch(ring, actor);
    return index < 0 ? -index - 1 : index;
  }

  private void markChanged() {
    hasChanged = true;
    relays = null;
  }

  /// Returns whether the ring has changed since the last call.
  boolean takeChanged() {
    boolean result = hasChanged;
    hasChanged = false;
    return result;
  }

  /// Returns the identity of another member that is alive or suspected.
  @Nullable Identity find(ActorId actor) {
    Member member = members.get(actor);
    return member == null ? null : member.identity;
  }

  /// Returns the number of other members that are alive and not suspected.
  int reachableCount() {
    return members.size() - suspects;
  }

  /// Returns the number of nodes on the ring, including this one.
  int size() {
    return ring.size();
  }

  boolean lacksMostMembers() {
    return 2 * ring.size() < reachableCount();
  }

  /// Returns when another node on the ring entered it.
  Moment enteredAt(ActorId actor) {
    return Objects.requireNonNull(Objects.requireNonNull(members.get(actor)).enteredAt);
  }

  /// Returns the nodes that probe an owner's instances: those that follow it on the ring. Nodes without a
  /// catalog know no instance but the host, so they probe only if there is no other.
  List<ActorId> probersOf(ActorId owner) {
    int others = withCatalog.size() - (withCatalog.contains(owner) ? 1 : 0);
    if (others == 0 || withCatalog.size() == ring.size()) {
      return between(owner, owner, PROBERS);
    }
    var found = new ArrayList<ActorId>();
    while (found.size() < Math.min(others, PROBERS)) {
      ActorId next = withCatalog.higher(found.isEmpty() ? owner : found.getLast());
      found.add(next == null ? withCatalog.first() : next);
    }
    return found;
  }

  /// Returns at most `limit` nodes that follow `after` on the ring and precede `until`. Equal bounds
  /// select the whole ring except for that position.
  List<ActorId> between(ActorId after, ActorId until, int limit) {
    int index = Collections.binarySearch(ring, after);
    int below = index < 0 ? -index - 1 : index;
    int from = index < 0 ? below : below + 1;
    int order = after.compareTo(until);
    int to = (order == 0 ? below : countBelow(until)) + (order < 0 ? 0 : ring.size());
    int count = Math.min(to - from, limit);
    var found = new ArrayList<ActorId>(count);
    for (int i = from; i < from + count; i++) {
      found.add(ring.get(i < ring.size() ? i : i - ring.size()));
    }
    return found;
  }

  /// Returns the nodes from this one to `until`, except those that it cannot reach.
  List<ActorId> reachableUntil(ActorId until) {
    List<ActorId> found = between(self.actor(), until, Integer.MAX_VALUE);
    if (!unreachable.isEmpty()) {
      found.removeIf(this::isUnreachable);
    }
    return found;
  }

  /// Returns the size of the parts into which a relay divides `count` nodes. It is a power of
  /// the fanout, so that a node relays to the same few offsets in the tree of every source.
  int relayStep(int count) {
    int step = 1;
    while (step * fanout < count) {
      step *= fanout;
    }
    return step;
  }

  /// Returns the nodes to which this node may relay an announcement.
  List<ActorId> relays() {
    if (relays == null) {
      List<ActorId> others = reachableUntil(self.actor());
      var chosen = new ArrayList<ActorId>();
      for (int i = 0; i < others.size(); i += relayStep(i + 1)) {
        chosen.add(others.get(i));
      }
      relays = List.copyOf(chosen);
    }
    return relays;
  }

  /// Returns each of the [#relays] in turn, or null if there is none. Regular packets keep their
  /// connections open, so that an announcement waits for no handshake.
  @Nullable Identity nextRelay() {
    List<ActorId> all = relays();
    if (all.isEmpty()) {
      return null;
    }
    relayTurn = (relayTurn + 1) % all.size();
    return find(all.get(relayTurn));
  }

  /// Returns a random one of the [#relays], or null if there is none.
  @Nullable Identity sampleRelay(RandomGenerator random) {
    List<ActorId> all = relays();
    return all.isEmpty() ? null : find(all.get(random.nextInt(all.size())));
  }

  /// Returns whether this node is one of the few that ask a member itself for its log.
  boolean asksDirectly(ActorId member) {
    return between(member, member, ASKERS).contains(self.actor());
  }

  /// Returns a random active member that is not on the ring. Returns null if there is none, or if
  /// other nodes [ask][#asksDirectly] the chosen one.
  @Nullable Identity sampleOffRing(RandomGenerator random) {
    if (offRing.isEmpty()) {
      return null;
    }
    ActorId chosen =
        offRing.stream().skip(random.nextInt(offRing.size())).findFirst().orElseThrow();
    return asksDirectly(chosen) ? find(chosen) : null;
  }

  void checkInvariants() {
    int suspected = 0;
    for (Member member : members.values()) {
      ActorId actor = member.identity.actor();
      boolean isOnRing = Collections.binarySearch(ring, actor) >= 0;
      check(isOnRing == (member.enteredAt != null), "only a member on the ring has entered it");
      check(isOnRing != offRing.contains(actor), "a member is either on the ring or off it");
      check(!(isOnRing && member.isSuspected), "a suspected member is not on the ring");
      suspected += member.isSuspected ? 1 : 0;
    }
    check(
        ring.size() + offRing.size() == members.size() + 1,
        "only this node and the active members have a place on or off the ring");
    check(
        unreachableUnsuspected == unreachable.stream().filter(this::isUnsuspected).count(),
        "the count of unreachable members matches their states");
    check(suspects == suspected, "the count of suspects is that of the suspected members");
  }
}
