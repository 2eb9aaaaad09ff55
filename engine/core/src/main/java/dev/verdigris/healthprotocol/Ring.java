package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The active members, and the ring of those that take part in the health protocol.
///
/// A member is *on the ring* while it is not suspected and this node has its presence. The ring is
/// ordered by actor ID and includes this node. It assigns both relays and probers, so nodes with the
/// same view agree on them without a message.
final class Ring {
  /// The number of peers that probe the instances of one owner.
  static final int PROBERS = 3;

  private record Member(Identity identity, boolean isSuspected) {}

  private final Map<ActorId, Member> members = new HashMap<>();

  /// The time at which each node entered the ring.
  private final NavigableMap<ActorId, Moment> ring = new TreeMap<>();

  private final NavigableSet<ActorId> offRing = new TreeSet<>();
  private Identity self;
  private int suspects;
  private boolean hasChanged;

  Ring(Identity self, Moment now) {
    this.self = self;
    ring.put(self.actor(), now);
  }

  Identity self() {
    return self;
  }

  void setSelf(Identity identity) {
    self = identity;
  }

  /// Adds or replaces an active member. The caller must then call [#place].
  void put(Identity identity, boolean isSuspected) {
    Member before = members.put(identity.actor(), new Member(identity, isSuspected));
    suspects += (isSuspected ? 1 : 0) - (before != null && before.isSuspected ? 1 : 0);
  }

  void remove(ActorId actor) {
    Member before = members.remove(actor);
    suspects -= before != null && before.isSuspected ? 1 : 0;
    offRing.remove(actor);
    hasChanged |= ring.remove(actor) != null;
  }

  /// Moves a member onto or off the ring.
  void place(ActorId actor, boolean isPresent, Moment now) {
    Member member = members.get(actor);
    if (member != null && isPresent && !member.isSuspected) {
      offRing.remove(actor);
      hasChanged |= ring.putIfAbsent(actor, now) == null;
    } else if (member != null) {
      offRing.add(actor);
      hasChanged |= ring.remove(actor) != null;
    }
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

  Moment enteredAt(ActorId actor) {
    return Objects.requireNonNull(ring.get(actor));
  }

  /// Returns the nodes that probe an owner's instances: those that follow it on the ring.
  List<ActorId> probersOf(ActorId owner) {
    return between(owner, owner, PROBERS);
  }

  /// Returns at most `limit` nodes that follow `after` on the ring and precede `until`. Equal bounds
  /// select the whole ring except for that position.
  List<ActorId> between(ActorId after, ActorId until, int limit) {
    var found = new ArrayList<ActorId>();
    for (var part :
        after.compareTo(until) < 0
            ? List.of(ring.subMap(after, false, until, false))
            : List.of(ring.tailMap(after, false), ring.headMap(until, false))) {
      for (ActorId each : part.keySet()) {
        if (found.size() == limit) {
          return found;
        }
        found.add(each);
      }
    }
    return found;
  }

  /// Returns a random other node on the ring, or null if there is none.
  @Nullable Identity sample(RandomGenerator random) {
    return pick(
        ring.keySet().stream().filter(each -> !each.equals(self.actor())), ring.size() - 1, random);
  }

  /// Returns a random active member that is not on the ring, or null if there is none.
  @Nullable Identity sampleOffRing(RandomGenerator random) {
    return pick(offRing.stream(), offRing.size(), random);
  }

  private @Nullable Identity pick(Stream<ActorId> actors, int count, RandomGenerator random) {
    return count == 0 ? null : find(actors.skip(random.nextInt(count)).findFirst().orElseThrow());
  }
}
