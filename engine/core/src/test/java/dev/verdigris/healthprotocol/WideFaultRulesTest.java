package dev.verdigris.healthprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.healthprotocol.HealthPacket.Updates;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Feeds node 0 of a large cluster with the events of wide faults. It is a prober only for the last three members.
class WideFaultRulesTest implements InstanceDirectory {
  private static final int MEMBERS = 40;
  private static final String WEB = "web";
  private static final Timestamp GENERATION = new Timestamp(1L << 32);

  private final List<HealthEffect> effects = new ArrayList<>();
  private final List<HealthPacket.Body> sent = new ArrayList<>();

  /// The members that answer neither pings nor port tests.
  private final Set<Integer> severed = new HashSet<>();

  private Moment now = Moment.START;
  private final HealthProtocol node =
      new HealthProtocol(
          member(0),
          new HealthProtocol.Settings(Duration.ofMinutes(10), false, false),
          this,
          () -> 0,
          new SplittableRandom(1),
          effects::add,
          now);

  @BeforeEach
  void start() {
    IntStream.rangeClosed(1, MEMBERS).forEach(i -> report(new Event.MemberUp(member(i))));
    node.announcePresence(false, now);
  }

  @ParameterizedTest
  @CsvSource({"10, 3, UNSUPERVISED", "10, 2, DROPPED", "1, 3, DROPPED"})
  void verdictGrantsAGracePeriodOnlyIfThisNodeHasSeenSeveralMembersFallSilent(
      int uptimeSeconds, int suspects, Verdict expected) {
    receivePresences(MEMBERS);
    run(uptimeSeconds);
    IntStream.rangeClosed(1, suspects).forEach(this::suspect);
    run(1);

    report(new Event.MemberDown(member(1), Event.DownReason.REPORTED));

    run(2);
    assertThat(verdictOn(1)).isEqualTo(expected);
    run(2);
    assertThat(verdictOn(1)).isEqualTo(Verdict.DROPPED);
  }

  @ParameterizedTest
  @CsvSource({"5, UNREACHABLE_FROM_HERE", "35, SUPERVISED"})
  void memberThatRefutesIsTestedIfAPeerHasRecentlyAnnouncedABrokenLink(
      int secondsAgo, Verdict expected) {
    receivePresences(MEMBERS);
    severed.add(1);
    suspect(1);
    receive(2, 2, new HealthEntry.BrokenLink());
    run(secondsAgo);

    report(new Event.MemberCleared(member(1)));

    run(3);
    assertThat(verdictOn(1)).isEqualTo(expected);
  }

  @Test
  void instanceReturnsFiveSecondsAfterAnOwnerThatRejectsItsDeregistration() {
    receivePresences(MEMBERS);
    suspect(1);
    receive(2, 2, new HealthEntry.DeregistrationRequest(member(1).actor(), WEB, 0, 0));
    run(1);

    report(new Event.MemberCleared(member(1)));

    run(5);
    assertThat(verdictOn(1)).isEqualTo(Verdict.DROPPED);
    run(1);
    assertThat(verdictOn(1)).isEqualTo(Verdict.SUPERVISED);
  }

  @ParameterizedTest
  @CsvSource({"true, DROPPED", "false, SUPERVISED"})
  void ownerThatRejoinsBringsItsInstancesBackUnlessItIsStopping(
      boolean isStopping, Verdict expected) {
    receivePresences(MEMBERS);
    suspect(1);
    report(new Event.MemberDown(member(1), Event.DownReason.REPORTED));
    run(1);
    var next = new Timestamp(2L << 32);
    if (isStopping) {
      receive(1, 2, new HealthEntry.Restart("", 30_000));
    }

    receive(1, isStopping ? 3 : 2, new HealthEntry.Presence(next, false));
    report(new Event.MemberUp(member(1).withGeneration(next, ClusterId.DEFAULT)));

    run(2);
    assertThat(verdictOn(1)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"LOST, UNREACHABLE_FROM_HERE", "OPEN, SUPERVISED"})
  void memberThatRefutesIsTestedIfAProberHasLostItsInstance(
      HealthEntry.Finding finding, Verdict expected) {
    receivePresences(MEMBERS);
    severed.add(1);
    suspect(1);
    receive(2, 2, new HealthEntry.Observation(member(1).actor(), WEB, finding, 0));

    report(new Event.MemberCleared(member(1)));
    run(3);

    assertThat(verdictOn(1)).isEqualTo(expected);
  }

