package dev.verdigris.stability;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcDigest;
import dev.verdigris.protocol.GcLimits;
import dev.verdigris.protocol.GcWatermarks;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.Quorum;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.protocol.TombstoneGcState.Absence;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks causal stability: the time before which every node that could undo a deletion knows about
/// it. This class only decides; the store removes the tombstones.
///
/// Three watermarks advance in turn, each derived from the previous one through sync alone:
///
/// 1. `appliedWatermark`: this node has applied everything that any voter wrote before this time.
/// 2. `gcWatermark`: every voter has reported an applied watermark of at least this time. This
///    node now rejects changes from nodes that have not reached it.
/// 3. `collectibleBefore`: every voter has reported a GC watermark of at least this time, and no
///    earlier deletion has arrived late.
///
/// They advance only while the [quorum][QuorumTracker] is up. Absent members cease to be voters, and
/// the GC watermark stays a retention period behind for their sake.
///
/// A write made without knowledge of a collected deletion has therefore either reached every node
/// and lost to the deletion, or comes from a node whose changes are rejected everywhere. A node
/// whose applied watermark is below a peer's GC watermark is *stale*: it may still have rows whose
/// tombstones were collected, and must restart as a new actor. A new node is *joining*: peers
/// accept its changes once it has caught up with a member.
public final class Stability {
  /// How many times the state is persisted per slack period.
  private static final int SAVES_PER_SLACK = 24;

  /// How many peers must report this node as stale, so that a single peer cannot force a restart.
  private static final int STALE_REPORTS_MIN = 2;

  /// Members that the membership protocol has dropped are kept up to this number and duration.
  private static final int ABSENT_MAX = 1_024;

  private static final Duration ABSENCE_KEPT = Duration.ofDays(30);

  private StabilityConfig config;
  private final Identity self;
  private final HybridClock clock;
  private final TreeMap<ActorId, Absence> members;
  private final TreeMap<ActorId, LastSync> lastSyncs = new TreeMap<>();
  private final TreeSet<ActorId> staleReporters = new TreeSet<>();
  private final RemovalTracker removals;
  private final QuorumTracker quorum;

  /// When each voter joined, if this node has not synced with it since.
  private final TreeMap<ActorId, Long> newVoters = new TreeMap<>();

  /// The members that were active at the last tick of this process.
  private Set<ActorId> wereActive = Collections.emptySet();

  /// The voters that have just left, each with the number of hosts that were up until then.
  private final TreeMap<ActorId, Integer> leavers = new TreeMap<>();

  private GcLimits limits;
  private Duration observedFor;

  /// The applied watermark. While this node is joining, none of its data is older than this time.
  private long appliedWatermark;

  private long gcWatermark;

  /// The GC watermark advertised to peers. It lags by one [#tick], so that changes accepted under
  /// the previous watermark have left every queue.
  private long advertisedGcWatermark;

  /// The GC watermark that this node encountered when it was new; 0 unless it is joining.
  private long joinWatermark;

  private long collectibleBefore;
  private long initialCausalLength;
  private long peerInitialCausalLength;

  /// The applied watermark to adopt once the store has finished its part of the join; 0 if no store
  /// operation is pending.
  private long appliedWatermarkAfterJoin;

  private boolean parked;

  /// Whether this node may have accepted changes from a stale node.
  private boolean hasUncheckedChanges;

  private @Nullable Moment lastTickAt;
  private @Nullable Moment savedAt;
  private boolean hasSavedGcWatermark;

  /// A member's state at the last sync in which this node fully caught up with it.
  ///
  /// @param clock the member's time at that sync, in seconds since 1970
  private record LastSync(long clock, GcWatermarks peerWatermarks) {
    static final LastSync NEVER = new LastSync(0, GcWatermarks.NONE);

    long until() {
      return Math.min(
          clock, Math.min(peerWatermarks.appliedWatermark(), peerWatermarks.gcWatermark()));
    }
  }

  public Stability(
      StabilityConfig config, Identity self, TombstoneGcState before, HybridClock clock) {
    this.config = config;
    this.self = self;
    this.clock = clock;
    members = new TreeMap<>(before.members());
    removals = new RemovalTracker(self.actor(), before.removals());
    quorum = new QuorumTracker(before.quorum());
    limits = before.limits();
    observedFor = before.observedFor();
    appliedWatermark = before.appliedWatermark();
    gcWatermark = before.gcWatermark();
    advertisedGcWatermark = gcWatermark;
    joinWatermark = before.joinWatermark();
    initialCausalLength = before.initialCausalLength();
    peerInitialCausalLength = initialCausalLength;
    parked = before.parked();
  }

