package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.check.CatchUpCheck;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.check.SendCheck;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.store.Commit;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.PauseDetector;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The checks of a [SimCluster] that are too expensive for large or long simulations.
class FullChecks implements SimObserver {
  /// On average, one in this many applied batches is followed by a check of the version vector
  /// against the rows.
  private static final int BATCHES_PER_REPLICA_CHECK = 24;

  final World world;
  final CrossedThresholds thresholds;
  final Trace trace = new Trace();
  final CommitLedger ledger = new CommitLedger();

  /// Decides which expensive checks run.
  final RandomGenerator sampling;

  /// Whether any host has migrated to the newer schema.
  boolean schemaChanged;

  long suspicions;
  long syncs;
  long dropped;

  private final boolean encoded;
  private final Map<@Nullable SimProcess, CatchUpCheck> catchUps = new IdentityHashMap<>();
  private final Map<@Nullable SimProcess, SendCheck> sends = new IdentityHashMap<>();
  private final Map<Integer, ActorId> actors = new HashMap<>();
  private final Map<Long, Integer> actorChanges = new HashMap<>();

  /// @param encoded whether every message must survive encoding and decoding
  /// @param config configures the world, given its observer
  FullChecks(
      boolean encoded, Function<SimObserver, WorldConfig> config, SeededRandom random, int hosts) {
    this.encoded = encoded;
    sampling = random.stream("sampling");
    world = new World(config.apply(this), random, hosts);
    thresholds = new CrossedThresholds(world.worldConfig.nodes().sync());
  }

  @Override
  public void started(SimProcess process, HybridClock clock) {
    SimHost host = process.host();
    ActorId previous = actors.put(host.index, host.actor);
    if (previous != null && !previous.equals(host.actor)) {
      actorChanges.merge(host.address.low(), 1, Integer::sum);
    }
    clock
        .pauses()
        .start(
            world.seededRandom.stream("entropy " + host.index + " " + host.processCount)::nextLong);
    tickPeriodically(process, clock.pauses());
  }

  /// Reads the clock regularly, as the agent's health monitor does.
  private static void tickPeriodically(SimProcess process, PauseDetector pauses) {
    process.later(
        PauseDetector.TICK_PERIOD,
        () -> {
          pauses.tick();
          tickPeriodically(process, pauses);
        });
  }

  @Override
  public void onInput(SimHost host, Input input) {
    trace.add(world.schedule.elapsedNanos(), host, input);
    catchUp(host).input(input);
    sends(host).input(input);
  }

  @Override
  public void onEffect(SimHost host, Effect effect) {
    thresholds.onEffect(host, effect);
    catchUp(host).effect(effect);
    sends(host).effect(effect);
  }

  private SendCheck sends(SimHost host) {
    return sends.computeIfAbsent(host.process(), _ -> new SendCheck(host.toString(), actorChanges));
  }

  private CatchUpCheck catchUp(SimHost host) {
    return catchUps.computeIfAbsent(
        host.process(),
        _ ->
            new CatchUpCheck(
                host.toString(),
                () -> world.hosts.stream().anyMatch(other -> other != host && !other.isDestroyed),
                host::versionVector,
                this::versionsOfPeer));
  }

  /// A session with a forked actor may reach either copy.
  private Map<ActorId, ActorVersions> versionsOfPeer(ActorId actor) {
    for (SimHost host : world.hosts) {
      SimProcess process = host.process();
      if (process != null && host.actor.equals(actor) && !ledger.isForked(actor)) {
        return new HashMap<>(process.node().syncState().actors());
      }
    }
    return Map.of();
  }

  @Override
  public void produced(SimHost host, Commit commit, List<Changeset.Full> chunks) {
    ledger.committed(host.actor, commit.actorVersions(), chunks);
  }

  @Override
  public void applied(SimHost host, SortedMap<ActorId, ActorVersions> updated) {
    if (FaultyStore.of(host).isComparable(schemaChanged)
        && sampling.nextInt(BATCHES_PER_REPLICA_CHECK) == 0) {
      ledger.checkInvariants(host);
    }
  }

  @Override
  public void sent(SimHost from, int to, Message message) {
    if (encoded) {
      CodecRoundTrip.check(message);
    }
  }

  @Override
  public void sent(SimHost from, SyncMessage message) {
    if (encoded) {
      CodecRoundTrip.check(message);
    }
  }

  @Override
  public void onEvent(SimHost host, Event event) {
    if (event instanceof Event.MemberSuspected) {
      suspicions++;
    } else if (event instanceof Event.SyncStarted) {
      syncs++;
    } else if (event instanceof Event.ChangesDropped(_, var count)) {
      dropped += count;
    } else if (event instanceof Event.HistoryLost
        || event instanceof Event.DuplicateActorId
        || (event instanceof Event.ActorForked(_, var isSelf) && isSelf)) {
      LazyAssert.check(
          ledger.isForked(host.actor),
          () -> host + " reports a fork, but its disk was never copied");
    }
  }
}
