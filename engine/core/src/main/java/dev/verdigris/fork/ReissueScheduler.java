package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Decides when this node reissues the contested versions that it has stored.
///
/// Every node that has such versions is responsible for them, because their writer may be gone.
/// Nodes wait for a random time first. The earliest reissue overwrites the same changes on the
/// other nodes, which then find nothing left to reissue.
final class ReissueScheduler {
  /// The delay after a start. It is the shortest, so that a writer that has restarted because of a
  /// fork goes first.
  static final Duration START_DELAY = Duration.ofSeconds(1);

  static final Duration DELAY_MIN = Duration.ofSeconds(5);
  static final Duration SPREAD_PER_PEER = Duration.ofSeconds(3);
  static final Duration SPREAD_MAX = Duration.ofMinutes(5);

  /// The spread on a node that has served changes, because the tokens on its client wait for the reissue.
  static final Duration URGENT_SPREAD_MAX = Duration.ofSeconds(30);

  private final VersionVectorView versions;
  private final IntSupplier peerCount;
  private final HybridClock clock;
  private final RandomGenerator random;
  private final TreeMap<ActorId, RangeSet> contested = new TreeMap<>();

  /// The versions handled by this process. After a restart they are read again, and are empty.
  private final TreeMap<ActorId, RangeSet> reissued = new TreeMap<>();

  /// The contested versions that have arrived without changes, as they all do after a recovery.
  private final TreeMap<ActorId, RangeSet> arrivedEmpty = new TreeMap<>();

  private @Nullable Moment dueAt;

  /// What [#expedite] brings `dueAt` forward to.
  private @Nullable Moment urgentAt;

  private @Nullable Job running;
  private boolean isRecovering;

  private record Job(ActorId actor, RangeSet versions) {}

  ReissueScheduler(
      VersionVectorView versions,
      IntSupplier peerCount,
      HybridClock clock,
      RandomGenerator random) {
    this.versions = versions;
    this.peerCount = peerCount;
    this.clock = clock;
    this.random = random;
  }

  /// Adds contested versions.
  ///
  /// @return whether any of them is new
  boolean contest(ActorId actor, RangeSet numbers) {
    RangeSet known = contested.getOrDefault(actor, RangeSet.EMPTY);
    if (known.containsAll(numbers)) {
      return false;
    }
    contested.put(actor, known.plus(numbers));
    return true;
  }

  boolean isContested(ActorId actor) {
    return contested.containsKey(actor);
  }

  int contestedActorCount() {
    return contested.size();
  }

  void start(Moment now) {
    dueAt = contested.isEmpty() ? null : now.plus(START_DELAY);
  }

  /// Schedules a reissue if the actor has contested versions that are stored and not yet reissued.
  void schedule(ActorId actor, Moment now) {
    if (!isContested(actor) || pending(actor).isEmpty()) {
      return;
    }
    isRecovering = true;
    if (dueAt == null) {
      long spread =
          Math.min(SPREAD_PER_PEER.toNanos() * peerCount.getAsInt(), SPREAD_MAX.toNanos());
      long delay = random.nextLong(spread + 1);
      dueAt = now.plus(DELAY_MIN.plusNanos(delay));
      urgentAt = now.plus(DELAY_MIN.plusNanos(delay % URGENT_SPREAD_MAX.toNanos()));
    }
  }

  /// Shortens the delay of the scheduled reissue, if there is one.
  void expedite() {
    if (dueAt != null && urgentAt != null) {
      dueAt = urgentAt;
    }
  }

  /// Records versions that are about to be stored without changes.
  void onEmptyVersions(ActorId actor, RangeSet numbers) {
    RangeSet known = contested.get(actor);
    if (known != null) {
      RangeSet added = known.intersect(numbers).minus(versions.get(actor).completeVersions());
      arrivedEmpty.merge(actor, added, RangeSet::plus);
    }
  }

  /// Returns the contested versions of which this node may still have changes.
  RangeSet withChanges(ActorId actor) {
    return pending(actor).minus(arrivedEmpty.getOrDefault(actor, RangeSet.EMPTY));
  }

  /// Starts the next reissue if it is due and none is running.
  void flush(Moment now, Consumer<? super Effect> out) {
    isRecovering &= dueAt != null || running != null;
    if (dueAt == null || running != null || dueAt.isAfter(now)) {
      return;
    }
    List<ActorId> waiting = unresolved();
    if (waiting.size() <= 1) {
      dueAt = null;
    }
    if (!waiting.isEmpty()) {
      ActorId actor = waiting.getFirst();
      RangeSet numbers = pending(actor);
      running = new Job(actor, numbers);
      RangeSet all = contested.getOrDefault(actor, numbers);
      out.accept(new Effect.Reissue(actor, numbers, all, unusedActorAbove(actor)));
    }
  }

  /// Ends the running reissue. A failed one is repeated after a delay.
  void onFinished(boolean succeeded, Moment now) {
    Job job = running;
    running = null;
    if (job == null) {
      return;
    }
    if (succeeded) {
      reissued.merge(job.actor(), job.versions(), RangeSet::plus);
    } else {
      dueAt = null;
    }
    schedule(job.actor(), now);
  }

  /// Returns whether a reissue is scheduled or running, other than the check after a start.
  boolean isRecovering() {
    return isRecovering;
  }

  /// Returns the actors that have versions waiting to be reissued.
  List<ActorId> unresolved() {
    return contested.keySet().stream().filter(actor -> !pending(actor).isEmpty()).toList();
  }

  private RangeSet pending(ActorId actor) {
    return contested
        .getOrDefault(actor, RangeSet.EMPTY)
        .intersect(versions.get(actor).completeVersions())
        .minus(reissued.getOrDefault(actor, RangeSet.EMPTY));
  }

  /// Returns a random ID that is greater than `forked`. Of two equal changes the merge rule keeps
  /// that of the greater actor, so a reissued change replaces its original on every node.
  private ActorId unusedActorAbove(ActorId forked) {
    long low = random.nextLong() ^ clock.now().ntp64();
    return Reissuer.actorAbove(forked, new ActorId(random.nextLong(), low));
  }
}
