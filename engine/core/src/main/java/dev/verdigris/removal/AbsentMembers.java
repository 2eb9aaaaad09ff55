package dev.verdigris.removal;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TombstoneGcState.Absence;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Remembers the addresses of members for longer than the membership protocol does, so that an operator
/// can still remove one that has been down for weeks.
public final class AbsentMembers {
  /// Members that the membership protocol has dropped are kept up to this number and duration.
  private static final int UNLISTED_MAX = 1_024;

  private static final Duration ABSENCE_MAX = Duration.ofDays(30);

  private final NodeAddress ownAddress;
  private final RemovalTracker removals;
  private final TreeMap<ActorId, Absence> members;
  private @Nullable Moment updatedAt;

  public AbsentMembers(
      NodeAddress ownAddress, SortedMap<ActorId, Absence> stored, RemovalTracker removals) {
    this.ownAddress = ownAddress;
    this.removals = removals;
    members = new TreeMap<>(stored);
  }

  /// Call this periodically.
  ///
  /// @param known all known members except this node
  public void update(List<PersistedMember> known, Moment now) {
    Duration elapsed = updatedAt == null ? Duration.ZERO : now.since(updatedAt);
    updatedAt = now;
    var live = new TreeMap<ActorId, Absence>();
    var inUse = new TreeSet<>(List.of(ownAddress));
    for (PersistedMember each : known) {
      Identity member = each.update().member();
      var none = new Absence(addressToRemember(member), Duration.ZERO);
      members.merge(
          member.actor(), none, (earlier, _) -> new Absence(none.address(), earlier.duration()));
      if (each.update().liveness().isActive()) {
        live.put(member.actor(), none);
        inUse.add(member.address());
      }
    }
    members.replaceAll((actor, absence) -> {
      boolean isGone =
          absence.isExpired() || removals.isRemoved(actor) || inUse.contains(absence.address());
      return new Absence(
          absence.address(), isGone ? Absence.EXPIRED : absence.duration().plus(elapsed));
    });
    members.putAll(live);
    applyLimits(known);
  }

  /// A removed member keeps the address that it had then. If it returns on another host, such as one
  /// that starts from its disk image, the operator has not retired that host's address.
  private NodeAddress addressToRemember(Identity member) {
    Absence earlier = members.get(member.actor());
    return earlier != null && removals.isRemoved(member.actor())
        ? earlier.address()
        : member.address();
  }

  private void applyLimits(List<PersistedMember> known) {
    var unlisted = new TreeMap<>(members);
    known.forEach(each -> unlisted.remove(each.update().member().actor()));
    // A removed member's address is kept, because it may still be configured as a bootstrap peer.
    unlisted.keySet().removeIf(removals::isRemoved);
    var latestFirst = new ArrayList<>(unlisted.entrySet());
    latestFirst.sort(Comparator.comparing(entry -> entry.getValue().duration()));
    for (int i = 0; i < latestFirst.size(); i++) {
      if (i >= UNLISTED_MAX
          || latestFirst.get(i).getValue().duration().compareTo(ABSENCE_MAX) > 0) {
        members.remove(latestFirst.get(i).getKey());
      }
    }
  }

  /// Returns the addresses at which this node knows only removed members.
  ///
  /// @param known all known members except this node; evaluated only if a member was removed
  public Set<NodeAddress> retiredAddresses(Supplier<List<PersistedMember>> known) {
    var retired = new TreeSet<NodeAddress>();
    if (removals.removals().entries().isEmpty()) {
      return retired;
    }
    var inUse = new TreeSet<NodeAddress>();
    members.forEach(
        (actor, absence) -> (removals.isRemoved(actor) ? retired : inUse).add(absence.address()));
    for (PersistedMember each : known.get()) {
      Identity member = each.update().member();
      boolean isGone =
          removals.isRemoved(member.actor())
              && !each.update().liveness().isActive()
              && member.address().equals(addressToRemember(member));
      (isGone ? retired : inUse).add(member.address());
    }
    retired.removeAll(inUse);
    return retired;
  }

  public SortedMap<ActorId, Absence> members() {
    return Collections.unmodifiableSortedMap(members);
  }

  /// Drops all members, after a move to another cluster.
  public void clear() {
    members.clear();
  }
}
