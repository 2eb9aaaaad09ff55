package dev.verdigris.healthprotocol;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;
import dev.verdigris.healthprotocol.HealthEntry.DeregistrationRequest;
import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthEntry.Observation;
import dev.verdigris.healthprotocol.HealthEntry.Presence;
import dev.verdigris.healthprotocol.HealthEntry.Unchecked;
import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.HealthCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// Shows that the checks of invariants fail for bugs, and not for what peers send.
class HealthInvariantsTest implements InstanceDirectory {
  private static final Identity SELF = identity(1);
  private static final Identity OWNER = identity(2);
  private static final String WEB = "web";

  private Moment now = Moment.START;
  private boolean isPassing = true;
  private final HealthLog log = new HealthLog(OWNER.actor(), 1, now);
  private final HealthProtocol protocol =
      new HealthProtocol(
          SELF,
          new HealthProtocol.Settings(Duration.ofMinutes(10), false, false),
          this,
          () -> 0,
          new SplittableRandom(1),
          _ -> {},
          now);

  private static Identity identity(int node) {
    return new Identity(
        new ActorId(node, node),
        new NodeAddress(1, node, 8787),
        new Timestamp(1),
        ClusterId.DEFAULT);
  }

  private static void assertViolates(String invariant, ThrowingCallable action) {
    assertThatThrownBy(action)
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining(invariant);
  }

  private void pollAndCheck() {
    protocol.poll(now);
    protocol.checkInvariants();
  }

  @Test
  void entryOutOfOrderIsAViolation() {
    log.put(2, new Unchecked(WEB, true), now);

    assertViolates("in order", () -> log.put(2, new Unchecked(WEB, false), now));
  }

  @Test
  void backingADroppedInstanceIsAViolation() {
    var outage = new Outage(null, now);
    outage.drop(WEB);

    assertViolates("returns only with its owner", () -> outage.back(WEB, now));
  }

  @Test
  void outcomeOfACheckThatWasNotStartedIsAViolation() {
    var run = new HealthEffect.RunCheck(OWNER.actor(), WEB, 0, false, false);

    assertViolates("was started", () -> protocol.onCheckRun(run, ProbePlan.Outcome.PASSED, now));
  }

  @Test
  void entryBeyondTheHeadOfItsLogIsAViolation() {
    log.put(1, new Unchecked(WEB, true), now);

    assertViolates("beyond its head", log::checkInvariants);
  }

  @Test
  void uncheckedInstanceWithoutAnEntryIsAViolation() {
    log.put(1, new Unchecked(WEB, false), now);
    log.sequence = 1;
    log.highest = 1;
    log.unchecked().add(WEB);

    assertViolates("only while its log says so", log::checkInvariants);
  }

  @Test
  void suspectOnTheRingIsAViolation() {
    var ring = new Ring(SELF, HealthLimits.DEFAULT.fanout());
    ring.put(OWNER, false);
    ring.place(OWNER.actor(), true, now);
    ring.checkInvariants();

    ring.put(OWNER, true);

    assertViolates("suspected member", ring::checkInvariants);
  }

  @Test
  void keepingAnInstanceThatHasBecomeCriticalIsAViolation() {
    protocol.onMembership(new Event.MemberUp(OWNER), now);
    protocol.onMembership(new Event.MemberDown(OWNER, Event.DownReason.LEFT), now);
    pollAndCheck();
    assertThat(protocol.statusOf(OWNER.actor()).verdictOf(WEB)).isEqualTo(Verdict.UNSUPERVISED);

    isPassing = false;
    assertViolates("reported as critical", this::pollAndCheck);

    protocol.onCatalogChanged(OWNER.actor(), now);
    pollAndCheck();
  }

