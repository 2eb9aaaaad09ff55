package dev.verdigris.healthprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SweepTest implements Sweep.Owners {
  private static final List<ActorId> OWNERS =
      IntStream.range(0, 1_000).mapToObj(i -> new ActorId(1, i)).toList();

  private final List<HealthEffect> effects = new ArrayList<>();
  private final Ring ring = new Ring(identity(new ActorId(2, 0)), 8);
  private final Sweep sweep =
      new Sweep(
          HealthLimits.DEFAULT,
          ring,
          new Gossip(ring, HealthLimits.DEFAULT, effects::add, (_, _, _) -> {}, Moment.START),
          new SplittableRandom(1),
          effects::add);
  private final Set<ActorId> pinged = new HashSet<>();
  private final Set<ActorId> changed = new HashSet<>();
  private final Set<ActorId> down = new HashSet<>();
  private final Set<ActorId> critical = new HashSet<>();
  private int tests;

  @Test
  void cutOffNodeFindsItsGroupWithFewPingsAndThenSlowsDown() {
    sweep.testAll(OWNERS);
    run(5, owner -> owner < 10, owner -> owner < 10);

    assertThat(unreachable()).isEqualTo(OWNERS.subList(10, 1_000));
    assertThat(pinged).hasSizeLessThan(50);

    tests = 0;
    run(10, owner -> owner < 10, owner -> owner < 10);
    assertThat(tests).isBetween(1, 10 * 32);
  }

  @Test
  void firewallInFrontOfAllPortsCostsNoOwnerThatAnswersPings() {
    sweep.testAll(OWNERS);
    run(45, _ -> false, owner -> owner >= 300);

    assertThat(changed).containsExactlyInAnyOrderElementsOf(OWNERS.subList(0, 300));
  }

  @Test
  void allOwnersReturnSoonAfterTheFirst() {
    sweep.testAll(OWNERS);
    run(10, _ -> false, _ -> false);
    assertThat(unreachable()).isEqualTo(OWNERS);

    run(2, _ -> true, _ -> true);
    assertThat(unreachable()).isEmpty();
    assertThat(sweep.isBusy()).isFalse();
  }

  @Test
  void ownersBehindAFirewallReturnByTheirPings() {
    sweep.testAll(OWNERS);
    run(10, _ -> false, _ -> false);
    assertThat(unreachable()).isEqualTo(OWNERS);

    run(35, _ -> false, _ -> true);
    assertThat(unreachable()).isEmpty();
  }

  @Test
  void ownerThatRejoinsAfterAVerdictStaysUnreachableUntilItResponds() {
    List<ActorId> lost = OWNERS.subList(0, 20);
    sweep.testAll(lost);
    run(5, _ -> false, _ -> false);
    down.addAll(lost);
    run(3, _ -> false, _ -> false);

    for (ActorId owner : lost.subList(0, 3)) {
      down.remove(owner);
      sweep.onRejoined(owner);
    }
    assertThat(unreachable()).isEqualTo(lost);
    run(1, owner -> owner == 0, owner -> owner == 1);
    assertThat(unreachable()).isEqualTo(lost.subList(2, 20));

    run(10, _ -> false, _ -> false);
    assertThat(unreachable()).as("the others are forgotten").containsExactly(lost.get(2));
  }

  @Test
  void pingedOwnersThatAreDeclaredDownStillCountInTheSample() {
    sweep.testAll(OWNERS.subList(0, 100));
    IntStream.range(0, 4).forEach(_ -> runRound(_ -> false, _ -> false));
    down.addAll(pinged);
    run(2, _ -> false, _ -> false);

    assertThat(unreachable()).hasSizeGreaterThan(50);
  }

  @Test
  void ownerWithoutAPassingInstanceIsUnreachableOnlyIfItMissesItsOwnPings() {
    critical.addAll(OWNERS.subList(0, 30));
    sweep.testAll(OWNERS);
    run(8, owner -> owner < 10, owner -> owner < 20);

    assertThat(changed).isEqualTo(Set.copyOf(OWNERS.subList(20, 1_000)));
    assertThat(pinged).doesNotContainAnyElementsOf(OWNERS.subList(0, 10));
  }

  @Test
  void overloadedNodeWithoutResultsConcludesNothing() {
    sweep.testAll(OWNERS);
    IntStream.range(0, 200).forEach(_ -> sweep.runRound(this, Moment.START));

    assertThat(changed).isEmpty();
  }

  private List<ActorId> unreachable() {
    return OWNERS.stream().filter(ring::isUnreachable).toList();
  }

  private void run(int seconds, IntPredicate isOpen, IntPredicate answersPings) {
    for (int round = 0; round < seconds * PeerProber.ATTEMPTS; round++) {
      runRound(isOpen, answersPings);
    }
  }

  private void runRound(IntPredicate isOpen, IntPredicate answersPings) {
    sweep.runRound(this, Moment.START);
    for (HealthEffect effect : effects) {
      if (effect instanceof HealthEffect.TestPort test) {
        tests++;
        sweep.onPortTested(test.owner(), isOpen.test((int) test.owner().low()), this);
      } else if (effect instanceof HealthEffect.Send(_, var ping)) {
        pinged.add(ping.to());
        if (answersPings.test((int) ping.to().low())) {
          sweep.onPong(ping.to(), this);
        }
      }
    }
    effects.clear();
  }

  @Override
  public @Nullable Identity identityOf(ActorId owner) {
    return down.contains(owner) ? null : identity(owner);
  }

  private static Identity identity(ActorId owner) {
    return new Identity(
        owner, NodeAddress.of(new byte[] {10, 0, 0, 1}, 1), new Timestamp(1), ClusterId.DEFAULT);
  }

  @Override
  public List<String> testableInstancesOf(ActorId owner, boolean arePassing) {
    return critical.contains(owner) == arePassing ? List.of() : List.of("web");
  }

  @Override
  public void markOutdated(ActorId owner) {
    changed.add(owner);
  }
}
