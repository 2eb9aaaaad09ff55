package dev.verdigris.sync;

import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.deletion.SyncGate;
import java.util.Collection;

/// Checks the invariants of sync sessions, in a time that the session limits bound. Only a bug can
/// violate them; a peer's message, a stored state or a wrong clock cannot.
final class SyncInvariants {
  private SyncInvariants() {}

  /// Checks a client that is about to open a session or send a request.
  ///
  /// @param open the open sessions, including that one
  /// @param draining the number of closed sessions whose changesets wait to be applied
  static void checkClient(
      SyncConfig config, Collection<ClientSession> open, int draining, SyncGate gate) {
    check(
        open.size() + draining <= config.clientSessionsMax(),
        "a sync client must stay within its limit of sessions");
    check(!gate.isComparing(), "a node must not sync while it compares keys");
    for (ClientSession session : open) {
      check(!session.isReceivingSnapshot, "a node must not sync while it receives a snapshot");
    }
  }

  /// Checks a server that has accepted a session. One near peer may exceed the configured limit.
  static void checkServer(SyncConfig config, int open) {
    check(
        open <= config.serverSessionsMax() + 1,
        "a sync server must stay within its limit of sessions");
  }
}
