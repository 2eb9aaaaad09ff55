package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Tests a single node by feeding it individual inputs.
class SwimTest extends SwimFixture {
  @Test
  void announceByAddressGetsFeedOfMembers() {
    receive(BOB, new SwimBody.Gossip());
    receive(new SwimPacket(CYN, 0, ActorId.NIL, ANN.address(), new SwimBody.Announce(), List.of()));

    SwimPacket feed = onlySent(SwimBody.Feed.class);
    assertThat(feed.to()).isEqualTo(CYN.actor());
    assertThat(feed.updates()).containsExactly(alive(BOB, 0));
    assertThat(events()).containsExactly(new Event.MemberUp(CYN));
  }

  @Test
  void announceToOtherLocalAddressReturnsAdvertisedAddress() {
    receive(new SwimPacket(BOB, 0, ActorId.NIL, CYN.address(), new SwimBody.Announce(), List.of()));
    assertThat(onlySent(SwimBody.Feed.class).sender()).isEqualTo(ANN);
  }

  @Test
  void bootstrapSamplesAddressesAndSkipsOwnAddress() {
    var addresses = new ArrayList<NodeAddress>();
    for (int i = 0; i < 40; i++) {
      addresses.add(SwimCluster.address(i));
    }
    swim.announceTo(addresses, now, effects::add);

    assertThat(sent())
        .hasSize(CONFIG.joining().bootstrapFanout())
        .allMatch(packet -> packet.to().isNil())
        .noneMatch(packet -> packet.toAddress().equals(ANN.address()));

    effects.clear();
    swim.announceTo(List.of(ANN.address()), now, effects::add);
    assertThat(effects).isEmpty();
  }

  @Test
  void feedWithNewMembersTriggersEarlyAnnounce() {
    receive(BOB, new SwimBody.Feed(), alive(CYN, 0));
    assertThat(started(new TimerKey.AnnounceToActive()))
        .singleElement()
        .extracting(Effect.StartTimer::after)
        .isEqualTo(CONFIG.joining().learningPeriod());

    receive(BOB, new SwimBody.Feed(), alive(CYN, 0));
    assertThat(started(new TimerKey.AnnounceToActive())).isEmpty();
  }

  @Test
  void periodicallyComparesMembersWithSomeNeighbors() {
    receive(BOB, new SwimBody.Gossip(), alive(CYN, 0), alive(identity(4, 1), 0));
    fire(new TimerKey.AnnounceToActive());

    assertThat(sent())
        .hasSize(CONFIG.joining().announceFanout())
        .allMatch(packet -> packet.body() instanceof SwimBody.CompareMembers);
    assertThat(started(new TimerKey.AnnounceToActive()))
        .singleElement()
        .extracting(Effect.StartTimer::after)
        .isEqualTo(CONFIG.joining().announcePeriod());
  }

  @Test
  void feedFillsPacketUpToSizeLimit() {
    for (int i = 2; i < 200; i++) {
      receive(identity(i, 1), new SwimBody.Gossip());
    }
    receive(identity(500, 1), new SwimBody.Announce());

    SwimPacket feed = onlySent(SwimBody.Feed.class);
    assertThat(feed.updates()).hasSizeGreaterThan(15).doesNotHaveDuplicates();
    assertThat(PacketSize.upperBound(feed)).isLessThanOrEqualTo(CONFIG.limits().packetBytesMax());
  }

  // Packets that must be ignored.

  @Test
  void dropsPacketsForOtherActorsOrAddresses() {
    var ping = new SwimBody.Ping(1);
    receive(new SwimPacket(BOB, 0, CYN.actor(), ANN.address(), ping, List.of()));
    assertThat(effects).isEmpty();
    receive(new SwimPacket(BOB, 0, ANN.actor(), CYN.address(), ping, List.of()));
    assertThat(effects).isEmpty();
    receive(new SwimPacket(BOB, 0, ActorId.NIL, ANN.address(), ping, List.of()));
    assertThat(effects).isEmpty();
    assertThat(swim.members()).isEmpty();
  }

