package dev.verdigris.versionvector;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.DependenciesCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Node `SELF` syncs from `B`, which has three versions of `A` and two of its own.
class ProvisionalVersionsTest {
  private static final Duration UNAVAILABLE_AFTER = Duration.ofMinutes(1);
  private static final ActorId SELF = new ActorId(0, 1);
  private static final ActorId A = new ActorId(0, 2);
  private static final ActorId B = new ActorId(0, 3);
  private static final ActorId LOST = new ActorId(0, 4);

  private final VersionVectorView stored = new VersionVectorView(new TreeMap<>());
  private ProvisionalVersions provisional =
      new ProvisionalVersions(SELF, stored, UNAVAILABLE_AFTER);
  private Moment now = Moment.START;

  @Test
  void syncedVersionIsProvisionalUntilThePeersOtherVersionsAreStored() {
    store(A, 1);
    provisional.onSyncBegun(B, state(3, 2), true);
    store(A, 3);
    assertThat(provisional.intersects(A, 1, 1)).as("stored before the sync").isFalse();
    assertThat(provisional.intersects(A, 1, 2)).isTrue();

    store(B, 2);
    assertThat(provisional.intersects(A, 1, 3)).isFalse();
  }

  @Test
  void restoredLocalVersionIsProvisionalHereAndForPeersUntilItsDependencyArrives() {
    store(SELF, 2);
    provisional.load(
        new ProvisionalState(versionOf(SELF, 1).plus(versionOf(B, 1)), Dependencies.NONE));
    assertThat(provisional.intersects(SELF, 1, 1)).isTrue();
    assertThat(provisional.stateOf(SELF, 1, 1).awaited().get(B)).isEqualTo(RangeSet.of(1, 1));
    assertThat(provisional.intersects(SELF, 2, 2)).as("written after the restore").isFalse();

    store(B, 1);
    assertThat(provisional.intersects(SELF, 1, 2)).isFalse();
  }

  @Test
  void strandedLocalVersionIsReleasedByARepairFromAPeerThatHasItWhole() {
    store(SELF, 1);
    provisional.load(
        new ProvisionalState(Dependencies.NONE, versionOf(SELF, 1).plus(versionOf(LOST, 1))));
    assertThat(provisional.intersects(SELF, 1, 1)).isTrue();

    assertThat(provisional.beginRepair(B, versionOf(SELF, 1)::get, ProvisionalState.NONE)).isTrue();
    provisional.onRepairEnded(true);
    assertThat(provisional.intersects(SELF, 1, 1)).isFalse();
  }

  @Test
  void versionThatThePeerStoresDuringTheSyncIsAwaitedToo() {
    provisional.onSyncBegun(B, state(3, 2), true);
    provisional.onDependencies(B, versionOf(B, 3));
    store(A, 3);
    store(B, 2);
    assertThat(provisional.intersects(A, 1, 3)).isTrue();

    store(B, 3);
    assertThat(provisional.intersects(A, 1, 3)).isFalse();
  }

  @Test
  void dependencyThatBecomesContestedIsNotSatisfiedByItsNumber() {
    syncWithoutTheLastVersionOfB();
    provisional.setContested(versionOf(B, 2));
    store(B, 2);

    assertThat(provisional.intersects(A, 1, 3)).isTrue();
  }

  @Test
  void broadcastThatDependsOnAContestedVersionAwaitsTheStateOfItsWriter() {
    store(B, 2);
    provisional.setContested(versionOf(B, 2));
    provisional.onPushed(chunkOfA(1, versionOf(B, 2)));
    store(A, 1);
    assertThat(provisional.intersects(A, 1, 1)).isTrue();

    hearFrom(A, state(1, 2), Duration.ZERO);
    assertThat(provisional.intersects(A, 1, 1)).isFalse();
  }

  @Test
  void provisionalVersionPassesItsDependenciesToAPeer() {
    syncWithoutTheLastVersionOfB();

    assertThat(provisional.stateOf(A, 3, 3).awaited().get(B).contains(2)).isTrue();
    assertThat(provisional.stateOf(SELF, 1, 3).isEmpty()).isTrue();
  }

