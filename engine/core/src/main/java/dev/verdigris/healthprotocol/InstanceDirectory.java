package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import java.util.Set;

/// The catalog as the [HealthProtocol] reads it. The methods are called on the protocol's thread and
/// must not block. The sets are empty for an unknown owner.
public interface InstanceDirectory {
  /// Returns whether the actor owns a node of the catalog.
  boolean isOwner(ActorId actor);

  Set<String> instancesOf(ActorId owner);

  /// Returns whether the instance of a request exists, in the form that the request has seen.
  default boolean isTargetOf(HealthEntry.DeregistrationRequest request) {
    return instancesOf(request.owner()).contains(request.instance());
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