  @Test
  void ignoresImplausiblePacketsAndUpdates() {
    receive(ANN, new SwimBody.Ping(1), alive(CYN, 0)); // This node's own packet, reflected.
    receive(identity(9, -1), new SwimBody.Ping(1)); // The highest possible generation.
    receive(new SwimPacket(BOB, -1, ANN.actor(), ANN.address(), new SwimBody.Ping(1), List.of()));
    receive(
        new SwimPacket(
            BOB,
            LocalMember.INCARNATION_MAX + 1,
            ANN.actor(),
            ANN.address(),
            new SwimBody.Ping(1),
            List.of()));
    assertThat(swim.members()).isEmpty();
    assertThat(effects).isEmpty();

    receive(
        BOB,
        new SwimBody.Gossip(),
        alive(CYN, -5),
        alive(identity(9, -1), 0),
        alive(new Identity(ActorId.NIL, CYN.address(), CYN.generation(), ClusterId.DEFAULT), 0),
        alive(ANN, 77));
    assertThat(swim.members()).extracting(MemberView::identity).containsExactly(BOB);
    assertThat(swim.self()).isEqualTo(ANN);
  }

  @Test
  void doesNotForwardIndirectProbesToItself() {
    receive(BOB, new SwimBody.PingRequest(ANN, 1));
    assertThat(sent()).allMatch(packet -> packet.body() instanceof SwimBody.Gossip);
    receive(BOB, new SwimBody.IndirectAck(ANN, 1));
    assertThat(sent()).allMatch(packet -> packet.body() instanceof SwimBody.Gossip);
    receive(BOB, new SwimBody.ForwardedAck(ANN, 1));
    assertThat(sent()).allMatch(packet -> packet.body() instanceof SwimBody.Gossip);
  }

  @Test
  void receivedGenerationsDoNotAdvanceClock() {
    Timestamp before = clock.now();
    Identity fromTheFuture = identity(2, before.ntp64() + (1L << 40));
    receive(fromTheFuture, new SwimBody.Gossip(), alive(identity(1, before.ntp64() + 1_000), 0));

    assertThat(clock.now().ntp64() - before.ntp64()).isLessThan(100);
  }

  // Probing.

  @Test
  void ackEchoesProbeNumber() {
    receive(BOB, new SwimBody.Ping(42));
    assertThat(onlySent(SwimBody.Ack.class).body()).isEqualTo(new SwimBody.Ack(42));
  }

  @Test
  void forwardedAckKeepsMemberAliveAfterDirectTimeout() {
    receive(BOB, new SwimBody.Gossip(), alive(CYN, 0));
    fire(new TimerKey.ProbeNext());
    long number = probeOf(CYN);
    receive(BOB, new SwimBody.Ack(probeOf(BOB)));

    fireProbeIndirect();
    SwimPacket request = onlySent(SwimBody.PingRequest.class);
    assertThat(request.to()).isEqualTo(BOB.actor());
    assertThat(request.body()).isEqualTo(new SwimBody.PingRequest(CYN, number));

    receive(BOB, new SwimBody.ForwardedAck(CYN, number));
    advanceToEndOfPeriod();
    fire(new TimerKey.ProbeNext());
    assertThat(liveness(CYN)).isEqualTo(Liveness.ALIVE);
  }

  @Test
  void handlesEachHopOfIndirectProbe() {
    receive(BOB, new SwimBody.PingRequest(CYN, 7));
    SwimPacket ping = onlySent(SwimBody.IndirectPing.class);
    assertThat(ping.to()).isEqualTo(CYN.actor());
    assertThat(ping.body()).isEqualTo(new SwimBody.IndirectPing(BOB, 7));

    receive(BOB, new SwimBody.IndirectPing(CYN, 7));
    SwimPacket ack = onlySent(SwimBody.IndirectAck.class);
    assertThat(ack.to()).isEqualTo(BOB.actor());
    assertThat(ack.body()).isEqualTo(new SwimBody.IndirectAck(CYN, 7));

    receive(CYN, new SwimBody.IndirectAck(BOB, 7));
    SwimPacket forwarded = onlySent(SwimBody.ForwardedAck.class);
    assertThat(forwarded.to()).isEqualTo(BOB.actor());
    assertThat(forwarded.body()).isEqualTo(new SwimBody.ForwardedAck(CYN, 7));
  }

  @Test
  void ackCountsOnlyFromTargetWithMatchingNumber() {
    receive(BOB, new SwimBody.Gossip());
    fire(new TimerKey.ProbeNext());
    long number = ((SwimBody.Ping) onlySent(SwimBody.Ping.class).body()).probe();
    receive(BOB, new SwimBody.Ack(number - 1));
    receive(CYN, new SwimBody.Ack(number));
    receive(CYN, new SwimBody.ForwardedAck(BOB, number)); // CYN was never asked to help.
    advance(CONFIG.probing().directTimeout());
    fire(new TimerKey.ProbeIndirect());
    advanceToEndOfPeriod();
    fire(new TimerKey.ProbeNext());

    assertThat(liveness(BOB)).isEqualTo(Liveness.SUSPECT);
  }

