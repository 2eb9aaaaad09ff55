package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import org.jspecify.annotations.Nullable;

/// An action that the [HealthProtocol] requests from its driver. The driver performs effects in
/// order, and must not call the protocol while it does.
public sealed interface HealthEffect {
  record Send(NodeAddress to, HealthPacket packet) implements HealthEffect {}

  /// Tests whether an instance accepts a TCP connection. The result goes to
  /// [HealthProtocol#onPortTested] within [HealthProtocol#PROBE_TIMEOUT].
  ///
  /// @param isOwnerOnLoopback see [InstanceDirectory#isProbeable]
  record TestPort(ActorId owner, String instance, boolean isOwnerOnLoopback)
      implements HealthEffect {}

  /// Tests whether a [host][InstanceDirectory#HOST] accepts or refuses a TCP connection to its gossip address. The
  /// result counts as that of `test`.
  record TestHost(TestPort test, NodeAddress address) implements HealthEffect {}

  /// Runs a check of an instance once. The driver must pass this object and the outcome to
  /// [HealthProtocol#onCheckRun].
  ///
  /// @param index the check's position in the instance's [ProbePlan]
  /// @param isThorough whether a TCP check passes only if the application accepts the connection
  record RunCheck(
      ActorId owner, String instance, int index, boolean isThorough, boolean isOwnerOnLoopback)
      implements HealthEffect {}

  /// A peer has announced a change to its instances or checks.
  record Announced(ActorId owner, HealthEntry.Change change) implements HealthEffect {}

  /// A peer asks this node to remove one of its instances.
  record DeregistrationRequested(HealthEntry.DeregistrationRequest request)
      implements HealthEffect {}

  /// The log of a peer's new run is complete up to its presence, so it has all that the peer has
  /// announced at its start. This node may have missed the end of the previous log.
  record RunStarted(ActorId owner) implements HealthEffect {}

  /// A peer runs but no longer announces, as after a downgrade. Only its rows count from now on.
  record AnnouncementsEnded(ActorId owner) implements HealthEffect {}

  /// This node's judgement of an owner and its instances has changed.
  record StatusChanged(ActorId owner, OwnerStatus status) implements HealthEffect {}

  /// @param status null if this node has forgotten the actor
  record HostChanged(ActorId actor, @Nullable HostStatus status) implements HealthEffect {}
}