  @Test
  void restartKeepsTheProvisionalVersionsAlsoAfterAFailedBatch() {
    syncWithoutTheLastVersionOfB();
    assertThat(provisional.takeUnsaved(List.of())).isNotNull();
    assertThat(provisional.takeUnsaved(List.of())).isNull();
    provisional.onBatchFailed();
    restart();
    assertThat(provisional.intersects(A, 1, 3)).isTrue();

    store(B, 2);
    assertThat(provisional.takeUnsaved(List.of())).isEqualTo(ProvisionalState.NONE);
  }

  @Test
  void broadcastChunkIsProvisionalOnlyIfADependencyIsMissing() {
    store(B, 1);
    provisional.onPushed(chunkOfA(1, versionOf(B, 1)));
    assertThat(provisional.isWaiting()).isFalse();

    provisional.onPushed(chunkOfA(2, versionOf(B, 2)));
    store(A, 2);
    assertThat(provisional.intersects(A, 2, 2)).isTrue();
    store(B, 2);
    assertThat(provisional.intersects(A, 2, 2)).isFalse();
  }

  @Test
  void strandedVersionsOutlastTimeAndRestartsUntilTheLostOneArrives() {
    strand();
    assertThat(provisional.needsBatch()).isTrue();
    restart();
    hearFrom(A, state(3, 1), Duration.ofDays(1));

    assertThat(provisional.isWaiting()).isFalse();
    assertThat(provisional.intersects(A, 1, 3)).isTrue();
    assertThat(beginRepair(B, state(3, 2), ProvisionalState.NONE)).as("a sync suffices").isFalse();
    store(B, 2);
    assertThat(provisional.state()).isEqualTo(ProvisionalState.NONE);
  }

  @Test
  void repairReleasesOnlyWhatIsSettledOnThePeer() {
    strand();
    var onPeer = new ProvisionalState(Dependencies.NONE, versionOf(B, 1));

    assertThat(beginRepair(A, state(3, 1), onPeer)).isTrue();
    assertThat(provisional.intersects(A, 1, 3)).isTrue();
    provisional.onRepairEnded(true);

    assertThat(provisional.intersects(A, 1, 3)).isFalse();
    assertThat(provisional.intersects(B, 1, 1)).isTrue();
    assertThat(beginRepair(A, state(3, 1), onPeer)).as("a second repair").isFalse();
  }

  @Test
  void failedRepairAlsoStrandsWhatWasSyncedMeanwhile() {
    strand();
    assertThat(beginRepair(A, state(4, 1), ProvisionalState.NONE)).isTrue();
    provisional.onSyncBegun(A, state(4, 1), true);
    store(A, 4);

    provisional.onRepairEnded(false);

    assertThat(provisional.state().stranded().get(A)).isEqualTo(RangeSet.of(1, 4));
  }

  @Test
  void syncDuringARepairIsStoredAsAwaitedAndAsStranded() {
    strand();
    assertThat(beginRepair(A, state(3, 1), ProvisionalState.NONE)).isTrue();
    provisional.onSyncBegun(A, state(4, 1), true);

    ProvisionalState saved = requireNonNull(provisional.takeUnsaved(List.of()));

    assertThat(saved.awaited()).isEqualTo(versionOf(A, 4));
    assertThat(saved.stranded().get(A)).isEqualTo(RangeSet.of(1, 4));
  }

  @Test
  void releaseOfAStoredSetWithAHolderNeedsOneBatch() {
    provisional.onSyncBegun(B, state(3, 0), false);
    provisional.takeUnsaved(List.of());
    store(A, 3);
    assertThat(provisional.needsBatch()).isFalse();

    hearFrom(B, state(3, 0), Duration.ZERO);

    assertThat(provisional.needsBatch()).isTrue();
    assertThat(provisional.takeUnsaved(List.of())).isEqualTo(ProvisionalState.NONE);
    provisional.onBatchFailed();
    assertThat(provisional.needsBatch()).isFalse();
  }

  @Test
  void releaseOfAStoredSetWhoseVersionsHaveArrivedNeedsNoBatch() {
    syncWithoutTheLastVersionOfB();
    provisional.takeUnsaved(List.of());

    store(B, 2);

    assertThat(provisional.needsBatch()).isFalse();
  }

  @Test
  void peerThatStillAwaitsALostVersionDoesNotRestartTheWait() {
    strand();

    provisional.adopt(
        A, new ProvisionalState(versionOf(B, 2).plus(versionOf(A, 4)), Dependencies.NONE));

    assertThat(provisional.isWaiting()).isFalse();
    assertThat(provisional.intersects(A, 4, 4)).isTrue();
  }