  @Test
  void measuredRoundTripsDetermineRing() {
    receive(BOB, new SwimBody.Gossip());
    assertThat(swim.peers()).containsExactly(new Peer(BOB.actor(), BOB.address(), null));
    for (int millis : new int[] {70, 60, 80}) {
      fire(new TimerKey.ProbeNext());
      long number = ((SwimBody.Ping) onlySent(SwimBody.Ping.class).body()).probe();
      advance(Duration.ofMillis(millis));
      receive(BOB, new SwimBody.Ack(number));
      receive(BOB, new SwimBody.Ack(number)); // Duplicated by the network.
    }

    MemberView bob = swim.members().getFirst();
    assertThat(bob.roundTrips())
        .containsExactly(Duration.ofMillis(80), Duration.ofMillis(60), Duration.ofMillis(70));
    assertThat(bob.ring()).isEqualTo(3);
    assertThat(swim.peers().getFirst().rttMin())
        .as("approximate minimum round-trip time")
        .isBetween(Duration.ofMillis(60), Duration.ofMillis(70));
  }

  // Updates about this node.

  @Test
  void refutesSuspicionWithHigherIncarnation() {
    receive(BOB, new SwimBody.Ping(1), suspect(ANN, 4));

    assertThat(swim.incarnation()).isEqualTo(5);
    assertThat(events()).contains(new Event.SuspicionRefuted(5));
    SwimPacket ack = onlySent(SwimBody.Ack.class);
    assertThat(ack.incarnation()).isEqualTo(5);
    assertThat(ack.updates()).contains(alive(ANN, 5));

    receive(BOB, new SwimBody.Ping(1), suspect(ANN, 3)); // Already refuted.
    assertThat(swim.incarnation()).isEqualTo(5);
  }

  @Test
  void rejoinsWithLaterGenerationWhenDeclaredDown() {
    receive(BOB, new SwimBody.YouAreDown(), down(ANN, 0));

    assertThat(swim.self().supersedes(ANN)).isTrue();
    assertThat(swim.incarnation()).isZero();
    assertThat(events()).contains(new Event.Rejoined(swim.self()));
    fire(new TimerKey.GossipNext());
    assertThat(onlySent(SwimBody.Gossip.class).updates()).contains(alive(swim.self(), 0));
  }

  @Test
  void delayedUpdateAboutEarlierGenerationCausesNoRejoin() {
    receive(BOB, new SwimBody.YouAreDown(), down(ANN, 0));
    Identity rejoined = swim.self();
    advance(Duration.ofMinutes(1));
    receive(BOB, new SwimBody.YouAreDown(), down(ANN, 0));

    assertThat(swim.self()).isEqualTo(rejoined);
  }

  @Test
  void supersedesFutureGenerationOfOwnActor() {
    Timestamp future = new Timestamp(clock.now().ntp64() + (1L << 40));
    Identity duplicate = new Identity(ANN.actor(), CYN.address(), future, ClusterId.DEFAULT);
    receive(BOB, new SwimBody.Gossip(), alive(duplicate, 3));

    assertThat(swim.self().supersedes(duplicate)).isTrue();
    assertThat(swim.self().address()).isEqualTo(ANN.address());
    assertThat(clock.now().compareTo(future)).isNegative();
  }

  @Test
  void ignoresGenerationThatCouldNotBeSuperseded() {
    Identity duplicate = identity(1, 0xffff_fffe_ffff_ffffL);
    receive(BOB, new SwimBody.Gossip(), alive(duplicate, 3));
    assertThat(swim.self()).isEqualTo(ANN);

    receive(
        new Identity(CYN.actor(), CYN.address(), duplicate.generation(), ClusterId.DEFAULT),
        new SwimBody.Gossip());
    assertThat(swim.members())
        .as("such a generation is also ignored for another actor")
        .extracting(MemberView::identity)
        .containsExactly(BOB);
  }

