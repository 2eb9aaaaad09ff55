package dev.verdigris.health;

import dev.verdigris.model.Timestamp;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The time from the first doubt about an owner until it supervises all its instances again.
///
/// An instance is *kept* while something backs it: at first that the owner is merely suspected, and
/// then that a peer reaches it. Once it is *dropped*, no evidence from peers brings it back.
final class Outage {
  /// How long an instance stays in the answers without backing, while probers take over.
  static final Duration GRACE = Duration.ofSeconds(3);

  /// After this time without backing, an instance is dropped. Until then it is only left out,
  /// because the evidence may be late or this node's view of the ring may be wrong.
  static final Duration UNBACKED_MAX = Duration.ofSeconds(30);

  /// The owner's generation before the outage; null if this node did not see it begin.
  @Nullable Timestamp generation;

  Moment since;

  /// From when the owner counts as down; null while it is only suspected.
  @Nullable Moment downAt;

  /// When the owner became a member again; null while it is suspected or down.
  @Nullable Moment returnedAt;

  /// Whether the owner supervises again, so that only its unchecked instances remain affected.
  boolean isEnding;

  /// When each kept instance was last backed.
  final Map<String, Moment> kept = new LinkedHashMap<>();

  final Set<String> dropped = new LinkedHashSet<>();

  Outage(@Nullable Timestamp generation, Moment now) {
    this.generation = generation;
    since = now;
  }

  /// Returns an outage that began before this node knew the owner.
  static Outage unwitnessed(Moment now) {
    var outage = new Outage(null, now);
    outage.downAt = now;
    return outage;
  }

  boolean isDown(Moment now) {
    return downAt != null && !downAt.isAfter(now);
  }

  /// Decides whether a passing instance stays in the answers.
  ///
  /// @param isBacked whether anything other than the probers speaks for the instance
  /// @param mayOutliveOwner false if peers cannot probe it, or have kept it for long enough
  boolean keeps(
      String instance, Evidence evidence, boolean isBacked, boolean mayOutliveOwner, Moment now) {
    if (dropped.contains(instance)) {
      return false;
    }
    boolean isDown = isDown(now);
    if (evidence == Evidence.REACHABLE || isBacked || !isDown) {
      kept.put(instance, now);
    }
    Moment backedAt = kept.get(instance);
    if (backedAt == null) {
      return false;
    }
    if (evidence == Evidence.LOST
        || (isDown
            && (evidence == Evidence.UNREACHABLE
                || !mayOutliveOwner
                || now.isAfter(backedAt.plus(UNBACKED_MAX))))) {
      kept.remove(instance);
      dropped.add(instance);
      return false;
    }
    return backedAt.plus(GRACE).isAfter(now);
  }

  /// Returns the owner's instances to its own checks, except for those that it has not checked
  /// since it started. They keep their present verdict.
  void end(Set<String> unchecked, OwnerStatus status, Timestamp newGeneration, Moment now) {
    kept.clear();
    dropped.clear();
    for (String instance : unchecked) {
      switch (status.verdictOf(instance)) {
        case SUPERVISED, UNSUPERVISED -> kept.put(instance, now);
        case DROPPED, LAST_KNOWN, UNREACHABLE -> dropped.add(instance);
      }
    }
    generation = newGeneration;
    since = now;
    downAt = null;
    isEnding = true;
  }
}
