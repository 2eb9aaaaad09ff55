package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.catalog.LatencyTiers;
import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Identity;
import dev.verdigris.swim.MemberView;
import java.net.InetAddress;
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
import org.jspecify.annotations.Nullable;

/// Derives the next list of hosts from the previous one. The sources only name the hosts, and the health protocol
/// judges them. Call the `add` methods in their order here, because the first source that has a name wins.
final class HostList {
  /// At this limit, the hosts that were removed first are forgotten.
  static final int REMOVED_MAX = 4_096;

  /// This node.
  record Self(Node node, ActorId actor, NodeAddress gossipAddress, String bootId) {}

  private final Self self;
  private final Map<String, Host> previous;
  private final Map<ActorId, HostStatus> statuses;
  private final Map<ActorId, MemberView> members = new HashMap<>();
  private final long unixMillis;
  private final Map<String, Host> next = new TreeMap<>();
  private final Set<ActorId> listed = new HashSet<>();

  /// The names that need no record: those of external nodes, and the addresses of named hosts.
  private final Set<String> obsolete = new HashSet<>();

  /// @param others one member for each other host
  HostList(
      Self self,
      Map<String, Host> previous,
      Map<ActorId, HostStatus> statuses,
      List<MemberView> others,
      long unixMillis) {
    this.self = self;
    this.previous = previous;
    this.statuses = statuses;
    this.unixMillis = unixMillis;
    others.forEach(each -> members.put(each.identity().actor(), each));
  }

  void addCatalog(Collection<CatalogHost> hosts) {
    for (CatalogHost each : hosts) {
      Node node = each.node();
      if (each.owner() == null) {
        obsolete.add(node.name());
      } else {
        add(node.name(), each.owner(), canonical(node.address()), node.meta(), each.failure());
      }
    }
  }

  /// Adds this node, unless the catalog has its row.
  void addSelf() {
    Node node = self.node();
    obsolete.add(self.gossipAddress().expandedText());
    add(node.name(), self.actor(), canonical(node.address()), node.meta(), null);
  }

  /// Adds the members that the catalog lacks. One whose row has been deleted keeps its name. A member that is
  /// down gets no new row, because it is usually the former actor of a host that was replaced.
  void addMembers() {
    var earlier = new HashMap<@Nullable ActorId, Host>();
    var atAddress = new HashMap<NodeAddress, Identity>();
    for (Host each : previous.values()) {
      earlier.put(each.actor(), each);
      Identity identity = each.status() == null ? null : each.status().member();
      if (identity != null) {
        atAddress.merge(identity.address(), identity, HostList::later);
      }
    }
    for (MemberView member : members.values()) {
      NodeAddress address = member.identity().address();
      ActorId actor = currentActor(member.identity(), atAddress.get(address));
      String name = address.expandedText();
      Host before = earlier.get(actor);
      obsolete.add(name);
      if (listed.contains(actor)) {
        continue;
      }
      if (member.liveness().isActive() && !statuses.containsKey(actor)) {
        keep(before == null ? previous.get(name) : before); // its verdict is on the way
      } else if (before != null && before.hasNodeName()) {
        add(before.name(), actor, before.address(), before.meta(), null);
      } else if (before != null || previous.containsKey(name) || isRoutable(actor)) {
        add(name, actor, address.ipText(), Map.of(), null);
      }
    }
  }

  private boolean isRoutable(ActorId actor) {
    HostStatus status = statuses.get(actor);
    return status != null && State.of(status).isRoutable();
  }

  /// An outdated member list can have a former actor of a host as alive. Such an actor announces nothing.
  ///
  /// @param known the member that was last listed at the same address
  private ActorId currentActor(Identity member, @Nullable Identity known) {
    HostStatus status = statuses.get(member.actor());
    boolean hasAnnounced = status != null && status.bootId() != null;
    return known == null || hasAnnounced ? member.actor() : later(member, known).actor();
  }

  private static Identity later(Identity one, Identity other) {
    return other.generation().isAfter(one.generation()) ? other : one;
  }

