package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.HostReply;
import dev.verdigris.component.HostState;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.swim.MemberView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the reply to the `Hosts` admin command from the view of hosts and the membership.
final class HostReport {
  private final ComponentSet components;
  private final ActorId self;
  private final Map<ActorId, MemberView> members = new HashMap<>();
  private final Set<ActorId> flapping;
  private final Map<ActorId, String> releases;
  private final Map<String, String> roles;

  private HostReport(ComponentSet components) throws InterruptedException {
    NodeContext node = components.node();
    this.components = components;
    self = node.actor();
    node.hosts().forEach(each -> members.put(each.identity().actor(), each));
    members.put(
        self,
        new MemberView(node.inspect(NodeStateMachine::self), 0, Liveness.ALIVE, List.of(), null));
    flapping = Set.copyOf(node.flappingMembers());
    releases = new HashMap<>(components.nodeReleases());
    releases.put(self, components.version());
    roles = components.nodeRoles();
  }

  static void reply(ComponentSet components, Replies replies)
      throws IOException, InterruptedException {
    for (HostReply host : new HostReport(components).hosts()) {
      replies.send(host);
    }
  }

  private List<HostReply> hosts() {
    List<HostState> view = components.hosts();
    Stream<HostReply> hosts =
        view.isEmpty()
            ? fromMembership()
            : view.stream()
                .map(each ->
                    describe(
                        each.name(), each.actor(), each.address(), each.state(), each.since()));
    return hosts.sorted(Comparator.comparing(HostReply::name)).toList();
  }

  /// A node that is not ready has no view of the hosts yet.
  private Stream<HostReply> fromMembership() {
    Map<ActorId, String> names = components.nodeNames();
    return members.values().stream()
        .map(member -> {
          ActorId actor = member.identity().actor();
          String address = member.identity().address().toString();
          String state = member.liveness().isActive() ? "alive" : "down";
          return describe(names.getOrDefault(actor, address), actor, address, state, null);
        });
  }

  private HostReply describe(
      String name, @Nullable ActorId actor, String address, String state, @Nullable Instant since) {
    MemberView member = members.get(actor);
    Liveness agent = member == null ? Liveness.DOWN : member.liveness();
    Duration distance = member != null && agent.isActive() ? member.distance() : null;
    return new HostReply(
        name,
        actor == null ? "" : actor.toUuidString(),
        member == null ? address : member.identity().address().toString(),
        state,
        since,
        agent.name().toLowerCase(Locale.ROOT),
        member != null && flapping.contains(actor),
        releases.getOrDefault(actor, ""),
        roles.getOrDefault(name, "member"),
        distance == null ? null : distance.toNanos() / 1e6,
        self.equals(actor));
  }
}
