package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.network.UniformLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Measures the round trips and messages of a sync between two nodes with 100 ms one-way latency.
class CatchUpTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);
  private static final ServiceTimes NO_TIME =
      new ServiceTimes(
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          ServiceTimes.MEASURED.sendPerKib());
  private static final ActorId WRITER = new ActorId(7, 7);
  private static final int VERSIONS = 1_000_000;
  private static final int MISSING = 1_000;

  private final TransactionArchive archive = new TransactionArchive();
  private long syncStartNanos;
  private int messages;

  private World world() {
    var observer =
        new SimObserver() {
          private @Nullable World world;

          @Override
          public void onEvent(SimHost host, Event event) {
            if (host.index == 1 && event instanceof Event.SyncStarted && syncStartNanos == 0) {
              syncStartNanos = Objects.requireNonNull(world).schedule.elapsedNanos();
            }
          }

          @Override
          public void sent(SimHost from, SyncMessage message) {
            messages++;
          }
        };
    var world =
        new World(
            new WorldConfig(
                UniformLatency.glomers(2),
                ProtocolConfig.DEFAULT,
                NO_TIME,
                (_, actor) -> new ModelStore(actor, archive, Collections.emptyList()),
                observer,
                BugInjection.NONE),
            new SeededRandom(1));
    observer.world = world;
    return world;
  }

  private static ActorVersions upTo(int head, RangeSet gaps) {
    return new ActorVersions(new DbVersion(head), gaps, Collections.emptyNavigableMap());
  }

  @Test
  void syncsThousandScatteredVersionsInTwoRoundTrips() {
    World world = world();
    RangeSet gaps = RangeSet.EMPTY;
    for (int version = 1; version <= VERSIONS; version++) {
      archive.commit(WRITER, new DbVersion(version), 1, Timestamp.ZERO);
      gaps = version % (VERSIONS / MISSING) == 0 ? gaps.plus(version, version) : gaps;
    }
    ((ModelStore) world.hosts.get(0).store).preload(WRITER, upTo(VERSIONS, RangeSet.EMPTY));
    ((ModelStore) world.hosts.get(1).store).preload(WRITER, upTo(VERSIONS, gaps));
    world.hosts.forEach(world::start);
    while (!world
        .hosts
        .get(1)
        .versionVector()
        .getOrDefault(WRITER, ActorVersions.EMPTY)
        .isComplete()) {
      world.run(Duration.ofMillis(10));
    }
    long took = world.schedule.elapsedNanos() - syncStartNanos;
    assertThat(Duration.ofNanos(took))
        .isBetween(ROUND_TRIP.multipliedBy(2), ROUND_TRIP.multipliedBy(2).plusMillis(50));
  }

  @Test
  void syncOfEqualReplicasNeedsAtMostThreeMessages() {
    World world = world();
    world.hosts.forEach(
        host -> ((ModelStore) host.store).preload(WRITER, upTo(VERSIONS, RangeSet.EMPTY)));
    world.start(world.hosts.get(0));
    world.run(Duration.ofMillis(500));
    world.start(world.hosts.get(1));
    while (syncStartNanos == 0) {
      world.run(Duration.ofMillis(1));
    }
    int before = messages;
    world.run(ROUND_TRIP);
    assertThat(messages - before).isLessThanOrEqualTo(3);
  }
}