  @Test
  void peersAcceptGenerationThatSupersedesLatestPlausibleOne() {
    var latest = Timestamp.ofUnixNanos(WALL_NANOS + LocalMember.GENERATION_AHEAD_MAX.toNanos());
    receive(BOB, new SwimBody.Gossip(), alive(identity(1, latest.ntp64()), 3));
    assertThat(swim.self().generation().isAfter(latest)).isTrue();

    var later = new HybridClock(() -> WALL_NANOS + 1_000_000);
    var peer = new Swim(CONFIG, BOB, later, new SplittableRandom(2));
    peer.receive(
        new SwimPacket(
            swim.self(), 0, BOB.actor(), BOB.address(), new SwimBody.Gossip(), List.of()),
        now,
        effects::add);
    assertThat(peer.members()).extracting(MemberView::identity).containsExactly(swim.self());
  }

  @Test
  void rejoinsAtMostOncePerRejoinPause() {
    int rejoins = 0;
    for (int i = 0; i < 100; i++) {
      receive(BOB, new SwimBody.Gossip(), down(swim.self(), 0));
      rejoins += (int) events().stream().filter(Event.Rejoined.class::isInstance).count();
      advance(Duration.ofMillis(100));
    }
    assertThat(rejoins).as("rejoins in ten seconds").isEqualTo(2);
  }

  @Test
  void reportsDuplicateActorIdWhenSupersededAgainFromOtherAddress() {
    receive(BOB, new SwimBody.Gossip(), alive(laterIdentityElsewhere(), 0));
    assertThat(events()).noneMatch(Event.DuplicateActorId.class::isInstance);

    advance(Duration.ofMinutes(1));
    Identity duplicate = laterIdentityElsewhere();
    receive(BOB, new SwimBody.Gossip(), alive(duplicate, 0));
    assertThat(events())
        .containsExactly(new Event.DuplicateActorId(duplicate), new Event.Rejoined(swim.self()));
    receive(BOB, new SwimBody.Gossip(), alive(duplicate, 0));
    assertThat(events()).isEmpty();
  }

  private Identity laterIdentityElsewhere() {
    return new Identity(
        ANN.actor(),
        CYN.address(),
        new Timestamp(swim.self().generation().ntp64() + 1),
        ClusterId.DEFAULT);
  }

  @Test
  void takesNewGenerationAtMaximumIncarnation() {
    receive(BOB, new SwimBody.Gossip(), suspect(ANN, LocalMember.INCARNATION_MAX));
    assertThat(swim.self().supersedes(ANN)).isTrue();
    assertThat(swim.incarnation()).isZero();
  }

  @Test
  void mutuallyDownNodesStopExchangingYouAreDown() {
    receive(BOB, new SwimBody.Gossip());
    receive(CYN, new SwimBody.Gossip(), down(BOB, 0));
    receive(BOB, new SwimBody.YouAreDown(), down(ANN, 0));
    assertThat(onlySent(SwimBody.YouAreDown.class).sender()).isEqualTo(swim.self());
    receive(BOB, new SwimBody.YouAreDown(), down(swim.self(), 0)); // Within the rejoin pause.
    assertThat(sent()).isEmpty();
  }

  // Other members that fail, rejoin or leave.

  @Test
  void downMemberGetsYouAreDownAndItsUpdatesAreIgnored() {
    receive(BOB, new SwimBody.Gossip());
    receive(CYN, new SwimBody.Gossip(), down(BOB, 0));
    receive(BOB, new SwimBody.Ping(1), alive(identity(8, 1), 0));

    assertThat(sent())
        .singleElement()
        .matches(packet ->
            packet.body() instanceof SwimBody.YouAreDown
                && packet.updates().equals(List.of(down(BOB, 0))));
    assertThat(swim.members()).extracting(MemberView::identity).containsExactly(BOB, CYN);
  }

  @Test
  void laterGenerationOfSameActorWins() {
    receive(BOB, new SwimBody.Gossip());
    Identity rejoined =
        new Identity(BOB.actor(), SwimCluster.address(99), new Timestamp(21), ClusterId.DEFAULT);
    receive(rejoined, new SwimBody.Gossip());
    assertThat(swim.peers()).extracting(Peer::address).containsExactly(rejoined.address());

    receive(BOB, new SwimBody.Ping(1));
    assertThat(onlySent(SwimBody.YouAreDown.class).updates()).containsExactly(alive(rejoined, 0));
    assertThat(swim.peers()).extracting(Peer::address).containsExactly(rejoined.address());
  }

