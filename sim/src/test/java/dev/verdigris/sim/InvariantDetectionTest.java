package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.check.InvariantChecker;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Shows that the simulator's checks of sync and deletion can fail.
class InvariantDetectionTest {
  private static final ActorId UNKNOWN = new ActorId(1, 1);
  private static final List<Need> NEVER_WRITTEN =
      List.of(new Need.Whole(UNKNOWN, VersionRange.of(1, 1)));
  private static final Duration RETENTION = Duration.ofMinutes(2);

  @Test
  void detectsRequestForAVersionThatThePeerLacks() {
    assertDetected(
        effect ->
            List.of(
                effect instanceof Effect.SendSync(var id, SyncMessage.Request _)
                    ? new Effect.SendSync(id, new SyncMessage.Request(NEVER_WRITTEN))
                    : effect),
        "which the peer has not advertised");
  }

  @Test
  void detectsRepeatedRequest() {
    assertDetected(
        effect ->
            effect instanceof Effect.SendSync(_, SyncMessage.Request _)
                ? List.of(effect, effect)
                : List.of(effect),
        "twice at once");
  }

  @Test
  void detectsResponseWithAVersionThatIsNotStored() {
    assertDetected(
        effect ->
            List.of(
                effect instanceof Effect.ServeChanges(var id, _, var baseline)
                    ? new Effect.ServeChanges(id, NEVER_WRITTEN, baseline)
                    : effect),
        "which it does not have");
  }

  @Test
  void detectsResponseWithoutTheHorizon() {
    assertDetected(
        effect ->
            effect instanceof Effect.SendSync(_, SyncMessage.Horizon _)
                ? List.of()
                : List.of(effect),
        "without the horizon that covers it");
  }

  @Test
  void detectsSyncDuringAComparisonOfKeys() {
    var opened = new Effect[1];
    assertDetected(
        effect -> {
          opened[0] = effect instanceof Effect.OpenSync ? effect : opened[0];
          return effect instanceof Effect.CompareKeys
              ? List.of(effect, opened[0])
              : List.of(effect);
        },
        "syncs while it compares keys");
  }

  @Test
  void detectsHorizonThatARestartLoses() {
    var checker = new InvariantChecker("node 0");
    checker.input(new Input.HorizonRaised(GcHorizon.EMPTY.with(UNKNOWN, 2)));

    assertThatThrownBy(() ->
            checker.restarted(Map.<ActorId, ActorVersions>of(), GcHorizon.EMPTY.with(UNKNOWN, 1)))
        .hasMessageContaining("GC horizon fell");
  }

  @Test
  void detectsCatchUpThatIsWithdrawn() {
    var checker = new InvariantChecker("node 0");
    checker.stepEnded(true);

    assertThatThrownBy(() -> checker.stepEnded(false)).hasMessageContaining("no longer caught up");
  }

  @Test
  void detectsTombstoneThatIsRemovedBeyondTheHorizon() {
    try (var store = new FaultyStore(UNKNOWN, ClientDdl.NO_INITIAL_TABLES)) {
      store.open(new HybridClock(() -> 1_800_000_000_000_000_000L));
      store.transact(List.of(Workload.Sql.of("INSERT INTO service (id) VALUES (1)")));
      store.transact(List.of(Workload.Sql.of("DELETE FROM service")));
      Connection database = store.replica().connection();

      assertThatThrownBy(() ->
              TombstoneCheck.around(
                  database,
                  () -> {
                    database.exec("DELETE FROM service__vg_clock");
                    return GcHorizon.EMPTY.with(UNKNOWN, 1);
                  }))
          .hasMessageContaining("removed beyond the horizon");
    }
  }

  /// Runs a node that misses a deletion until its peer has collected the tombstone.
  private static void assertDetected(Function<Effect, List<Effect>> bug, String symptom) {
    var injection =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            return bug.apply(effect);
          }
        };
    ProtocolConfig nodes = ProtocolConfig.DEFAULT.withRetention(RETENTION);
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), nodes, 1, injection)) {
      assertThatThrownBy(
              () -> {
                cluster.run(Duration.ofSeconds(5));
                cluster.write(0, "INSERT INTO service (id) VALUES (1)");
                cluster.run(Duration.ofSeconds(5));
                cluster.crash(2);
                cluster.write(0, "DELETE FROM service");
                cluster.run(RETENTION.multipliedBy(3));
                cluster.restart(2);
                cluster.run(Duration.ofSeconds(30));
              })
          .isInstanceOf(SimulationFailure.class)
          .hasMessageContaining(symptom);
    }
  }
}
