package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides when a node that has just started is *caught up*. Not thread-safe.
///
/// A node's *contacts* are the members that are at its bootstrap addresses, or were there when it
/// last ran. It *covers* a peer once it has
/// applied every version that the peer had when the two met. It is caught up once it covers every
/// live peer that it has met, and one of these holds:
///
/// 1. A covered peer has data and is caught up itself, and the node covers its live contacts, or
///    [#CONFIRMING_CONTACTS] of them.
/// 2. It covers all its contacts, their contacts and so on, and none of these nodes is still
///    looking for one. This ends the wait of nodes that start together, and of a node that has no
///    contacts.
/// 3. The timeout has elapsed, it covers a peer, and no contact is merely too busy to sync. If this
///    node started without data, or has only ever run alone, that peer must be caught up: the missing
///    contacts may have the cluster's only copies.
///
/// If the timeout elapses without such a peer, the node reports that and keeps trying. A node that
/// is caught up stays so; [LagTracker] measures later lag. See `docs/design/sync.md#catching-up`.
public final class CatchUpTracker {
  /// How many contacts must be covered in addition to a caught-up peer's claim, which may be wrong.
  static final int CONFIRMING_CONTACTS = 3;

  /// Long enough for a few rounds of sync.
  static final Duration OVERWRITES_WAIT_MAX = Duration.ofSeconds(10);

  private final ActorId self;
  private final CachedSyncState localState;
  private final ProvisionalVersions provisional;
  private final boolean startedWithData;

  /// Whether the data at the start was that of a cluster, and not only of a standalone node.
  private final boolean startedAsMember;

  private final List<PersistedMember> formerMembers;

  /// The live peers that have responded to a sync. Cleared once this node is caught up.
  private final TreeMap<ActorId, PeerProgress> met = new TreeMap<>();

  private Duration timeout;
  private List<NodeAddress> contactAddresses = List.of();
  private boolean isResolved;
  private boolean hasUnresolvedNames;

  /// The live contacts, as of the last evaluation.
  private List<ActorId> contacts = List.of();

  private boolean hasAllContacts;

  /// The peers whose state the decision is waiting for.
  private final TreeSet<ActorId> awaited = new TreeSet<>();

  private Moment startedAt = Moment.START;
  private Moment waitingSince = Moment.START;

  /// Since when only provisional versions have kept this node from being caught up; null if they never have.
  private @Nullable Moment provisionalSince;

  private boolean needsEvaluation = true;
  private boolean hasTimedOut;
  private boolean isCaughtUp;
  private int rounds;

  private enum Response {
    /// The peer was too busy for a session.
    NONE,
    STATE,
    /// This node must not merge the peer's data, because one of the two is stale.
    UNUSABLE
  }

  private static final class PeerProgress {
    Response response = Response.NONE;

    /// The versions that the peer had and that this node has not applied.
    final TreeMap<ActorId, RangeSet> missing = new TreeMap<>();

    /// What the peer sent with its last state; null if it was caught up.
    SyncMessage.@Nullable CatchingUp catchingUp;

    /// Whether the peer had data and was caught up when `missing` was recorded.
    boolean isAuthoritative;

    /// Whether the peer had more than `missing` lists.
    boolean hasMore;

    boolean isBehind() {
      return hasMore || !missing.isEmpty();
    }

    boolean isCovered() {
      return response == Response.STATE && !isBehind();
    }
  }

  /// @param formerMembers the members as they were when this node last ran
  public CatchUpTracker(
      ActorId self,
      CachedSyncState localState,
      ProvisionalVersions provisional,
      Duration timeout,
      List<PersistedMember> formerMembers) {
    this.self = self;
    this.localState = localState;
    this.provisional = provisional;
    this.timeout = timeout;
    Set<ActorId> writers = localState.state().actors().keySet();
    this.startedWithData = !writers.isEmpty();
    boolean hasOtherWriters = writers.stream().anyMatch(writer -> !writer.equals(self));
    this.startedAsMember = hasOtherWriters || (startedWithData && !formerMembers.isEmpty());
    this.formerMembers = List.copyOf(formerMembers);
  }

  public void start(Moment now) {
    startedAt = now;
    waitingSince = now;
  }

  public void setTimeout(Duration other) {
    timeout = other;
  }

  public boolean isCaughtUp() {
    return isCaughtUp;
  }

  /// Returns whether this node has started without data, and is not caught up yet.
  boolean isNew() {
    return !startedWithData && !isCaughtUp;
  }

  /// Returns whether the decision is waiting for peers' states rather than for their data, which
  /// sync fetches at its own pace. After the timeout, the wait may be long and is no longer urgent.
  boolean isWaitingForStates() {
    return !hasTimedOut
        && !awaited.isEmpty()
        && met.values().stream().allMatch(peer -> peer.missing.isEmpty());
  }

  /// Returns whether this node has been given peers to look for.
  public boolean expectsPeers() {
    return hasUnresolvedNames || !contactAddresses.isEmpty();
  }

