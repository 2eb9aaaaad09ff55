package dev.verdigris.fork;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Samples;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ForkDetectorTest {
  private static final ActorId SELF = Samples.actor(1);
  private static final ActorId OTHER = Samples.actor(2);
  private static final long CURRENT_ID = 100;
  private static final Event SELF_FORKED = new Event.ActorForked(SELF, true);

  private final VersionVectorView versions = new VersionVectorView(new TreeMap<>());
  private final List<Effect> effects = new ArrayList<>();
  private int peerCount = 3;
  private Moment now = Moment.START;
  private ForkDetector detector = start(new Epoch(SELF, 10, 1, 5));

  /// Starts a node that had written five versions before, and has written three since.
  private ForkDetector start(Epoch... stored) {
    versions.update(SELF, upTo(8, RangeSet.EMPTY));
    var started =
        new ForkDetector(
            SELF,
            new EpochState(recordsOf(stored), new EpochState.Current(CURRENT_ID, 6)),
            versions,
            () -> peerCount,
            new HybridClock(() -> 0),
            new Random(1));
    started.start(now);
    return started;
  }

  private static ActorVersions upTo(long head, RangeSet gaps) {
    return new ActorVersions(new DbVersion(head), gaps, new TreeMap<>());
  }

  private void receive(Epoch... epochs) {
    detector.onEpochs(List.of(epochs), now, effects::add);
    detector.flush(now, effects::add);
  }

  /// Runs a batch, and returns the epochs that it stores.
  private List<Epoch> runBatch(boolean fails) {
    var batch = (Effect.Apply) detector.withEpochs(new Effect.Apply(List.of()));
    detector.onBatchFinished(fails, now);
    detector.flush(now, effects::add);
    return batch.epochs();
  }

  private void advance(Duration duration) {
    now = now.plus(duration);
    detector.flush(now, effects::add);
  }

  private List<Event> events() {
    return effects.stream()
        .filter(Effect.EmitEvent.class::isInstance)
        .map(effect -> ((Effect.EmitEvent) effect).event())
        .toList();
  }

  private Effect.Reissue awaitReissue() {
    effects.clear();
    advance(Duration.ofMinutes(1));
    assertThat(effects).hasSize(1);
    return (Effect.Reissue) effects.getFirst();
  }

  @Test
  void ownEpochsReportedBackChangeNothing() {
    receive(new Epoch(SELF, 10, 1, 5), new Epoch(SELF, CURRENT_ID, 6, 7));
    assertThat(effects).isEmpty();
    assertThat(detector.needsBatch(now)).isFalse();
  }

  @Test
  void actorEndsOnlyAfterTheRevealingEpochIsStored() {
    Epoch lostBranch = new Epoch(SELF, 10, 1, 7);
    receive(lostBranch);
    assertThat(detector.needsBatch(now)).isTrue();
    assertThat(runBatch(true)).containsExactly(lostBranch);
    assertThat(events()).doesNotContain(SELF_FORKED);
    assertThat(detector.needsBatch(now)).as("a failing disk is not retried at once").isFalse();

    advance(ForkDetector.SAVE_RETRY_DELAY);
    assertThat(detector.needsBatch(now)).isTrue();
    assertThat(runBatch(false)).containsExactly(lostBranch);
    assertThat(events()).containsOnlyOnce(SELF_FORKED);
  }

  @Test
  void storedForkEndsTheActorAfterACrash() {
    detector = start(new Epoch(SELF, 10, 1, 7));
    detector.flush(now, effects::add);
    assertThat(events()).contains(SELF_FORKED);
  }

  @Test
  void copyOfTheRunningProcessContestsTheWholeEpoch() {
    receive(new Epoch(SELF, CURRENT_ID, 6, 9));
    var peer = new EpochHistory(new VersionVectorView(new TreeMap<>()));
    runBatch(false).forEach(peer::add);
    assertThat(events()).contains(SELF_FORKED);
    assertThat(peer.contested(SELF)).isEqualTo(RangeSet.of(6, 9));
  }

  @Test
  void versionWithoutAnEpochStillEndsTheActor() {
    var lost = new Event.HistoryLost(OTHER, new DbVersion(9), new DbVersion(8));
    detector.onHistoryLost(lost, now);
    assertThat(runBatch(false)).isNotEmpty();
    assertThat(events()).contains(lost);
  }

  @Test
  void contestedVersionsAreReissuedIncludingThoseThatArriveLater() {
    versions.update(OTHER, upTo(9, RangeSet.of(4, 4)));
    receive(new Epoch(OTHER, 1, 1, 4), new Epoch(OTHER, 2, 3, 9));
    assertThat(events())
        .containsExactly(
            new Event.ActorForked(OTHER, false), new Event.ForkRecovery(List.of(OTHER)));

    Effect.Reissue first = awaitReissue();
    assertThat(first.contested()).containsExactly(new Need.Whole(OTHER, VersionRange.of(3, 3)));
    assertThat(first.newActor()).isGreaterThan(OTHER);
    detector.onReissued(false, now);
    Effect.Reissue retry = awaitReissue();
    assertThat(retry.contested()).isEqualTo(first.contested());
    assertThat(retry.newActor()).isNotEqualTo(first.newActor());
    detector.onReissued(true, now);
    advance(Duration.ZERO);
    assertThat(events()).containsExactly(new Event.ForkRecovery(List.of()));

    versions.update(OTHER, upTo(9, RangeSet.EMPTY));
    detector.onVersionsChanged(OTHER, now);
    advance(Duration.ZERO);
    assertThat(awaitReissue().contested())
        .containsExactly(new Need.Whole(OTHER, VersionRange.of(4, 4)));
  }

  @Test
  void contestedVersionIsReportedAsEmptiedIfItArrivedEmptyOrIsReissued() {
    versions.update(OTHER, upTo(1, RangeSet.EMPTY));
    receive(new Epoch(OTHER, 1, 1, 2), new Epoch(OTHER, 2, 1, 2));
    detector.onSynced(new Changeset.Cleared(OTHER, VersionRange.of(1, 2)));
    versions.update(OTHER, upTo(2, RangeSet.EMPTY));
    assertReportsEmptied(RangeSet.of(2, 2));

    awaitReissue();
    detector.onReissued(true, now);
    assertReportsEmptied(RangeSet.of(1, 2));
  }

  private void assertReportsEmptied(RangeSet emptied) {
    var session = new SyncId(SyncId.Role.SERVER, 0);
    var sent = new ArrayList<Effect>();
    detector.sendEpochs(
        session, detector.digest(), effect -> sent.add(detector.withEpochs(effect)));
    var expected = new SyncMessage.Epochs(List.of(), Dependencies.of(Map.of(OTHER, emptied)));
    assertThat(sent).containsExactly(new Effect.SendSync(session, expected));
  }

  @Test
  void requestForChangesBringsTheReissueForwardInALargeCluster() {
    peerCount = 1_000;
    versions.update(OTHER, upTo(1, RangeSet.EMPTY));
    receive(new Epoch(OTHER, 1, 1, 1), new Epoch(OTHER, 2, 1, 1));
    advance(Duration.ofSeconds(35));
    assertThat(effects).noneMatch(Effect.Reissue.class::isInstance);

    detector.onChangesRequested();
    advance(Duration.ZERO);
    assertThat(effects).anyMatch(Effect.Reissue.class::isInstance);
  }

  @Test
  void pushCarriesTheEpochsOfItsVersions() {
    var address = NodeAddress.of(new byte[] {10, 0, 0, 1}, 8787);
    var rumor = new Message.Rumor(Samples.completeVersion(SELF, 7), new RelayInstruction.Hops(1));
    var push = new Message.Push(SELF, ClusterId.DEFAULT, List.of(rumor));
    assertThat(detector.withEpochs(new Effect.Send(address, push)))
        .isEqualTo(
            new Effect.Send(address, push.withEpochs(List.of(new Epoch(SELF, CURRENT_ID, 6, 8)))));
  }

  @Test
  void clientOfTheFirstReleaseIsSentNoEpochs() {
    detector.sendEpochs(new SyncId(SyncId.Role.SERVER, 0), null, effects::add);
    assertThat(effects).isEmpty();
  }

  private static ActorRecords recordsOf(Epoch... epochs) {
    var view = new VersionVectorView(new TreeMap<>());
    List.of(epochs).forEach(new EpochHistory(view)::add);
    return view.records();
  }
}
