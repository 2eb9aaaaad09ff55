package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Peer;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The local state of another member. Only [Members] changes its membership state.
final class Member {
  /// Also in the state, but scans of all members would follow two more references for it.
  private final ActorId actor;

  private MemberUpdate state;

  /// The member's latency zone; see [MemberUpdate#zone]. It is copied into `state` lazily, because
  /// in a large cluster every member's zone changes within seconds and most are never read.
  private int zone;

  private Rtt rtt = new Rtt();

  /// When this node failed to reach the member and started timing the current suspicion; null if it
  /// has not.
  private @Nullable Moment accusedAt;

  /// When this node learned of the current or last suspicion.
  Moment suspectedAt = Moment.START;

  /// When the suspicion times out.
  Moment suspicionDeadline = Moment.START;

  /// Whether the member has contacted this node directly. A member known only through gossip may be
  /// invented.
  boolean contactedDirectly;

  /// Whether the member was suspected before it went down, as opposed to leaving gracefully.
  private boolean failedSilently;

  /// How many more pings must stay unanswered before this node declares the member down; 0 if it is
  /// not checking a verdict.
  int verdictChecksLeft;

  /// How many more acks must be timely until the member is no longer slow; maintained by [ProbeRetries].
  int timelyAcksLeft;

  /// The repeated probes since the member's last ack; maintained by [ProbeRetries].
  int probeRetries;

  /// Maintained by [Reconnector].
  boolean isListedAsUnreachable;

  /// Whether the member has been down since this node's start. The stored list does not say whether
  /// it had left or failed.
  boolean isStoredAsDown;

  /// If a neighbor's list has omitted this member, its generations up to this Unix time have probably
  /// failed too, although this node has never seen them. Otherwise 0.
  long omittedUntilMillis;

  /// The links in [IndirectlyKnownMembers]; null at the ends of the list.
  @Nullable Member previousIndirect;

  @Nullable Member nextIndirect;

  /// Maintained by [FlapDamping]; null if the allowance is full.
  @Nullable Moment allowanceFullAt;

  /// Whether the last change of the member exceeded its allowance; maintained by [FlapDamping].
  boolean isDamped;

  /// When a change of the member was last damped; maintained by [FlapDamping].
  @Nullable Moment dampedAt;

  /// Maintained by [Neighbors], which updates it lazily.
  boolean isNeighbor;

  /// Whether the latest packet of the member's current generation had an unsupported
  /// [dev.verdigris.protocol.ProtocolVersion].
  boolean runsOutdatedRelease;

  /// The round-trip time to the member's zone, if that stands in for its own.
  private @Nullable Duration zoneDistance;

  /// The cached result of [#view]. Several components poll all members, of which few have changed.
  private @Nullable MemberView view;

  /// The remaining transmissions of the member's zone; maintained by [LocalityUpdateQueue].
  int zoneTransmissionsLeft;

  /// The member's index in its [RandomAccessSet].
  int setIndex;

  /// Whether the member is in the nearest ring; maintained by [Members].
  boolean isNear;

  /// Whether the member has changed since the peer list was built; maintained by [Members].
  boolean isPeerEntryOutdated;

  Member(MemberUpdate first) {
    this.actor = first.member().actor();
    this.state = first;
    this.zone = first.zone();
  }

  /// Returns the member's current state as an update to gossip.
  MemberUpdate state() {
    if (state.zone() != zone) {
      state =
          new MemberUpdate(
              state.member(), state.incarnation(), state.liveness(), state.accusers(), zone);
    }
    return state;
  }

  /// Returns whether the update changes anything other than the member's zone and accusers.
  boolean isSupersededBy(MemberUpdate update) {
    return Members.overrides(state, update);
  }

  /// Returns an update that declares the member's current generation down.
  MemberUpdate toDownUpdate() {
    return new MemberUpdate(state.member(), state.incarnation(), Liveness.DOWN);
  }

  /// Like [#toDownUpdate], for a suspicion that has timed out at `accuser`.
  MemberUpdate toVerdict(ActorId accuser) {
    return new MemberUpdate(state.member(), state.incarnation(), Liveness.DOWN, List.of(accuser));
  }

