package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.HealthPacket.Listed;
import dev.verdigris.healthprotocol.HealthPacket.Revalidate;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Removes outdated instances from the answers of a node whose database cannot apply changes.
///
/// An announcement ends when it expires or its owner restarts, and only the row remains. A node that
/// has missed the announcement and cannot apply the row would keep returning the instance. So it sends
/// each owner in turn the instances that it lists, and the owner announces the outdated ones again.
final class Revalidator {
  /// In a large cluster, each request may open a connection.
  private static final int REQUESTS_PER_TICK = 2;

  /// How many members a tick visits in search of one that has instances.
  private static final int MEMBERS_PER_TICK = 64;

  private final Ring ring;
  private final Gossip gossip;
  private final InstanceDirectory directory;

  /// This node's instances as it last announced them, by ID. Its own rows may be outdated too.
  private final Map<String, Registration> registered = new HashMap<>();

  /// The instances of [#owner] that have not been sent yet.
  private final ArrayDeque<Listed> unsent = new ArrayDeque<>();

  private ActorId owner;

  Revalidator(Ring ring, Gossip gossip, InstanceDirectory directory) {
    this.ring = ring;
    this.gossip = gossip;
    this.directory = directory;
    owner = ring.self().actor();
  }

  /// Sends the next requests, if the database cannot apply changes.
  void tick() {
    if (!directory.isUnableToApply()) {
      unsent.clear();
      return;
    }
    int requests = 0;
    for (int i = 0; i < MEMBERS_PER_TICK && requests < REQUESTS_PER_TICK; i++) {
      Identity member = ring.find(owner);
      if (member == null || unsent.isEmpty()) {
        moveToNextOwner();
      } else {
        gossip.send(member, takeRequest());
        requests++;
      }
    }
  }

  private void moveToNextOwner() {
    unsent.clear();
    List<ActorId> next = ring.between(owner, owner, 1);
    owner = next.isEmpty() ? owner : next.getFirst();
    if (!owner.equals(ring.self().actor())) {
      directory.listedOf(owner).stream()
          .filter(each -> HealthEntry.canCarry(each.instance()))
          .forEach(unsent::add);
    }
  }

  private Revalidate takeRequest() {
    var instances = new ArrayList<Listed>();
    int bytes = 0;
    while (!unsent.isEmpty() && bytes + unsent.getFirst().sizeBytes() <= Revalidate.BYTES_MAX) {
      bytes += unsent.getFirst().sizeBytes();
      instances.add(unsent.removeFirst());
    }
    return new Revalidate(instances);
  }

  /// Records an announcement of this node.
  void onAnnounced(Registration registration) {
    if (registration.isRegistered()) {
      registered.put(registration.instance(), registration);
    } else {
      forget(registration.instance());
    }
  }

  void forget(String instance) {
    registered.remove(instance);
  }

  /// Announces the corrections that this node's log lacks. Anti-entropy delivers those that it has,
  /// so any number of requests cause one announcement per instance until that expires.
  void onRequest(Revalidate request, Moment now) {
    HealthLog own = Objects.requireNonNull(gossip.logOf(ring.self().actor()));
    if (own.presence() == null) { // a starting node has yet to announce its registrations
      return;
    }
    for (Listed listed : request.instances()) {
      Registration correction = correctionOf(listed);
      if (correction != null && !own.hasRegistration(listed.instance())) {
        gossip.append(correction, now);
      }
    }
  }

  private @Nullable Registration correctionOf(Listed listed) {
    Registration current = registered.get(listed.instance());
    if (current != null) {
      return current.endpointHash() == listed.endpointHash() ? null : current;
    }
    // A node that has lost its registrations restores them from its rows, once it has those.
    ActorId self = ring.self().actor();
    boolean hasRow =
        directory.instancesOf(self).contains(listed.instance())
            && !directory.followsHost(self, listed.instance());
    boolean isGone = directory.isCaughtUp() && directory.isOwner(self) && !hasRow;
    return isGone ? new Registration(listed.instance(), false, 0) : null;
  }
}
