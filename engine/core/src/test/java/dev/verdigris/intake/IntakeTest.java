package dev.verdigris.intake;

import static dev.verdigris.hash.SplitMix64.mix;
import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.chunk;
import static dev.verdigris.model.Samples.cleared;
import static dev.verdigris.model.Samples.completeVersion;
import static dev.verdigris.model.Samples.schemaChange;
import static dev.verdigris.protocol.Effect.GrantSyncCredit.costOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.intake.Intake.PushResult;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ApplyDecision;
import dev.verdigris.versionvector.VersionVector;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IntakeTest {
  private static final ActorId SELF = actor(0);
  private static final ActorId A = actor(1);
  private static final SyncId SESSION = new SyncId(SyncId.Role.CLIENT, 1);

  private final VersionVector versionVector = new VersionVector(new TreeMap<>());
  private final VersionVectorView view = new VersionVectorView(versionVector.snapshot());
  private final List<Effect> effects = new ArrayList<>();

  private Intake intake(int waitingMax, int batchMax) {
    return new Intake(new IntakeConfig(waitingMax, 1L << 20, batchMax, 1L << 20), SELF, view, 4);
  }

  private static Intake.PushResult push(Intake intake, Changeset.Full changeset) {
    return intake.offerPushed(changeset, BatchPolicy.OFF, false, Moment.START);
  }

  /// Ends the step and returns the batch that it starts, or an empty list.
  private List<Changeset> flush(Intake intake) {
    effects.clear();
    intake.flush(effects::add);
    return effects.stream()
        .filter(Effect.Apply.class::isInstance)
        .flatMap(effect -> ((Effect.Apply) effect).batch().stream())
        .toList();
  }

  private void store(List<Changeset> batch) {
    var pending = versionVector.beginTransaction();
    for (Changeset changeset : batch) {
      if (pending.decide(changeset) instanceof ApplyDecision.ToStore toStore) {
        pending.recordStored(toStore);
      }
    }
    versionVector.publish(pending).forEach(view::update);
  }

  @Test
  void schemaChangeIsLeftToSyncIfAFullQueueHasDroppedAnEarlierVersion() {
    Intake intake = intake(2, 100);
    push(intake, schemaChange(A, 1));
    push(intake, schemaChange(A, 2));
    push(intake, completeVersion(actor(2), 1));

    assertThat(flush(intake)).containsExactly(completeVersion(actor(2), 1));
    assertThat(intake.takeLeftToSync()).isTrue();
  }

  @Test
  void schemaChangeIsLeftToSyncIfTheBatchOfAnEarlierVersionHasFailed() {
    Intake intake = intake(100, 100);
    push(intake, schemaChange(A, 1));
    flush(intake);
    push(intake, schemaChange(A, 2));
    intake.onBatchFinished(true);

    assertThat(flush(intake)).isEmpty();
    assertThat(intake.takeLeftToSync()).isTrue();

    intake.onBatchFinished(false);
    push(intake, schemaChange(A, 1));
    assertThat(push(intake, schemaChange(A, 2))).isEqualTo(PushResult.REQUEUED);
    assertThat(flush(intake)).containsExactly(schemaChange(A, 1), schemaChange(A, 2));
  }

  @Test
  void schemaChangeIsRelayedButNotAppliedBeforeItsWritersEarlierVersions() {
    Intake intake = intake(100, 100);
    Changeset.Full drop = schemaChange(A, 2);

    assertThat(push(intake, drop)).isEqualTo(Intake.PushResult.FIRST_SEEN);
    assertThat(flush(intake)).isEmpty();
    assertThat(intake.takeLeftToSync()).isTrue();

    push(intake, completeVersion(A, 1));
    push(intake, drop);
    assertThat(flush(intake)).containsExactly(completeVersion(A, 1), drop);
  }

  @Test
  void appliesImmediatelyWhenIdleAndBatchesWhenBusy() {
    Intake intake = intake(100, 100);
    push(intake, completeVersion(A, 1));
    assertThat(flush(intake)).containsExactly(completeVersion(A, 1));
    push(intake, completeVersion(A, 2));
    push(intake, completeVersion(A, 3));
    assertThat(flush(intake)).isEmpty();
    store(List.of(completeVersion(A, 1)));
    intake.onBatchFinished(false);
    assertThat(flush(intake)).containsExactly(completeVersion(A, 2), completeVersion(A, 3));
  }

  @Test
  void batchRespectsChangeLimitButHasAtLeastOneChangeset() {
    Intake intake = intake(100, 10);
    push(intake, chunk(A, 1, 0, 19, 19));
    push(intake, chunk(A, 2, 0, 5, 5));
    push(intake, chunk(A, 3, 0, 5, 5));
    for (int version = 1; version <= 3; version++) {
      assertThat(flush(intake)).hasSize(1);
      intake.onBatchFinished(false);
    }
  }

  @Test
  void syncedCopyOfQueuedChangesetIsMarkedAsRepeated() {
    Intake intake = intake(100, 100);
    push(intake, completeVersion(A, 1));
    intake.offerSynced(SESSION, completeVersion(A, 1));
    intake.offerSynced(SESSION, completeVersion(A, 2));

    assertThat(flush(intake))
        .containsExactly(completeVersion(A, 1), completeVersion(A, 1), completeVersion(A, 2));
    assertThat(((Effect.Apply) effects.getLast()).repeated()).isEqualTo(RangeSet.of(1, 1));
  }

  @Test
  void queuedOrStoredChangesetIsDuplicate() {
    Intake intake = intake(100, 100);
    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(PushResult.FIRST_SEEN);
    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(PushResult.DUPLICATE);
    store(flush(intake));
    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(PushResult.DUPLICATE);
    intake.onBatchFinished(false);
    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(PushResult.DUPLICATE);
    assertThat(intake.stats().duplicates()).isEqualTo(3);
  }

  @Test
  void acceptsNewActorAfterAnyNumberOfPastOnes() {
    for (int i = 0; i < 70_000; i++) {
      view.update(
          new ActorId(mix(i), i),
          new ActorVersions(new DbVersion(1), RangeSet.EMPTY, new TreeMap<>()));
    }
    Intake intake = intake(100, 100);
    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(PushResult.FIRST_SEEN);
    assertThat(intake.offerSynced(SESSION, completeVersion(actor(2), 1))).isTrue();
  }

  @Test
  void sessionStaysPendingWhileAPushedCopyOfItsChangesetIsBeingApplied() {
    Intake intake = intake(100, 100);
    push(intake, completeVersion(A, 1));
    flush(intake);

    intake.offerSynced(SESSION, completeVersion(A, 1));

    assertThat(intake.hasPendingFrom(SESSION)).isTrue();
  }

  @Test
  void localVersionsFromPeersAreIgnored() {
    Intake intake = intake(100, 100);
    assertThat(push(intake, completeVersion(SELF, 1))).isEqualTo(PushResult.DUPLICATE);
    assertThat(intake.offerSynced(SESSION, cleared(SELF, 1, 3))).isFalse();
    assertThat(flush(intake)).isEmpty();
  }

  /// Guards against a relay storm: if a schema error makes every apply fail and each failure makes
  /// the node forget the changeset, every copy that arrives is relayed as new.
  @Test
  void failedChangesetIsAppliedAgainButNotRelayedAgain() {
    Intake intake = intake(100, 100);
    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(PushResult.FIRST_SEEN);
    for (int i = 0; i < 50; i++) {
      assertThat(flush(intake)).containsExactly(completeVersion(A, 1));
      intake.onBatchFinished(true);
      assertThat(push(intake, completeVersion(A, 1))).isEqualTo(PushResult.REQUEUED);
    }
    assertThat(intake.stats().batchesFailed()).isEqualTo(50);
  }

  @Test
  void relayingIsBoundedUnderAnySchedule() {
    for (long seed = 0; seed < 50; seed++) {
      var random = new SplittableRandom(seed);
      Intake intake = intake(1 + random.nextInt(6), 1 + random.nextInt(6));
      var firsts = new TreeMap<String, Integer>();
      for (int step = 0; step < 600; step++) {
        Changeset.Full piece =
            completeVersion(actor(1 + random.nextInt(8)), 1 + random.nextInt(40));
        switch (random.nextInt(6)) {
          case 0 -> intake.onBatchFinished(true);
          case 1 -> intake.offerSynced(SESSION, piece);
          case 2 -> flush(intake);
          default -> {
            if (push(intake, piece) == PushResult.FIRST_SEEN) {
              firsts.merge(piece.actor() + "/" + piece.version(), 1, Integer::sum);
            }
          }
        }
      }
      assertThat(firsts.values()).as("seed " + seed).isNotEmpty().containsOnly(1);
    }
  }

  @Test
  void fullQueueDropsOldestBroadcastAndAcceptsItAgain() {
    Intake intake = intake(2, 100);
    push(intake, completeVersion(A, 1));
    flush(intake);
    push(intake, completeVersion(A, 2));
    push(intake, completeVersion(actor(2), 2));
    push(intake, completeVersion(A, 4));
    assertThat(flush(intake)).isEmpty();
    assertThat(effects)
        .containsExactly(new Effect.EmitEvent(new Event.ChangesDropped(Event.Queue.INTAKE, 1)));
    intake.onBatchFinished(false);
    assertThat(flush(intake)).containsExactly(completeVersion(actor(2), 2), completeVersion(A, 4));
    assertThat(push(intake, completeVersion(A, 2))).isEqualTo(PushResult.REQUEUED);
    assertThat(push(intake, completeVersion(actor(2), 2))).isEqualTo(PushResult.DUPLICATE);
  }

  @Test
  void syncedChangesetsAreNeverDropped() {
    Intake intake = intake(2, 100);
    push(intake, completeVersion(A, 1));
    flush(intake);
    push(intake, completeVersion(A, 2));
    for (int version = 3; version <= 9; version++) {
      assertThat(intake.offerSynced(SESSION, completeVersion(A, version))).isTrue();
    }
    assertThat(intake.hasPendingFrom(SESSION)).isTrue();
    intake.onBatchFinished(false);
    assertThat(flush(intake)).hasSize(7).doesNotContain(completeVersion(A, 2));
    assertThat(intake.onBatchFinished(false))
        .containsExactlyEntriesOf(
            new TreeMap<>(Map.of(SESSION, 7 * costOf(completeVersion(A, 3)))));
    assertThat(intake.hasPendingFrom(SESSION)).isFalse();
  }

  @Test
  void pushThatSyncHasOvertakenIsRelayedOnceAndAppliedOnce() {
    Intake intake = intake(10, 10);
    intake.offerSynced(SESSION, completeVersion(A, 1));

    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(Intake.PushResult.FIRST_SEEN);
    assertThat(push(intake, completeVersion(A, 1))).isEqualTo(Intake.PushResult.DUPLICATE);
    assertThat(flush(intake)).containsExactly(completeVersion(A, 1));
  }

  @Test
  void failedBatchStillReturnsSyncCredit() {
    Intake intake = intake(10, 10);
    intake.offerSynced(SESSION, completeVersion(A, 1));
    flush(intake);
    assertThat(intake.onBatchFinished(true)).containsEntry(SESSION, costOf(completeVersion(A, 1)));
    assertThat(intake.offerSynced(SESSION, completeVersion(A, 1))).isTrue();
  }

  @Test
  void clockDriftIsReportedOnceUntilItRecovers() {
    var clocks = new PeerClocks(new HybridClock(() -> 1_000_000_000L));
    var correct = Timestamp.ofUnixNanos(1_000_000_000L);
    var ahead = Timestamp.ofUnixNanos(9_000_000_000L);
    clocks.observeChange(ahead); // The commit time of a change, which may be old.
    assertThat(effects).isEmpty();
    clocks.observePeer(A, ahead, effects::add);
    clocks.observePeer(A, ahead, effects::add);
    assertThat(effects).containsExactly(new Effect.EmitEvent(new Event.ClockDrift(A, ahead)));
    clocks.observePeer(A, correct, effects::add);
    clocks.observePeer(A, ahead, effects::add);
    assertThat(effects).hasSize(2);
  }
}
