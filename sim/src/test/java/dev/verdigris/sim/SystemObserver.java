package dev.verdigris.sim;

import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Follows the processes of a [SystemCluster], and notes the rare states that they reach.
final class SystemObserver extends FullChecks {
  /// In one seed of this many, every message is encoded and decoded.
  private static final int SEEDS_PER_ENCODED_RUN = 4;

  final Set<RareState> rareStates = EnumSet.noneOf(RareState.class);
  final Set<Integer> staleHosts = new HashSet<>();

  private final SystemCluster.Listener listener;
  private final Map<Integer, Endpoint> endpoints = new HashMap<>();
  private final Set<Integer> snapshotHosts = new HashSet<>();

  SystemObserver(
      SystemCluster.Listener listener,
      Function<SimObserver, WorldConfig> config,
      SeededRandom random) {
    super(random.stream("encoding").nextInt(SEEDS_PER_ENCODED_RUN) == 0, config, random, 0);
    this.listener = listener;
  }

  /// Returns null if the host is down.
  @Nullable Endpoint endpointOf(SimHost host) {
    return endpoints.get(host.index);
  }

  @Override
  public void started(SimProcess process, HybridClock clock) {
    super.started(process, clock);
    FaultyStore store = FaultyStore.of(process.host());
    if (store.schemaFiles().stream().anyMatch(table -> table.contains(CatalogTables.KV))) {
      store.replica().recordDeletedKeys();
    }
    var endpoint = new Endpoint(world, process);
    endpoints.put(process.host().index, endpoint);
    process.later(Duration.ZERO, () -> listener.onStart(endpoint));
  }

  @Override
  public void ending(SimHost host) {
    listener.beforeEnd(Objects.requireNonNull(endpoints.remove(host.index)));
    if (snapshotHosts.remove(host.index)) {
      rareStates.add(RareState.ENDED_DURING_SNAPSHOT);
    }
  }

  @Override
  public void onEffect(SimHost host, Effect effect) {
    super.onEffect(host, effect);
    if (effect instanceof Effect.SendSnapshot) {
      snapshotHosts.add(host.index);
    } else if (effect instanceof Effect.CloseSync) {
      snapshotHosts.remove(host.index);
    } else if (effect instanceof Effect.CompareKeys) {
      staleHosts.add(host.index);
      rareStates.add(RareState.KEYS_COMPARED);
    }
    reachIf(effect instanceof Effect.RepairRows, RareState.STRANDED_VERSION);
    reachIf(effect instanceof Effect.Reissue, RareState.VERSIONS_REISSUED);
    reachIf(
        effect instanceof Effect.Apply apply
            && apply.provisional() != null
            && !apply.provisional().isEmpty(),
        RareState.PROVISIONAL_VERSION);
  }

  @Override
  public void applied(SimHost host, SortedMap<ActorId, ActorVersions> updated) {
    super.applied(host, updated);
    reachIf(host.store.hasParked(), RareState.PARKED_VERSION);
    reachIf(
        updated.values().stream().anyMatch(versions -> !versions.partials().isEmpty()),
        RareState.PARTIAL_VERSION);
    reachIf(FaultyStore.of(host).hasWrittenAfterMerge(), RareState.WRITE_AFTER_MERGE);
  }

  @Override
  public void onEvent(SimHost host, Event event) {
    super.onEvent(host, event);
    reachIf(
        event instanceof Event.ActorForked || event instanceof Event.HistoryLost,
        RareState.FORK_DETECTED);
    reachIf(event instanceof Event.CatchUpTimedOut, RareState.CATCH_UP_TIMED_OUT);
  }

  private void reachIf(boolean isReached, RareState state) {
    if (isReached) {
      rareStates.add(state);
    }
  }
}