  /// Replaces the configuration, with the same effect as if it had been used from the start.
  public void reconfigure(StabilityConfig other) {
    config = other;
  }

  private boolean isJoining() {
    return joinWatermark > 0;
  }

  /// Returns the watermarks that this node advertises.
  public GcWatermarks watermarks() {
    return new GcWatermarks(
        isJoining() ? 0 : appliedWatermark, advertisedGcWatermark, initialCausalLength);
  }

  /// Returns whether this node may merge and relay the changes that a sender pushes.
  ///
  /// @param senderWatermark the [GcWatermarks#appliedWatermark] in the sender's push
  public boolean acceptsPushFrom(ActorId sender, long senderWatermark) {
    if (gcWatermark == 0 && !isJoining()) {
      hasUncheckedChanges |= senderWatermark == 0;
      // Otherwise this node is new in a cluster that collects tombstones.
      return senderWatermark == 0 || appliedWatermark > 0;
    }
    long watermark =
        Math.max(
            senderWatermark,
            lastSyncs.getOrDefault(sender, LastSync.NEVER).peerWatermarks().appliedWatermark());
    boolean accepts = watermark >= Math.max(gcWatermark, joinWatermark);
    if (accepts && isJoining()) {
      appliedWatermark = Math.min(appliedWatermark, watermark);
    }
    return accepts;
  }

  /// Records whether the database has parked versions, whose deletions have not taken effect yet.
  public void setParked(boolean hasParkedVersions) {
    parked = hasParkedVersions;
  }

  /// Whether this node may sync from a peer, given the peer's state.
  public enum SyncVerdict {
    ACCEPT,
    /// The peer is missing deletions whose tombstones may have been collected, or this node might
    /// be.
    REJECT,
    /// This node is missing deletions whose tombstones may have been collected. Its data must not
    /// be merged with that of its peers.
    STALE
  }

  /// Decides whether this node may sync from a peer.
  ///
  /// @param sharesVersions whether the two nodes have any version in common
  /// @param peerHasNewVersions whether the peer has any version that this node is missing
  public SyncVerdict evaluatePeer(
      ActorId peer,
      GcWatermarks peerWatermarks,
      SyncState local,
      boolean sharesVersions,
      boolean peerHasNewVersions,
      Moment now,
      Consumer<? super Effect> out) {
    if (peerWatermarks.gcWatermark() > 0
        && gcWatermark == 0
        && !isJoining()
        && !hasUncheckedChanges
        && local.actors().keySet().stream().allMatch(self.actor()::equals)) {
      joinWatermark = peerWatermarks.gcWatermark();
      quorum.clear();
      appliedWatermark = seconds(clock.now());
      saveState(now, out);
    }
    boolean hasUnrelatedHistory =
        peerWatermarks.gcWatermark() > 0 && !isJoining() && !sharesVersions;
    if (hasUnrelatedHistory && gcWatermark > 0) {
      return SyncVerdict
          .REJECT; // Each side has collected tombstones that the other never received.
    }
    if (peerHasNewVersions
        && (hasUnrelatedHistory || appliedWatermark < peerWatermarks.gcWatermark())) {
      if (staleReporters.add(peer) && staleReporters.size() < STALE_REPORTS_MIN) {
        out.accept(new Effect.EmitEvent(new Event.StalenessReported(peer)));
      }
      return staleReporters.size() < STALE_REPORTS_MIN ? SyncVerdict.REJECT : SyncVerdict.STALE;
    }
    staleReporters.remove(peer);
    if (peerWatermarks.appliedWatermark() < Math.max(gcWatermark, joinWatermark)) {
      return SyncVerdict.REJECT;
    }
    peerInitialCausalLength =
        Math.max(peerInitialCausalLength, peerWatermarks.initialCausalLength());
    hasUncheckedChanges |= gcWatermark == 0 && !isJoining();
    if (isJoining() && peerHasNewVersions && peerWatermarks.appliedWatermark() < appliedWatermark) {
      // If this peer turns out to be stale, so is this node.
      appliedWatermark = peerWatermarks.appliedWatermark();
      saveState(now, out);
    }
    return SyncVerdict.ACCEPT;
  }

