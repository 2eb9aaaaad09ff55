package dev.verdigris.healthprotocol;

import java.util.Map;
import java.util.Set;

/// Everything on which the verdicts on one owner depend, at one moment. [EvidenceCollector] fills it in, and
/// [VerdictPolicy] judges it.
///
/// @param instances the IDs of all the owner's instances, as a view of the directory
/// @param rows the instances that are in doubt, by ID. A healthy owner has none, so the cost of judging it does
///     not depend on its instances. A critical instance has a row only if it fails remote probes.
record HostEvidence(Host host, Set<String> instances, Map<String, Row> rows) {

  /// The facts that apply to all instances of the owner.
  ///
  /// @param isDown whether the owner has left or was declared down, and does not supervise again yet
  /// @param isCutOff whether this node lost the owner in its own isolation, and not too long ago
  /// @param mayRecover whether this node is isolated, a partition is healing, or the owner has just returned
  /// @param failsSweep whether a [Sweep] has found the owner unreachable
  /// @param doPeersProbe whether peers are configured to keep the instances of a silent owner
  record Host(
      boolean isDown,
      boolean isCutOff,
      boolean mayRecover,
      boolean failsSweep,
      boolean doPeersProbe) {}

  /// The facts about one instance.
  ///
  /// @param wasLastKnown whether the previous verdict kept it as last known, and that has not expired
  /// @param failsRemoteProbes whether it asks for probes at all times, and they all fail
  /// @param failsLocalTests whether the [LocalProber] reaches neither it nor its owner
  record Row(
      Support support, boolean wasLastKnown, boolean failsRemoteProbes, boolean failsLocalTests) {
    Row withFailedLocalTests() {
      return new Row(support, wasLastKnown, failsRemoteProbes, true);
    }
  }

  /// What the findings during an [Outage] amount to for one instance.
  enum Support {
    /// Peers do not stand in for the owner, because it checks the instance or has left.
    UNAFFECTED,
    /// The outage [keeps][Outage#keeps] it in the answers.
    KEPT,
    /// It fails a check at a peer and no other confirms it, a node has requested its deregistration, or its port
    /// has not been open since its host rebooted.
    REFUTED,
    /// A peer confirms it, but it has been dropped.
    CONFIRMED_TOO_LATE,
    /// Nothing backs it. Failed port tests count as this, because a partition explains them too.
    UNCONFIRMED
  }
}
