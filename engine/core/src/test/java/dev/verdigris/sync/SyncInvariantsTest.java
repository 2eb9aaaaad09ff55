package dev.verdigris.sync;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.deletion.PeerState;
import dev.verdigris.deletion.SyncGate;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Shows that each check can fail.
class SyncInvariantsTest {
  private static final SyncConfig CONFIG = SyncConfig.DEFAULT;
  private static final ActorId PEER = new ActorId(1, 1);

  private final SyncGate gate = new SyncGate(TombstoneGcState.NEW, _ -> RangeSet.EMPTY);
  private final ClientSession session =
      new ClientSession(PEER, HorizonCheck.of(GcHorizon.EMPTY), 0, Timestamp.ZERO, Moment.START);

  @Test
  void clientSessionBeyondTheLimitFails() {
    checkClient(CONFIG.clientSessionsMax() - 1);

    assertViolated(() -> checkClient(CONFIG.clientSessionsMax()), "limit of sessions");
  }

  @Test
  void serverSessionBeyondTheLimitFails() {
    SyncInvariants.checkServer(CONFIG, CONFIG.serverSessionsMax() + 1);

    assertViolated(
        () -> SyncInvariants.checkServer(CONFIG, CONFIG.serverSessionsMax() + 2),
        "limit of sessions");
  }

  @Test
  void syncDuringASnapshotFails() {
    session.isReceivingSnapshot = true;

    assertViolated(() -> checkClient(0), "snapshot");
  }

  @Test
  void syncDuringAComparisonOfKeysFails() {
    var empty = new SyncState(new TreeMap<>());
    GcHorizon horizon = GcHorizon.EMPTY.with(PEER, 1);
    var collector = new PeerState(PEER, PeerState.Groups.ALL, empty, horizon, true, true);
    gate.admits(collector, empty, Moment.START, _ -> {});
    gate.admits(collector, empty, Moment.START.plus(Duration.ofMinutes(1)), _ -> {});

    assertViolated(() -> checkClient(0), "compares keys");
  }

  private void checkClient(int draining) {
    SyncInvariants.checkClient(CONFIG, List.of(session), draining, gate);
  }

  private static void assertViolated(Runnable action, String invariant) {
    assertThatThrownBy(action::run)
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining(invariant);
  }
}