  /// Records that a sync left nothing to request: this node has everything that the peer had.
  ///
  /// @param at the peer's time when it sent its state
  /// @param peerQuorum [Quorum#NONE] if the peer sent none
  public void onCaughtUp(
      ActorId peer,
      Timestamp at,
      GcWatermarks peerWatermarks,
      Quorum peerQuorum,
      Moment now,
      Consumer<? super Effect> out) {
    lastSyncs.put(peer, new LastSync(seconds(at), peerWatermarks));
    boolean isFirstQuorum = !quorum.quorum().exists();
    if (quorum.adopt(peerQuorum, seconds(clock.now()), config.slack()) && isFirstQuorum) {
      saveState(now, out);
    }
    if (!isJoining()) {
      appliedWatermark =
          parked ? appliedWatermark : Math.max(appliedWatermark, peerWatermarks.appliedWatermark());
      // The peer may have collected tombstones that this node now will never receive.
      gcWatermark = Math.max(gcWatermark, Math.min(peerWatermarks.gcWatermark(), appliedWatermark));
    } else if (peerWatermarks.appliedWatermark() >= joinWatermark) {
      appliedWatermarkAfterJoin = peerWatermarks.appliedWatermark();
      if (peerInitialCausalLength > initialCausalLength) {
        out.accept(new Effect.RaiseInitialCausalLength(peerInitialCausalLength));
      } else {
        completeJoin(now, out);
      }
    }
  }

  /// Records the initial causal length that the store now uses.
  public void onInitialCausalLengthRaised(
      long causalLength, Moment now, Consumer<? super Effect> out) {
    initialCausalLength = Math.max(initialCausalLength, causalLength);
    peerInitialCausalLength = Math.max(peerInitialCausalLength, causalLength);
    if (appliedWatermarkAfterJoin > 0) {
      completeJoin(now, out);
    }
  }

  private void completeJoin(Moment now, Consumer<? super Effect> out) {
    appliedWatermark = appliedWatermarkAfterJoin;
    gcWatermark = joinWatermark;
    advertisedGcWatermark = joinWatermark;
    appliedWatermarkAfterJoin = 0;
    joinWatermark = 0;
    saveState(now, out);
    out.accept(new Effect.JoinCompleted());
  }

  /// Updates absences and advances the watermarks. Call this periodically with all known members
  /// except this node.
  public void tick(List<PersistedMember> known, Moment now, Consumer<? super Effect> out) {
    Duration elapsed = lastTickAt == null ? Duration.ZERO : now.since(lastTickAt);
    lastTickAt = now;
    observedFor = observedFor.plus(elapsed);
    long time = seconds(clock.now());
    if (config.isClusterWide()) {
      limits =
          limits.withRetention(
              Math.min(config.maxAbsence().toSeconds(), GcLimits.RETENTION_SECONDS_MAX),
              time,
              config.slack().toSeconds());
    }
    List<ActorId> votersBefore = quorum.quorum().voters();
    SortedSet<ActorId> up = updateAbsences(known, elapsed);
    quorum
        .tick(up, time, elapsed, config.slack(), retention().toSeconds())
        .forEach(voter -> newVoters.put(voter, time));
    for (ActorId voter : votersBefore) {
      if (!quorum.quorum().isVoter(voter) && !isRemoved(voter)) {
        waitForFormerVoter(lastSyncWith(voter).peerWatermarks().appliedWatermark(), time);
      }
    }
    lastSyncs.keySet().removeIf(member -> !up.contains(member) && !quorum.quorum().isVoter(member));
    newVoters
        .keySet()
        .removeIf(voter -> lastSyncs.containsKey(voter) || !quorum.quorum().isVoter(voter));
    staleReporters.retainAll(members.keySet());
    if (!isJoining()) {
      advance(time, out);
    }
    boolean isDue =
        savedAt == null
            || !votersBefore.equals(quorum.quorum().voters())
            || now.since(savedAt).multipliedBy(SAVES_PER_SLACK).compareTo(config.slack()) >= 0;
    if (isDue || !hasSavedGcWatermark && gcWatermark > 0) {
      saveState(now, out);
    }
  }

