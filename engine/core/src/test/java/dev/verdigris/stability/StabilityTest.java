package dev.verdigris.stability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcLimits;
import dev.verdigris.protocol.GcWatermarks;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.Quorum;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.stability.Stability.SyncVerdict;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class StabilityTest {
  private static final ActorId SELF = new ActorId(0, 1);
  private static final ActorId FIRST = new ActorId(0, 2);
  private static final ActorId SECOND = new ActorId(0, 3);
  private static final long DAY = Duration.ofDays(1).toSeconds();
  private static final GcWatermarks PEER_WATERMARKS = new GcWatermarks(1_000, 1_000, 1);

  private final HybridClock clock = new HybridClock(() -> 1_000_000_000L);
  private final Stability stability =
      new Stability(
          StabilityConfig.DEFAULT,
          new Identity(SELF, new NodeAddress(0, 1, 1), clock.now(), ClusterId.DEFAULT),
          TombstoneGcState.NEW,
          clock);
  private final List<Effect> effects = new ArrayList<>();

  private SyncVerdict evaluate(ActorId peer) {
    var versionsByActor =
        new TreeMap<>(Map.of(SELF, ActorVersions.EMPTY, FIRST, ActorVersions.EMPTY));
    var state = new SyncState(versionsByActor);
    return stability.evaluatePeer(
        peer, PEER_WATERMARKS, state, false, true, new Moment(0), effects::add);
  }

  @Test
  void nodeIsStaleOnlyAfterSecondPeerReportsIt() {
    assertThat(evaluate(FIRST)).isEqualTo(SyncVerdict.REJECT);
    assertThat(evaluate(FIRST)).isEqualTo(SyncVerdict.REJECT);
    assertThat(effects).containsExactly(new Effect.EmitEvent(new Event.StalenessReported(FIRST)));
    assertThat(evaluate(SECOND)).isEqualTo(SyncVerdict.STALE);
    assertThat(effects).hasSize(1);
  }

  @Test
  void nodeAdoptsTheLongestRetentionThatIsStillConfirmed() {
    long day = Duration.ofDays(1).toSeconds();
    GcLimits limits = GcLimits.NONE.withRetention(30 * day, 10 * day, day);
    assertThat(limits.withRetention(7 * day, 11 * day, day).retentionSeconds()).isEqualTo(30 * day);
    assertThat(limits.withRetention(7 * day, 12 * day, day).retentionSeconds()).isEqualTo(7 * day);
    stability.mergeLimits(limits, effects::add);
    assertThat(stability.retention()).isEqualTo(Duration.ofDays(30));
  }

  @Test
  void memberThatIsLateAfterAnOutageOfAllHostsGetsTheWholeRetention() {
    long start = 1_800_000_000;
    long stopped = start - Duration.ofHours(20).toSeconds();
    long[] now = {start};
    var wall = new HybridClock(() -> now[0] * 1_000_000_000L);
    var before =
        new TombstoneGcState(
            stopped,
            1,
            0,
            1,
            false,
            Duration.ZERO,
            new TreeMap<>(),
            MemberRemovals.NONE,
            new Quorum(1, stopped, 1, 3, List.of(SELF, FIRST, SECOND)),
            GcLimits.NONE);
    var node =
        new Stability(
            new StabilityConfig(true, Duration.ofDays(7), Duration.ofDays(1)),
            new Identity(SELF, new NodeAddress(0, 1, 1), wall.now(), ClusterId.DEFAULT),
            before,
            wall);
    var peer = new Identity(FIRST, new NodeAddress(0, 2, 1), wall.now(), ClusterId.DEFAULT);
    for (int minute = 0; minute < 30; minute++) {
      now[0] += 60;
      var moment = new Moment(Duration.ofMinutes(minute).toNanos());
      node.onCaughtUp(
          FIRST, wall.now(), new GcWatermarks(now[0], 1, 1), Quorum.NONE, moment, effects::add);
      node.tick(
          List.of(new PersistedMember(new MemberUpdate(peer, 0, Liveness.ALIVE), null)),
          moment,
          effects::add);
    }
    assertThat(node.state().quorum().voters()).containsExactly(SELF, FIRST);
    assertThat(node.state().gcWatermark()).isBetween(2L, stopped);
  }

  @Test
  void joiningNodeIsStaleIfItHasSyncedFromAStalePeer() {
    var wall = new HybridClock(() -> 1_000_000L * 1_000_000_000L);
    var node =
        new Stability(
            StabilityConfig.DEFAULT,
            new Identity(SELF, new NodeAddress(0, 1, 1), wall.now(), ClusterId.DEFAULT),
            TombstoneGcState.NEW,
            wall);
    BiFunction<ActorId, GcWatermarks, SyncVerdict> evaluate =
        (peer, watermarks) ->
            node.evaluatePeer(
                peer,
                watermarks,
                new SyncState(new TreeMap<>()),
                false,
                true,
                new Moment(0),
                effects::add);
    assertThat(evaluate.apply(new ActorId(0, 9), PEER_WATERMARKS)).isEqualTo(SyncVerdict.ACCEPT);
    var current = new GcWatermarks(999_000, 500_000, 3);
    assertThat(evaluate.apply(FIRST, current)).isEqualTo(SyncVerdict.REJECT);
    assertThat(evaluate.apply(SECOND, current)).isEqualTo(SyncVerdict.STALE);
  }

  @Test
  void onlyHostsThatLeaveForGoodShrinkTheFleet() {
    assertThat(sizeAfterLeaving(2)).isEqualTo(3);
    assertThat(sizeAfterLeaving(90)).isEqualTo(2);
  }

  /// Of three hosts, one is partitioned, and another is stopped gracefully for some minutes. Returns the
  /// size of the quorum.
  private long sizeAfterLeaving(int minutes) {
    var before =
        new TombstoneGcState(
            0,
            0,
            0,
            1,
            false,
            Duration.ZERO,
            new TreeMap<>(),
            MemberRemovals.NONE,
            new Quorum(1, 1, 1, 3, List.of(SELF, FIRST)),
            GcLimits.NONE);
    var node =
        new Stability(
            StabilityConfig.DEFAULT,
            new Identity(SELF, new NodeAddress(0, 1, 1), clock.now(), ClusterId.DEFAULT),
            before,
            clock);
    var peer = new Identity(FIRST, new NodeAddress(0, 2, 1), clock.now(), ClusterId.DEFAULT);
    for (int minute = 0; minute < 120; minute++) {
      Liveness liveness = minute > 0 && minute <= minutes ? Liveness.DOWN : Liveness.ALIVE;
      node.tick(
          List.of(new PersistedMember(new MemberUpdate(peer, 0, liveness), null)),
          new Moment(Duration.ofMinutes(minute).toNanos()),
          effects::add);
    }
    return node.state().quorum().size();
  }

  @Test
  void fastClockDoesNotShortenTheRetention() {
    var fleet = new Fleet();
    fleet.peerClockLag = 3 * DAY;
    fleet.node.mergeLimits(GcLimits.NONE.withAbsence(fleet.now - 4 * DAY), effects::add);
    fleet.tick(member(FIRST, 2, Liveness.ALIVE), member(SECOND, 3, Liveness.ALIVE));
    long trueTime = fleet.now - fleet.peerClockLag;
    assertThat(fleet.node.state().gcWatermark()).isEqualTo(trueTime - 7 * DAY - DAY / 2);
  }

  @Test
  void restartOfAVoterThatIsFarBehindDoesNotMakeItStale() {
    var fleet = new Fleet();
    long stuckAt = fleet.now - 10 * DAY;
    fleet.secondStuckAt = stuckAt;
    fleet.tick(member(FIRST, 2, Liveness.ALIVE), member(SECOND, 3, Liveness.ALIVE));
    for (int minute = 0; minute < 30; minute++) {
      fleet.tick(member(FIRST, 2, Liveness.ALIVE), member(SECOND, 3, Liveness.DOWN));
    }
    assertThat(fleet.node.state().quorum().voters()).containsExactly(SELF, FIRST);
    assertThat(fleet.node.state().gcWatermark()).isBetween(2L, stuckAt);
  }

  @Test
  void hostWhoseAddressIsReusedGetsTheWholeRetention() {
    var fleet = new Fleet();
    fleet.tick(member(FIRST, 2, Liveness.ALIVE), member(SECOND, 3, Liveness.ALIVE));
    long stoppedAt = fleet.now;
    for (int minute = 0; minute < 3 * 24 * 60; minute++) {
      fleet.tick(
          member(FIRST, 2, Liveness.ALIVE),
          member(SECOND, 3, Liveness.DOWN),
          member(new ActorId(0, 4), 3, Liveness.ALIVE));
    }
    assertThat(fleet.node.hasQuorum()).isTrue();
    assertThat(fleet.node.state().gcWatermark()).isBetween(2L, stoppedAt);
  }

  @Test
  void absentMemberIsReportedAsDelayingCollectionUntilTheRetentionHasPassed() {
    var fleet = new Fleet();
    fleet.tick(member(FIRST, 2, Liveness.ALIVE), member(SECOND, 3, Liveness.ALIVE));
    var blockers = new ArrayList<ActorId>();

    for (int minute = 1; minute <= 8 * 24 * 60; minute++) {
      fleet.tick(member(FIRST, 2, Liveness.ALIVE), member(SECOND, 3, Liveness.DOWN));
      if (minute % (4 * 24 * 60) == 0) {
        blockers.add(Objects.requireNonNull(fleet.node.blocker()).member());
      }
    }

    assertThat(blockers).containsExactly(SECOND, FIRST);
  }

  private MemberUpdate member(ActorId actor, int host, Liveness liveness) {
    var identity = new Identity(actor, new NodeAddress(0, host, 1), clock.now(), ClusterId.DEFAULT);
    return new MemberUpdate(identity, 0, liveness);
  }

  /// One of three voters that have long had a quorum, with a retention of seven days.
  private final class Fleet {
    long now = 1_800_000_000;
    long peerClockLag;
    long secondStuckAt = Long.MAX_VALUE;
    private final HybridClock wall = new HybridClock(() -> now * 1_000_000_000L);
    final Stability node =
        new Stability(
            new StabilityConfig(true, Duration.ofDays(7), Duration.ofDays(1)),
            new Identity(SELF, new NodeAddress(0, 1, 1), wall.now(), ClusterId.DEFAULT),
            new TombstoneGcState(
                1,
                1,
                0,
                1,
                false,
                Duration.ZERO,
                new TreeMap<>(),
                MemberRemovals.NONE,
                new Quorum(1, now, 1, 3, List.of(SELF, FIRST, SECOND)),
                GcLimits.NONE),
            wall);

    /// Lets a minute pass, in which the node syncs with the members that are up.
    void tick(MemberUpdate... members) {
      now += 60;
      var moment = new Moment(Duration.ofSeconds(now).toNanos());
      long peerTime = now - peerClockLag;
      var known = new ArrayList<PersistedMember>();
      for (MemberUpdate member : members) {
        known.add(new PersistedMember(member, null));
        ActorId peer = member.member().actor();
        long applied = Math.min(peerTime, peer.equals(SECOND) ? secondStuckAt : peerTime);
        if (member.liveness().isActive()) {
          node.onCaughtUp(
              peer,
              new Timestamp(peerTime << Integer.SIZE),
              new GcWatermarks(applied, 1, 1),
              Quorum.NONE,
              moment,
              _ -> {});
        }
      }
      node.tick(known, moment, _ -> {});
    }
  }
}
