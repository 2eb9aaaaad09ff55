package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// This node's own membership state: its identity, incarnation and zone, and the operations that
/// override what peers believe about it.
final class LocalMember {
  /// A node that would exceed this incarnation takes a new generation and restarts at 0.
  static final long INCARNATION_MAX = (1L << 32) - 1;

  /// How far a generation timestamp may be ahead of the local physical clock. A node with less skew
  /// is an ordinary member; a node with more is ignored until the clocks are closer.
  ///
  /// Without this limit, a generation at the end of the timestamp range could never be superseded
  /// and would lock out the real owner of the actor ID. A generation at the limit can be
  /// superseded: peers accept the next one as soon as their clocks reach this node's current time.
  static final Duration GENERATION_AHEAD_MAX = Duration.ofDays(366);

  private final HybridClock clock;
  private Identity identity;
  private long incarnation;
  private int zone;
  private boolean left;

  /// The latest generation seen for this actor ID, including the current one.
  private Timestamp latestGeneration;

  private @Nullable Moment renewedAt;

  LocalMember(Identity identity, HybridClock clock) {
    this.identity = identity;
    this.clock = clock;
    this.latestGeneration = identity.generation();
  }

  Identity identity() {
    return identity;
  }

  long incarnation() {
    return incarnation;
  }

  /// Returns whether this node has left the cluster, which is final.
  boolean hasLeft() {
    return left;
  }

  void markLeft() {
    left = true;
  }

  boolean isSameCluster(Identity member) {
    return member.cluster().equals(identity.cluster());
  }

  boolean hasActorId(ActorId actor) {
    return identity.actor().equals(actor);
  }

  /// Returns a membership update about this node.
  MemberUpdate toUpdate(Liveness liveness) {
    return new MemberUpdate(identity, incarnation, liveness, List.of(), zone);
  }

  boolean isPlausibleGeneration(Timestamp generation) {
    return !clock.isBehind(generation, GENERATION_AHEAD_MAX);
  }

  /// Returns whether this node's generation was created while its clock was far ahead, so that
  /// peers with correct clocks ignore it.
  boolean hasFutureGeneration() {
    return !clock.isUnset() && !isPlausibleGeneration(identity.generation());
  }

  /// Returns a rejection that carries the local wall time.
  SwimBody.TooFarAhead tooFarAhead() {
    return new SwimBody.TooFarAhead(clock.wallTime());
  }

  /// Returns whether the update shows another node running with this actor ID: an active identity
  /// at another address, later than every generation that this node has already superseded. The
  /// first such identity is tolerated, because it may be this node's own from before its clock was
  /// set back.
  boolean isDuplicateActor(MemberUpdate update) {
    return renewedAt != null
        && update.liveness().isActive()
        && !update.member().address().equals(identity.address())
        && update.member().generation().isAfter(latestGeneration);
  }

  void observeGeneration(Timestamp generation) {
    latestGeneration = generation.isAfter(latestGeneration) ? generation : latestGeneration;
  }

  boolean isSuperseded() {
    return latestGeneration.isAfter(identity.generation());
  }

  boolean wasRenewedWithin(Duration pause, Moment now) {
    return renewedAt != null && now.since(renewedAt).compareTo(pause) < 0;
  }

  /// Takes a generation later than every other one seen for this actor ID. Generations that are
  /// ahead of the clock do not advance it.
  void renewIdentity(Moment now) {
    renewIdentityIn(identity.cluster(), now);
  }

  /// Like [#renewIdentity], but also moves to another cluster.
  void renewIdentityIn(ClusterId cluster, Moment now) {
    Identity before = identity;
    Timestamp fresh = clock.now();
    latestGeneration =
        fresh.isAfter(latestGeneration) || !isPlausibleGeneration(latestGeneration)
            ? fresh
            : new Timestamp(latestGeneration.ntp64() + 1);
    identity = before.withGeneration(latestGeneration, cluster);
    incarnation = 0;
    renewedAt = now;
    InvariantViolationError.check(
        identity.supersedes(before) || !isPlausibleGeneration(before.generation()),
        "a new generation must supersede the previous one");
  }

  /// Raises the incarnation above the suspected one.
  void refute(long suspected) {
    InvariantViolationError.check(
        suspected >= incarnation && suspected < INCARNATION_MAX,
        "a refutation must raise the incarnation and keep it in range");
    incarnation = suspected + 1;
  }

  int zone() {
    return zone;
  }

  /// @return whether the zone has changed
  boolean setZone(int newZone) {
    boolean changed = newZone != zone;
    zone = newZone;
    return changed;
  }
}
