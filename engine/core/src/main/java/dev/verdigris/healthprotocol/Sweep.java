package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Finds out which of many owners this node can reach, without a connection to each. [SweepTrigger]
/// decides when.
///
/// An owner is reachable as soon as one port of its instances accepts a connection, or it answers a
/// ping. A port test costs two packets, so all owners are tested. A ping costs a handshake, so only a
/// few at a time are pinged, among those whose tests fail. If nearly all of that sample is silent, failed
/// tests alone make the other owners unreachable. Otherwise a firewall probably blocks the ports,
/// and each owner must also miss its own pings.
///
/// Unreachable owners are tested slowly in turn. When one responds, all are tested again. Time is
/// counted in rounds, so a pause of this node makes no owner unreachable.
final class Sweep {
  private static final int ROUNDS_PER_TIMEOUT = PeerProber.ATTEMPTS;

  /// With more owners than can be tested within one timeout, each gets fewer attempts, down to this
  /// many. At 1 % loss in each direction, they all fail once in six million times.
  private static final int ATTEMPTS_MIN = 4;

  /// One lost packet causes no handshake. Unreachable owners also get this many attempts after a recovery.
  private static final int FAILURES_BEFORE_PINGS = 2;

  /// Enough for a handshake with one lost packet.
  private static final int PING_ROUNDS = 2 * ROUNDS_PER_TIMEOUT;

  /// Failed tests alone count while at least this many owners were silent for each that answered.
  private static final int SILENT_PER_ANSWERED = 8;

  /// The rate of new pings stays at a third of the rate at which the transport dials.
  private static final int DIALS_PER_ROUND_MAX = 4;

  private static final int RETESTS_PER_ROUND_MAX = 4;
  private static final int RETEST_ALL_ROUNDS_MIN = 2 * ROUNDS_PER_TIMEOUT;

  /// How long an unreachable owner is remembered once it is down. Behind a broken link, the verdict may
  /// be false, and the owner then rejoins through other nodes.
  private static final int GONE_ROUNDS = 10 * ROUNDS_PER_TIMEOUT;

  /// What a sweep needs to know about the owners.
  interface Owners {
    /// Returns the identity of an owner that is a member or whose instances are kept, or else null.
    @Nullable Identity identityOf(ActorId owner);

    /// Returns the passing or the other instances of an owner whose ports this node may test.
    List<String> testableInstancesOf(ActorId owner, boolean arePassing);

    /// Called when an owner becomes unreachable, or ceases to be.
    void markOutdated(ActorId owner);
  }

  private static final class Target {
    final ActorId owner;
    int instanceTurn;
    int attempts;
    int attemptsLeft;
    int failures;
    long testedInRound;
    int pingRoundsLeft;
    boolean hasMissedPings;
    @Nullable Moment unreachableSince;

    /// Whether it has rejoined since it was last pinged, so that the sample says nothing about it.
    boolean hasRejoined;

    /// Whether it had no passing instance, so that failed tests alone say nothing about it.
    boolean mayHaveClosedPorts;

    /// Positive while the owner is down, and is neither tested nor pinged.
    int goneRoundsLeft;

    Target(ActorId owner, int instanceTurn) {
      this.owner = owner;
      this.instanceTurn = instanceTurn;
    }

    void beginTests(int count) {
      attempts = count;
      attemptsLeft = count;
      failures = 0;
      hasMissedPings = false;
    }

    /// An attempt counts as unanswered once the next one has started, which is long before its timeout.
    boolean needsPings() {
      return Math.max(failures, attempts - attemptsLeft - 1) >= FAILURES_BEFORE_PINGS
          && pingRoundsLeft == 0
          && goneRoundsLeft == 0
          && !hasMissedPings;
    }
  }

  private final HealthLimits limits;
  private final Ring ring;
  private final Gossip gossip;
  private final RandomGenerator random;
  private final Consumer<HealthEffect> out;

  /// The owners that are being tested or are unreachable, least recently tested first.
  private final LinkedHashMap<ActorId, Target> targets = new LinkedHashMap<>();

  private final List<Target> pinged = new ArrayList<>();
  private long round;
  private long nextRetestAllRound;
  private boolean hasRecovery;
  private int unreachable;
  private int silent;
  private int answered;

  Sweep(
      HealthLimits limits,
      Ring ring,
      Gossip gossip,
      RandomGenerator random,
      Consumer<HealthEffect> out) {
    this.limits = limits;
    this.ring = ring;
    this.gossip = gossip;
    this.random = random;
    this.out = out;
  }

