package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.deletion.SyncGate;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochDigest;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcDigest;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SyncServerTest {
  private static final ActorId SELF = actor(0);
  private static final ActorId PEER = actor(1);
  private static final List<ActorId> NEAR_PEERS = List.of(actor(21), actor(22));
  private static final Moment NOW = Moment.START;
  private final SyncGate gate = new SyncGate(TombstoneGcState.NEW, _ -> RangeSet.EMPTY);

  private final CachedSyncState localState =
      new CachedSyncState(
          new VersionVectorView(
              new TreeMap<>(
                  Map.of(
                      SELF,
                      new ActorVersions(
                          new DbVersion(10), RangeSet.EMPTY, Collections.emptyNavigableMap())))));
  private final ProvisionalVersions provisional =
      new ProvisionalVersions(
          new ActorId(0, 99), new VersionVectorView(new TreeMap<>()), Duration.ofMinutes(1));
  private final SyncServer server =
      new SyncServer(
          SyncConfig.DEFAULT,
          SELF,
          ClusterId.DEFAULT,
          localState,
          provisional,
          gate,
          new HybridClock(() -> 1),
          NEAR_PEERS::contains);
  private final List<Effect> effects = new ArrayList<>();

  private static SyncId id(long number) {
    return new SyncId(SyncId.Role.SERVER, number);
  }

  private void accept(long number, ClusterId cluster, long digest) {
    accept(number, PEER, cluster, digest);
  }

  private void accept(long number, ActorId peer, ClusterId cluster, long digest) {
    effects.clear();
    server.onAccepted(
        id(number),
        new SyncMessage.Start(peer, cluster, Timestamp.ZERO, digest),
        0,
        NOW,
        effects::add);
  }

  private void accept(long number) {
    accept(number, ClusterId.DEFAULT, 0);
  }

  private void request(long number, Need... needs) {
    effects.clear();
    server.onMessage(id(number), new SyncMessage.Request(List.of(needs)), NOW, effects::add);
  }

  private static Need versionRangeNeed(long first, long last) {
    return new Need.Whole(SELF, VersionRange.of(first, last));
  }

  private List<SyncMessage> sentMessages() {
    return effects.stream()
        .filter(Effect.SendSync.class::isInstance)
        .map(effect -> ((Effect.SendSync) effect).message())
        .toList();
  }

  @Test
  void equalDigestEndsSessionAfterOneResponse() {
    accept(1, ClusterId.DEFAULT, localState.digest());
    assertThat(sentMessages()).singleElement().isInstanceOf(SyncMessage.Equal.class);
    assertThat(effects).last().isEqualTo(new Effect.CloseSync(id(1), SyncEnd.DONE));
    assertThat(server.openSessionCount()).isZero();
  }

  @Test
  void clientThatCannotCompareKeysGetsNeitherASnapshotNorCollectedVersions() {
    gate.onHorizonRaised(GcHorizon.EMPTY.with(SELF, 5));
    var start =
        new SyncMessage.Start(
            PEER,
            ClusterId.DEFAULT,
            Timestamp.ZERO,
            0,
            new EpochDigest(0, 0),
            1,
            new GcDigest(false, 0));
    server.onAccepted(id(1), start, 1 << 30, NOW, effects::add);
    assertThat(sentMessages())
        .singleElement()
        .isInstanceOfSatisfying(
            SyncMessage.State.class, state -> assertThat(state.snapshotBytes()).isZero());
    request(1, versionRangeNeed(5, 10));
    assertThat(effects).contains(new Effect.CloseSync(id(1), SyncEnd.REJECTED));
  }

  @Test
  void oversizedStateIsTruncated() {
    var versionsByActor = new TreeMap<ActorId, ActorVersions>();
    versionsByActor.put(SELF, localState.get(SELF));
    for (long i = 1; i <= AdvertisedSyncState.ACTORS_MAX; i++) {
      // Spread like random IDs, so that they do not share one leaf of the trie.
      versionsByActor.put(new ActorId(i << 47, i), localState.get(SELF));
    }
    var large =
        new SyncServer(
            SyncConfig.DEFAULT,
            SELF,
            ClusterId.DEFAULT,
            new CachedSyncState(new VersionVectorView(versionsByActor)),
            provisional,
            gate,
            new HybridClock(() -> 1),
            NEAR_PEERS::contains);
    large.onAccepted(
        id(1),
        new SyncMessage.Start(PEER, ClusterId.DEFAULT, Timestamp.ZERO, 0),
        0,
        NOW,
        effects::add);
    assertThat(sentMessages())
        .singleElement()
        .isInstanceOfSatisfying(
            SyncMessage.State.class,
            state ->
                assertThat(state.state().actors())
                    .hasSize(AdvertisedSyncState.ACTORS_MAX)
                    .containsKey(SELF));
  }

  @Test
  void newSessionFromSamePeerReplacesOldOne() {
    for (int i = 1; i <= SyncConfig.DEFAULT.serverSessionsMax(); i++) {
      accept(i, actor(i), ClusterId.DEFAULT, 0);
    }
    accept(9, actor(2), ClusterId.DEFAULT, 0);
    assertThat(effects).contains(new Effect.CloseSync(id(2), SyncEnd.BROKEN));
    assertThat(sentMessages()).singleElement().isInstanceOf(SyncMessage.State.class);
    assertThat(server.openSessionCount()).isEqualTo(SyncConfig.DEFAULT.serverSessionsMax());
  }

  @Test
  void differentDigestGetsLocalState() {
    accept(1);
    assertThat(sentMessages())
        .singleElement()
        .isInstanceOfSatisfying(
            SyncMessage.State.class,
            state -> assertThat(state.state()).isEqualTo(localState.state()));
  }

  @Test
  void snapshotIsSentOnceAndOnlyIfOffered() {
    effects.clear();
    server.onAccepted(
        id(1),
        new SyncMessage.Start(PEER, ClusterId.DEFAULT, Timestamp.ZERO, 0),
        1_000,
        NOW,
        effects::add);
    assertThat(sentMessages())
        .singleElement()
        .isInstanceOfSatisfying(
            SyncMessage.State.class, state -> assertThat(state.snapshotBytes()).isEqualTo(1_000));
    wantSnapshot(1);
    assertThat(effects).containsExactly(new Effect.SendSnapshot(id(1)));
    server.onServed(id(1), NOW, effects::add);
    wantSnapshot(1);
    assertThat(effects).contains(new Effect.CloseSync(id(1), SyncEnd.MALFORMED));

    accept(2);
    wantSnapshot(2);
    assertThat(effects).contains(new Effect.CloseSync(id(2), SyncEnd.MALFORMED));
  }

  /// The client can receive its last response before the server learns that sending has finished.
  @Test
  void snapshotRequestWaitsForCurrentResponse() {
    server.onAccepted(
        id(1),
        new SyncMessage.Start(PEER, ClusterId.DEFAULT, Timestamp.ZERO, 0),
        1_000,
        NOW,
        effects::add);
    request(1, versionRangeNeed(1, 3));
    wantSnapshot(1);
    assertThat(effects).isEmpty();
    server.onServed(id(1), NOW, effects::add);
    assertThat(effects).containsExactly(new Effect.SendSnapshot(id(1)));
  }

  @Test
  void snapshotIsExemptFromServeTimeout() {
    server.onAccepted(
        id(1),
        new SyncMessage.Start(PEER, ClusterId.DEFAULT, Timestamp.ZERO, 0),
        1_000,
        NOW,
        effects::add);
    wantSnapshot(1);
    effects.clear();
    server.checkTimeout(
        id(1), NOW.plus(SyncConfig.DEFAULT.serveTimeout().multipliedBy(9)), effects::add);
    assertThat(effects).singleElement().isInstanceOf(Effect.StartTimer.class);
  }

  private void wantSnapshot(long number) {
    effects.clear();
    server.onMessage(id(number), new SyncMessage.WantSnapshot(), NOW, effects::add);
  }

  @Test
  void rejectsSessionsFromOtherClusterWhenBusyAndWhenLeaving() {
    accept(1, new ClusterId(7), 0);
    assertThat(sentMessages())
        .containsExactly(new SyncMessage.Rejected(SyncMessage.Reason.OTHER_CLUSTER));
    for (int i = 2; i < 2 + SyncConfig.DEFAULT.serverSessionsMax(); i++) {
      accept(i, actor(i), ClusterId.DEFAULT, 0);
    }
    accept(9);
    assertThat(sentMessages()).containsExactly(new SyncMessage.Rejected(SyncMessage.Reason.BUSY));
    server.onClosed(id(2), SyncEnd.DONE, effects::add);
    server.leave();
    accept(10);
    assertThat(sentMessages())
        .containsExactly(new SyncMessage.Rejected(SyncMessage.Reason.LEAVING));
  }

  @Test
  void admitsOneNearPeerWhileDistantPeersOccupyAllSessions() {
    int limit = SyncConfig.DEFAULT.serverSessionsMax();
    for (int i = 2; i < 2 + limit; i++) {
      accept(i, actor(i), ClusterId.DEFAULT, 0);
    }

    accept(21, NEAR_PEERS.getFirst(), ClusterId.DEFAULT, 0);
    assertThat(server.openSessionCount()).isEqualTo(limit + 1);

    server.onClosed(id(2), SyncEnd.DONE, effects::add);
    accept(22, NEAR_PEERS.getLast(), ClusterId.DEFAULT, 0);
    assertThat(sentMessages()).containsExactly(new SyncMessage.Rejected(SyncMessage.Reason.BUSY));
  }

  @Test
  void requestsAreServedSequentially() {
    accept(1);
    request(1, versionRangeNeed(1, 3));
    assertThat(effects)
        .containsExactly(
            new Effect.ServeChanges(id(1), List.of(versionRangeNeed(1, 3)), localState.records()));
    request(1, versionRangeNeed(4, 5));
    assertThat(effects).isEmpty();
    server.onServed(id(1), NOW, effects::add);
    assertThat(effects)
        .contains(
            new Effect.ServeChanges(id(1), List.of(versionRangeNeed(4, 5)), localState.records()));
  }

  @Test
  void duplicateRangesInRequestAreServedOnce() {
    accept(1);
    var all = new Need.Whole(SELF, VersionRange.of(1, 10));
    var seqs = new Need.Part(SELF, new DbVersion(3), RangeSet.of(0, 4));
    request(1, all, seqs, all, new Need.Whole(SELF, VersionRange.of(2, 400)), all);
    assertThat(effects)
        .containsExactly(new Effect.ServeChanges(id(1), List.of(all), localState.records()));
  }

  @Test
  void servesOnlyStoredVersions() {
    accept(1);
    request(1, versionRangeNeed(8, 1_000), new Need.Whole(PEER, VersionRange.of(1, 5)));
    assertThat(effects)
        .containsExactly(
            new Effect.ServeChanges(id(1), List.of(versionRangeNeed(8, 10)), localState.records()));
    server.onServed(id(1), NOW, effects::add);
    request(1, versionRangeNeed(11, 1_000));
    assertThat(sentMessages()).containsExactly(new SyncMessage.RequestDone());
  }

  @Test
  void unexpectedMessageClosesSession() {
    accept(1);
    effects.clear();
    server.onMessage(id(1), new SyncMessage.RequestDone(), NOW, effects::add);
    assertThat(effects).contains(new Effect.CloseSync(id(1), SyncEnd.MALFORMED));
    assertThat(server.openSessionCount()).isZero();
  }

  @Test
  void exceedingRequestLimitsClosesSession() {
    accept(1);
    for (int i = 0; i <= SyncServer.REQUESTS_WAITING_MAX; i++) {
      request(1, versionRangeNeed(1, 1));
    }
    assertThat(server.openSessionCount()).isOne();
    request(1, versionRangeNeed(1, 1));
    assertThat(effects).contains(new Effect.CloseSync(id(1), SyncEnd.MALFORMED));
    accept(2);
    request(
        2,
        Collections.nCopies(SyncServer.NEEDS_PER_REQUEST_MAX + 1, versionRangeNeed(1, 1))
            .toArray(Need[]::new));
    assertThat(effects).contains(new Effect.CloseSync(id(2), SyncEnd.MALFORMED));
  }

  @Test
  void idleTimeoutAppliesOnlyBetweenResponses() {
    accept(1);
    request(1, versionRangeNeed(1, 3));
    effects.clear();
    server.checkTimeout(id(1), NOW.plus(SyncConfig.DEFAULT.idleTimeout()), effects::add);
    assertThat(effects).singleElement().isInstanceOf(Effect.StartTimer.class);
    Moment later = NOW.plus(Duration.ofMinutes(1));
    effects.clear();
    server.onServed(id(1), later, effects::add);
    assertThat(effects)
        .containsExactly(
            new Effect.StartTimer(
                new TimerKey.SyncTimeout(id(1)), SyncConfig.DEFAULT.idleTimeout()));
    effects.clear();
    server.checkTimeout(id(1), later.plus(SyncConfig.DEFAULT.idleTimeout()), effects::add);
    assertThat(effects)
        .contains(
            new Effect.CloseSync(id(1), SyncEnd.TIMED_OUT),
            new Effect.EmitEvent(new Event.SyncEnded(id(1), PEER, SyncEnd.TIMED_OUT, 0)));
  }
}
