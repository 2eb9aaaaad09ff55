package dev.verdigris.health;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;

/// An action that the [HealthProtocol] requests from its driver. The driver performs effects in
/// order, and must not call the protocol while it does.
public sealed interface HealthEffect {
  record Send(NodeAddress to, HealthPacket packet) implements HealthEffect {}

  /// Opens a TCP connection to an instance, and closes it again. The result goes to
  /// [HealthProtocol#onProbeResult] within [HealthProtocol#PROBE_TIMEOUT].
  ///
  /// @param isOwnerOnLoopback see [InstanceDirectory#isProbeable]
  record Probe(ActorId owner, String instance, boolean isOwnerOnLoopback) implements HealthEffect {}

  /// A peer has announced the status of one of its checks.
  record CheckChanged(ActorId owner, HealthEntry.CheckResult result) implements HealthEffect {}

  /// A run of a peer that this node did not know has begun to announce. Its entries follow.
  record AnnouncementsStarted(ActorId owner) implements HealthEffect {}

  /// A peer runs but no longer announces, as after a downgrade. Only its rows count from now on.
  record AnnouncementsEnded(ActorId owner) implements HealthEffect {}

  /// This node's judgement of an owner and its instances has changed.
  record StatusChanged(ActorId owner, OwnerStatus status) implements HealthEffect {}
}