  /// Returns what to tell a sync client before this node's state, or null if it is caught up.
  public SyncMessage.@Nullable CatchingUp advertisement() {
    return isCaughtUp ? null : new SyncMessage.CatchingUp(contacts, hasAllContacts);
  }

  /// Records where this node expects peers.
  ///
  /// @param unresolved whether a configured name did not resolve
  public void onContactsResolved(List<NodeAddress> addresses, boolean unresolved) {
    contactAddresses = List.copyOf(addresses);
    hasUnresolvedNames = unresolved;
    isResolved = true;
    needsEvaluation = true;
  }

  /// Records the state of a peer from which this node may sync.
  ///
  /// @param catchingUp what the peer sent before its state; null if it is caught up, or runs a
  ///     release that does not say
  void onState(ActorId peer, SyncState state, SyncMessage.@Nullable CatchingUp catchingUp) {
    record(peer, state, !state.actors().isEmpty(), true, catchingUp);
  }

  /// Like [#onState], for the actors in which a peer with many actors differs from this node.
  ///
  /// @param isComplete false if it differs in further ones
  void onDifferences(
      ActorId peer,
      SyncState state,
      boolean isComplete,
      SyncMessage.@Nullable CatchingUp catchingUp) {
    record(peer, state, true, isComplete, catchingUp);
  }

  private void record(
      ActorId peer,
      SyncState state,
      boolean hasData,
      boolean isComplete,
      SyncMessage.@Nullable CatchingUp catchingUp) {
    PeerProgress progress = track(peer);
    if (progress == null) {
      return;
    }
    boolean isAuthoritative = catchingUp == null && hasData;
    // Later writes do not move the target. It shrinks if the peer has lost versions in a crash.
    boolean keepsTarget =
        progress.response == Response.STATE
            && !progress.hasMore
            && (progress.isAuthoritative || !isAuthoritative);
    if (keepsTarget && !isComplete) {
      return;
    }
    var target = new TreeMap<ActorId, RangeSet>();
    state
        .actors()
        .forEach((actor, versions) -> {
          RangeSet missing =
              versions.completeVersions().minus(localState.get(actor).completeVersions());
          if (keepsTarget) {
            missing = missing.intersect(progress.missing.getOrDefault(actor, RangeSet.EMPTY));
          }
          if (!missing.isEmpty()) {
            target.put(actor, missing);
          }
        });
    progress.missing.clear();
    progress.missing.putAll(target);
    progress.hasMore = !isComplete;
    progress.response = Response.STATE;
    progress.catchingUp = catchingUp;
    progress.isAuthoritative = isAuthoritative;
  }

  /// Records that a peer's state equals the local one.
  void onEqualState(ActorId peer, SyncMessage.@Nullable CatchingUp catchingUp) {
    if (!isCaughtUp) {
      record(
          peer,
          new SyncState(new TreeMap<>()),
          !localState.state().actors().isEmpty(),
          true,
          catchingUp);
    }
  }

  /// Records that this node must not sync from a peer, because one of the two is stale.
  void onUnusable(ActorId peer) {
    PeerProgress progress = track(peer);
    if (progress != null) {
      progress.response = Response.UNUSABLE;
      progress.hasMore = false;
      progress.missing.clear();
      progress.isAuthoritative = false;
    }
  }

  /// Records that a peer is running but had no capacity for a session.
  void onBusy(ActorId peer) {
    if (contacts.contains(peer)) {
      var _ = track(peer);
    }
  }

  /// Returns the entry of a peer, or null if the peer does not affect the decision. One
  /// authoritative peer fixes the target, so that meeting more peers does not keep moving it.
  private @Nullable PeerProgress track(ActorId peer) {
    if (isCaughtUp) {
      return null;
    }
    needsEvaluation = true;
    boolean hasTarget = met.values().stream().anyMatch(progress -> progress.isAuthoritative);
    return hasTarget && !contacts.contains(peer)
        ? met.get(peer)
        : met.computeIfAbsent(peer, _ -> new PeerProgress());
  }

  /// Records that an actor's stored versions have changed.
  public void onVersionsChanged(ActorId actor) {
    for (PeerProgress progress : met.values()) {
      RangeSet missing = progress.missing.get(actor);
      if (missing != null) {
        RangeSet rest = missing.minus(localState.get(actor).completeVersions());
        if (rest.isEmpty()) {
          progress.missing.remove(actor);
          needsEvaluation |= progress.missing.isEmpty();
        } else {
          progress.missing.put(actor, rest);
        }
      }
    }
  }

  /// Requests an evaluation, because time has passed and membership may have changed.
  public void tick() {
    needsEvaluation = true;
  }

  /// Returns up to `count` of `peers` that the decision is waiting for, taking turns among them.
  List<Peer> awaitedPeers(List<Peer> peers, Set<ActorId> excluded, int count) {
    if (awaited.isEmpty() || count <= 0) {
      return List.of();
    }
    var chosen = new ArrayList<>(peers);
    chosen.removeIf(peer -> !awaited.contains(peer.actor()) || excluded.contains(peer.actor()));
    Collections.rotate(chosen, -count * rounds++);
    return chosen.subList(0, Math.min(count, chosen.size()));
  }