  /// The margin does not cover even a short absence of a voter that was behind, as after an outage of
  /// all hosts. If it was far behind, the retention does not either.
  private void waitForFormerVoter(long itsAppliedWatermark, long time) {
    long lag = time - itsAppliedWatermark;
    long slack = config.slack().toSeconds();
    long retention = retention().toSeconds();
    if (lag > slack / 4) {
      limits = limits.withAbsence(time);
    }
    if (itsAppliedWatermark > 0 && lag > Math.max(2 * slack, retention / 2)) {
      quorum.pause(time, lag, retention);
    }
  }

  private void advance(long time, Consumer<? super Effect> out) {
    long minSyncTime = time;
    long minAppliedWatermark = time;
    long minGcWatermark = time;
    for (ActorId voter : otherVoters()) {
      LastSync lastSync = lastSyncWith(voter);
      minSyncTime = Math.min(minSyncTime, lastSync.clock());
      minAppliedWatermark =
          Math.min(minAppliedWatermark, lastSync.peerWatermarks().appliedWatermark());
      minGcWatermark = Math.min(minGcWatermark, lastSync.peerWatermarks().gcWatermark());
    }
    long margin = config.slack().toSeconds() / 2;
    long retention = retention().toSeconds();
    advertisedGcWatermark = gcWatermark;
    limits =
        limits.withoutHoldsBefore(
            retention > 0 || gcWatermark > 0
                ? gcWatermark - margin
                : time - ABSENCE_KEPT.toSeconds());
    if (!quorum.isUp()) {
      return;
    }
    long upFor = time - quorum.quorum().since();
    if (!parked && upFor >= config.slack().toSeconds()) {
      appliedWatermark = Math.max(appliedWatermark, minSyncTime);
    }
    if (retention == 0) {
      return;
    }
    long stable = Math.min(advertisedGcWatermark, minGcWatermark) - margin;
    allowCollection(Math.max(collectibleBefore, stable), out);
    if (upFor >= retention) {
      // By the slowest voter's clock, so that one fast clock does not shorten the retention.
      long absentSince =
          minSyncTime - limits.lastAbsenceAt() < retention ? minSyncTime - retention : minSyncTime;
      gcWatermark =
          Math.max(
              gcWatermark,
              Math.min(Math.min(appliedWatermark, minAppliedWatermark), absentSince) - margin);
    }
  }

  /// Sets the time before which tombstones may be collected, or an earlier one if there is a hold.
  private void allowCollection(long before, Consumer<? super Effect> out) {
    long allowed = limits.holds().values().stream().reduce(before, Math::min);
    if (allowed != collectibleBefore) {
      collectibleBefore = allowed;
      out.accept(
          new Effect.AllowTombstoneGc(allowed, Duration.ofSeconds(limits.retentionSeconds())));
    }
  }

  /// A new voter holds the watermarks at the time when it joined. Otherwise they would never advance
  /// where hosts join more often than this node syncs with all of them.
  private LastSync lastSyncWith(ActorId voter) {
    Long joined = newVoters.get(voter);
    return lastSyncs.getOrDefault(
        voter,
        joined == null
            ? LastSync.NEVER
            : new LastSync(joined, new GcWatermarks(joined, joined, 1)));
  }

  private List<ActorId> otherVoters() {
    return quorum.quorum().voters().stream().filter(voter -> !voter.equals(self.actor())).toList();
  }

  /// Must be called before a remote changeset is applied. A deletion that arrives late is missing on
  /// nodes whose applied watermark is past its time, and must be kept until they have synced again.
  public void onChangeset(Changeset.Full changeset, Moment now, Consumer<? super Effect> out) {
    long written = seconds(changeset.timestamp());
    long time = seconds(clock.wallTime());
    if (written < time - config.slack().toSeconds() / 4
        && appliedWatermark > 0
        && !isJoining()
        && changeset.changes().stream().anyMatch(change -> change.causalLength() % 2 == 0)) {
      long period = Math.max(config.slack().toSeconds() / 2, retention().toSeconds() / 64);
      long arrivedBy = (time / period + 1) * period;
      boolean isFirst = !limits.holds().containsKey(arrivedBy);
      limits = limits.withHold(arrivedBy, written);
      allowCollection(collectibleBefore, out);
      if (isFirst) {
        saveState(now, out);
      }
    }
  }