  @Test
  void versionThatSomePeerOffersIsAwaitedIndefinitely() {
    syncWithoutTheLastVersionOfB();
    for (int round = 0; round < 5; round++) {
      hearFrom(A, state(3, 1), UNAVAILABLE_AFTER.dividedBy(2));
      hearFrom(B, state(3, 2), UNAVAILABLE_AFTER.dividedBy(2));
    }

    assertThat(provisional.intersects(A, 1, 3)).isTrue();
  }

  @Test
  void partialStateMakesAllProvisionalUntilThatPeerListsEverything() {
    store(A, 3);
    provisional.onSyncBegun(B, state(3, 0), false);
    hearFrom(A, state(3, 0), Duration.ZERO);
    assertThat(provisional.intersects(A, 1, 1)).isTrue();

    hearFrom(B, state(3, 2), Duration.ZERO);
    assertThat(provisional.intersects(A, 1, 1)).isTrue();
    store(B, 2);
    assertThat(provisional.intersects(A, 1, 1)).isFalse();
  }

  @Test
  void stateWithTooManyActorsIsRememberedByItsPeerWhichMayDisappear() {
    var large = new TreeMap<ActorId, ActorVersions>();
    for (int i = 0; i <= Dependencies.RANGES_MAX; i++) {
      large.put(new ActorId(1, i), upTo(1));
    }
    provisional.onSyncBegun(B, large, true);
    assertThat(provisional.state().awaited()).isEqualTo(Dependencies.onAllOf(B));

    hearFrom(A, state(0, 0), Duration.ZERO);
    hearFrom(A, state(0, 0), UNAVAILABLE_AFTER);
    assertThat(provisional.isWaiting()).isFalse();
    assertThat(provisional.intersects(A, 1, 1)).isTrue();

    assertThat(beginRepair(A, state(0, 0), ProvisionalState.NONE)).isTrue();
    provisional.onRepairEnded(true);
    assertThat(provisional.state()).isEqualTo(ProvisionalState.NONE);
  }

  @Test
  void departedHolderIsAwaitedOnlyBrieflyEvenIfPeersKeepNamingIt() {
    provisional.onSyncBegun(B, state(3, 0), false);
    hearFrom(A, state(0, 0), Duration.ZERO);
    provisional.adopt(A, new ProvisionalState(Dependencies.onAllOf(B), Dependencies.NONE));
    Moment later = now.plus(ProvisionalVersions.DEPARTED_HOLDER_WAIT);

    provisional.checkHolders(_ -> true, now);
    provisional.checkHolders(_ -> false, later);
    assertThat(provisional.isWaiting()).isTrue();

    provisional.checkHolders(_ -> true, later);
    assertThat(provisional.state().stranded()).isEqualTo(Dependencies.onAllOf(B));
  }

  @Test
  void chunkOfAVersionThatNeverCompletesHoldsBackNoOther() {
    syncWithoutTheLastVersionOfB();
    provisional.onSynced(B, firstChunkOfLostWriter());

    store(B, 2);

    assertThat(provisional.state()).isEqualTo(ProvisionalState.NONE);
  }

  @Test
  void chunkOfAVersionThatNeverCompletesHoldsBackNoOtherAfterARestart() {
    syncWithoutTheLastVersionOfB();
    provisional.onSynced(B, firstChunkOfLostWriter());
    restart();

    store(B, 2);

    assertThat(provisional.intersects(A, 1, 3)).isFalse();
  }

  @Test
  void versionFromChunksIsProvisionalHereAndOnPeersUntilItsDependenciesAreStored() {
    syncWithoutTheLastVersionOfB();
    provisional.onSynced(B, firstChunkOfLostWriter());
    assertThat(provisional.stateOf(LOST, 1, 1).awaited().get(B).contains(2)).isTrue();

    store(LOST, 1);
    assertThat(provisional.state().awaited().get(LOST).contains(1)).isTrue();
    store(B, 2);
    assertThat(provisional.intersects(LOST, 1, 1)).isFalse();
  }