  /// Tests the owners that are not known to be unreachable, with a new sample of pings.
  void testAll(Collection<ActorId> owners) {
    if (targets.size() == unreachable) {
      silent = 0;
      answered = 0;
    }
    var shuffled = new ArrayList<>(owners);
    Collections.shuffle(shuffled, random);
    int budget = ATTEMPTS_MIN * ROUNDS_PER_TIMEOUT * limits.testsPerRoundMax();
    int attempts =
        Math.clamp(budget / Math.max(1, owners.size()), ATTEMPTS_MIN, PeerProber.ATTEMPTS);
    shuffled.forEach(owner -> add(owner, attempts));
  }

  /// Tests one owner, unless it is known to be unreachable.
  void test(ActorId owner) {
    add(owner, PeerProber.ATTEMPTS);
  }

  /// Tests an owner at once, and counts it as unreachable until it responds.
  void presumeUnreachable(ActorId owner, Owners owners, Moment now) {
    test(owner);
    Target target = Objects.requireNonNull(targets.get(owner));
    if (target.unreachableSince == null) {
      markUnreachable(target, owners, now);
    }
    onRejoined(owner);
  }

  /// Tests an owner at once if it was unreachable before it rejoined.
  void onRejoined(ActorId owner) {
    Target target = targets.get(owner);
    if (target != null && target.unreachableSince != null) {
      target.beginTests(ATTEMPTS_MIN);
      target.hasRejoined = true;
      target.goneRoundsLeft = 0;
    }
  }

  private void add(ActorId owner, int attempts) {
    if (!targets.containsKey(owner)) {
      var target = new Target(owner, random.nextInt());
      target.beginTests(attempts);
      targets.put(owner, target);
    }
  }

  /// Returns since when an owner is unreachable, or null if it is not.
  @Nullable Moment unreachableSince(ActorId owner) {
    Target target = targets.get(owner);
    return target == null ? null : target.unreachableSince;
  }

  boolean hasUnreachable() {
    return unreachable > 0;
  }

  boolean isBusy() {
    return !targets.isEmpty();
  }

  void onPortTested(ActorId owner, boolean isOpen, Owners owners) {
    Target target = targets.get(owner);
    if (target != null && isOpen) {
      hasRecovery |= target.unreachableSince != null;
      remove(target, owners);
    } else if (target != null) {
      target.failures = Math.min(target.failures + 1, target.attempts);
    }
  }

  void onPong(ActorId owner, Owners owners) {
    Target target = targets.get(owner);
    if (target != null) {
      answered += target.pingRoundsLeft > 0 && !target.mayHaveClosedPorts ? 1 : 0;
      if (target.unreachableSince != null && silent > 0) { // the sample is outdated
        silent = 0;
        targets.values().forEach(each -> each.hasMissedPings = false);
      }
      remove(target, owners);
    }
  }

  private void remove(Target target, Owners owners) {
    targets.remove(target.owner);
    pinged.remove(target);
    if (target.unreachableSince != null) {
      unreachable--;
      ring.setUnreachable(target.owner, false);
      owners.markOutdated(target.owner);
    }
    if (targets.isEmpty()) {
      hasRecovery = false;
      nextRetestAllRound = round;
      silent = 0;
      answered = 0;
    }
  }

  void runRound(Owners owners, Moment now) {
    if (targets.isEmpty()) {
      return;
    }
    round++;
    forgetGone(owners);
    retestAfterRecovery();
    startTests(owners);
    choosePinged();
    sendPings(owners);
    targets.values().forEach(target -> conclude(target, owners, now));
  }

  private void forgetGone(Owners owners) {
    var forgotten = new ArrayList<Target>();
    for (Target target : targets.values()) {
      if (target.goneRoundsLeft > 0 && --target.goneRoundsLeft == 0) {
        forgotten.add(target);
      }
    }
    forgotten.forEach(target -> remove(target, owners));
  }

  private void retestAfterRecovery() {
    if (hasRecovery && round >= nextRetestAllRound) {
      hasRecovery = false;
      nextRetestAllRound = round + RETEST_ALL_ROUNDS_MIN;
      for (Target target : targets.values()) {
        if (target.unreachableSince != null) {
          target.beginTests(FAILURES_BEFORE_PINGS);
        }
      }
    }
  }