  /// Adds the names that no source has any more.
  ///
  /// @param deleted further names that have been in the catalog. They get only the space that is left
  /// @param mayLackMembers whether a member may be missing only because this node has just started
  void addRemoved(List<String> deleted, boolean mayLackMembers) {
    var named = new HashSet<@Nullable ActorId>();
    next.values().stream().filter(Host::hasNodeName).forEach(each -> named.add(each.actor()));
    var removed = new ArrayList<Host>();
    for (Host each : previous.values()) {
      if (next.containsKey(each.name())
          || obsolete.contains(each.name())
          || (!each.hasNodeName() && named.contains(each.isSelf() ? self.actor() : each.actor()))) {
        continue;
      }
      if (listed.contains(each.actor())) { // renamed, so the actor and the address are still in use
        removed.add(removed(each.name(), null, "", Map.of()));
      } else if (mayLackMembers && !each.hasNodeName()) {
        keep(each);
      } else {
        removed.add(removed(each.name(), each.actor(), each.address(), each.meta()));
      }
    }
    removed.sort(Comparator.comparingLong(Host::changedAtMillis).reversed());
    for (String name : deleted) {
      if (!obsolete.contains(name) && !previous.containsKey(name) && !next.containsKey(name)) {
        removed.add(removed(name, null, "", Map.of()));
      }
    }
    removed.stream().limit(REMOVED_MAX).forEach(this::put);
  }

  /// Returns the hosts by name.
  Map<String, Host> build() {
    return next;
  }

  private void keep(@Nullable Host host) {
    if (host != null) {
      next.putIfAbsent(host.name(), host);
    }
  }

  /// @param failure the state that the node's own checks impose on a routable host
  private void add(
      String name,
      ActorId actor,
      String address,
      Map<String, String> meta,
      @Nullable State failure) {
    if (next.containsKey(name)) {
      return;
    }
    boolean isSelf = name.equals(self.node().name());
    HostStatus status = statuses.get(actor);
    State judged =
        status != null ? State.of(status) : actor.equals(self.actor()) ? State.ALIVE : State.DOWN;
    State state = failure != null && judged.isRoutable() ? failure : judged;
    String bootId = isSelf ? self.bootId() : status == null ? null : status.bootId();
    listed.add(actor);
    put(
        new Host(
            name,
            actor,
            address,
            state,
            changedAtMillis(name, state),
            isSelf ? 0 : tierOf(actor, name),
            meta,
            failure == null && status != null && status.verdict() == Verdict.LAST_KNOWN,
            isSelf,
            bootId == null || bootId.isEmpty() ? null : bootId,
            status));
  }

  private Host removed(
      String name, @Nullable ActorId actor, String address, Map<String, String> meta) {
    long changedAt = changedAtMillis(name, State.REMOVED);
    int tier = tierOf(null, name);
    return new Host(
        name, actor, address, State.REMOVED, changedAt, tier, meta, false, false, null, null);
  }

  private void put(Host host) {
    Host before = previous.get(host.name());
    next.put(host.name(), host.equals(before) ? before : host);
  }

  private long changedAtMillis(String name, State state) {
    Host before = previous.get(name);
    return before != null && before.state() == state ? before.changedAtMillis() : unixMillis;
  }

  /// A host that cannot be measured keeps its tier.
  private int tierOf(@Nullable ActorId actor, String name) {
    Host host = previous.get(name);
    int before = host == null ? LatencyTiers.UNMEASURED : host.tier();
    MemberView member = members.get(actor);
    Duration distance = member == null || !member.liveness().isActive() ? null : member.distance();
    return distance == null || LatencyTiers.isNear(distance.toNanos(), before)
        ? before
        : LatencyTiers.of(distance.toNanos());
  }

  /// The catalog has an address as its node's configuration spells it.
  private static String canonical(String address) {
    try {
      return address.contains(":")
          ? NodeAddress.of(InetAddress.ofLiteral(address).getAddress(), 0).ipText()
          : address;
    } catch (IllegalArgumentException _) {
      return address;
    }
  }
}
