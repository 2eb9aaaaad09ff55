package dev.verdigris.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.SyncMessage.CatchingUp;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CatchUpTrackerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final ActorId SELF = new ActorId(0, 0);
  private static final ActorId WRITER = new ActorId(0, 99);
  private static final Peer A = peer(1);
  private static final Peer B = peer(2);
  private static final SyncState EMPTY = new SyncState(new TreeMap<>());

  private final VersionVectorView view = new VersionVectorView(new TreeMap<>());
  private final ProvisionalVersions provisional =
      new ProvisionalVersions(SELF, view, Duration.ofMinutes(1));
  private final List<Effect> effects = new ArrayList<>();
  private CatchUpTracker tracker = tracker();
  private Moment now = Moment.START;

  private CatchUpTracker tracker(PersistedMember... former) {
    return new CatchUpTracker(
        SELF, new CachedSyncState(view), provisional, TIMEOUT, List.of(former));
  }

  private static Peer peer(int number) {
    return new Peer(new ActorId(0, number), new NodeAddress(0, number, 1), null, null);
  }

  private static ActorVersions upTo(long head) {
    return new ActorVersions(new DbVersion(head), RangeSet.EMPTY, new TreeMap<>());
  }

  private static SyncState state(long head) {
    return new SyncState(new TreeMap<>(Map.of(WRITER, upTo(head))));
  }

  private void contacts(Peer... peers) {
    tracker.onContactsResolved(List.of(peers).stream().map(Peer::address).toList(), false);
  }

  private void apply(long head) {
    view.update(WRITER, upTo(head));
    tracker.onVersionsChanged(WRITER);
  }

  /// The contact `B` is down, and `A` has data but has not caught up.
  private void assertTimesOutBesideAJoiningPeer() {
    contacts(A, B);
    tracker.onState(A.actor(), state(1), new CatchingUp(List.of(), false));
    apply(1);
    now = now.plus(TIMEOUT);
    assertThat(isCaughtUpAmong(A)).isFalse();
    assertThat(effects).containsExactly(new Effect.EmitEvent(new Event.CatchUpTimedOut(TIMEOUT)));
  }

  private boolean isCaughtUpAmong(Peer... live) {
    tracker.tick();
    tracker.flush(() -> List.of(live), now, effects::add);
    return tracker.isCaughtUp();
  }

  @Test
  void nodeWithoutContactsIsCaughtUpOnceThatIsKnown() {
    assertThat(isCaughtUpAmong()).isFalse();
    contacts();
    assertThat(isCaughtUpAmong()).isTrue();
  }

  @Test
  void unresolvedNameCountsAsAMissingContact() {
    tracker.onContactsResolved(List.of(), true);
    assertThat(isCaughtUpAmong()).isFalse();
  }

  @Test
  void laterWritesDoNotMoveTheTarget() {
    contacts(A);
    tracker.onState(A.actor(), state(10), null);
    apply(9);
    tracker.onState(A.actor(), state(20), null);
    assertThat(isCaughtUpAmong(A)).isFalse();
    apply(10);
    assertThat(isCaughtUpAmong(A)).isTrue();
  }

  @Test
  void waitsForTheVersionsThatOverwroteRowsDuringTheSyncForALimitedTime() {
    contacts(A);
    tracker.onState(A.actor(), state(10), null);
    provisional.onDependencies(A.actor(), Dependencies.of(Map.of(WRITER, RangeSet.of(1, 11))));
    apply(10);
    assertThat(isCaughtUpAmong(A)).isFalse();

    now = now.plus(CatchUpTracker.OVERWRITES_WAIT_MAX);
    assertThat(isCaughtUpAmong(A)).isTrue();
  }

  @Test
  void targetShrinksIfThePeerLosesVersions() {
    contacts(A);
    tracker.onState(A.actor(), state(10), null);
    apply(8);
    tracker.onState(A.actor(), state(8), null);
    assertThat(isCaughtUpAmong(A)).isTrue();
  }

  @Test
  void waitsForAContactThatIsItselfMissingOneAndThenForItsData() {
    contacts(A);
    tracker.onState(A.actor(), EMPTY, new CatchingUp(List.of(), false));
    assertThat(isCaughtUpAmong(A)).isFalse();
    tracker.onState(A.actor(), EMPTY, new CatchingUp(List.of(B.actor()), true));
    assertThat(isCaughtUpAmong(A)).as("B has not been met").isFalse();
    tracker.onState(A.actor(), state(5), null);
    assertThat(isCaughtUpAmong(A)).isFalse();
    apply(5);
    assertThat(isCaughtUpAmong(A)).isTrue();
  }

  @Test
  void emptyPeerOfTheFirstReleaseDoesNotEndTheWaitForAnotherContact() {
    contacts(A, B);
    tracker.onState(A.actor(), EMPTY, null);
    assertThat(isCaughtUpAmong(A)).isFalse();
    now = now.plus(TIMEOUT);
    assertThat(isCaughtUpAmong(A)).isTrue();
  }

  @Test
  void emptyNodesDoNotConfirmEachOtherAfterTheTimeoutEvenIfTheyWriteMeanwhile() {
    assertTimesOutBesideAJoiningPeer();

    tracker.onState(A.actor(), state(1), new CatchingUp(List.of(B.actor()), true));
    tracker.onState(B.actor(), EMPTY, new CatchingUp(List.of(A.actor()), true));
    assertThat(isCaughtUpAmong(A, B)).as("the last node of a new cluster has started").isTrue();
  }

  @Test
  void nodeThatStartedWithDataStopsWaitingForAContactAtTheTimeout() {
    apply(5);
    tracker = tracker();
    contacts(A, B);
    tracker.onState(A.actor(), EMPTY, new CatchingUp(List.of(), false));
    assertThat(isCaughtUpAmong(A)).isFalse();
    now = now.plus(TIMEOUT);
    assertThat(isCaughtUpAmong(A)).isTrue();
  }

  /// The package starts a node before `join` gives it peers.
  @Test
  void nodesThatHaveOnlyRunAloneDoNotConfirmEachOtherAfterTheTimeout() {
    view.update(SELF, upTo(5));
    tracker = tracker();
    assertTimesOutBesideAJoiningPeer();

    tracker.onState(B.actor(), state(1), null);
    assertThat(isCaughtUpAmong(A, B)).as("a member of the cluster has returned").isTrue();
  }

  @Test
  void onlyWriterOfAClusterStopsWaitingForAContactAtTheTimeout() {
    view.update(SELF, upTo(5));
    var former = new Identity(B.actor(), B.address(), Timestamp.ZERO, ClusterId.DEFAULT);
    tracker = tracker(new PersistedMember(new MemberUpdate(former, 0, Liveness.ALIVE), null));
    contacts(A, B);
    tracker.onState(A.actor(), EMPTY, new CatchingUp(List.of(), false));
    now = now.plus(TIMEOUT);
    assertThat(isCaughtUpAmong(A)).isTrue();
  }

  @Test
  void contactIsRecognizedOnANewAddress() {
    var former = new Identity(A.actor(), A.address(), Timestamp.ZERO, ClusterId.DEFAULT);
    tracker = tracker(new PersistedMember(new MemberUpdate(former, 0, Liveness.ALIVE), null));
    contacts(A);
    var moved = new Peer(A.actor(), peer(7).address(), null, null);
    tracker.onState(A.actor(), EMPTY, new CatchingUp(List.of(), true));
    assertThat(isCaughtUpAmong(moved)).isTrue();
  }

  @Test
  void busyContactExtendsTheWait() {
    contacts(A, B);
    assertThat(isCaughtUpAmong(A, B)).isFalse();
    tracker.onState(A.actor(), EMPTY, new CatchingUp(List.of(B.actor()), true));
    tracker.onBusy(B.actor());
    now = now.plus(TIMEOUT);
    assertThat(isCaughtUpAmong(A, B)).isFalse();
    assertThat(effects).isEmpty();
  }

  @Test
  void peerThatFailsDuringTheTransferGetsAFullTimeoutToReturn() {
    contacts(A);
    tracker.onState(A.actor(), state(10), null);
    now = now.plus(TIMEOUT.multipliedBy(2));
    assertThat(isCaughtUpAmong()).isFalse();
    assertThat(effects).isEmpty();
    now = now.plus(TIMEOUT);
    assertThat(isCaughtUpAmong()).isFalse();
    assertThat(effects)
        .containsExactly(new Effect.EmitEvent(new Event.CatchUpTimedOut(TIMEOUT.multipliedBy(3))));
  }
}
