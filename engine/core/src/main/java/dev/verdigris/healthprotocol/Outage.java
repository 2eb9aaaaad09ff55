package dev.verdigris.healthprotocol;

import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.healthprotocol.HostStatus.Standing;
import dev.verdigris.model.Timestamp;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The time from the first doubt about an owner until it supervises all its instances again.
///
/// An instance that passed when the outage began is *kept*. It is in the answers while something backs
/// it: at first that the owner is merely suspected, and then that a peer confirms it. Otherwise it is
/// left out until a peer does. Once it is *dropped*, no evidence from peers brings it back.
///
/// [#keeps] applies the first row that matches. [#end] resets the states, and [OwnerMonitor] has the owner's.
///
/// | Instance | Owner | [Evidence] | Next state |
/// |---|---|---|---|
/// | dropped | any | any | dropped |
/// | never kept, and not backed | down | neither `CONFIRMED` nor `FAILING` | left out, and not probed |
/// | any | any | `LOST` | dropped |
/// | any | down | `UNREACHABLE`, or no backing or failure for [#UNBACKED_MAX] | dropped |
/// | may not outlive its owner | down | any | dropped |
/// | any | any | `FAILING` | left out |
/// | any | any | `CONFIRMED` | in the answers, and backed |
/// | `FAILING` since it was last confirmed | any | `INCOMPLETE`, `UNREACHABLE` | left out |
/// | any | not down | `INCOMPLETE`, `UNREACHABLE` | in the answers |
/// | any | down | `INCOMPLETE` | in the answers until [#GRACE] after its last backing, then left out |
final class Outage {
  /// How long an instance stays in the answers after its last backing, while probers take over.
  static final Duration GRACE = Duration.ofSeconds(3);

  /// After this time without any finding, an instance is dropped. Until then it is only left out,
  /// because the evidence may be late or this node's view of the ring may be wrong.
  static final Duration UNBACKED_MAX = Duration.ofSeconds(30);

  /// For how long after the first suspicion an open port stands in for checks that peers cannot run.
  /// An agent that is paused for less costs no traffic.
  static final Duration PAUSE_MAX = Duration.ofSeconds(4);

  /// @param until when the instance leaves the answers
  /// @param heardAt when it was last backed, or its probers reported that it fails
  record Backing(Moment until, Moment heardAt) {}

  /// The owner's generation before the outage; null if this node did not see it begin.
  @Nullable Timestamp generation;

  Moment since;

  /// From when the owner counts as down; null while it is only suspected.
  @Nullable Moment downAt;

  /// When the owner became a member again; null while it is suspected or down.
  @Nullable Moment returnedAt;

  /// Whether the owner supervises again, so that only its unchecked instances remain affected.
  boolean isEnding;

  final Map<String, Backing> kept = new LinkedHashMap<>();

  final Set<String> dropped = new LinkedHashSet<>();

  /// The kept instances that failed a check, and have not been confirmed since. A change of probers
  /// or a port that closes must not bring them back.
  private final Set<String> failing = new HashSet<>();

  /// Whether this node saw the outage begin, so that [#since] is its real start.
  boolean isWitnessed = true;

  Outage(@Nullable Timestamp generation, Moment now) {
    this.generation = generation;
    since = now;
  }

  /// Returns an outage that began before this node knew the owner.
  static Outage unwitnessed(Moment now) {
    var outage = new Outage(null, now);
    outage.downAt = now;
    outage.isWitnessed = false;
    return outage;
  }

  /// Returns the same outage for another actor.
  Outage copy() {
    var copy = new Outage(null, since);
    copy.downAt = downAt;
    copy.isEnding = isEnding;
    copy.isWitnessed = isWitnessed;
    copy.kept.putAll(kept);
    copy.dropped.addAll(dropped);
    copy.failing.addAll(failing);
    return copy;
  }

  boolean isDown(Moment now) {
    return downAt != null && !downAt.isAfter(now);
  }

  /// Returns whether the outage has lasted for longer than peers keep an instance.
  boolean isExpired(Duration unsupervisedMax, Moment now) {
    return !since.plus(unsupervisedMax).isAfter(now);
  }