  @Test
  void periodicallyAnnouncesToDownMembers() {
    receive(BOB, new SwimBody.Gossip(), down(CYN, 0));
    fire(new TimerKey.AnnounceToDown());

    SwimPacket announce = onlySent(SwimBody.Announce.class);
    assertThat(announce.to()).isEqualTo(CYN.actor());
    assertThat(announce.updates()).containsExactly(down(CYN, 0));
    assertThat(started(new TimerKey.AnnounceToDown())).hasSize(1);
  }

  @Test
  void nodeThatWasDeclaredDownAnnouncesToAllUnreachableMembers() {
    Identity dan = identity(4, 4);
    receive(BOB, new SwimBody.Gossip(), suspect(CYN, 0), suspect(dan, 0), down(dan, 0));
    receive(BOB, new SwimBody.YouAreDown(), down(ANN, 0));

    fire(new TimerKey.Reconnect());

    assertThat(sent())
        .filteredOn(packet -> packet.body() instanceof SwimBody.Announce)
        .extracting(SwimPacket::to)
        .containsExactlyInAnyOrder(CYN.actor(), dan.actor());
  }

  @Test
  void removalTimerRemovesOnlyDownMembers() {
    receive(BOB, new SwimBody.Gossip(), down(CYN, 0));
    assertThat(started(new TimerKey.RemoveMember(CYN.actor())))
        .singleElement()
        .extracting(Effect.StartTimer::after)
        .isEqualTo(CONFIG.joining().removeDownAfter());
    fire(new TimerKey.RemoveMember(CYN.actor()));
    fire(new TimerKey.RemoveMember(BOB.actor()));

    assertThat(swim.members()).extracting(MemberView::identity).containsExactly(BOB);
  }

  @Test
  void leaveNotificationIsAppliedImmediatelyAndGossiped() {
    receive(CYN, new SwimBody.Gossip());
    receive(BOB, new SwimBody.Gossip());
    receive(BOB, new SwimBody.Gossip(), down(BOB, 0));

    assertThat(events()).containsExactly(new Event.MemberDown(BOB, DownReason.LEFT));
    assertThat(swim.stats().failed()).isZero();
    fire(new TimerKey.GossipNext());
    assertThat(onlySent(SwimBody.Gossip.class).updates()).contains(down(BOB, 0));
  }

  @Test
  void unknownOrRepeatedLeaveIsNotReported() {
    receive(BOB, new SwimBody.Gossip(), down(BOB, 0));
    assertThat(events()).isEmpty();
    receive(BOB, new SwimBody.Gossip(), down(BOB, 0));
    assertThat(effects).isEmpty();
  }

  @Test
  void sendsOnlyLeaveNotificationsAfterLeaving() {
    receive(BOB, new SwimBody.Gossip());
    effects.clear();
    swim.leave(now, effects::add);
    assertThat(onlySent(SwimBody.Gossip.class).updates()).containsExactly(down(ANN, 0));
    assertThat(effects).contains(new Effect.StopTimer(new TimerKey.ProbeNext()));
    assertThat(events()).containsExactly(new Event.LeftCluster());

    receive(BOB, new SwimBody.Ping(1));
    assertThat(onlySent(SwimBody.Gossip.class).updates()).containsExactly(down(ANN, 0));
    receive(BOB, new SwimBody.YouAreDown(), down(ANN, 0));
    assertThat(effects).isEmpty();
    fire(new TimerKey.ProbeNext());
    assertThat(effects).isEmpty();
    assertThat(swim.self()).isEqualTo(ANN);
  }

  // Cluster IDs, persistence and limits.

  @Test
  void peersAreSortedActiveMembersOfSameCluster() {
    Identity foreign =
        new Identity(
            SwimCluster.actor(0), SwimCluster.address(0), new Timestamp(1), new ClusterId(7));
    receive(CYN, new SwimBody.Gossip());
    receive(BOB, new SwimBody.Gossip());
    receive(foreign, new SwimBody.Gossip());

    assertThat(swim.peers()).extracting(Peer::actor).containsExactly(BOB.actor(), CYN.actor());
    assertThat(swim.peers()).isSameAs(swim.peers());
    assertThat(effects).isEmpty();
    receive(foreign, new SwimBody.Gossip(), down(BOB, 0));
    receive(CYN, new SwimBody.Gossip(), alive(foreign, 0));
    assertThat(swim.members()).hasSize(2);
    assertThat(swim.peers()).hasSize(2);
    assertThat(swim.stats().otherCluster()).isEqualTo(3);
  }

