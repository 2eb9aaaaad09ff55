package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.cleared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Samples;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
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
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SyncClientTest {
  private static final ActorId SELF = actor(0);
  private static final ActorId A = actor(7);
  private static final Timestamp START_TIME = new Timestamp(5L << 32);
  private static final Identity IDENTITY =
      new Identity(SELF, new NodeAddress(0, 0, 1), START_TIME, ClusterId.DEFAULT);
  private static final List<Peer> PEERS = List.of(peer(1, 3), peer(2, 0));
  private static final SyncId FIRST = new SyncId(SyncId.Role.CLIENT, 0);
  private static final SyncId SECOND = new SyncId(SyncId.Role.CLIENT, 1);

  private final VersionVectorView view = new VersionVectorView(new TreeMap<>());
  private final HybridClock clock = new HybridClock(() -> 1);
  private final LagTracker lag = new LagTracker(SELF, view, clock);
  private final ProvisionalVersions provisional =
      new ProvisionalVersions(SELF, view, Duration.ofMinutes(1));
  private final CatchUpTracker catchUp =
      new CatchUpTracker(SELF, new CachedSyncState(view), provisional, Duration.ZERO, List.of());
  private final SyncClient client =
      new SyncClient(
          SyncConfig.DEFAULT,
          IDENTITY,
          new CachedSyncState(view),
          provisional,
          lag,
          new SharedState(
              IDENTITY, TombstoneGcState.NEW, Duration.ZERO, _ -> RangeSet.EMPTY, clock),
          catchUp,
          peers -> peers,
          clock,
          new SplittableRandom(1));
  private final List<Effect> effects = new ArrayList<>();
  private Moment now = Moment.START;

  private static Peer peer(long number, int ring) {
    return new Peer(actor(number), new NodeAddress(0, number, 1), null, ring);
  }

  private static ActorVersions upTo(long head) {
    return new ActorVersions(new DbVersion(head), RangeSet.EMPTY, Collections.emptyNavigableMap());
  }

  private void store(ActorId actor, ActorVersions actorVersions) {
    view.update(actor, actorVersions);
    lag.onVersionsChanged(actor, now);
  }

  private void flush(List<Peer> peers) {
    effects.clear();
    client.flush(peers.isEmpty(), () -> peers, _ -> false, now, effects::add);
  }

  private void receive(SyncId id, SyncMessage message) {
    effects.clear();
    client.onMessage(id, message, now, effects::add);
  }

  /// Receives a state in which the peer has A's versions up to `head`.
  private void state(SyncId id, long head) {
    receive(
        id,
        new SyncMessage.State(Timestamp.ZERO, new SyncState(new TreeMap<>(Map.of(A, upTo(head))))));
  }

  private boolean receiveChangeset(SyncId id, Changeset changeset) {
    effects.clear();
    return client.acceptChangeset(id, changeset, now, effects::add);
  }

  private List<SyncId> opened() {
    return effects.stream()
        .filter(Effect.OpenSync.class::isInstance)
        .map(effect -> ((Effect.OpenSync) effect).session())
        .toList();
  }

  private List<Need> requested() {
    return effects.stream()
        .filter(Effect.SendSync.class::isInstance)
        .map(effect -> (SyncMessage.Request) ((Effect.SendSync) effect).message())
        .flatMap(request -> request.needs().stream())
        .toList();
  }

  private Duration nextRound() {
    return effects.stream()
        .filter(effect ->
            effect instanceof Effect.StartTimer timer && timer.key() instanceof TimerKey.SyncRound)
        .map(effect -> ((Effect.StartTimer) effect).after())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void nextRoundIncludesThePeerTowardsWhichTheNodeIsStale() {
    store(A, upTo(1));
    flush(PEERS);
    ActorId peer = client.peerOf(FIRST);
    receive(FIRST, new SyncMessage.CatchingUp(List.of(), false));
    receive(FIRST, new SyncMessage.Horizon(GcHorizon.EMPTY.with(A, 5)));
    state(FIRST, 9);
    List<Peer> many = LongStream.rangeClosed(1, 500).mapToObj(number -> peer(number, 3)).toList();
    flush(many);
    client.beginWait(1, many, now, effects::add);
    assertThat(opened()).map(client::peerOf).contains(peer);
  }

  @Test
  void waitStartsARoundAndEndsWithItsLastSession() {
    client.beginWait(9, PEERS, now, effects::add);
    assertThat(opened()).containsExactly(FIRST, SECOND);

    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    flush(List.of());
    assertThat(effects).noneMatch(Effect.WaitEnded.class::isInstance);

    receive(SECOND, new SyncMessage.Equal(Timestamp.ZERO));
    flush(List.of());
    assertThat(effects).contains(new Effect.WaitEnded(9, true, 0));
  }

  @Test
  void waitDoesNotEndWithASessionThatBeganBeforeIt() {
    List<Peer> onePeer = PEERS.subList(0, 1);
    flush(onePeer);
    client.beginWait(9, onePeer, now, effects::add);

    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    flush(onePeer);
    assertThat(effects).noneMatch(Effect.WaitEnded.class::isInstance);
    assertThat(opened()).containsExactly(SECOND);

    receive(SECOND, new SyncMessage.Equal(Timestamp.ZERO));
    flush(onePeer);
    assertThat(effects).contains(new Effect.WaitEnded(9, true, 0));
  }

  @Test
  void firstSyncStartsWhenFirstPeerAppears() {
    flush(List.of());
    assertThat(opened()).isEmpty();
    flush(PEERS);
    assertThat(opened()).containsExactly(FIRST, SECOND);
    flush(PEERS);
    assertThat(opened()).isEmpty();
  }

  /// Receives a state in which the peer has A's versions up to `head` and offers a snapshot.
  private void stateWithSnapshot(SyncId id, long head) {
    receive(
        id,
        new SyncMessage.State(
            Timestamp.ZERO, new SyncState(new TreeMap<>(Map.of(A, upTo(head)))), 1_000));
  }

  @Test
  void nodeMissingMostDataDownloadsSnapshotAndSuspendsOtherSyncs() {
    store(A, upTo(1));
    store(SELF, upTo(1_000));
    flush(PEERS);
    stateWithSnapshot(FIRST, 100);
    assertThat(effects)
        .contains(
            new Effect.ReceiveSnapshot(FIRST, 1_000),
            new Effect.CloseSync(SECOND, SyncEnd.REJECTED));
    assertThat(requested()).isEmpty();
    effects.clear();
    client.onRoundTimer(PEERS, false, now.plus(Duration.ofMinutes(9)), effects::add);
    assertThat(opened()).isEmpty();
    assertThat(nextRound()).isPositive();
    effects.clear();
    client.checkTimeout(FIRST, false, (_, _) -> false, now.plus(Duration.ofHours(1)), effects::add);
    assertThat(effects).singleElement().isInstanceOf(Effect.StartTimer.class);
  }

  @Test
  void snapshotWaitsForLostHistoryCheck() {
    flush(PEERS);
    receive(
        FIRST,
        new SyncMessage.State(
            Timestamp.ZERO,
            new SyncState(new TreeMap<>(Map.of(A, upTo(100), SELF, upTo(1)))),
            1_000));
    assertThat(requested()).singleElement().isInstanceOf(Need.Part.class);
    receive(FIRST, new SyncMessage.RequestDone());
    assertThat(effects).contains(new Effect.ReceiveSnapshot(FIRST, 1_000));
  }

  @Test
  void nodeWithMostDataRequestsChangesInsteadOfSnapshot() {
    store(A, upTo(60));
    flush(PEERS);
    stateWithSnapshot(FIRST, 100);
    assertThat(requested()).containsExactly(new Need.Whole(A, VersionRange.of(61, 100)));
  }

  @Test
  void caughtUpNodeFollowsAnImportWithoutASnapshot() {
    catchUpAlone();
    client.onBulkPushed(Samples.completeVersion(A, 100), now);
    flush(PEERS);

    stateWithSnapshot(FIRST, 100);

    assertThat(requested()).containsExactly(new Need.Whole(A, VersionRange.of(1, 99)));
  }

  private void backlog(SyncId id, long... bounds) {
    receive(id, new SyncMessage.Backlog(Dependencies.of(Map.of(A, RangeSet.ofBounds(bounds)))));
  }

  private void catchUpAlone() {
    catchUp.onContactsResolved(List.of(), false);
    catchUp.flush(List::of, now, effects::add);
  }

  private static Need whole(long first, long last) {
    return new Need.Whole(A, VersionRange.of(first, last));
  }

  @Test
  void requestsTheBacklogLastAndInOrder() {
    catchUpAlone();
    flush(PEERS);

    backlog(FIRST, 1, 4, 6, 9);
    state(FIRST, 10);

    assertThat(requested()).containsExactly(whole(5, 5), whole(10, 10), whole(1, 4), whole(6, 9));
  }

  @Test
  void ddlIsLeftToAnotherRoundWhileAnotherSessionFetchesAnEarlierVersion() {
    client.beginWait(9, PEERS, now, effects::add);
    state(FIRST, 1);
    state(SECOND, 2);
    Changeset.Full ddl = Samples.schemaChange(A, 2);

    assertThat(receiveChangeset(SECOND, ddl)).isFalse();
    assertThat(effects)
        .contains(new Effect.GrantSyncCredit(SECOND, Effect.GrantSyncCredit.costOf(ddl)));

    store(A, upTo(1));
    receive(FIRST, new SyncMessage.RequestDone());
    receive(SECOND, new SyncMessage.RequestDone());
    flush(PEERS);
    assertThat(effects).noneMatch(Effect.WaitEnded.class::isInstance);
    SyncId next = opened().getFirst();
    state(next, 2);
    assertThat(receiveChangeset(next, ddl)).isTrue();
  }

  @Test
  void ddlDoesNotOvertakeDdlThatItsSessionHasDiscarded() {
    flush(PEERS);
    state(FIRST, 1);
    state(SECOND, 3);
    assertThat(receiveChangeset(SECOND, Samples.schemaChange(A, 2))).isFalse();

    store(A, upTo(1));

    assertThat(receiveChangeset(SECOND, Samples.schemaChange(A, 3))).isFalse();
  }

  @Test
  void ddlDoesNotWaitForAVersionThatItsPeerIsMissing() {
    flush(PEERS);
    var withGap =
        new ActorVersions(new DbVersion(2), RangeSet.of(1, 1), Collections.emptyNavigableMap());
    receive(
        FIRST,
        new SyncMessage.State(Timestamp.ZERO, new SyncState(new TreeMap<>(Map.of(A, withGap)))));

    assertThat(receiveChangeset(FIRST, Samples.schemaChange(A, 2))).isTrue();
  }

  @Test
  void ddlFollowsTheRestOfAnEarlierVersionInOneSession() {
    var half = new PartialVersion(RangeSet.of(0, 4), new Seq(9));
    store(
        A,
        new ActorVersions(
            new DbVersion(1), RangeSet.EMPTY, new TreeMap<>(Map.of(new DbVersion(1), half))));
    flush(PEERS);

    state(FIRST, 2);

    assertThat(requested())
        .containsExactly(new Need.Part(A, new DbVersion(1), RangeSet.of(5, 9)), whole(2, 2));
    assertThat(receiveChangeset(FIRST, Samples.schemaChange(A, 2))).isTrue();
  }

  @Test
  void newNodeIgnoresTheBacklog() {
    flush(PEERS);

    backlog(FIRST, 1, 4, 6, 9);
    state(FIRST, 10);

    assertThat(requested()).containsExactly(whole(1, 10));
  }

  @Test
  void backlogLeavesOnePeerFreeForSmallChanges() {
    catchUpAlone();
    flush(PEERS);
    backlog(FIRST, 1, 5);
    state(FIRST, 5);

    backlog(SECOND, 1, 9);
    state(SECOND, 10);

    assertThat(requested()).containsExactly(whole(10, 10));
  }

  @Test
  void waitForSyncFetchesTheBacklogFromEveryPeer() {
    catchUpAlone();
    client.beginWait(1, PEERS, now, effects::add);
    backlog(FIRST, 1, 5);
    state(FIRST, 5);

    backlog(SECOND, 1, 9);
    state(SECOND, 10);

    assertThat(requested()).containsExactly(whole(10, 10), whole(6, 9));
  }

  @Test
  void fallsBackToChangesWhenSnapshotIsUnavailable() {
    flush(PEERS);
    stateWithSnapshot(FIRST, 100);
    receive(FIRST, new SyncMessage.SnapshotDone(0));
    assertThat(requested()).containsExactly(new Need.Whole(A, VersionRange.of(1, 100)));
  }

  @Test
  void fallsBackToChangesAfterRepeatedSnapshotFailures() {
    flush(PEERS);
    var id = FIRST;
    for (int i = 0; i < SnapshotTrigger.ATTEMPTS_MAX; i++) {
      stateWithSnapshot(id, 100);
      assertThat(effects).contains(new Effect.ReceiveSnapshot(id, 1_000));
      client.onClosed(id, SyncEnd.BROKEN, effects::add);
      flush(PEERS);
      now = now.plus(Duration.ofMinutes(1));
      client.onRoundTimer(PEERS, false, now, effects::add);
      id = opened().getFirst();
    }
    stateWithSnapshot(id, 100);
    assertThat(requested()).containsExactly(new Need.Whole(A, VersionRange.of(1, 100)));
  }

  @Test
  void nearerPeerIsSyncedFirstByDefault() {
    flush(PEERS);
    assertThat(
            effects.stream()
                .filter(Effect.OpenSync.class::isInstance)
                .map(effect -> ((Effect.OpenSync) effect).to().low()))
        .containsExactly(2L, 1L);
  }

  @Test
  void writerOfMissingVersionsIsSyncedFirst() {
    store(
        actor(1),
        new ActorVersions(new DbVersion(9), RangeSet.of(3, 6), Collections.emptyNavigableMap()));
    flush(PEERS);
    assertThat(
            effects.stream()
                .filter(Effect.OpenSync.class::isInstance)
                .map(effect -> ((Effect.OpenSync) effect).to().low()))
        .containsExactly(1L, 2L);
  }

  @Test
  void equalResponseCompletesSession() {
    flush(PEERS);
    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    assertThat(effects).contains(new Effect.CloseSync(FIRST, SyncEnd.DONE));
    assertThat(client.stats().clientOpen()).isOne();
  }

  @Test
  void requestsArePipelinedAndDisjointAcrossPeers() {
    flush(PEERS);
    state(FIRST, 10_000);
    assertThat(requested()).containsExactlyElementsOf(pieces(0, 8));
    state(SECOND, 10_000);
    assertThat(requested()).containsExactlyElementsOf(pieces(8, 16));
    receive(FIRST, new SyncMessage.RequestDone());
    assertThat(requested()).containsExactlyElementsOf(pieces(16, 17));
  }

  private void receiveClaimAboutSelf(SyncId session, ActorVersions remote) {
    receive(
        session,
        new SyncMessage.State(Timestamp.ZERO, new SyncState(new TreeMap<>(Map.of(SELF, remote)))));
  }

  /// Returns the request that reveals what a peer has stored under a local version number.
  private static Need evidenceRequest(long version) {
    return new Need.Part(SELF, new DbVersion(version), RangeSet.of(0, 0));
  }

  private List<Event> historyLostEvents() {
    return effects.stream()
        .filter(effect ->
            effect instanceof Effect.EmitEvent(var event) && event instanceof Event.HistoryLost)
        .map(effect -> ((Effect.EmitEvent) effect).event())
        .toList();
  }

  @Test
  void lostHistoryIsReportedOnceWhenPeerProvesLaterVersion() {
    for (Changeset evidence : List.of(Samples.completeVersion(SELF, 5), cleared(SELF, 5, 5))) {
      var fresh = new SyncClientTest();
      fresh.store(SELF, upTo(3));
      fresh.flush(PEERS);
      fresh.receiveClaimAboutSelf(FIRST, upTo(5));
      assertThat(fresh.requested()).containsExactly(evidenceRequest(5));
      assertThat(fresh.receiveChangeset(FIRST, evidence))
          .as("the evidence must not be applied")
          .isFalse();
      assertThat(fresh.historyLostEvents())
          .containsExactly(
              new Event.HistoryLost(PEERS.getLast().actor(), new DbVersion(5), new DbVersion(3)));
      fresh.receiveClaimAboutSelf(SECOND, upTo(5));
      assertThat(fresh.requested()).isEmpty();
    }
  }

  @Test
  void unprovenClaimOfLaterLocalVersionsIsIgnored() {
    store(SELF, upTo(3));
    flush(PEERS);
    receiveClaimAboutSelf(FIRST, upTo(1_000_000));
    assertThat(requested()).containsExactly(evidenceRequest(1_000_000));
    assertThat(historyLostEvents()).isEmpty();
    receive(FIRST, new SyncMessage.RequestDone());
    assertThat(historyLostEvents()).isEmpty();
    assertThat(effects).contains(new Effect.CloseSync(FIRST, SyncEnd.DONE));
  }

  private static List<Need> pieces(int from, int to) {
    long size = SyncConfig.DEFAULT.versionsPerRequest();
    return IntStream.range(from, to)
        .mapToObj(i -> versionRangeNeed(i * size + 1, (i + 1) * size))
        .toList();
  }

  /// One round trip fetches the state, and one more serves all the pipelined requests.
  @Test
  void thousandScatteredGapsAreRequestedAtOnce() {
    var gaps = RangeSet.EMPTY;
    for (long version = 1_000; version <= 1_000_000; version += 1_000) {
      gaps = gaps.plus(version, version);
    }
    store(A, new ActorVersions(new DbVersion(1_000_000), gaps, Collections.emptyNavigableMap()));
    flush(List.of(PEERS.getFirst()));
    state(FIRST, 1_000_000);
    assertThat(requested()).hasSize(1_000);
    assertThat(lag.view(now).versions()).isEqualTo(1_000);
  }

  @Test
  void roundIsPostponedWhileApplyQueueIsBusy() {
    flush(PEERS);
    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    receive(SECOND, new SyncMessage.Equal(Timestamp.ZERO));
    flush(PEERS);
    lag.onVersionReported(A, new DbVersion(3), now);
    now = now.plus(SyncConfig.DEFAULT.gapGrace());
    effects.clear();
    client.onRoundTimer(PEERS, true, now, effects::add);
    assertThat(opened()).isEmpty();
    client.onRoundTimer(PEERS, false, now, effects::add);
    assertThat(opened()).hasSize(2);
  }

  @Test
  void roundIsPostponedDuringGapGracePeriod() {
    flush(PEERS);
    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    receive(SECOND, new SyncMessage.Equal(Timestamp.ZERO));
    flush(PEERS);
    lag.onVersionReported(A, new DbVersion(3), now);
    now = now.plus(SyncConfig.DEFAULT.gapGrace().minusNanos(1));
    round();
    assertThat(opened()).isEmpty();
    assertThat(nextRound()).isLessThan(SyncConfig.DEFAULT.roundMin().multipliedBy(2));
    now = now.plus(Duration.ofNanos(1));
    round();
    assertThat(opened()).hasSize(2);
  }

  /// Under load, some version is always in transit.
  @Test
  void roundIsPostponedForAtMostRoundMax() {
    flush(PEERS);
    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    receive(SECOND, new SyncMessage.Equal(Timestamp.ZERO));
    flush(PEERS);
    now = now.plus(SyncConfig.DEFAULT.roundMax());
    lag.onVersionReported(A, new DbVersion(3), now);
    round();
    assertThat(opened()).hasSize(2);
  }

  private void round() {
    effects.clear();
    client.onRoundTimer(PEERS, false, now, effects::add);
  }

  @Test
  void recordsCompletionOnlyForSuccessfulSessions() {
    flush(PEERS);
    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    client.onClosed(SECOND, SyncEnd.BROKEN, effects::add);
    assertThat(client.completedAt()).containsOnlyKeys(actor(2));
  }

  private static Need versionRangeNeed(long first, long last) {
    return new Need.Whole(A, VersionRange.of(first, last));
  }

  @Test
  void sessionEndsWhenAllRequestsAreDone() {
    flush(PEERS);
    state(FIRST, 10);
    assertThat(requested()).containsExactly(versionRangeNeed(1, 10));
    assertThat(receiveChangeset(FIRST, Samples.completeVersion(A, 3))).isTrue();
    receive(FIRST, new SyncMessage.RequestDone());
    assertThat(effects).contains(new Effect.CloseSync(FIRST, SyncEnd.DONE));
  }

  @Test
  void unrequestedChangesetClosesSessionAsMalformed() {
    flush(PEERS);
    state(FIRST, 10);
    assertThat(receiveChangeset(FIRST, cleared(A, 5, 10))).isTrue();
    assertThat(receiveChangeset(FIRST, cleared(A, 5, 11))).isFalse();
    assertThat(effects).contains(new Effect.CloseSync(FIRST, SyncEnd.MALFORMED));
    flush(PEERS);
    state(SECOND, 10);
    assertThat(receiveChangeset(SECOND, Samples.completeVersion(actor(3), 1))).isFalse();
    assertThat(client.stats().malformed()).isEqualTo(2);
    assertThat(client.stats().clientOpen()).isZero();
  }

  @Test
  void changesBeforeAnyRequestAndASecondStateAreMalformed() {
    flush(PEERS);
    assertThat(receiveChangeset(FIRST, Samples.completeVersion(A, 1))).isFalse();
    state(SECOND, 10);
    state(SECOND, 10);
    assertThat(effects).contains(new Effect.CloseSync(SECOND, SyncEnd.MALFORMED));
  }

  @Test
  void silentServerTimesOutUnlessUnderBackpressure() {
    flush(PEERS);
    state(FIRST, 10);
    now = now.plus(SyncConfig.DEFAULT.silenceTimeout());
    effects.clear();
    client.checkTimeout(FIRST, true, (_, _) -> true, now, effects::add);
    assertThat(effects)
        .containsExactly(
            new Effect.StartTimer(
                new TimerKey.SyncTimeout(FIRST), SyncClient.TIMEOUT_CHECK_PERIOD));
    client.checkTimeout(FIRST, false, (_, _) -> true, now, effects::add);
    assertThat(effects).contains(new Effect.CloseSync(FIRST, SyncEnd.TIMED_OUT));
  }

  @Test
  void suspectedServerIsReplacedImmediately() {
    flush(List.of(PEERS.getFirst()));
    state(FIRST, 10);
    now = now.plus(SyncClient.TIMEOUT_CHECK_PERIOD);
    effects.clear();
    client.checkTimeout(FIRST, false, (_, _) -> true, now, effects::add);
    assertThat(client.peerOf(FIRST)).isNotNull();
    client.checkTimeout(FIRST, false, (_, _) -> false, now, effects::add);
    assertThat(client.peerOf(FIRST)).isNull();
    flush(PEERS);
    assertThat(opened()).contains(SECOND);
  }

  @Test
  void brokenSessionSchedulesEarlyRound() {
    flush(List.of(PEERS.getFirst()));
    for (int i = 0; i < 5; i++) {
      effects.clear();
      now = now.plus(SyncConfig.DEFAULT.roundMax());
      client.onRoundTimer(List.of(PEERS.getFirst()), false, now, effects::add);
    }
    state(FIRST, 10);
    client.onClosed(FIRST, SyncEnd.BROKEN, effects::add);
    flush(List.of(PEERS.getFirst()));
    assertThat(nextRound()).isLessThan(SyncConfig.DEFAULT.roundMin().multipliedBy(2));
  }

  /// While the session is open, its ranges cannot be requested from another peer.
  @Test
  void serverThatNeverFinishesRequestTimesOutDespiteActivity() {
    flush(PEERS);
    state(FIRST, 10);
    Moment requestedAt = now;
    do {
      now = now.plus(SyncConfig.DEFAULT.silenceTimeout().dividedBy(2));
      assertThat(receiveChangeset(FIRST, Samples.completeVersion(A, 1))).isTrue();
      client.checkTimeout(FIRST, true, (_, _) -> true, now, effects::add);
      assertThat(now.since(requestedAt)).isLessThanOrEqualTo(SyncConfig.DEFAULT.serveTimeout());
    } while (client.peerOf(FIRST) != null);
    assertThat(effects).contains(new Effect.CloseSync(FIRST, SyncEnd.TIMED_OUT));
  }

  @Test
  void roundsBackOffUntilGapAppears() {
    flush(PEERS);
    receive(FIRST, new SyncMessage.Equal(Timestamp.ZERO));
    receive(SECOND, new SyncMessage.Equal(Timestamp.ZERO));
    Duration pause = Duration.ZERO;
    for (int round = 0; round < 8; round++) {
      effects.clear();
      client.onRoundTimer(PEERS, false, now, effects::add);
      pause = nextRound();
      now = now.plus(pause);
      List.copyOf(opened()).forEach(id -> receive(id, new SyncMessage.Equal(Timestamp.ZERO)));
    }
    assertThat(pause).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(20));
    effects.clear();
    client.onRoundTimer(PEERS, false, now, effects::add);
    effects.clear();
    client.scheduleEarlyRound(now, effects::add);
    assertThat(nextRound()).isBetween(Duration.ofMillis(700), Duration.ofMillis(1_300));
  }

  @Test
  void nodeFarBehindStartsNextRoundOnceChangesAreApplied() {
    flush(List.of(PEERS.getFirst()));
    state(FIRST, 200);
    receiveChangeset(FIRST, Samples.completeVersion(A, 1));
    client.onClosed(FIRST, SyncEnd.BROKEN, effects::add);
    effects.clear();
    client.flush(false, () -> PEERS, _ -> true, now, effects::add);
    assertThat(opened()).as("no round while received changes are waiting to be applied").isEmpty();
    view.update(A, upTo(1));
    client.recordProgress();
    flush(PEERS);
    assertThat(opened()).hasSize(2);
  }

  @Test
  void sessionWithoutProgressWaitsForRegularRound() {
    flush(List.of(PEERS.getFirst()));
    state(FIRST, 200);
    assertThat(receiveChangeset(FIRST, Samples.completeVersion(A, 1))).isTrue();
    client.onClosed(FIRST, SyncEnd.BROKEN, effects::add);
    view.update(SELF, upTo(1));
    flush(PEERS);
    assertThat(opened()).as("local writes are not sync progress").isEmpty();

    now = now.plus(SyncConfig.DEFAULT.roundMin());
    round();
    assertThat(opened()).as("the regular round still starts").hasSize(2);
  }

  @Test
  void brokenSessionRangesAreRequestedAgainAfterItDrains() {
    flush(PEERS);
    state(FIRST, 10);
    client.onClosed(FIRST, SyncEnd.BROKEN, effects::add);
    client.flush(false, () -> PEERS, _ -> false, now, effects::add);
    state(SECOND, 10);
    assertThat(requested()).containsExactly(versionRangeNeed(1, 10));
  }

  @Test
  void brokenSessionRangesDoNotWaitForOtherSessions() {
    flush(PEERS);
    state(FIRST, 10);
    client.onClosed(FIRST, SyncEnd.BROKEN, effects::add);
    client.flush(false, () -> PEERS, SECOND::equals, now, effects::add);
    state(SECOND, 10);
    assertThat(requested()).containsExactly(versionRangeNeed(1, 10));
  }

  @Test
  void closedSessionKeepsRangesAndSlotUntilItsChangesAreApplied() {
    flush(PEERS);
    state(FIRST, 10);
    receiveChangeset(FIRST, Samples.completeVersion(A, 1));
    client.onClosed(FIRST, SyncEnd.BROKEN, effects::add);
    client.flush(false, () -> PEERS, FIRST::equals, now, effects::add);
    state(SECOND, 20);
    assertThat(requested()).containsExactly(versionRangeNeed(11, 20));
    now = now.plus(SyncConfig.DEFAULT.gapGrace());
    effects.clear();
    client.onRoundTimer(List.of(peer(3, 1), peer(4, 1), peer(5, 1)), false, now, effects::add);
    assertThat(opened()).as("two of three session slots are in use").hasSize(1);
  }

  @Test
  void leaveClosesSessionsAndStopsRounds() {
    flush(PEERS);
    effects.clear();
    client.leave(effects::add);
    assertThat(effects)
        .contains(
            new Effect.CloseSync(FIRST, SyncEnd.DONE),
            new Effect.CloseSync(SECOND, SyncEnd.DONE),
            new Effect.StopTimer(new TimerKey.SyncRound()));
    effects.clear();
    client.onRoundTimer(PEERS, false, now, effects::add);
    assertThat(effects).isEmpty();
  }
}
