package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// For a while, drops broadcasts and often isolates a node that has served only the versions of others. Its client
/// is then left with versions whose dependencies no reachable node has.
final class InterruptedSyncs implements BugInjection {
  private static final Duration SERVING_TIME_MAX = Duration.ofMillis(300);
  private static final Duration ISOLATION = Duration.ofSeconds(6);

  /// Null unless the fault is active.
  private @Nullable SimCluster cluster;

  private final RandomGenerator random;
  private boolean isIsolating;

  InterruptedSyncs(long seed) {
    random = new SeededRandom(seed).stream("interrupted syncs");
  }

  void begin(SimCluster target, Duration duration) {
    cluster = target;
    target.world().schedule.after(duration, () -> cluster = null);
  }

  @Override
  public List<Effect> filterEffect(int host, Effect effect) {
    SimCluster target = cluster;
    if (target == null) {
      return List.of(effect);
    }
    if (effect instanceof Effect.ServeChanges request && !isIsolating && random.nextBoolean()) {
      ActorId server = target.world().hosts.get(host).actor;
      List<Need> ofOthers =
          request.needs().stream().filter(need -> !need.actor().equals(server)).toList();
      if (!ofOthers.isEmpty() && ofOthers.size() < request.needs().size()) {
        isolateSoon(target, host);
        return List.of(new Effect.ServeChanges(request.session(), ofOthers, request.baseline()));
      }
    }
    return effect instanceof Effect.Send(_, Message.Push _) ? List.of() : List.of(effect);
  }

  private void isolateSoon(SimCluster target, int host) {
    isIsolating = true;
    target
        .world()
        .schedule
        .after(
            SeededRandom.between(Duration.ZERO, SERVING_TIME_MAX, random),
            () -> target.isolate(host));
    target
        .world()
        .schedule
        .after(
            ISOLATION,
            () -> {
              target.heal(host);
              isIsolating = false;
            });
  }
}