  private void startTests(Owners owners) {
    var due = new ArrayList<Target>();
    int retests = 0;
    for (Target target : targets.values()) {
      if (due.size() == limits.testsPerRoundMax()) {
        break;
      }
      if (target.goneRoundsLeft > 0) {
        continue;
      }
      // The driver may have skipped some tests, so an owner that lacks results is also tested
      // again.
      if (target.attemptsLeft > 0
          || (round > target.testedInRound + ROUNDS_PER_TIMEOUT
              && retests++ < RETESTS_PER_ROUND_MAX)) {
        due.add(target);
      }
    }
    due.forEach(target -> startTest(target, owners));
  }

  private void startTest(Target target, Owners owners) {
    Identity identity = owners.identityOf(target.owner);
    List<String> instances = identity == null ? List.of() : instancesToTest(target, owners);
    if (identity == null && target.pingRoundsLeft > 0) {
      return; // it still counts in the sample, which would otherwise have to wait for another owner
    } else if (instances.isEmpty() && target.unreachableSince == null) {
      remove(target, owners);
      return;
    } else if (identity == null) {
      target.goneRoundsLeft = GONE_ROUNDS;
      return;
    }
    target.attemptsLeft = Math.max(0, target.attemptsLeft - 1);
    target.testedInRound = round;
    targets.putLast(target.owner, target);
    if (instances.isEmpty()) {
      target.failures = target.attempts; // only a ping can bring it back
      return;
    }
    String instance = instances.get(Math.floorMod(target.instanceTurn++, instances.size()));
    out.accept(new HealthEffect.TestPort(target.owner, instance, identity.address().isLoopback()));
  }

  /// An owner without a passing instance is tested too, because one may pass at any moment.
  private static List<String> instancesToTest(Target target, Owners owners) {
    List<String> passing = owners.testableInstancesOf(target.owner, true);
    target.mayHaveClosedPorts |= passing.isEmpty();
    return passing.isEmpty() ? owners.testableInstancesOf(target.owner, false) : passing;
  }

  private boolean areTestsConclusive() {
    return silent >= Math.min(SILENT_PER_ANSWERED, limits.pingedMax())
        && silent >= SILENT_PER_ANSWERED * answered;
  }

  private void choosePinged() {
    int countMax = Math.min(limits.pingedMax(), pinged.size() + DIALS_PER_ROUND_MAX);
    boolean needsSample = !areTestsConclusive();
    for (Target target : targets.values()) {
      if (pinged.size() >= countMax) {
        break;
      }
      if ((needsSample || target.hasRejoined || target.mayHaveClosedPorts) && target.needsPings()) {
        beginPings(target);
      }
    }
    // Only a ping shows the return of an owner whose ports are behind a firewall.
    if (pinged.isEmpty() && unreachable > 0) {
      List<Target> candidates =
          targets.values().stream()
              .filter(target -> target.unreachableSince != null && target.goneRoundsLeft == 0)
              .toList();
      if (!candidates.isEmpty()) {
        beginPings(candidates.get(random.nextInt(candidates.size())));
      }
    }
  }

  private void beginPings(Target target) {
    target.pingRoundsLeft = PING_ROUNDS;
    target.hasRejoined = false;
    pinged.add(target);
  }

  private void sendPings(Owners owners) {
    for (Target target : pinged) {
      Identity identity = owners.identityOf(target.owner);
      if (identity != null && target.pingRoundsLeft % 2 == 0) {
        gossip.send(identity, new HealthPacket.Ping());
      }
      if (--target.pingRoundsLeft == 0) {
        silent += target.hasMissedPings ? 0 : 1;
        target.hasMissedPings = true;
      }
    }
    pinged.removeIf(target -> target.pingRoundsLeft == 0);
  }

  private void conclude(Target target, Owners owners, Moment now) {
    if (target.unreachableSince == null
        && target.attemptsLeft == 0
        && target.failures == target.attempts
        && round >= target.testedInRound + ROUNDS_PER_TIMEOUT / 2
        && (target.hasMissedPings || (areTestsConclusive() && !target.mayHaveClosedPorts))) {
      markUnreachable(target, owners, now);
    }
  }

  private void markUnreachable(Target target, Owners owners, Moment now) {
    target.unreachableSince = now;
    unreachable++;
    ring.setUnreachable(target.owner, true);
    owners.markOutdated(target.owner);
  }
}
