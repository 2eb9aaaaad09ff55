package dev.verdigris.healthprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.PeerProber.Assignment;
import dev.verdigris.healthprotocol.PeerProber.Supervision;
import dev.verdigris.healthprotocol.ProbePlan.Outcome;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Probes an instance whose owner is running, as for `probe_remotely`.
class PeerProberTest {
  private static final ActorId OWNER = new ActorId(2, 2);
  private static final String INSTANCE = "web";
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final ProbePlan PLAN =
      new ProbePlan(0, List.of(new ProbePlan.Check(INTERVAL, false)), true);

  private final List<HealthEffect> effects = new ArrayList<>();
  private Moment now = Moment.START;
  private PeerProber prober;

  @BeforeEach
  void confirmTheInstance() {
    var self =
        new Identity(
            new ActorId(1, 1), new NodeAddress(1, 1, 8787), new Timestamp(1), ClusterId.DEFAULT);
    var gossip =
        new Gossip(
            new Ring(self, HealthLimits.DEFAULT.fanout()),
            HealthLimits.DEFAULT,
            effects::add,
            (_, _, _) -> {},
            now);
    prober =
        new PeerProber(
            gossip, HealthLimits.DEFAULT, (_, _) -> PLAN, effects::add, () -> 0, (_, _) -> {});
    prober.assign(
        OWNER,
        new Assignment(Set.of(INSTANCE), Set.of(), null, Supervision.ACTIVE, _ -> true, false),
        now);
    runCheck(Outcome.PASSED);
  }

  @Test
  void checkFailsAfterFourMissesInARow() {
    for (int i = 0; i < 3; i++) {
      runCheck(Outcome.FAILED);
    }
    assertThat(prober.findingOn(OWNER, INSTANCE)).isEqualTo(Finding.PASSING);

    runCheck(Outcome.FAILED);
    assertThat(prober.findingOn(OWNER, INSTANCE)).isEqualTo(Finding.FAILING);
  }

  @Test
  void missesDoNotCountWhilePortTestsAreLost() {
    for (int i = 0; i < 10; i++) {
      runCheck(Outcome.FAILED);
      prober.onPortTested(OWNER, INSTANCE, false, now);
    }

    assertThat(prober.findingOn(OWNER, INSTANCE)).isEqualTo(Finding.PASSING);
  }

  private void runCheck(Outcome outcome) {
    now = now.plus(INTERVAL);
    prober.runRound(now);
    prober.onPortTested(OWNER, INSTANCE, true, now);
    for (HealthEffect effect : effects) {
      if (effect instanceof HealthEffect.RunCheck run) {
        prober.onCheckRun(run, outcome, now);
      }
    }
    effects.clear();
  }
}