  /// Merges the limits that a sync server has sent before its changes.
  public void mergeLimits(GcLimits other, Consumer<? super Effect> out) {
    long time = seconds(clock.now());
    long slack = config.slack().toSeconds();
    limits =
        limits
            .withRetention(other.retentionSeconds(), Math.min(other.retentionAt(), time), slack)
            .withAbsence(Math.min(other.lastAbsenceAt(), time));
    // A peer with a wrong clock must not stop collection for good.
    long latest = time + slack + retention().toSeconds();
    other
        .holds()
        .forEach(
            (arrivedBy, written) -> {
              if (arrivedBy >= gcWatermark - slack / 2 && arrivedBy <= latest) {
                limits = limits.withHold(arrivedBy, written);
              }
            });
    allowCollection(collectibleBefore, out);
  }

  /// Returns what a sync server needs to know to omit what this node has.
  public GcDigest digest() {
    return new GcDigest(
        quorum.quorum().foundedAt(), quorum.quorum().confirmedAt(), removals.digest());
  }

  /// Returns the message for a sync client, or null if there is nothing to send.
  public SyncMessage.@Nullable GcState stateFor(GcDigest client) {
    boolean sendsQuorum =
        QuorumTracker.prevails(
            quorum.quorum(), client.quorumFoundedAt(), client.quorumConfirmedAt(), config.slack());
    return sendsQuorum || !limits.equals(GcLimits.NONE)
        ? new SyncMessage.GcState(limits, sendsQuorum ? quorum.quorum() : Quorum.NONE)
        : null;
  }

  /// Starts a quorum, unless this node has one. Call this only once the node has caught up, and so
  /// would have inherited that of its peers.
  ///
  /// @param known all known members except this node; evaluated only if there is no quorum
  public void foundQuorum(Supplier<List<PersistedMember>> known) {
    if (!quorum.quorum().exists()) {
      SortedSet<ActorId> up = upAmong(known.get());
      // The members that an earlier release was waiting for may be on the other side of a
      // partition.
      var voters = new ArrayList<>(up);
      members.forEach(
          (actor, absence) -> {
            if (!absence.isExpired() && !up.contains(actor) && voters.size() < Quorum.VOTERS_MAX) {
              voters.add(actor);
            }
          });
      quorum.found(voters, up.size(), seconds(clock.now()));
    }
  }

  /// Records an operator's decision that the members that are down are not a part of the cluster that
  /// is still running. The caller must store the [#state].
  ///
  /// @param known all known members except this node
  public void confirmMembers(List<PersistedMember> known) {
    quorum.reset(upAmong(known), seconds(clock.now()), config.slack(), retention().toSeconds());
  }

  /// Sets the actors of the nodes that can enroll hosts.
  public void setSigners(Set<ActorId> signers) {
    quorum.setSigners(signers);
  }

  /// Returns whether the quorum was up at the last [#tick].
  public boolean hasQuorum() {
    return quorum.isUp();
  }

  /// Returns whether tombstone GC has been without a quorum for so long that an operator must decide.
  public boolean needsDecision() {
    return !retention().isZero()
        && quorum.downFor(seconds(clock.now())) > config.slack().toSeconds();
  }

  /// Returns how long a member may be absent before it becomes stale; zero if this node collects no tombstones.
  public Duration retention() {
    return Duration.ofSeconds(
        Math.max(
            config.collectsTombstones() ? config.maxAbsence().toSeconds() : 0,
            limits.retentionSeconds()));
  }

  private SortedSet<ActorId> upAmong(List<PersistedMember> known) {
    var up = new TreeSet<>(List.of(self.actor()));
    known.stream()
        .map(PersistedMember::update)
        .filter(update -> update.liveness().isActive())
        .forEach(update -> up.add(update.member().actor()));
    return up;
  }