  @Test
  void restartRestoresPersistedMembers() {
    receive(BOB, new SwimBody.Gossip(), suspect(CYN, 2), down(identity(4, 40), 1));
    fire(new TimerKey.ProbeNext());
    List<PersistedMember> persisted = new ArrayList<>(swim.membersToPersist());
    persisted.add(new PersistedMember(alive(identity(5, 50), 0), Duration.ofMillis(20)));

    swim = newSwim(CONFIG);
    effects.clear();
    swim.start(persisted, now, effects::add);

    assertThat(swim.members())
        .extracting(MemberView::liveness)
        .containsExactly(Liveness.ALIVE, Liveness.ALIVE, Liveness.DOWN, Liveness.ALIVE);
    assertThat(swim.members().get(1).incarnation()).isEqualTo(2);
    assertThat(swim.peers().getLast().rttMin()).isEqualTo(Duration.ofMillis(20));
    assertThat(sent()).hasSize(3).allMatch(packet -> packet.body() instanceof SwimBody.Announce);
    assertThat(started(new TimerKey.RemoveMember(SwimCluster.actor(4)))).hasSize(1);
  }

  @Test
  void supersedesPreviousRunAfterClockWentBackwards() {
    var earlier = identity(1, 1L << 62);
    swim.start(List.of(new PersistedMember(alive(earlier, 9), null)), now, effects::add);
    assertThat(swim.self().supersedes(earlier)).isTrue();
    assertThat(swim.members()).isEmpty();
  }

  @Test
  void fullMemberListEvictsLongestDownMember() {
    swim = newSwim(CONFIG.with(new SwimConfig.Limits(3, 100, 1_178)));
    receive(BOB, new SwimBody.Gossip(), down(identity(5, 1), 0), down(identity(4, 1), 0));
    receive(CYN, new SwimBody.Gossip());
    assertThat(swim.members())
        .extracting(MemberView::identity)
        .containsExactly(BOB, CYN, identity(4, 1));
    assertThat(effects)
        .contains(new Effect.StopTimer(new TimerKey.RemoveMember(SwimCluster.actor(5))));

    receive(BOB, new SwimBody.Gossip(), down(identity(6, 1), 0));
    receive(BOB, new SwimBody.Gossip(), alive(identity(7, 1), 0));
    receive(BOB, new SwimBody.Gossip(), alive(identity(9, 1), 0));
    assertThat(swim.members())
        .extracting(MemberView::identity)
        .containsExactly(BOB, CYN, identity(7, 1));
    assertThat(swim.stats().membersRejected()).isEqualTo(2);
  }

  @Test
  void inventedMembersDoNotLockOutRealOnes() {
    swim = newSwim(CONFIG.with(new SwimConfig.Limits(3, 100, 1_178)));
    receive(BOB, new SwimBody.Gossip(), alive(identity(7, 1), 0), alive(identity(9, 1), 0));
    receive(CYN, new SwimBody.Ping(3));
    receive(identity(8, 1), new SwimBody.Ping(3));
    assertThat(swim.members())
        .extracting(MemberView::identity)
        .containsExactly(BOB, CYN, identity(8, 1));

    // Members that made direct contact are not evicted.
    receive(identity(10, 1), new SwimBody.Ping(3));
    assertThat(onlySent(SwimBody.Ack.class).to()).isEqualTo(SwimCluster.actor(10));
    assertThat(swim.members()).hasSize(3);
    assertThat(swim.stats().membersRejected()).isEqualTo(1);
  }

  @Test
  void peerOverOneYearAheadIsCountedAndReportedPeriodically() {
    var ahead =
        new Identity(
            BOB.actor(),
            BOB.address(),
            new Timestamp(clock.now().ntp64() + (Duration.ofDays(400).toSeconds() << 32)),
            ClusterId.DEFAULT);
    receive(ahead, new SwimBody.Ping(1));
    assertThat(events()).containsExactly(new Event.ClockDrift(BOB.actor(), ahead.generation()));
    assertThat(onlySent(SwimBody.TooFarAhead.class).body())
        .isEqualTo(new SwimBody.TooFarAhead(Timestamp.ofUnixNanos(WALL_NANOS)));
    receive(ahead, new SwimBody.Ping(2));
    assertThat(events()).isEmpty();
    receive(ahead, new SwimBody.TooFarAhead(clock.now()));
    assertThat(effects).as("no response, or two skewed nodes would loop forever").isEmpty();
    advance(SkewedPeers.REPORT_PERIOD);
    receive(ahead, new SwimBody.Ping(3));
    assertThat(events()).hasSize(1);
    receive(CYN, new SwimBody.Gossip(), alive(ahead, 0));
    assertThat(swim.stats().implausible()).isEqualTo(5);
    assertThat(swim.members()).hasSize(1);
  }

