package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import java.util.List;
import java.util.Set;

/// The catalog as the [HealthProtocol] reads it. The methods are called on the protocol's thread and
/// must not block. An unknown owner has no instance other than [#HOST].
public interface InstanceDirectory {
  /// The ID under which an owner's host itself is judged like an instance without checks. Its port is the
  /// gossip port, which also counts as open if the host's kernel refuses the connection.
  String HOST = "";

  /// Returns whether the actor owns a node of the catalog.
  boolean isOwner(ActorId actor);

  /// Returns whether clients see the actor as a host, with or without a node in the catalog.
  default boolean isHost(ActorId actor) {
    return isOwner(actor);
  }

  Set<String> instancesOf(ActorId owner);

  /// Returns the instances that an announcement of their owner could hide, and that none hides yet.
  default List<HealthPacket.Listed> listedOf(ActorId owner) {
    return List.of();
  }

  /// Returns whether the changes of peers fail or wait, so that the rows may be outdated.
  default boolean isUnableToApply() {
    return false;
  }

  /// Returns whether this node has applied everything that its peers had when it met them.
  default boolean isCaughtUp() {
    return true;
  }

  /// Returns whether the instance of a request exists, in the form that the request has seen.
  default boolean isTargetOf(HealthEntry.DeregistrationRequest request) {
    return instancesOf(request.owner()).contains(request.instance());
  }

  /// Returns whether an instance is [#HOST], or has no registration, so that other nodes may not know it.
  default boolean followsHost(ActorId owner, String instance) {
    return false;
  }

  /// Returns the instances that ask to be probed from outside at all times.
  Set<String> remotelyProbed(ActorId owner);

  /// Returns whether the instance exists, and its owner last reported no critical check for it.
  boolean isPassing(ActorId owner, String instance);

  /// Returns whether the instance exists, and lets peers keep it while its owner is down.
  boolean mayOutliveOwner(ActorId owner, String instance);

  /// Returns whether the instance has an address and a port to which a peer may connect.
  ///
  /// @param isOwnerOnLoopback whether the owner gossips on loopback, and so shares this node's host
  boolean isProbeable(ActorId owner, String instance, boolean isOwnerOnLoopback);

  /// Returns how to test an instance that [is probeable][#isProbeable].
  ProbePlan planOf(ActorId owner, String instance);
}
