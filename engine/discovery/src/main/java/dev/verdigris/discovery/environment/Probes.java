package dev.verdigris.discovery.environment;

import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.model.NodeAddress;
import java.util.function.Consumer;

/// Tests instances. Results arrive on any thread, and their consumers must not block.
public interface Probes {
  /// Runs a check of this node now, and then at its interval.
  ///
  /// @return an action that stops the probe. A result may still arrive afterwards
  Runnable start(Probe.Periodic probe, Consumer<ProbeResult> onResult);

  /// Returns false if this node must not connect to a host on behalf of another node.
  ///
  /// @param isOwnerOnLoopback whether that node gossips on loopback, and so shares this node's host
  boolean mayProbe(String host, boolean isOwnerOnLoopback);

  /// Reports within [dev.verdigris.healthprotocol.HealthProtocol#PROBE_TIMEOUT] whether a port of another
  /// node's instance accepts a connection. Where possible, the application never sees it.
  void testPort(String host, int port, boolean isOwnerOnLoopback, Consumer<Boolean> onResult);

  /// Does the same as [#testPort] for a member's gossip port. A refused connection counts too, because it shows
  /// that the host's kernel runs.
  void testHost(NodeAddress gossip, Consumer<Boolean> onResult);

  /// Runs a check of another node's instance once, and discards the response. It connects only to
  /// `address`, whatever host the probe names. A TCP check without TLS passes only if the application
  /// accepts the connection.
  void runPeerCheck(
      Probe.Periodic probe,
      String address,
      boolean isOwnerOnLoopback,
      Consumer<ProbePlan.Outcome> onResult);
}