  /// Adds the elapsed time to each offline member's absence, and drops the voters that are not failures.
  ///
  /// @return the active members, including this node
  private SortedSet<ActorId> updateAbsences(List<PersistedMember> known, Duration elapsed) {
    SortedSet<ActorId> up = upAmong(known);
    int upBefore = wereActive.size();
    var knownActors = new TreeSet<ActorId>();
    var addressesInUse = new TreeSet<>(List.of(self.address()));
    for (PersistedMember member : known) {
      ActorId actor = member.update().member().actor();
      NodeAddress address = member.update().member().address();
      knownActors.add(actor);
      if (up.contains(actor)) {
        addressesInUse.add(address);
        members.put(actor, new Absence(address, Duration.ZERO));
      } else {
        members.putIfAbsent(actor, new Absence(address, Duration.ZERO));
        // A member that is restored as down has no accusers either, but was never active here.
        if (!member.update().isVerdict()
            && wereActive.contains(actor)
            && quorum.quorum().isVoter(actor)) {
          quorum.drop(actor, false);
          if (quorum.isUp() || !leavers.isEmpty()) {
            leavers.put(actor, upBefore--);
          }
        }
      }
    }
    wereActive = up;
    for (ActorId voter : otherVoters()) {
      Absence absence = members.get(voter);
      if (!up.contains(voter)
          && (isRemoved(voter) || absence != null && addressesInUse.contains(absence.address()))) {
        quorum.drop(voter, isRemoved(voter));
      }
    }
    members.replaceAll(
        (actor, absence) -> {
          if (up.contains(actor) || absence.isExpired()) {
            return absence;
          }
          if (isRemoved(actor)) {
            return new Absence(absence.address(), Absence.EXPIRED);
          }
          if (addressesInUse.contains(absence.address())) {
            limits = limits.withAbsence(seconds(clock.now())); // it may return with another address
            return new Absence(absence.address(), Absence.EXPIRED);
          }
          return prolong(absence, elapsed);
        });
    settleLeavers(up);
    // A removed member's address is kept, because it may still be configured as a bootstrap peer.
    List<Map.Entry<ActorId, Absence>> unlisted =
        members.entrySet().stream()
            .filter(
                each ->
                    !knownActors.contains(each.getKey())
                        && !isRemoved(each.getKey())
                        && !quorum.quorum().isVoter(each.getKey()))
            .map(each -> Map.entry(each.getKey(), each.getValue()))
            .sorted(Comparator.comparing(each -> each.getValue().duration()))
            .toList();
    for (int i = 0; i < unlisted.size() && quorum.quorum().exists(); i++) {
      if (i >= ABSENT_MAX || unlisted.get(i).getValue().duration().compareTo(ABSENCE_KEPT) > 0) {
        members.remove(unlisted.get(i).getKey());
      }
    }
    return up;
  }

  /// A host that has left shrinks the fleet only if it has neither returned nor been replaced soon.
  /// Otherwise a rolling restart would turn a minority into a majority.
  private void settleLeavers(Set<ActorId> up) {
    for (var iterator = leavers.entrySet().iterator(); iterator.hasNext(); ) {
      Map.Entry<ActorId, Integer> leaver = iterator.next();
      Absence absence = members.get(leaver.getKey());
      if (up.contains(leaver.getKey()) || up.size() >= leaver.getValue()) {
        iterator.remove();
      } else if (absence == null
          || absence.duration().compareTo(config.slack().dividedBy(SAVES_PER_SLACK)) >= 0) {
        iterator.remove();
        quorum.shrink();
      }
    }
  }

  /// The margin of the GC watermark covers a short absence, such as a reboot.
  private Absence prolong(Absence absence, Duration elapsed) {
    Duration longer = absence.duration().plus(elapsed);
    Duration brief = config.slack().dividedBy(SAVES_PER_SLACK);
    if (absence.duration().compareTo(brief) < 0 && longer.compareTo(brief) >= 0) {
      limits = limits.withAbsence(seconds(clock.now()));
    }
    return new Absence(absence.address(), longer);
  }

  private void saveState(Moment now, Consumer<? super Effect> out) {
    savedAt = now;
    hasSavedGcWatermark = gcWatermark > 0;
    out.accept(new Effect.SaveGcState(state()));
  }

  /// Returns the state that must survive a restart.
  public TombstoneGcState state() {
    return new TombstoneGcState(
        appliedWatermark,
        gcWatermark,
        joinWatermark,
        initialCausalLength,
        parked,
        observedFor,
        members,
        removals.removals(),
        quorum.quorum(),
        limits);
  }

  /// Stops waiting for a member for as long as it is not active. Peers do so from the [#tick] after
  /// they learn of it. If the member returns after tombstones were collected, it is stale.
  ///
  /// @param known all known members except this node
  public void removeMember(
      ActorId member, List<PersistedMember> known, Moment now, Consumer<? super Effect> out) {
    mergeRemovals(removals.removals().with(member, true, seconds(clock.now())), now, out);
    var _ = updateAbsences(known, Duration.ZERO);
  }

  /// Returns whether an operator has removed the member and it has not returned since.
  public boolean isRemoved(ActorId member) {
    return removals.removals().isRemoved(member);
  }

  /// Returns the members that an operator has removed and that have not returned since.
  public List<ActorId> removedMembers() {
    return removals.removals().entries().keySet().stream().filter(this::isRemoved).toList();
  }

