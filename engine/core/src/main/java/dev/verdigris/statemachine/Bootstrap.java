package dev.verdigris.statemachine;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Schedules the resolution of the bootstrap peers, and chooses fallback addresses if none are
/// configured.
///
/// The first attempt is immediate. Later ones back off exponentially and then repeat every
/// [#PAUSE_STEADY] indefinitely, because two halves of a cluster that have forgotten each other can
/// reconnect only through configured addresses. The interval stays shorter while this node is
/// [looking for someone][Search].
final class Bootstrap {
  /// What this node is looking for.
  enum Search {
    /// It is isolated or catching up.
    CLUSTER,
    /// A bootstrap peer is missing, and may return as a member of another half.
    BOOTSTRAP_PEER,
    NOTHING
  }

  static final Duration PAUSE_MIN = Duration.ofSeconds(5);
  static final Duration PAUSE_MAX = Duration.ofMinutes(2);
  static final Duration PAUSE_ISOLATED_MAX = Duration.ofSeconds(20);
  static final Duration PAUSE_STEADY = Duration.ofMinutes(5);

  /// The number of attempts with exponential backoff before the interval becomes constant.
  static final int GROWING_ATTEMPTS = 10;

  /// The most persisted members to contact if no address is configured.
  static final int PERSISTED_TARGETS_MAX = 5;

  private static final double JITTER = 0.3;

  private final RandomGenerator random;
  private final List<NodeAddress> persistedMembers;
  private final List<NodeAddress> lastActiveMembers;
  private int attempts;

  Bootstrap(List<PersistedMember> persistedMembers, RandomGenerator random) {
    this.random = random;
    this.lastActiveMembers =
        persistedMembers.stream()
            .map(PersistedMember::update)
            .filter(update -> update.liveness().isActive())
            .map(update -> update.member().address())
            .limit(PERSISTED_TARGETS_MAX)
            .toList();
    this.persistedMembers =
        persistedMembers.stream().map(member -> member.update().member().address()).toList();
  }

  /// Requests address resolution now and schedules the next attempt.
  void resolve(Search search, Consumer<? super Effect> out) {
    out.accept(new Effect.ResolveBootstrap());
    out.accept(new Effect.StartTimer(new TimerKey.Bootstrap(), pause(search)));
    attempts++;
  }

  private Duration pause(Search search) {
    Duration pause =
        attempts < GROWING_ATTEMPTS ? PAUSE_MIN.multipliedBy(1L << attempts) : PAUSE_STEADY;
    Duration max =
        switch (search) {
          case CLUSTER -> PAUSE_ISOLATED_MAX;
          case BOOTSTRAP_PEER -> PAUSE_MAX;
          case NOTHING -> attempts < GROWING_ATTEMPTS ? PAUSE_MAX : PAUSE_STEADY;
        };
    long nanos = (pause.compareTo(max) > 0 ? max : pause).toNanos();
    return Duration.ofNanos((long) (nanos * (1 + JITTER * (2 * random.nextDouble() - 1))));
  }

  /// Returns the addresses to announce to: the configured ones, or else some members from an
  /// earlier run.
  List<NodeAddress> choose(List<NodeAddress> configured) {
    if (!configured.isEmpty()) {
      return configured;
    }
    var known = new ArrayList<>(persistedMembers);
    Collections.shuffle(known, Random.from(random));
    return known.subList(0, Math.min(PERSISTED_TARGETS_MAX, known.size()));
  }

  /// Returns the addresses at which this node expects running peers: the configured ones, or else
  /// those of some members that were active when it last ran.
  ///
  /// @param retired the addresses of removed members, which are skipped
  List<NodeAddress> expected(List<NodeAddress> configured, Set<NodeAddress> retired) {
    return (retired.containsAll(configured) ? lastActiveMembers : configured)
        .stream().filter(address -> !retired.contains(address)).toList();
  }
}