  Peer toPeer() {
    return new Peer(
        actor(), identity().address(), distance(), ring(), zone, liveness() == Liveness.SUSPECT);
  }

  boolean isSameSuspicion(MemberUpdate update) {
    return isSameSuspicion(state, update);
  }

  int zone() {
    return zone;
  }

  void setZone(int newZone) {
    zone = newZone;
  }

  ActorId actor() {
    return actor;
  }

  Identity identity() {
    return state.member();
  }

  Liveness liveness() {
    return state.liveness();
  }

  boolean isActive() {
    return state.liveness().isActive();
  }

  /// Returns whether the member should be running: it is active, or it failed without leaving.
  boolean isExpected() {
    return isActive() || failedSilently;
  }

  /// Records that a member that is down had not left.
  void markFailed() {
    failedSilently = true;
  }

  /// Returns whether the member is suspected, or was declared down because it did not respond.
  boolean isUnreachable() {
    return liveness() == Liveness.SUSPECT || failedSilently || state.isVerdict();
  }

  Rtt rtt() {
    return rtt;
  }

  /// @return whether the measured distance has changed
  boolean addRoundTrip(Duration sample) {
    view = null;
    return rtt.add(sample);
  }

  /// @return whether it has changed
  boolean setZoneDistance(@Nullable Duration distance) {
    if (Objects.equals(zoneDistance, distance)) {
      return false;
    }
    zoneDistance = distance;
    view = null;
    return true;
  }

  MemberView view() {
    if (view == null) {
      view =
          new MemberView(
              identity(), state.incarnation(), liveness(), rtt.newestFirst(), ring(), zoneDistance);
    }
    return view;
  }

  /// Returns the measured or estimated round-trip time, or null if there is neither.
  @Nullable Duration distance() {
    return zoneDistance != null ? zoneDistance : rtt.min();
  }

  /// Returns the distance class of [#distance].
  @Nullable Integer ring() {
    return zoneDistance != null ? Integer.valueOf(Rtt.ringOf(zoneDistance.toMillis())) : rtt.ring();
  }

  /// Records that this node failed to reach the member.
  ///
  /// @return false if this node has already accused the member in the current suspicion
  boolean accuse(Moment now) {
    boolean first = accusedAt == null;
    accusedAt = first ? now : accusedAt;
    return first;
  }

  /// Moves the time of this node's accusation to `now`.
  void restartAccusation(Moment now) {
    accusedAt = now;
    verdictChecksLeft = 0;
  }

  /// Returns when this node accused the member, or null if it has not or the suspicion has ended.
  @Nullable Moment accusedAt() {
    return accusedAt;
  }

  /// Returns the number of other nodes that failed to reach the member.
  int countAccusersExcept(ActorId self) {
    int others = state.accusers().size();
    return state.accusers().contains(self) ? others - 1 : others;
  }

  /// Returns whether both updates describe the same suspicion, possibly with different accusers.
  static boolean isSameSuspicion(MemberUpdate first, MemberUpdate other) {
    return first.liveness() == Liveness.SUSPECT
        && other.liveness() == Liveness.SUSPECT
        && first.incarnation() == other.incarnation()
        && first.member().equals(other.member());
  }

  void transitionTo(MemberUpdate update) {
    boolean sameGeneration = update.member().equals(state.member());
    InvariantViolationError.check(
        sameGeneration
            ? update.incarnation() >= state.incarnation()
            : update.member().supersedes(state.member()),
        "a member's generation and incarnation must not decrease");
    if (!update.member().address().equals(state.member().address())) {
      rtt = new Rtt();
      zoneDistance = null;
    }
    if (!sameGeneration) {
      runsOutdatedRelease = false;
      probeRetries = 0;
    }
    if (!isSameSuspicion(state, update)) {
      accusedAt = null;
      verdictChecksLeft = 0;
    }
    failedSilently = state.liveness() == Liveness.SUSPECT && update.liveness() == Liveness.DOWN;
    state = update;
    zone = update.zone();
    view = null;
  }
}
