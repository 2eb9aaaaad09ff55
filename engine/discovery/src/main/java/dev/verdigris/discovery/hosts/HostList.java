package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.catalog.LatencyTiers;
import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.swim.MemberView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Derives the next list of hosts from the previous one. Call the `add` methods in their order here, because the
/// first source that has a name wins.
final class HostList {
  /// At this limit, the hosts that were removed first are forgotten.
  static final int REMOVED_MAX = 4_096;

  private final Map<String, Host> previous;
  private final Map<ActorId, MemberView> members = new HashMap<>();
  private final long unixMillis;
  private final Map<String, Host> next = new TreeMap<>();
  private final Set<ActorId> listed = new HashSet<>();

  /// The names that need no record, because their hosts have other names or are external.
  private final Set<String> obsolete = new HashSet<>();

  /// @param others one member for each other host
  HostList(Map<String, Host> previous, List<MemberView> others, long unixMillis) {
    this.previous = previous;
    this.unixMillis = unixMillis;
    others.forEach(each -> members.put(each.identity().actor(), each));
  }

  void addCatalog(Collection<CatalogHost> hosts, String ownName) {
    for (CatalogHost each : hosts) {
      String name = each.node().name();
      if (each.owner() == null) {
        obsolete.add(name);
      } else {
        add(
            name,
            each.owner(),
            each.node().address(),
            each.state(),
            each.node().meta(),
            each.isLastKnown(),
            name.equals(ownName));
      }
    }
  }

  /// Adds this node, unless the catalog has its row.
  void addSelf(String name, ActorId actor, String address, Map<String, String> meta) {
    add(name, actor, address, State.ALIVE, meta, false, true);
  }

  /// Adds the members that the catalog lacks. One whose row has been deleted keeps its name.
  void addMembers(Predicate<ActorId> isLastKnown) {
    var earlier = new HashMap<@Nullable ActorId, Host>();
    previous.values().forEach(each -> earlier.put(each.actor(), each));
    for (MemberView member : members.values()) {
      ActorId actor = member.identity().actor();
      NodeAddress address = member.identity().address();
      obsolete.add(address.expandedText());
      if (listed.contains(actor)) {
        continue;
      }
      Host before = earlier.get(actor);
      boolean isNamed = before != null && !isAddress(before.name());
      boolean isActive = member.liveness().isActive();
      boolean isLost = !isActive && isLastKnown.test(actor);
      add(
          before != null && isNamed ? before.name() : address.expandedText(),
          actor,
          before != null && isNamed ? before.address() : address.ipText(),
          isActive ? State.ALIVE : isLost ? State.UNREACHABLE : State.DOWN,
          before != null && isNamed ? before.meta() : Map.of(),
          isLost,
          false);
    }
  }

  /// Adds the hosts that no source has any more.
  ///
  /// @param deleted further names that have been in the catalog
  /// @param mayLackMembers whether a member may be missing only because this node has just started
  void addRemoved(List<String> deleted, boolean mayLackMembers) {
    for (Host each : previous.values()) {
      if (obsolete.contains(each.name()) || listed.contains(each.actor())) {
        continue;
      }
      if (mayLackMembers && isAddress(each.name())) {
        next.putIfAbsent(each.name(), each.withSelf(false));
      } else {
        add(each.name(), each.actor(), each.address(), State.REMOVED, each.meta(), false, false);
      }
    }
    for (String name : deleted) {
      if (!obsolete.contains(name) && !previous.containsKey(name)) {
        add(name, null, "", State.REMOVED, Map.of(), false, false);
      }
    }
  }

  /// Returns the hosts by name.
  Map<String, Host> build() {
    var removed = new ArrayList<>(next.values());
    removed.removeIf(each -> each.state() != State.REMOVED);
    removed.sort(Comparator.comparingLong(Host::changedAtMillis).reversed());
    removed.stream().skip(REMOVED_MAX).forEach(each -> next.remove(each.name()));
    return next;
  }

  private void add(
      String name,
      @Nullable ActorId actor,
      String address,
      State state,
      Map<String, String> meta,
      boolean isLastKnown,
      boolean isSelf) {
    if (next.containsKey(name)) {
      return;
    }
    Host before = previous.get(name);
    var host =
        new Host(
            name,
            actor,
            address,
            state,
            before != null && before.state() == state ? before.changedAtMillis() : unixMillis,
            isSelf ? 0 : tierOf(actor, before == null ? LatencyTiers.UNMEASURED : before.tier()),
            meta,
            isLastKnown,
            isSelf);
    next.put(name, host.equals(before) ? before : host);
    if (actor != null && state != State.REMOVED) {
      listed.add(actor);
    }
  }

  /// A host that cannot be measured keeps its tier.
  private int tierOf(@Nullable ActorId actor, int before) {
    MemberView member = members.get(actor);
    Duration distance = member == null || !member.liveness().isActive() ? null : member.distance();
    return distance == null || LatencyTiers.isNear(distance.toNanos(), before)
        ? before
        : LatencyTiers.of(distance.toNanos());
  }

  /// A node name has no colon.
  private static boolean isAddress(String name) {
    return name.contains(":");
  }
}
