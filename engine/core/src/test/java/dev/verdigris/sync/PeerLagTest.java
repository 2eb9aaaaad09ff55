package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.sync.PeerLag.Behind;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeerLagTest {
  private static final ActorId A = actor(1);
  private static final ActorId B = actor(2);
  private static final ActorId PEER = actor(3);

  private final VersionVectorView versionVector =
      new VersionVectorView(
          new TreeMap<>(
              Map.of(
                  A, actorVersions(10, RangeSet.EMPTY), B, actorVersions(5, RangeSet.of(2, 3)))));
  private final PeerLag lag = new PeerLag(new CachedSyncState(versionVector));
  private Moment now = Moment.START;

  private static ActorVersions actorVersions(long head, RangeSet gaps) {
    return new ActorVersions(new DbVersion(head), gaps, Collections.emptyNavigableMap());
  }

  private void peerReports(Map<ActorId, ActorVersions> versions) {
    peerReports(versions, Dependencies.NONE);
  }

  private void peerReports(Map<ActorId, ActorVersions> versions, Dependencies awaited) {
    lag.onPeerState(
        PEER, new SyncState(new TreeMap<>(versions)), awaited, List.of(ActorGroup.ALL), now);
  }

  private Optional<Behind> lagOf(ActorId peer) {
    return Optional.ofNullable(lag.all(now).get(peer));
  }

  @Test
  void lagIsKnownOnlyForSyncedPeers() {
    lag.onEqualState(A, now);
    assertThat(lagOf(A)).isPresent();
    assertThat(lagOf(PEER)).isEmpty();
  }

  @Test
  void reportOfAPastHostIsEvicted() {
    lag.onEqualState(A, now);
    now = now.plus(Duration.ofDays(3));
    lag.onEqualState(B, now);
    assertThat(lagOf(A)).isEmpty();
    assertThat(lagOf(B)).isPresent();
  }

  @Test
  void countsLocalVersionsMissingOnPeer() {
    peerReports(Map.of(A, actorVersions(7, RangeSet.of(1, 2))));
    assertThat(lagOf(PEER))
        .map(Behind::versions)
        .as("1, 2, 8, 9, 10 of A; 1, 4, 5 of B")
        .contains(8L);
  }

  @Test
  void peerThatIsAheadHasNoLag() {
    peerReports(Map.of(A, actorVersions(12, RangeSet.EMPTY), B, actorVersions(5, RangeSet.EMPTY)));
    assertThat(lagOf(PEER)).contains(new Behind(0, Duration.ZERO, Duration.ZERO));
  }

  @Test
  void peerThatAlwaysLacksOnlyTheLatestVersionHasNoGrowingLag() {
    for (int head = 11; head < 100; head++) {
      now = now.plus(Duration.ofSeconds(1));
      versionVector.update(A, actorVersions(head, RangeSet.EMPTY));
      peerReports(
          Map.of(A, actorVersions(head - 1, RangeSet.EMPTY), B, actorVersions(5, RangeSet.EMPTY)));
    }

    assertThat(lagOf(PEER)).contains(new Behind(1, Duration.ZERO, Duration.ZERO));
  }

  @Test
  void peerThatReceivesOnlyOverwrittenVersionsHasGrowingLag() {
    for (int head = 11; head <= 41; head++) {
      now = now.plus(Duration.ofSeconds(1));
      versionVector.update(A, actorVersions(head, RangeSet.EMPTY));
      peerReports(
          Map.of(A, actorVersions(head - 1, RangeSet.EMPTY), B, actorVersions(5, RangeSet.EMPTY)),
          Dependencies.of(new TreeMap<>(Map.of(A, RangeSet.of(11, head)))));
    }

    assertThat(lagOf(PEER)).map(Behind::age).contains(Duration.ofSeconds(30));
  }

  @Test
  void ageMeasuresContinuousPeerLag() {
    peerReports(Map.of());
    now = now.plus(Duration.ofSeconds(20));
    peerReports(Map.of(A, actorVersions(10, RangeSet.EMPTY)));
    now = now.plus(Duration.ofSeconds(3));
    assertThat(lagOf(PEER)).contains(new Behind(3, Duration.ofSeconds(20), Duration.ofSeconds(3)));
    lag.onEqualState(PEER, now);
    now = now.plus(Duration.ofSeconds(4));
    assertThat(lagOf(PEER)).contains(new Behind(0, Duration.ZERO, Duration.ofSeconds(4)));
    peerReports(Map.of());
    assertThat(lagOf(PEER)).map(Behind::age).contains(Duration.ZERO);
  }
}