  @Test
  void versionThatTheLastBatchHasCompletedStaysProvisionalAfterARestart() {
    syncWithoutTheLastVersionOfB();
    provisional.onSynced(B, firstChunkOfLostWriter());
    restart();

    store(LOST, 1);
    assertThat(provisional.intersects(LOST, 1, 1)).isTrue();
    store(B, 2);
    assertThat(provisional.intersects(LOST, 1, 1)).isFalse();
  }

  @Test
  void partialVersionIsStrandedWithItsDependencies() {
    syncWithoutTheLastVersionOfB();
    provisional.onSynced(B, firstChunkOfLostWriter());
    hearFrom(A, state(3, 1), Duration.ZERO);
    hearFrom(A, state(3, 1), UNAVAILABLE_AFTER);

    store(LOST, 1);

    assertThat(provisional.intersects(LOST, 1, 1)).isTrue();
  }

  @Test
  void waitingClientShortensTheWaitForAVersionThatNoPeerOffers() {
    syncWithoutTheLastVersionOfB();
    hearFrom(A, state(3, 1), Duration.ZERO);
    hearFrom(A, state(3, 1), Duration.ofSeconds(1));
    provisional.onPositionAwaited();
    hearFrom(A, state(3, 1), ProvisionalVersions.UNAVAILABLE_WHILE_WAITING);
    assertThat(provisional.isWaiting()).isTrue();

    provisional.onPositionAwaited();

    assertThat(provisional.isWaiting()).isFalse();
    assertThat(beginRepair(A, state(3, 1), ProvisionalState.NONE)).isTrue();
  }

  @Test
  void versionThatALongSessionStillOffersIsNotStranded() {
    syncWithoutTheLastVersionOfB();
    for (int round = 0; round < 3; round++) {
      provisional.onStillOffered(state(3, 2));
      hearFrom(A, state(3, 1), UNAVAILABLE_AFTER);
      provisional.onPositionAwaited();
    }

    assertThat(provisional.isWaiting()).isTrue();
  }

  private void restart() {
    byte[] saved = DependenciesCodec.encode(requireNonNull(provisional.takeUnsaved(List.of())));
    provisional = new ProvisionalVersions(SELF, stored, UNAVAILABLE_AFTER);
    provisional.load(DependenciesCodec.decode(saved));
  }

  private static Changeset.Full firstChunkOfLostWriter() {
    return new Changeset.Full(
        LOST, new DbVersion(1), List.of(), SeqRange.of(0, 0), new Seq(9), Timestamp.ZERO);
  }

  private void strand() {
    syncWithoutTheLastVersionOfB();
    hearFrom(A, state(3, 1), Duration.ofDays(1));
    assertThat(provisional.isWaiting()).as("time in isolation does not count").isTrue();
    hearFrom(A, state(3, 1), UNAVAILABLE_AFTER);
  }

  private boolean beginRepair(
      ActorId peer, SortedMap<ActorId, ActorVersions> state, ProvisionalState onPeer) {
    return provisional.beginRepair(
        peer, actor -> state.getOrDefault(actor, ActorVersions.EMPTY).completeVersions(), onPeer);
  }

  private void syncWithoutTheLastVersionOfB() {
    provisional.onSyncBegun(B, state(3, 2), true);
    store(A, 3);
    store(B, 1);
  }

  private void hearFrom(ActorId peer, SortedMap<ActorId, ActorVersions> state, Duration after) {
    now = now.plus(after);
    provisional.onWholePeerState(peer, state, now);
  }

  private void store(ActorId actor, long head) {
    stored.update(actor, upTo(head));
    provisional.onVersionsChanged();
  }

  private static SortedMap<ActorId, ActorVersions> state(long headOfA, long headOfB) {
    return new TreeMap<>(Map.of(A, upTo(headOfA), B, upTo(headOfB)));
  }

  private static ActorVersions upTo(long head) {
    return new ActorVersions(new DbVersion(head), RangeSet.EMPTY, new TreeMap<>());
  }

  private static Dependencies versionOf(ActorId actor, long version) {
    return Dependencies.of(Map.of(actor, RangeSet.of(version, version)));
  }

  private static Changeset.Full chunkOfA(long version, Dependencies dependencies) {
    return new Changeset.Full(
        A,
        new DbVersion(version),
        List.of(),
        SeqRange.of(0, 0),
        new Seq(0),
        Timestamp.ZERO,
        CausalContext.EMPTY,
        dependencies);
  }
}
