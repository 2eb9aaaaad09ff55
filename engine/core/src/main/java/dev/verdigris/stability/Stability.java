package dev.verdigris.stability;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcWatermarks;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.protocol.TombstoneGcState.Absence;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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
/// 1. `appliedWatermark`: this node has applied everything that any member wrote before this time.
/// 2. `gcWatermark`: every member has reported an applied watermark of at least this time. This
///    node now rejects changes from nodes that have not reached it.
/// 3. `collectibleBefore`: every member has reported a GC watermark of at least this time.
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

  private StabilityConfig config;
  private final Identity self;
  private final HybridClock clock;
  private final TreeMap<ActorId, Absence> members;
  private final TreeMap<ActorId, LastSync> lastSyncs = new TreeMap<>();
  private final TreeSet<ActorId> staleReporters = new TreeSet<>();
  private final RemovalTracker removals;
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
    return Math.max(
            senderWatermark,
            lastSyncs.getOrDefault(sender, LastSync.NEVER).peerWatermarks().appliedWatermark())
        >= Math.max(gcWatermark, joinWatermark);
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
    return SyncVerdict.ACCEPT;
  }

  /// Records that a sync left nothing to request: this node has everything that the peer had.
  ///
  /// @param at the peer's time when it sent its state
  public void onCaughtUp(
      ActorId peer,
      Timestamp at,
      GcWatermarks peerWatermarks,
      Moment now,
      Consumer<? super Effect> out) {
    lastSyncs.put(peer, new LastSync(seconds(at), peerWatermarks));
    if (!isJoining()) {
      appliedWatermark =
          parked ? appliedWatermark : Math.max(appliedWatermark, peerWatermarks.appliedWatermark());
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
    updateAbsences(known, elapsed);
    lastSyncs.keySet().retainAll(awaitedMembers());
    staleReporters.retainAll(members.keySet());
    boolean hadGcWatermark = gcWatermark > 0;
    if (!isJoining()) {
      advance(out);
    }
    boolean isDue =
        savedAt == null
            || now.since(savedAt).multipliedBy(SAVES_PER_SLACK).compareTo(config.slack()) >= 0;
    if (isDue || !hadGcWatermark && gcWatermark > 0) {
      saveState(now, out);
    }
  }

  private void advance(Consumer<? super Effect> out) {
    long minSyncTime = seconds(clock.now());
    long minAppliedWatermark = minSyncTime;
    long minGcWatermark = minSyncTime;
    boolean anyPeerHasGcWatermark = false;
    for (ActorId member : awaitedMembers()) {
      LastSync lastSync = lastSyncs.getOrDefault(member, LastSync.NEVER);
      minSyncTime = Math.min(minSyncTime, lastSync.clock());
      minAppliedWatermark =
          Math.min(minAppliedWatermark, lastSync.peerWatermarks().appliedWatermark());
      minGcWatermark = Math.min(minGcWatermark, lastSync.peerWatermarks().gcWatermark());
      anyPeerHasGcWatermark |= lastSync.peerWatermarks().gcWatermark() > 0;
    }
    if (!parked && observedFor.compareTo(config.slack()) >= 0) {
      appliedWatermark = Math.max(appliedWatermark, minSyncTime);
    }
    long margin = config.slack().toSeconds() / 2;
    advertisedGcWatermark = gcWatermark;
    long stable = Math.min(advertisedGcWatermark, minGcWatermark) - margin;
    if (config.collectsTombstones() && stable > collectibleBefore) {
      collectibleBefore = stable;
      out.accept(new Effect.AllowTombstoneGc(stable));
    }
    if (anyPeerHasGcWatermark
        || config.collectsTombstones() && observedFor.compareTo(config.maxAbsence()) >= 0) {
      gcWatermark = Math.max(gcWatermark, Math.min(appliedWatermark, minAppliedWatermark) - margin);
    }
  }

  /// Adds the elapsed time to each offline member's absence, and marks the members that tombstone
  /// GC no longer waits for.
  private void updateAbsences(List<PersistedMember> known, Duration elapsed) {
    var active = new TreeSet<ActorId>();
    var knownActors = new TreeSet<ActorId>();
    var addressesInUse = new TreeSet<NodeAddress>();
    addressesInUse.add(self.address());
    for (PersistedMember member : known) {
      ActorId actor = member.update().member().actor();
      NodeAddress address = member.update().member().address();
      knownActors.add(actor);
      if (member.update().liveness().isActive()) {
        active.add(actor);
        addressesInUse.add(address);
        members.put(actor, new Absence(address, Duration.ZERO));
      } else {
        members.putIfAbsent(actor, new Absence(address, Duration.ZERO));
      }
    }
    members.replaceAll(
        (actor, absence) ->
            active.contains(actor) || absence.isExpired()
                ? absence
                : new Absence(absence.address(), absence.duration().plus(elapsed)));
    // Only the majority side of a network partition may stop waiting. Otherwise each side would
    // make the other stale.
    long awaitedCount = members.values().stream().filter(absence -> !absence.isExpired()).count();
    boolean majorityActive = 2L * (active.size() + 1) > awaitedCount + 1;
    members.replaceAll(
        (actor, absence) ->
            !active.contains(actor)
                    && (addressesInUse.contains(absence.address())
                        || removals.removals().isRemoved(actor)
                        || majorityActive && absence.duration().compareTo(config.maxAbsence()) >= 0)
                ? new Absence(absence.address(), Absence.EXPIRED)
                : absence);
    // A removed member's address is kept, because it may still be configured as a bootstrap peer.
    members
        .entrySet()
        .removeIf(
            entry ->
                entry.getValue().isExpired()
                    && !knownActors.contains(entry.getKey())
                    && !isRemoved(entry.getKey()));
  }

  /// Returns the members that may still have deleted rows.
  private Set<ActorId> awaitedMembers() {
    var actors = new TreeSet<ActorId>();
    members.forEach(
        (actor, absence) -> {
          if (!absence.isExpired()) {
            actors.add(actor);
          }
        });
    return actors;
  }

  private void saveState(Moment now, Consumer<? super Effect> out) {
    savedAt = now;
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
        removals.removals());
  }

  /// Stops waiting for a member for as long as it is not active. Peers do so from the [#tick] after
  /// they learn of it. If the member returns after tombstones were collected, it is stale.
  ///
  /// @param known all known members except this node
  public void removeMember(
      ActorId member, List<PersistedMember> known, Moment now, Consumer<? super Effect> out) {
    mergeRemovals(removals.removals().with(member, true, seconds(clock.now())), now, out);
    updateAbsences(known, Duration.ZERO);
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
  public @Nullable MemberRemovals takeRemovalsFor(ActorId peer, Moment now) {
    return removals.takeFor(peer, now);
  }

  /// Resets the state after a move to another cluster, whose deletions this node does not know.
  public void onClusterChanged(Moment now, Consumer<? super Effect> out) {
    members.clear();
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
    for (ActorId member : awaitedMembers()) {
      LastSync lastSync = lastSyncs.getOrDefault(member, LastSync.NEVER);
      if (worst == null || lastSync.until() < worst.until()) {
        Duration offlineFor = Objects.requireNonNull(members.get(member)).duration();
        worst =
            new GcBlocker(member, blockReason(lastSync, offlineFor), lastSync.until(), offlineFor);
      }
    }
    return worst;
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
