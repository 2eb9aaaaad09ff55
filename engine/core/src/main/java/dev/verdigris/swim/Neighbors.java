package dev.verdigris.swim;

import static dev.verdigris.hash.SplitMix64.mix;

import dev.verdigris.model.ActorId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The bounded, stable set of members that this node probes, gossips to and syncs with.
///
/// As in Rapid (Suresh et al., 2018), each of a few hash functions orders the members on a ring. A
/// node's neighbors are the nearest members on both sides in each ring. Nodes with the same member
/// list are thus each other's neighbors, every member has about as many as any other, and a change of
/// one member affects few nodes. Two neighbors also have at least three neighbors in common, through
/// which one can probe the other without opening a connection.
///
/// A node that suspects half of these neighbors may be in a small group that is cut off. It *searches*
/// for that group: the nearest members that it does not suspect are then its neighbors too.
final class Neighbors {
  private final SwimConfig.Rings rings;

  private final ActorId self;
  private final RandomAccessSet active;

  /// The two sides of each ring; empty while all members are neighbors.
  private final List<Side> sides = new ArrayList<>();

  private List<Member> neighbors = List.of();
  private boolean isOutdated;
  private boolean isSearching;

  /// The nearest members in one direction on one ring, nearest first.
  private final class Side {
    private final int ring;
    private final boolean isClockwise;
    private final long origin;
    private final List<Member> members = new ArrayList<>();
    private final long[] distances = new long[rings.perSide()];

    Side(int ring, boolean isClockwise) {
      this.ring = ring;
      this.isClockwise = isClockwise;
      origin = positionOf(self, ring);
      Arrays.fill(distances, -1);
    }

    private long distanceTo(long position) {
      return isClockwise ? position - origin : origin - position;
    }

    boolean wouldAdmit(long position) {
      return Long.compareUnsigned(distanceTo(position), distances[distances.length - 1]) < 0;
    }

    void offer(Member member, long position) {
      long distance = distanceTo(position);
      int at = members.size();
      while (at > 0 && Long.compareUnsigned(distance, distances[at - 1]) < 0) {
        at--;
      }
      if (at < rings.perSide()) {
        System.arraycopy(distances, at, distances, at + 1, rings.perSide() - at - 1);
        distances[at] = distance;
        members.add(at, member);
        if (members.size() > rings.perSide()) {
          members.removeLast();
        }
      }
    }
  }

  Neighbors(ActorId self, RandomAccessSet active, SwimConfig.Rings rings) {
    this.rings = rings;
    this.self = self;
    this.active = active;
  }

  /// Returns an actor's unsigned position on a ring. All nodes must compute the same.
  static long positionOf(ActorId actor, int ring) {
    return mix(actor.high(), mix(actor.low(), mix(ring)));
  }

  /// Must be called after a member has become active, or has ceased to be.
  void onActivityChanged(Member member) {
    isOutdated =
        isOutdated
            || member.isNeighbor
            || sides.isEmpty()
            || areAllMembers()
            || sides.stream()
                .anyMatch(side -> side.wouldAdmit(positionOf(member.actor(), side.ring)));
  }

  /// Must be called after an active member has become suspected, or has ceased to be.
  void onSuspicionChanged(Member member) {
    if (isSearching) {
      onActivityChanged(member);
    } else if (member.isNeighbor) {
      isOutdated |= areHalfSuspected(neighbors);
    }
  }

  private boolean areHalfSuspected(Collection<Member> members) {
    int suspects = 0;
    for (Member member : members) {
      suspects += member.isUnreachable() ? 1 : 0;
    }
    return suspects > rings.perSide() && 2 * suspects >= members.size();
  }

  boolean isSearching() {
    return !all().isEmpty() && isSearching;
  }

  /// Returns the neighbors, which may be suspected. The same list instance is returned until they
  /// change.
  List<Member> all() {
    if (isOutdated) {
      isOutdated = false;
      neighbors.forEach(member -> member.isNeighbor = false);
      neighbors = choose();
      neighbors.forEach(member -> member.isNeighbor = true);
    }
    return neighbors;
  }

  private List<Member> choose() {
    sides.clear();
    if (areAllMembers()) {
      isSearching = areHalfSuspected(active.members());
      return List.copyOf(active.members());
    }
    var chosen = new LinkedHashSet<Member>();
    addNearest(active.members(), chosen);
    isSearching = areHalfSuspected(chosen);
    if (isSearching) {
      addNearest(active.members().stream().filter(each -> !each.isUnreachable()).toList(), chosen);
    }
    return List.copyOf(chosen);
  }

  private void addNearest(List<Member> candidates, Set<Member> chosen) {
    for (int ring = 0; ring < rings.count(); ring++) {
      var ahead = new Side(ring, true);
      var behind = new Side(ring, false);
      for (Member candidate : candidates) {
        long position = positionOf(candidate.actor(), ring);
        ahead.offer(candidate, position);
        behind.offer(candidate, position);
      }
      Collections.addAll(sides, ahead, behind);
      chosen.addAll(ahead.members);
      chosen.addAll(behind.members);
    }
  }

  /// Returns whether [#all] would return the members that a new choice gives. It changes nothing.
  boolean areAsIfChosenNow() {
    if (isOutdated) {
      return true;
    }
    List<Member> chosen = new Neighbors(self, active, rings).choose();
    return chosen.size() == neighbors.size() && chosen.stream().allMatch(each -> each.isNeighbor);
  }

  /// Returns whether the cluster is so small that every active member is a neighbor.
  boolean areAllMembers() {
    return active.size() <= rings.allMax();
  }

  int allMax() {
    return rings.allMax();
  }

  boolean contains(Member member) {
    return !all().isEmpty() && member.isNeighbor;
  }

  /// Returns up to `count` random neighbors. Those that are not suspected come first.
  List<Member> sample(int count, RandomGenerator random) {
    return sample(new ArrayList<>(all()), count, random);
  }

  /// Returns up to `count` random neighbors that can probe a target for this node. If the target is a
  /// neighbor, so is each of them to the target.
  List<Member> helpersFor(Member target, int count, RandomGenerator random) {
    var candidates = new ArrayList<>(contains(target) ? commonWith(target) : all());
    candidates.remove(target);
    return sample(candidates, count, random);
  }

  private List<Member> commonWith(Member neighbor) {
    if (sides.isEmpty()) {
      return neighbors;
    }
    var common = new LinkedHashSet<Member>();
    for (int i = 0; i < sides.size(); i++) {
      int index = sides.get(i).members.indexOf(neighbor);
      if (index >= 0) {
        common.addAll(sides.get(i).members);
        sides.get(i ^ 1).members.stream().limit(rings.perSide() - 1L - index).forEach(common::add);
      }
    }
    return List.copyOf(common);
  }

  private static List<Member> sample(List<Member> candidates, int count, RandomGenerator random) {
    Collections.shuffle(candidates, random);
    candidates.sort(Comparator.comparing(Member::isUnreachable));
    return candidates.subList(0, Math.min(count, candidates.size()));
  }
}