  /// Returns the addresses at which this node knows only removed members.
  ///
  /// @param known all known members except this node; evaluated only if a member was removed
  public Set<NodeAddress> retiredAddresses(Supplier<List<PersistedMember>> known) {
    var retired = new TreeSet<NodeAddress>();
    if (removals.removals().entries().isEmpty()) {
      return retired;
    }
    var inUse = new TreeSet<NodeAddress>();
    members.forEach(
        (actor, absence) -> (isRemoved(actor) ? retired : inUse).add(absence.address()));
    for (PersistedMember each : known.get()) {
      Identity member = each.update().member();
      boolean isGone = isRemoved(member.actor()) && !each.update().liveness().isActive();
      (isGone ? retired : inUse).add(member.address());
    }
    retired.removeAll(inUse);
    return retired;
  }

  /// Adds the removals that a peer has sent.
  public void mergeRemovals(MemberRemovals other, Moment now, Consumer<? super Effect> out) {
    if (removals.merge(other, seconds(clock.now()), out)) {
      saveState(now, out);
    }
  }

  /// Returns the removals to send to a sync client now, or null if it does not need them.
  ///
  /// @param digest null if the client runs 0.3.0 or earlier
  public @Nullable MemberRemovals takeRemovalsFor(
      ActorId peer, @Nullable GcDigest digest, Moment now) {
    return digest != null && digest.removals() == removals.digest()
        ? null
        : removals.takeFor(peer, now);
  }

  /// Resets the state after a move to another cluster, whose deletions this node does not know.
  public void onClusterChanged(Moment now, Consumer<? super Effect> out) {
    members.clear();
    quorum.clear();
    limits = GcLimits.NONE;
    lastSyncs.clear();
    staleReporters.clear();
    appliedWatermark = 0;
    gcWatermark = 0;
    advertisedGcWatermark = 0;
    joinWatermark = 0;
    appliedWatermarkAfterJoin = 0;
    saveState(now, out);
  }

  /// Returns whether the database has parked versions.
  public boolean hasParkedVersions() {
    return parked;
  }

  /// Returns the time before which tombstones may be collected, in seconds since 1970.
  public long collectibleBefore() {
    return collectibleBefore;
  }

  /// Returns the member that holds back tombstone GC the most, or null if there is none.
  public @Nullable GcBlocker blocker() {
    if (parked) {
      return new GcBlocker(self.actor(), GcBlocker.Reason.PARKED, appliedWatermark, Duration.ZERO);
    }
    GcBlocker worst = null;
    for (ActorId member : otherVoters()) {
      LastSync lastSync = lastSyncWith(member);
      if (worst == null || lastSync.until() < worst.until()) {
        Duration offlineFor = offlineFor(member);
        worst =
            new GcBlocker(member, blockReason(lastSync, offlineFor), lastSync.until(), offlineFor);
      }
    }
    boolean isNormal = worst == null || worst.reason() == GcBlocker.Reason.BEHIND;
    return isNormal ? absentBlocker().orElse(worst) : worst;
  }

  /// An absent member is no voter, but collection stays a retention period behind for its sake.
  private Optional<GcBlocker> absentBlocker() {
    Duration brief = config.slack().dividedBy(SAVES_PER_SLACK);
    return members.keySet().stream()
        .map(each -> new GcBlocker(each, GcBlocker.Reason.AWAY, gcWatermark, offlineFor(each)))
        .filter(each -> each.offlineFor().compareTo(brief) >= 0)
        .filter(each -> each.offlineFor().compareTo(retention()) < 0)
        .min(Comparator.comparing(GcBlocker::offlineFor));
  }

  private Duration offlineFor(ActorId member) {
    Absence absence = members.get(member);
    return absence == null ? Duration.ZERO : absence.duration();
  }

  private static GcBlocker.Reason blockReason(LastSync lastSync, Duration offlineFor) {
    if (offlineFor.isPositive()) {
      return GcBlocker.Reason.AWAY;
    }
    if (lastSync.clock() == 0) {
      return GcBlocker.Reason.NOT_SYNCED;
    }
    return lastSync.peerWatermarks().appliedWatermark() == 0
        ? GcBlocker.Reason.SILENT
        : GcBlocker.Reason.BEHIND;
  }

  private static long seconds(Timestamp time) {
    return time.ntp64() >>> Integer.SIZE;
  }
}
