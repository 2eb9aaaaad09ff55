package dev.verdigris.agent;

import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.component.Auditor;
import dev.verdigris.component.Component;
import dev.verdigris.component.HostState;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.swim.MemberView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Retires a host: removes its actors from the membership, and then lets each component remove what
/// it keeps about the host. Every step is idempotent, so a removal that fails can be repeated.
record NodeRemoval(ComponentSet components) {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  void remove(String nameOrActor, Replies replies) throws IOException, InterruptedException {
    Map<ActorId, String> names = components.readNodeNames();
    ActorId actor = find(nameOrActor, names);
    boolean isKnown = actor != null;
    if (actor != null) {
      removeActors(actor, nameOrActor, names.containsKey(actor), replies);
    }
    String name = actor == null ? nameOrActor : names.get(actor);
    if (name == null) {
      audit(nameOrActor, replies);
      replies.log("this actor has no node name, so no certificate or catalog rows were removed");
      return;
    }
    IllegalStateException failure = null;
    for (Component<?> component : components.inStartOrder()) {
      try {
        Optional<String> done = removeFrom(component, name);
        if (done.isPresent()) {
          replies.log(done.get());
          isKnown = true;
        }
      } catch (IllegalStateException incomplete) { // a lost signer must not keep a lost region
        failure = failure == null ? incomplete : failure;
      }
    }
    if (isKnown) {
      audit(name, replies);
    }
    if (failure != null) {
      throw failure;
    }
    if (!isKnown) {
      throw new IllegalArgumentException(
          "there is no node named " + name + "; `verdigris members` lists the members");
    }
  }

  private void audit(String name, Replies client) {
    Auditor.ofAdmin(components.identities().audit(), client)
        .record(Action.REMOVE_NODE, Target.ofNode(name), "");
  }

  /// A node that has been waiting for the host becomes ready only because of the earlier steps.
  private Optional<String> removeFrom(Component<?> component, String name)
      throws InterruptedException {
    long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
    while (true) {
      boolean wasReady = components.isReady();
      try {
        return component.removeNode(name);
      } catch (IOException failure) {
        if (wasReady || System.nanoTime() - deadline > 0) {
          throw new IllegalStateException(
              name
                  + " is not completely removed; repeat the command later: "
                  + FailureReason.of(failure),
              failure);
        }
      }
      Thread.sleep(RETRY_DELAY);
    }
  }

  private @Nullable ActorId find(String nameOrActor, Map<ActorId, String> names)
      throws InterruptedException {
    for (Map.Entry<ActorId, String> entry : names.entrySet()) {
      if (entry.getValue().equalsIgnoreCase(nameOrActor)) {
        return entry.getKey();
      }
    }
    for (HostState host : components.hosts()) {
      // A node name that the catalog has lost may still have a certificate, which is found by that
      // name.
      if (host.actor() != null && host.name().contains(":") && host.name().equals(nameOrActor)) {
        return host.actor();
      }
    }
    for (MemberView member : components.node().hosts()) {
      if (member.identity().address().toString().equals(nameOrActor)) {
        return member.identity().actor();
      }
    }
    try {
      return ActorId.parse(nameOrActor);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  /// Returns why an actor cannot be removed. Its host may be down while the membership still only suspects it.
  private Optional<String> awaitVerdict(ActorId actor) throws InterruptedException {
    long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0 && isDownButActive(actor)) {
      Thread.sleep(RETRY_DELAY);
    }
    return components.node().inspect(machine -> machine.objectionToRemoving(actor));
  }

  private boolean isDownButActive(ActorId actor) throws InterruptedException {
    return components.hosts().stream().anyMatch(host -> actor.equals(host.actor()) && host.isGone())
        && components.node().members().stream()
            .anyMatch(each -> each.identity().actor().equals(actor) && each.liveness().isActive());
  }

  /// Also removes the host's earlier actors, which are down at the same address.
  private void removeActors(ActorId latest, String host, boolean isInCatalog, Replies replies)
      throws IOException, InterruptedException {
    NodeContext node = components.node();
    Optional<String> objection = awaitVerdict(latest);
    List<MemberView> members = node.members();
    List<NodeAddress> address =
        members.stream()
            .filter(member -> member.identity().actor().equals(latest))
            .map(member -> member.identity().address())
            .toList();
    if (objection.isPresent()) {
      if (isInCatalog && address.isEmpty() && !latest.equals(node.actor())) {
        return; // a reseed has discarded the member, but not its rows
      }
      throw new IllegalArgumentException("cannot remove " + host + ": " + objection.get());
    }
    for (MemberView member : members) {
      if (address.contains(member.identity().address())
          && !member.liveness().isActive()
          && !member.identity().actor().equals(latest)) {
        node.removeMember(member.identity().actor());
      }
    }
    node.removeMember(latest);
    replies.log("removed " + host + " from the membership; other nodes learn of it when they sync");
  }
}