  /// Ends a step, and reports if this node has caught up or the timeout has elapsed.
  ///
  /// @param peers the live members; evaluated only if something has changed
  public void flush(Supplier<List<Peer>> peers, Moment now, Consumer<? super Effect> out) {
    needsEvaluation |= provisionalSince != null && !provisional.isWaiting();
    if (isCaughtUp || !needsEvaluation) {
      return;
    }
    needsEvaluation = false;
    updateMembers(peers.get(), now);
    awaited.clear();
    met.forEach((peer, progress) -> {
      if (progress.isBehind()) {
        awaited.add(peer);
      }
    });
    boolean isBehind = !awaited.isEmpty();
    boolean isOverdue = now.since(waitingSince).compareTo(timeout) >= 0;
    boolean hasAuthority = met.values().stream().anyMatch(progress -> progress.isAuthoritative);
    boolean isConfirmed = hasAuthority ? coversEnoughContacts() || isOverdue : coversAllContacts();
    boolean hasBusyContact =
        met.values().stream().anyMatch(progress -> progress.response == Response.NONE);
    boolean givesUp = isOverdue && !hasBusyContact;
    if (isBehind) {
      return;
    }
    if (isConfirmed || givesUp && met.values().stream().anyMatch(this::sufficesAfterTimeout)) {
      if (awaitsOverwrites(now)) {
        return;
      }
      isCaughtUp = true;
      out.accept(
          new Effect.EmitEvent(
              new Event.CaughtUp(
                  now.since(startedAt), met.keySet().stream().filter(this::isCovered).toList())));
      met.clear();
      awaited.clear();
    } else if (givesUp && !hasTimedOut) {
      hasTimedOut = true;
      out.accept(new Effect.EmitEvent(new Event.CatchUpTimedOut(now.since(startedAt))));
    }
  }

  /// Returns whether rows that the peers had may still be missing, because they were overwritten during
  /// the sync. The wait is limited, since the overwriting versions may be lost.
  private boolean awaitsOverwrites(Moment now) {
    if (met.isEmpty() || !provisional.isWaiting()) {
      return false;
    }
    provisionalSince = provisionalSince == null ? now : provisionalSince;
    return now.since(provisionalSince).compareTo(OVERWRITES_WAIT_MAX) < 0;
  }

  private boolean sufficesAfterTimeout(PeerProgress peer) {
    return peer.isCovered() && (startedAsMember || peer.catchingUp == null);
  }

  private void updateMembers(List<Peer> peers, Moment now) {
    var live = new TreeSet<ActorId>();
    var actorsByAddress = new TreeMap<NodeAddress, ActorId>();
    for (Peer peer : peers) {
      live.add(peer.actor());
      actorsByAddress.put(peer.address(), peer.actor());
    }
    for (PersistedMember former : formerMembers) {
      Identity member = former.update().member();
      if (live.contains(member.actor())) { // it may have restarted on another address
        actorsByAddress.putIfAbsent(member.address(), member.actor());
      }
    }
    for (Map.Entry<ActorId, PeerProgress> entry : met.entrySet()) {
      // The peer had data that this node needs, so it gets a full timeout to return.
      if (!live.contains(entry.getKey()) && entry.getValue().isBehind()) {
        waitingSince = now;
      }
    }
    met.keySet().retainAll(live);
    contacts =
        contactAddresses.stream()
            .filter(actorsByAddress::containsKey)
            .limit(SyncMessage.CatchingUp.CONTACTS_MAX)
            .map(actorsByAddress::get)
            .toList();
    hasAllContacts =
        isResolved && !hasUnresolvedNames && contacts.size() == contactAddresses.size();
  }

  private boolean isCovered(ActorId peer) {
    PeerProgress progress = met.get(peer);
    return progress != null && progress.isCovered();
  }

  private boolean coversEnoughContacts() {
    int answered = 0;
    for (ActorId contact : contacts) {
      PeerProgress progress = met.get(contact);
      if (progress == null || progress.response == Response.NONE) {
        awaited.add(contact);
      } else {
        answered++;
      }
    }
    return answered >= Math.min(CONFIRMING_CONTACTS, contacts.size());
  }

  /// Returns whether this node covers the transitive closure of its contacts.
  private boolean coversAllContacts() {
    boolean isComplete = hasAllContacts;
    var seen = new TreeSet<>(List.of(self));
    var pending = new ArrayDeque<>(contacts);
    while (!pending.isEmpty()) {
      ActorId peer = pending.remove();
      if (!seen.add(peer)) {
        continue;
      }
      PeerProgress progress = met.get(peer);
      SyncMessage.CatchingUp catchingUp = progress == null ? null : progress.catchingUp;
      if (!isCovered(peer) || catchingUp != null && !catchingUp.hasAllContacts()) {
        isComplete = false;
        awaited.add(peer);
      }
      if (catchingUp != null) {
        pending.addAll(catchingUp.contacts());
      }
    }
    return isComplete;
  }
}
