package dev.verdigris.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SyncGateTest {
  private static final ActorId WRITER = new ActorId(0, 1);
  private static final ActorId PEER = new ActorId(0, 2);
  private static final GcHorizon FIVE = GcHorizon.EMPTY.with(WRITER, 5);

  private final List<Effect> effects = new ArrayList<>();
  private RangeSet contested = RangeSet.EMPTY;
  private final SyncGate gate = new SyncGate(TombstoneGcState.NEW, _ -> contested);
  private Moment now = Moment.START;

  private static SyncState upTo(long head) {
    return new SyncState(
        new TreeMap<>(
            Map.of(
                WRITER, new ActorVersions(new DbVersion(head), RangeSet.EMPTY, new TreeMap<>()))));
  }

  private static PeerState peer(long head, GcHorizon horizon, boolean isCaughtUp) {
    return new PeerState(PEER, PeerState.Groups.ALL, upTo(head), horizon, isCaughtUp, false);
  }

  private boolean admits(PeerState peer, long localHead) {
    boolean admits = gate.admits(peer, upTo(localHead), now, effects::add);
    gate.startComparison(effects::add);
    return admits;
  }

  @Test
  void nodeThatHasTheCollectedVersionsSyncsAtOnce() {
    assertThat(admits(peer(9, FIVE, true), 5)).isTrue();
    assertThat(effects).isEmpty();
  }

  @Test
  void staleNodeReportsItComparesAndThenSyncs() {
    assertThat(admits(peer(9, FIVE, true), 4)).isFalse();
    gate.onHorizonRaised(FIVE);
    gate.onCompared(true, now, effects::add);
    assertThat(admits(peer(9, FIVE, true), 4)).isTrue();
    assertThat(effects)
        .containsExactly(
            new Effect.EmitEvent(new Event.Staleness(PEER)),
            new Effect.CompareKeys(PEER, FIVE, new TreeMap<>(Map.of(WRITER, RangeSet.of(5, 9)))),
            new Effect.EmitEvent(new Event.Staleness(null)));
  }

  @Test
  void stalePeerIsAdmittedOnceItHasCompared() {
    gate.onHorizonRaised(FIVE);
    assertThat(admits(peer(4, GcHorizon.EMPTY, true), 9)).isFalse();
    assertThat(admits(peer(4, FIVE, true), 9)).isTrue();
  }

  @Test
  void contestedVersionCountsAsMissing() {
    contested = RangeSet.of(5, 5);
    assertThat(admits(peer(9, FIVE, true), 9)).isFalse();
  }

  @Test
  void peerThatIsCatchingUpIsTheLastResort() {
    admits(peer(9, FIVE, false), 4);
    assertThat(gate.isComparing()).isFalse();
    now = now.plus(SyncGate.PEER_SEARCH_TIME);
    admits(peer(9, FIVE, false), 4);
    assertThat(gate.isComparing()).isTrue();
  }

  @Test
  void peerThatHasComparedButNotYetSyncedIsTheLastResort() {
    admits(peer(3, FIVE, true), 4);
    assertThat(gate.isComparing()).isFalse();

    now = now.plus(SyncGate.PEER_SEARCH_TIME);
    admits(peer(3, FIVE, true), 4);
    assertThat(gate.isComparing()).isTrue();
  }

  @Test
  void stateOfSomeGroupsDoesNotShowThatTheNodeIsNoLongerStale() {
    admits(peer(9, FIVE, false), 4);
    var some = new PeerState.Groups(List.of(), List.of(), false);
    admits(
        new PeerState(PEER, some, new SyncState(new TreeMap<>()), GcHorizon.EMPTY, false, false),
        4);
    assertThat(gate.isStaleTowards(PEER)).isTrue();
  }

  @Test
  void onlyPeerIsUsedAtOnce() {
    admits(new PeerState(PEER, PeerState.Groups.ALL, upTo(9), FIVE, false, true), 4);
    assertThat(gate.isComparing()).isTrue();
  }

  @Test
  void onlyPeerThatHasComparedButNotYetSyncedIsNotUsedAtOnce() {
    admits(new PeerState(PEER, PeerState.Groups.ALL, upTo(3), FIVE, true, true), 4);
    assertThat(gate.isComparing()).isFalse();
  }

  @Test
  void emptyNodePrefersAPeerThatHasCaughtUp() {
    gate.admits(peer(9, FIVE, false), new SyncState(new TreeMap<>()), now, effects::add);
    assertThat(gate.isComparing()).isFalse();
  }

  @Test
  void requestMustNotReachBeyondTheHorizonThatTheClientKnows() {
    gate.onHorizonRaised(FIVE);
    assertThat(
            gate.mayOmitDeletions(new Need.Whole(WRITER, VersionRange.of(5, 9)), GcHorizon.EMPTY))
        .isTrue();
    assertThat(
            gate.mayOmitDeletions(new Need.Whole(WRITER, VersionRange.of(6, 9)), GcHorizon.EMPTY))
        .isFalse();
    assertThat(gate.mayOmitDeletions(new Need.Whole(WRITER, VersionRange.of(1, 9)), FIVE))
        .isFalse();
  }
}