  @Test
  void newerGenerationFromBeforeTheOutageDoesNotExtendTheGracePeriod() {
    receivePresences(MEMBERS);
    receive(1, 2, new HealthEntry.Presence(new Timestamp(2L << 32), false));
    run(10);

    report(new Event.MemberDown(member(1), Event.DownReason.REPORTED));
    run(5);

    assertThat(verdictOn(1)).isEqualTo(Verdict.DROPPED);
  }

  @Test
  void suspectIsTestedIfAPeerHasRecentlyAnnouncedABrokenLink() {
    receivePresences(MEMBERS);
    severed.add(1);
    receive(2, 2, new HealthEntry.BrokenLink());

    suspect(1);

    run(3);
    assertThat(verdictOn(1)).isEqualTo(Verdict.UNREACHABLE_FROM_HERE);
  }

  @Test
  void nodeThatLacksMostLogsSendsADigestInEveryRoundForTwoSeconds() {
    receivePresences(MEMBERS / 4);

    run(2);
    assertThat(sent).filteredOn(HealthPacket.Digest.class::isInstance).hasSizeGreaterThan(15);
    run(2);
    assertThat(sent).filteredOn(HealthPacket.Digest.class::isInstance).hasSizeLessThan(5);
  }

  @Test
  void announcementToFewMembersIsRepeatedOnceWhenMostAreOnTheRing() {
    for (int present : List.of(1, MEMBERS)) {
      receivePresences(present);

      run(1);
      assertThat(sent).hasAtLeastOneElementOfType(Updates.class);
      run(1);
      assertThat(sent).doesNotHaveAnyElementsOfTypes(Updates.class);
    }
  }

  private static Identity member(int index) {
    return new Identity(
        new ActorId(1, index), new NodeAddress(1, index, 8787), GENERATION, ClusterId.DEFAULT);
  }

  private Verdict verdictOn(int index) {
    return node.statusOf(member(index).actor()).verdictOf(WEB);
  }

  private void report(Event event) {
    node.onMembership(event, now);
  }

  private void suspect(int index) {
    report(new Event.MemberSuspected(member(index), List.of()));
  }

  private void receivePresences(int count) {
    IntStream.rangeClosed(1, count)
        .forEach(i -> receive(i, 1, new HealthEntry.Presence(GENERATION, false)));
  }

  private void receive(int source, long number, HealthEntry entry) {
    var head = new Head(member(source).actor(), 1, number);
    var delta = new Delta(head, number - 1, number, List.of(new Numbered(number, entry)));
    receive(source, new Updates(List.of(delta), null));
  }

  private void receive(int source, HealthPacket.Body body) {
    node.onPacket(new HealthPacket(member(source), member(0).actor(), body), now);
  }

  /// Replaces [#sent] with the packets of this time.
  private void run(int seconds) {
    sent.clear();
    for (int round = 0; round < seconds * PeerProber.ATTEMPTS; round++) {
      node.poll(now);
      node.checkInvariants();
      while (!effects.isEmpty()) {
        perform(effects.removeFirst());
      }
      now = now.plus(HealthProtocol.ROUND);
    }
  }

  private void perform(HealthEffect effect) {
    if (effect instanceof HealthEffect.TestPort test) {
      node.onPortTested(test, !severed.contains((int) test.owner().low()), now);
    } else if (effect instanceof HealthEffect.Send(_, var packet)) {
      sent.add(packet.body());
      int to = (int) packet.to().low();
      if (packet.body() instanceof HealthPacket.Ping && !severed.contains(to)) {
        receive(to, new HealthPacket.Pong());
      }
    }
  }

  @Override
  public boolean isOwner(ActorId actor) {
    return true;
  }

  @Override
  public Set<String> instancesOf(ActorId owner) {
    return Set.of(WEB);
  }

  @Override
  public Set<String> remotelyProbed(ActorId owner) {
    return Set.of();
  }

  @Override
  public boolean isPassing(ActorId owner, String instance) {
    return true;
  }

  @Override
  public boolean isProbeable(ActorId owner, String instance, boolean isOwnerOnLoopback) {
    return true;
  }

  @Override
  public boolean mayOutliveOwner(ActorId owner, String instance) {
    return true;
  }

  @Override
  public ProbePlan planOf(ActorId owner, String instance) {
    return new ProbePlan(1, List.of(), true);
  }
}
