package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// For a while, drops broadcasts and often isolates a node that has served only the versions of others. Its client
/// is then left with versions whose dependencies no reachable node has.
final class InterruptedSyncs implements BugInjection {
  private static final Duration SERVING_TIME_MAX = Duration.ofMillis(300);

  /// The longer one makes nodes give up on the dependencies.
  private static final List<Duration> ISOLATIONS =
      List.of(Duration.ofSeconds(6), Duration.ofSeconds(90));

  private final BugInjection bug;

  /// Null unless the fault is active.
  private @Nullable SystemCluster cluster;

  private RandomGenerator random = new SplittableRandom(0);
  private boolean hasIsolated;

  /// @param bug is injected too
  InterruptedSyncs(BugInjection bug) {
    this.bug = bug;
  }

  /// @return ends the fault
  Runnable begin(SystemCluster target, long seed) {
    cluster = target;
    random = new SplittableRandom(seed);
    hasIsolated = false;
    return () -> cluster = null;
  }

  @Override
  public List<Effect> filterEffect(int host, Effect effect) {
    SystemCluster target = cluster;
    if (target == null) {
      return bug.filterEffect(host, effect);
    }
    if (effect instanceof Effect.ServeChanges request && !hasIsolated && random.nextBoolean()) {
      ActorId server = target.world.hosts.get(host).actor;
      List<Need> ofOthers =
          request.needs().stream().filter(need -> !need.actor().equals(server)).toList();
      if (!ofOthers.isEmpty() && ofOthers.size() < request.needs().size()) {
        isolateSoon(target, host);
        return List.of(new Effect.ServeChanges(request.session(), ofOthers, request.baseline()));
      }
    }
    return effect instanceof Effect.Send(_, Message.Push _, _)
        ? List.of()
        : bug.filterEffect(host, effect);
  }

  private void isolateSoon(SystemCluster target, int host) {
    hasIsolated = true;
    Duration isolation = ISOLATIONS.get(random.nextInt(ISOLATIONS.size()));
    target.after(
        SeededRandom.between(Duration.ZERO, SERVING_TIME_MAX, random),
        () -> {
          if (cluster != null) {
            target.faults().partition(each -> each == host, isolation);
          }
        });
  }

  @Override
  public boolean dropsRepairs() {
    return bug.dropsRepairs();
  }

  @Override
  public boolean skipsKeyComparison() {
    return bug.skipsKeyComparison();
  }

  @Override
  public List<Changeset> filterBatch(int host, List<Changeset> batch) {
    return bug.filterBatch(host, batch);
  }

  @Override
  public SortedMap<ActorId, ActorVersions> filterVersions(
      int host, SortedMap<ActorId, ActorVersions> versionVector) {
    return bug.filterVersions(host, versionVector);
  }
}