  @Test
  void senderOfTooFarAheadIsNotAddedAsMember() {
    receive(BOB, new SwimBody.TooFarAhead(clock.now()));
    assertThat(swim.members()).isEmpty();
    assertThat(effects).isEmpty();
  }

  @Test
  void rejoinsAfterFutureClockIsCorrected() {
    var ahead = new Identity(ANN.actor(), ANN.address(), FAR_AHEAD, ClusterId.DEFAULT);
    swim = new Swim(CONFIG, ahead, clock, new SplittableRandom(1));
    fire(new TimerKey.ProbeNext());
    assertThat(events()).containsExactly(new Event.Rejoined(swim.self()));
    assertThat(swim.self().generation()).isLessThan(clock.now());
    fire(new TimerKey.ProbeNext());
    assertThat(events()).isEmpty();
  }

  @Test
  void plausibleGenerationReplacesImplausibleOne() {
    clockError = Duration.ofDays(400);
    receive(
        new Identity(BOB.actor(), BOB.address(), FAR_AHEAD, ClusterId.DEFAULT),
        new SwimBody.Ping(1));
    receive(BOB, new SwimBody.Ping(2));
    assertThat(onlySent(SwimBody.YouAreDown.class).to()).isEqualTo(BOB.actor());
    clockError = Duration.ZERO;
    receive(BOB, new SwimBody.Ping(3));
    assertThat(onlySent(SwimBody.Ack.class).to()).isEqualTo(BOB.actor());
    assertThat(swim.peers()).extracting(Peer::actor).containsExactly(BOB.actor());
    assertThat(swim.members()).extracting(MemberView::identity).containsExactly(BOB);
  }

  @Test
  void clusterChangeSendsLeaveAndAnnouncesToOldMembers() {
    receive(BOB, new SwimBody.Gossip());
    receive(CYN, new SwimBody.Gossip());
    effects.clear();
    var other = new ClusterId(7);
    swim.moveTo(other, now, effects::add);

    assertThat(swim.self().cluster()).isEqualTo(other);
    assertThat(swim.self().supersedes(ANN)).isTrue();
    assertThat(swim.peers()).isEmpty();
    assertThat(sent())
        .filteredOn(packet -> packet.updates().contains(down(ANN, 0)))
        .extracting(SwimPacket::to)
        .containsExactlyInAnyOrder(BOB.actor(), CYN.actor());
    assertThat(sent())
        .filteredOn(packet -> packet.body() instanceof SwimBody.Announce)
        .hasSize(2)
        .allMatch(packet -> packet.sender().equals(swim.self()));
    receive(BOB, new SwimBody.Gossip());
    assertThat(swim.peers()).isEmpty();

    var moved = new Identity(BOB.actor(), BOB.address(), new Timestamp(21), other);
    receive(moved, new SwimBody.Ping(4));
    assertThat(swim.peers()).extracting(Peer::actor).containsExactly(BOB.actor());
    swim.moveTo(other, now, effects::add);
    assertThat(swim.peers()).hasSize(1);
  }

  @Test
  void requestedRejoinTakesNewGeneration() {
    receive(BOB, new SwimBody.Gossip());
    effects.clear();
    swim.rejoin(now, effects::add);
    assertThat(swim.self().supersedes(ANN)).isTrue();
    assertThat(events()).containsExactly(new Event.Rejoined(swim.self()));
  }

  @Test
  void gossipStopsWhenNoUpdatesArePending() {
    receive(BOB, new SwimBody.Gossip());
    assertThat(started(new TimerKey.GossipNext())).hasSize(1);
    int rounds = 0;
    do {
      fire(new TimerKey.GossipNext());
      rounds++;
    } while (!started(new TimerKey.GossipNext()).isEmpty() && rounds < 100);

    assertThat(rounds).isEqualTo(CONFIG.gossiping().transmissions(2));
  }
}