  /// Returns whether an open port may still stand in for the checks of an instance.
  ///
  /// @param restart the deadlines of an announced restart, by the keys of [HealthEntry.Restart]
  boolean acceptsOpenPort(String instance, Map<String, Moment> restart, Moment now) {
    Moment usual = restart.get("");
    Moment deadline = usual == null ? since.plus(PAUSE_MAX) : restart.getOrDefault(instance, usual);
    return isEnding || (isWitnessed && deadline.isAfter(now));
  }

  /// Keeps an instance in the answers for the [#GRACE] period.
  void back(String instance, Moment now) {
    check(!dropped.contains(instance), "a dropped instance returns only with its owner");
    kept.put(instance, new Backing(now.plus(GRACE), now));
  }

  /// Keeps an instance that is new to this outage, but leaves it out until something backs it.
  void awaitConfirmation(String instance, Moment now) {
    if (!dropped.contains(instance)) {
      kept.putIfAbsent(instance, new Backing(now, now));
    }
  }

  boolean isBacked(String instance, Moment now) {
    Backing backing = kept.get(instance);
    return backing != null && backing.until.isAfter(now);
  }

  boolean isLeftOut(String instance, Moment now) {
    return isDown(now) && kept.containsKey(instance) && !isBacked(instance, now);
  }

  void drop(String instance) {
    kept.remove(instance);
    dropped.add(instance);
  }

  Standing standingOf(String instance, OwnerStatus.Verdict verdict) {
    if (!kept.containsKey(instance)) {
      return Standing.DROPPED;
    }
    return switch (verdict) {
      case SUPERVISED, UNSUPERVISED, UNREACHABLE_FROM_HERE -> Standing.BACKED;
      case DROPPED, LAST_KNOWN, UNREACHABLE -> Standing.LEFT_OUT;
    };
  }

  /// Gives an instance that is new to this outage its standing from this node's previous run.
  void resume(String instance, Standing standing, Moment now) {
    if (!kept.containsKey(instance) && !dropped.contains(instance)) {
      switch (standing) {
        case BACKED -> back(instance, now);
        case LEFT_OUT -> awaitConfirmation(instance, now);
        case DROPPED -> drop(instance);
      }
    }
  }

  /// Decides whether a passing instance is in the answers.
  ///
  /// @param isBacked whether anything other than the probers speaks for the instance
  /// @param mayOutliveOwner false if peers cannot probe it, or have kept it for long enough
  boolean keeps(
      String instance, Evidence evidence, boolean isBacked, boolean mayOutliveOwner, Moment now) {
    if (dropped.contains(instance)) {
      return false;
    }
    if (evidence == Evidence.FAILING) {
      failing.add(instance);
    } else if (evidence == Evidence.CONFIRMED || !kept.containsKey(instance)) {
      failing.remove(instance);
    }
    boolean isDown = isDown(now);
    if (evidence == Evidence.CONFIRMED || (isBacked && evidence != Evidence.FAILING)) {
      back(instance, now);
    } else if (evidence == Evidence.FAILING || (!isDown && !isBacked(instance, now))) {
      kept.put(instance, new Backing(now, now));
    }
    Backing backing = kept.get(instance);
    if (backing == null) {
      return false;
    }
    if (evidence == Evidence.LOST
        || (isDown
            && (evidence == Evidence.UNREACHABLE
                || !mayOutliveOwner
                || now.isAfter(backing.heardAt.plus(UNBACKED_MAX))))) {
      drop(instance);
      return false;
    }
    return !failing.contains(instance) && (!isDown || backing.until.isAfter(now));
  }

  /// Returns the owner's instances to its own checks, except for those that it has not checked
  /// since it started. They keep their present verdict.
  void end(
      Set<String> unchecked,
      Function<String, OwnerStatus.Verdict> verdicts,
      Timestamp newGeneration,
      Moment now) {
    kept.clear();
    dropped.clear();
    failing.clear();
    for (String instance : unchecked) {
      switch (verdicts.apply(instance)) {
        case SUPERVISED, UNSUPERVISED, UNREACHABLE_FROM_HERE -> back(instance, now);
        case DROPPED, LAST_KNOWN, UNREACHABLE -> dropped.add(instance);
      }
    }
    generation = newGeneration;
    since = now;
    downAt = null;
    isEnding = true;
    isWitnessed = true;
  }
}