  @Test
  void returningADroppedInstanceIsAViolation() {
    protocol.onMembership(new Event.MemberUp(OWNER), now);
    protocol.onMembership(new Event.MemberSuspected(OWNER, List.of()), now);
    protocol.requestDeregistration(new DeregistrationRequest(OWNER.actor(), WEB, 1, 1), now);
    pollAndCheck();
    isPassing = false;
    protocol.onCatalogChanged(OWNER.actor(), now);
    pollAndCheck();

    isPassing = true;

    assertViolates("a dropped instance", this::pollAndCheck);
  }

  @Test
  void noPacketThatTheCodecAcceptsViolatesAnInvariant() {
    var random = new SplittableRandom(1);
    int accepted = 0;
    for (int i = 0; i < 20_000; i++) {
      now = now.plus(Duration.ofMillis(random.nextInt(200)));
      Identity member = identity(random.nextInt(2, 5));
      switch (random.nextInt(30)) {
        case 0, 1 -> protocol.onMembership(new Event.MemberUp(member), now);
        case 2 -> protocol.onMembership(new Event.MemberSuspected(member, List.of()), now);
        case 3 ->
            protocol.onMembership(new Event.MemberDown(member, Event.DownReason.REPORTED), now);
        default -> {
          var body = new HealthPacket.Updates(List.of(randomDelta(i / 50, random)), null);
          accepted += receive(new HealthPacket(member, SELF.actor(), body)) ? 1 : 0;
        }
      }
      pollAndCheck();
    }

    assertThat(accepted).isGreaterThan(2_000);
  }

  private boolean receive(HealthPacket packet) {
    try {
      protocol.onPacket(requireNonNull(HealthCodec.decode(HealthCodec.encode(packet))), now);
      return true;
    } catch (MalformedMessageException _) {
      return false;
    }
  }

  private static Delta randomDelta(int run, RandomGenerator random) {
    var entries = new ArrayList<Numbered>();
    for (int left = random.nextInt(3); left > 0; left--) {
      entries.add(new Numbered(random.nextInt(8), randomEntry(random)));
    }
    var head =
        new Head(
            identity(random.nextInt(1, 5)).actor(), run + random.nextInt(2), random.nextInt(12));
    return new Delta(head, random.nextInt(3), random.nextInt(8), entries);
  }

  private static HealthEntry randomEntry(RandomGenerator random) {
    ActorId owner = identity(random.nextInt(1, 3)).actor();
    return switch (random.nextInt(8)) {
      case 0 -> new Presence(new Timestamp(random.nextInt(3)), random.nextInt(4) == 0);
      case 1 -> new Unchecked(WEB, random.nextBoolean());
      case 2 -> new CheckResult(WEB, CheckStatus.CRITICAL, random.nextLong(), "");
      case 3 -> new HealthEntry.Registration(WEB, random.nextBoolean(), random.nextLong());
      case 4 -> new HealthEntry.Restart(random.nextBoolean() ? WEB : "", random.nextLong());
      case 5 -> new DeregistrationRequest(owner, WEB, 1, 1);
      case 6 -> new HealthEntry.Unknown(200, WEB, "");
      default ->
          new Observation(owner, WEB, Finding.values()[random.nextInt(Finding.values().length)], 1);
    };
  }

  @Override
  public boolean isOwner(ActorId actor) {
    return actor.equals(OWNER.actor());
  }

  @Override
  public Set<String> instancesOf(ActorId owner) {
    return isOwner(owner) ? Set.of(WEB) : Set.of();
  }

  @Override
  public Set<String> remotelyProbed(ActorId owner) {
    return Set.of();
  }

  @Override
  public boolean isPassing(ActorId owner, String instance) {
    return isOwner(owner) && isPassing;
  }

  @Override
  public boolean mayOutliveOwner(ActorId owner, String instance) {
    return true;
  }

  @Override
  public boolean isProbeable(ActorId owner, String instance, boolean isOwnerOnLoopback) {
    return true;
  }

  @Override
  public ProbePlan planOf(ActorId owner, String instance) {
    return new ProbePlan(1, List.of(), true);
  }
}
