package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LagTrackerTest {
  private static final ActorId SELF = actor(0);
  private static final ActorId A = actor(1);
  private static final ActorId B = actor(2);
  private static final Duration DAY = Duration.ofDays(1);

  private final VersionVectorView versionVector = new VersionVectorView(new TreeMap<>());
  private Moment now = Moment.START;
  private final HybridClock clock = new HybridClock(() -> DAY.toNanos() * 7 + now.nanos());
  private final LagTracker lag = new LagTracker(SELF, versionVector, clock);

  private static ActorVersions actorVersions(long head, RangeSet gaps) {
    return new ActorVersions(new DbVersion(head), gaps, Collections.emptyNavigableMap());
  }

  private void store(ActorId actor, long head, RangeSet gaps) {
    versionVector.update(actor, actorVersions(head, gaps));
    lag.onVersionsChanged(actor, now);
  }

  private void peerReports(ActorId actor, long head) {
    lag.onPeerState(
        new SyncState(new TreeMap<>(Map.of(actor, actorVersions(head, RangeSet.EMPTY)))), now);
  }

  private void advance(Duration time) {
    now = now.plus(time);
  }

  @Test
  void lagEndsWhenAllReportedVersionsAreStored() {
    peerReports(A, 10);
    advance(Duration.ofSeconds(1));
    assertThat(lag.view(now).actors())
        .containsExactly(new LagView.OfActor(A, 10, Duration.ofSeconds(1)));

    store(A, 10, RangeSet.EMPTY);
    peerReports(A, 10);
    assertThat(lag.view(now).actors()).isEmpty();
    assertThat(lag.view(now).versions()).isZero();
    assertThat(lag.view(now).age()).isZero();
  }

  @Test
  void countsGapsAndReportedVersionsAboveHead() {
    store(A, 10, RangeSet.of(3, 5));
    peerReports(A, 14);
    peerReports(B, 2);
    advance(Duration.ofSeconds(2));
    assertThat(lag.view(now).actors())
        .containsExactly(
            new LagView.OfActor(A, 7, Duration.ofSeconds(2)),
            new LagView.OfActor(B, 2, Duration.ofSeconds(2)));
    assertThat(lag.view(now).versions()).isEqualTo(9);
  }

  @Test
  void partialVersionCountsAsMissing() {
    var partial = new PartialVersion(RangeSet.of(0, 3), new Seq(9));
    versionVector.update(
        A,
        new ActorVersions(
            new DbVersion(1), RangeSet.EMPTY, new TreeMap<>(Map.of(new DbVersion(1), partial))));
    lag.onVersionsChanged(A, now);
    assertThat(lag.missing(A)).isOne();
  }

  @Test
  void pushedVersionIsMissingUntilApplied() {
    lag.onVersionReported(A, new DbVersion(1), now);
    assertThat(lag.missing(A)).isOne();
    store(A, 1, RangeSet.EMPTY);
    assertThat(lag.missing(A)).isZero();
    lag.onVersionReported(A, new DbVersion(1), now);
    assertThat(lag.missing(A)).isZero();
  }

  @Test
  void ageMeasuresContinuousLag() {
    store(A, 10, RangeSet.of(3, 5));
    advance(Duration.ofSeconds(1));
    store(A, 10, RangeSet.of(4, 4));
    advance(Duration.ofSeconds(1));
    assertThat(lag.view(now).age()).isEqualTo(Duration.ofSeconds(2));
    store(A, 10, RangeSet.EMPTY);
    peerReports(A, 11);
    assertThat(lag.view(now).age()).isZero();
  }

  @Test
  void ageIsThatOfTheOldestMissingVersionWhileAWriterStaysAhead() {
    for (int version = 1; version <= 600; version++) {
      peerReports(A, version);
      store(A, Math.max(0, version - 20), RangeSet.EMPTY);
      advance(Duration.ofSeconds(1));
    }

    assertThat(lag.view(now).age()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(23));
  }

  @Test
  void overwrittenVersionsCountUntilTheirDependenciesAreStored() {
    for (int version = 1; version <= 30; version++) {
      peerReports(A, version);
      lag.onFetched(new Changeset.Cleared(A, VersionRange.of(version, version)));
      store(A, version, RangeSet.EMPTY);
      advance(Duration.ofSeconds(1));
    }
    assertThat(lag.view(now).actors())
        .containsExactly(new LagView.OfActor(A, 1, Duration.ofSeconds(30)));

    lag.onDependenciesStored();

    assertThat(lag.view(now).actors()).isEmpty();
  }

  @Test
  void ageReflectsTimestampOfLastFetchedChangeset() {
    peerReports(A, 1_000);
    advance(Duration.ofSeconds(1));
    assertThat(lag.view(now).age()).isEqualTo(Duration.ofSeconds(1));
    lag.onFetched(changesetWritten(DAY));
    assertThat(lag.view(now).age()).isBetween(DAY, DAY.plusSeconds(1));
    lag.onFetched(changesetWritten(Duration.ofHours(1)));
    assertThat(lag.view(now).age()).isBetween(Duration.ofHours(1), Duration.ofMinutes(61));
    store(A, 1_000, RangeSet.EMPTY);
    lag.onDependenciesStored();
    assertThat(lag.view(now).age()).isZero();
  }

  private Changeset changesetWritten(Duration ago) {
    return new Changeset.Full(
        A,
        new DbVersion(1),
        List.of(),
        SeqRange.of(0, 0),
        new Seq(0),
        Timestamp.ofUnixNanos(DAY.toNanos() * 7 + now.nanos() - ago.toNanos()));
  }

  @Test
  void reportedVersionsExpireUnlessRepeated() {
    store(A, 10, RangeSet.of(3, 5));
    peerReports(A, 1_000);
    peerReports(B, 5);
    advance(LagTracker.REPORT_TTL.dividedBy(2));
    peerReports(B, 5);
    advance(LagTracker.REPORT_TTL.dividedBy(2).plusNanos(1));
    assertThat(lag.view(now).actors())
        .extracting(LagView.OfActor::versions)
        .as("the gap of A, and B")
        .containsExactly(3L, 5L);
  }

  @Test
  void gapThatNoPeerOffersStopsCountingUntilOneDoes() {
    store(A, 10, RangeSet.of(3, 5));
    advance(DAY);
    assertThat(lag.view(now).versions()).as("without a peer").isEqualTo(3);

    lag.onEqualState(now);
    assertThat(lag.view(now).actors()).isEmpty();

    peerReports(A, 10);
    assertThat(lag.view(now).actors()).containsExactly(new LagView.OfActor(A, 3, Duration.ZERO));
  }

  @Test
  void gapThatAPeerKeepsOfferingKeepsCounting() {
    store(A, 10, RangeSet.of(3, 5));
    for (int minute = 0; minute < 10; minute++) {
      peerReports(A, 10);
      advance(Duration.ofMinutes(1));
      lag.onEqualState(now);
    }

    assertThat(lag.view(now).age()).isEqualTo(Duration.ofMinutes(10));
  }

  @Test
  void tracksNoMoreActorsThanLimit() {
    for (int i = 0; i < LagTracker.ACTORS_MAX + 10; i++) {
      lag.onVersionReported(actor(i + 1), new DbVersion(Long.MAX_VALUE - 1), now);
    }
    assertThat(lag.view(now).actors()).hasSize(LagTracker.ACTORS_MAX);
    assertThat(lag.view(now).versions()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void localVersionsAreNeverMissing() {
    lag.onVersionReported(SELF, new DbVersion(3), now);
    peerReports(SELF, 9);
    peerReports(A, 9);
    assertThat(lag.view(now).actors()).containsExactly(new LagView.OfActor(A, 9, Duration.ZERO));
  }

  @Test
  void lagIsRecentOnlyWithinGracePeriod() {
    Duration grace = Duration.ofMillis(500);
    assertThat(lag.isOnlyRecentlyBehind(grace, now)).as("nothing is missing").isFalse();
    peerReports(A, 1);
    advance(grace.minusNanos(1));
    peerReports(B, 1);
    assertThat(lag.isOnlyRecentlyBehind(grace, now)).isTrue();
    advance(Duration.ofNanos(1));
    assertThat(lag.isOnlyRecentlyBehind(grace, now)).isFalse();
  }
}
