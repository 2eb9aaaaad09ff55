package dev.verdigris.sync;

import dev.verdigris.deletion.PeerState;
import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochDigest;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcDigest;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The client side of anti-entropy sync. It performs no I/O and is not thread-safe.
///
/// In periodic *rounds*, the client opens sessions with a few peers. Each session compares the
/// peer's state with the local one and requests the difference in pieces, sending the next request
/// whenever a response completes. A piece that is in flight from one peer is not requested from
/// another. While sessions advance the version vector, rounds follow quickly, or immediately if
/// this node is far behind. Otherwise they back off, so that a failing store does not fetch the
/// same data in a tight loop.
///
/// A node that is missing more than it has downloads a snapshot instead, if the peer offers one and
/// the driver considers it worthwhile. It makes no other requests during the download.
///
/// A changeset for a version that was not requested ends the session.
public final class SyncClient {
  /// How often a session with an outstanding response checks its peer. If the peer is suspected and
  /// has been silent for this long, the session is abandoned, because its pieces cannot be
  /// requested elsewhere while it is open.
  static final Duration TIMEOUT_CHECK_PERIOD = Duration.ofSeconds(1);

  private final SyncConfig config;
  private final ActorId self;

  private ClusterId cluster;
  private final CachedSyncState localState;
  private final ProvisionalVersions provisional;
  private final LagTracker lag;
  private final SharedState shared;
  private final CatchUpTracker catchUp;
  private final HybridClock clock;
  private final RoundBackoff backoff;
  private final SyncPeerSelector peerSelector;
  private final UnaryOperator<List<Peer>> candidates;
  private final TreeMap<SyncId, ClientSession> sessions = new TreeMap<>();

  /// Closed sessions whose changesets have not all been applied. Each keeps its requested ranges
  /// and its session slot until then, so the session limit bounds memory use.
  private final TreeMap<SyncId, ClientSession> draining = new TreeMap<>();

  private final SyncWaits waits = new SyncWaits();
  private final RequestPlanner planner;
  private final SnapshotTrigger snapshots;
  private final LostHistoryCheck lostHistory;

  /// How many other members were up when the last round began.
  private int peerCount;

  /// Receives the result of each session once this node is stopping; null until then.
  private @Nullable Consumer<PeerVersions> handover;

  private boolean wasIsolated = true;
  private boolean leaving;

  /// Counts the times that remote changes have advanced the version vector.
  private long progress;

  private @Nullable Moment nextRoundAt;
  private @Nullable Moment lastRoundAt;

  private long sessionsOpened;
  private long rounds;
  private long changesetsReceived;
  private long malformed;

  /// @param self this node's identity at startup
  /// @param candidates chooses the peers for ordinary rounds among all peers
  public SyncClient(
      SyncConfig config,
      Identity self,
      CachedSyncState localState,
      ProvisionalVersions provisional,
      LagTracker lag,
      SharedState shared,
      CatchUpTracker catchUp,
      UnaryOperator<List<Peer>> candidates,
      HybridClock clock,
      RandomGenerator random) {
    this.config = config;
    this.self = self.actor();

    this.cluster = self.cluster();

    this.localState = localState;
    this.provisional = provisional;
    this.lag = lag;
    this.shared = shared;
    this.catchUp = catchUp;
    this.candidates = candidates;
    this.clock = clock;
    backoff = new RoundBackoff(config.roundMin(), config.roundMax(), random);
    peerSelector = new SyncPeerSelector(random);
    planner = new RequestPlanner(config, sessions.values(), draining.values());
    snapshots = new SnapshotTrigger(this.self, localState);
    lostHistory = new LostHistoryCheck(this.self, localState);
  }

  /// Switches to another cluster. Open sessions continue.
  public void moveTo(ClusterId other) {
    cluster = other;
  }

  /// Handles [TimerKey.SyncRound].
  ///
  /// @param isBusy whether changesets are waiting to be applied. Versions may then appear missing
  ///     only because of the local backlog, which a sync would increase
  public void onRoundTimer(
      List<Peer> peers, boolean isBusy, Moment now, Consumer<? super Effect> out) {
    nextRoundAt = null;
    if (shouldPostponeRound(isBusy, now)) {
      backoff.reset();
      scheduleRound(now, out);
    } else {
      beginRound(peers, now, out);
    }
  }

  /// Returns whether to postpone the round. Under steady load some version is always in transit, so
  /// a round is postponed for at most `roundMax`.
  private boolean shouldPostponeRound(boolean isBusy, Moment now) {
    return lastRoundAt != null
        && now.since(lastRoundAt).compareTo(config.roundMax()) < 0
        && (isBusy || lag.isOnlyRecentlyBehind(config.gapGrace(), now));
  }

  /// Schedules the next round soon, because a gap has just appeared or been repaired.
  public void scheduleEarlyRound(Moment now, Consumer<? super Effect> out) {
    backoff.reset();
    scheduleRound(now, out);
  }

  /// Starts a round now, and ends the wait `id` when this node has what some peers had at this moment.
  public void beginWait(long id, List<Peer> peers, Moment now, Consumer<? super Effect> out) {
    boolean hasOlderSessions = !haveFinishedBefore(nextSession());
    beginRound(peers, now, out);
    waits.begin(id, nextSession(), hasOlderSessions);
  }

  private SyncId nextSession() {
    return new SyncId(SyncId.Role.CLIENT, sessionsOpened);
  }

  /// Closes the open sessions, including a snapshot download. From now on, sessions fetch no changes, and
  /// only pass each peer's versions to `listener`.
  public void stopFetching(Consumer<PeerVersions> listener, Consumer<? super Effect> out) {
    handover = listener;
    List.copyOf(sessions.keySet()).forEach(id -> close(id, SyncEnd.REJECTED, out));
  }

  /// Ends a wait, unless it has already ended.
  public void cancelWait(long id, Consumer<? super Effect> out) {
    waits.cancel(id, out);
  }

  /// Resumes sync after a comparison of keys.
  public void onKeysCompared(
      boolean succeeded, List<Peer> peers, Moment now, Consumer<? super Effect> out) {
    shared.gate().onCompared(succeeded, now, out);
    backoff.reset();
    beginRound(peers, now, out);
  }

  /// Records that a peer has pushed bulk data.
  public void onBulkPushed(Changeset.Full chunk, Moment now) {
    planner.onBulkPushed(chunk, now);
    if (catchUp.isCaughtUp()) {
      snapshots.onBulkPushed(now);
    }
  }

  /// Records that remote changes advanced the version vector. Local writes do not count as sync
  /// progress.
  public void recordProgress() {
    progress++;
  }

  /// Ends a step, and starts a round if there is a reason not to wait for the timer.
  ///
  /// @param isIsolated whether there are no peers
  /// @param peers evaluated only if a round starts, because listing a large cluster is expensive
  /// @param hasPendingChanges whether a session has changesets waiting to be applied
  public void flush(
      boolean isIsolated,
      Supplier<List<Peer>> peers,
      Predicate<SyncId> hasPendingChanges,
      Moment now,
      Consumer<? super Effect> out) {
    boolean foundFirstPeer = wasIsolated && !isIsolated;
    wasIsolated = isIsolated;
    boolean startNow = foundFirstPeer;
    var followUps = new TreeMap<ActorId, HorizonCheck>();
    for (var iterator = draining.entrySet().iterator(); iterator.hasNext(); ) {
      Map.Entry<SyncId, ClientSession> entry = iterator.next();
      if (!hasPendingChanges.test(entry.getKey())) {
        ClientSession session = entry.getValue();
        startNow |= finishSession(session, now, out);
        iterator.remove();
        HorizonCheck next = session.followUp(madeProgress(session));
        if (next != null) {
          followUps.put(session.peer, next);
        }
      }
    }
    followUps.forEach((peer, check) -> followUp(peer, check, peers.get(), now, out));
    if (draining.isEmpty()) {
      shared.gate().startComparison(out);
    }
    waits.advance(
        this::haveFinishedBefore,
        () -> {
          beginRound(peers.get(), now, out);
          return nextSession();
        },
        out);
    if (startNow) {
      beginRound(peers.get(), now, out);
    }
  }

  /// Opens the next session of a [HorizonCheck] in the slot of the one that has finished.
  private void followUp(
      ActorId server,
      HorizonCheck check,
      List<Peer> peers,
      Moment now,
      Consumer<? super Effect> out) {
    if (leaving
        || isPaused()
        || !check.horizon().equals(shared.gate().horizon())
        || sessions.values().stream().anyMatch(session -> session.peer.equals(server))) {
      return;
    }
    peers.stream()
        .filter(peer -> peer.actor().equals(server))
        .findAny()
        .ifPresent(peer -> open(peer, check, now, out));
  }

  private boolean isPaused() {
    return isReceivingSnapshot() || shared.gate().isComparing();
  }

  private boolean madeProgress(ClientSession session) {
    return session.changesets > 0 && progress > session.progressAtStart;
  }

  private boolean haveFinishedBefore(SyncId end) {
    return sessions.lowerKey(end) == null && draining.lowerKey(end) == null;
  }

  /// @return whether the next round should start immediately
  private boolean finishSession(ClientSession session, Moment now, Consumer<? super Effect> out) {
    SyncMessage.State state = session.state;
    if (state != null
        && session.hasAllDifferences()
        && Needs.between(localState.state(), state.state(), self).isEmpty()) {
      recordCaughtUp(session, state.clock(), out);
    }
    boolean madeProgress = madeProgress(session);
    // Whatever this session did not deliver is now requested from other peers.
    if (madeProgress
            && (session.hasRepairedLoss || session.isFarBehind || !session.hasAllDifferences())
        || session.isBroken) {
      scheduleEarlyRound(now, out);
    }
    return madeProgress && session.isFarBehind || session.isPeerGone;
  }

  private void recordCaughtUp(ClientSession session, Timestamp at, Consumer<? super Effect> out) {
    shared.gate().onCaughtUp(session.peer, out);
    if (catchUp.isCaughtUp() || session.peerCatchingUp == null) { // two joining nodes prove nothing
      shared.retention().onCaughtUp(at);
    }
  }

  /// Starts a round now, unless sync is paused.
  public void beginRound(List<Peer> peers, Moment now, Consumer<? super Effect> out) {
    if (leaving || peers.isEmpty()) {
      return;
    }
    if (isPaused()) {
      scheduleRound(now, out);
      return;
    }
    rounds++;
    lastRoundAt = now;
    peerCount = peers.size();
    var busy = new TreeSet<ActorId>();
    sessions.values().forEach(session -> busy.add(session.peer));
    int free = config.clientSessionsMax() - sessions.size() - draining.size();
    for (Peer peer : peers) {
      if (free > 0 && shared.gate().isStaleTowards(peer.actor()) && busy.add(peer.actor())) {
        open(peer, now, out);
        free--;
        backoff.reset();
      }
    }
    // One session is left to the selector, in case the awaited peers are all overloaded.
    for (Peer peer : catchUp.awaitedPeers(peers, busy, free - 1)) {
      open(peer, now, out);
      busy.add(peer.actor());
      free--;
    }
    for (Peer peer : peers) {
      if (free > 1 && provisional.awaitsReissueBy(peer.actor()) && busy.add(peer.actor())) {
        open(peer, now, out);
        free--;
        backoff.reset();
      }
    }
    if (catchUp.isWaitingForStates()) {
      backoff.reset();
    }
    for (Peer peer : peerSelector.pick(candidates.apply(peers), busy, free, lag, now)) {
      open(peer, now, out);
    }
    scheduleRound(now, out);
  }

  private void scheduleRound(Moment now, Consumer<? super Effect> out) {
    Duration pause = backoff.next();
    Moment at = now.plus(pause);
    if (!leaving && (nextRoundAt == null || nextRoundAt.isAfter(at))) {
      nextRoundAt = at;
      out.accept(new Effect.StartTimer(new TimerKey.SyncRound(), pause));
    }
  }

  private void open(Peer peer, Moment now, Consumer<? super Effect> out) {
    open(peer, HorizonCheck.of(shared.gate().horizon()), now, out);
  }

  private void open(Peer peer, HorizonCheck check, Moment now, Consumer<? super Effect> out) {
    var id = new SyncId(SyncId.Role.CLIENT, sessionsOpened++);
    peerSelector.recordAttempt(peer.actor(), now);
    Timestamp startedAt = clock.now();
    var session = new ClientSession(peer.actor(), check, progress, startedAt, now);
    session.recordsAtStart = localState.records();
    sessions.put(id, session);
    SyncInvariants.checkClient(config, sessions.values(), draining.size(), shared.gate());
    out.accept(new Effect.EmitEvent(new Event.SyncStarted(id, peer.actor())));
    // The digests of the whole state visit all actors. Without them, a peer that cannot compare
    // groups sends its state even if it is equal.
    boolean isLarge = localState.isLarge(config.sizes());
    out.accept(
        new Effect.OpenSync(
            id,
            peer.address(),
            new SyncMessage.Start(
                self,
                cluster,
                startedAt,
                isLarge ? localState.recordsHash() : localState.digest(),
                isLarge ? new EpochDigest(0, 0) : null,
                localState.recordsHash(),
                new GcDigest(true, shared.removals().digest()))));
    out.accept(new Effect.StartTimer(new TimerKey.SyncTimeout(id), TIMEOUT_CHECK_PERIOD));
  }

  /// Returns the peer of an open session, or null if the session is not open.
  public @Nullable ActorId peerOf(SyncId id) {
    ClientSession session = sessions.get(id);
    return session == null ? null : session.peer;
  }

  /// Returns the groups of which the state in an open session has all actors.
  public List<ActorGroup> comparedGroups(SyncId id) {
    return Objects.requireNonNull(sessions.get(id)).comparedGroups();
  }

  /// Returns the provisional versions of a session's peer, and their dependencies.
  public Dependencies awaitedByPeer(SyncId id) {
    return Objects.requireNonNull(sessions.get(id)).peerProvisional.awaited();
  }

  /// See [SyncMessage.Epochs#emptied].
  public void onEmptiedVersions(SyncId id, @Nullable Dependencies emptied) {
    ClientSession session = sessions.get(id);
    if (session != null) {
      session.peerEmptied = emptied;
    }
  }

  /// Handles any message except changes, which go to [#acceptChangeset].
  public void onMessage(SyncId id, SyncMessage message, Moment now, Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session == null) {
      return;
    }
    session.lastActivityAt = now;
    switch (message) {
      case SyncMessage.CatchingUp catchingUp when !session.hasState ->
          session.peerCatchingUp = catchingUp;
      case SyncMessage.Stopping _ when !session.hasState -> session.isPeerStopping = true;
      case SyncMessage.Backlog(var versions) when !session.hasState ->
          session.peerBacklog =
              catchUp.isNew() || versions.isTooLarge() ? Dependencies.NONE : versions;
      case SyncMessage.Removals(var removals) when !session.hasState ->
          shared.mergeRemovals(removals, now, out);
      case SyncMessage.Retention(var retention) when !session.hasState ->
          shared.retention().merge(retention);
      case SyncMessage.Horizon(var horizon) when !session.hasState -> session.peerHorizon = horizon;
      case SyncMessage.GroupDigests(var digests) when !session.hasState ->
          compareGroups(id, session, digests, out);
      case SyncMessage.State state
          when !session.hasState && (session.comparison == null || session.comparison.hasEnded()) ->
          planRequests(id, session, state, now, out);
      case SyncMessage.Equal _ when !session.hasState && handover != null ->
          reportPeer(id, session.describePeer(session::versionsAtStart), out);
      case SyncMessage.Equal(var peerTime) when !session.hasState -> {
        recordCaughtUp(session, peerTime, out);
        lag.onEqualState(now);
        catchUp.onEqualState(session.peer, session.peerCatchingUp);
        if (session.identifiesAllChanges(provisional.contested())) {
          onWholeState(session.peer, Collections.emptySortedMap(), now);
        }
        repairStranded(session, session::versionsAtStart, out);
        close(id, SyncEnd.DONE, out);
      }
      case SyncMessage.Rejected(var reason) when !session.hasState -> {
        if (reason == SyncMessage.Reason.BUSY) {
          catchUp.onBusy(session.peer);
        }
        close(id, SyncEnd.REJECTED, out);
      }
      case SyncMessage.Provisional(var state) when !session.hasState ->
          session.peerProvisional = state;
      case SyncMessage.Provisional(var state) when session.requestsOutstanding > 0 ->
          provisional.adopt(
              session.peer, state.awaitingWritersOf(session.unrecovered(provisional.contested())));
      case SyncMessage.DependsOn(var dependencies) when session.requestsOutstanding > 0 ->
          provisional.onDependencies(session.peer, dependencies);
      case SyncMessage.RequestDone _ when session.requestsOutstanding > 0 -> {
        session.requestsOutstanding--;
        session.lastResponseAt = now;
        sendNextRequests(id, session, out);
      }
      case SyncMessage.SnapshotDone _ when session.isReceivingSnapshot -> {
        session.isReceivingSnapshot = false;
        session.lastResponseAt = now;
        sendNextRequests(id, session, out);
      }
      case SyncMessage.State _,
          SyncMessage.CatchingUp _,
          SyncMessage.Stopping _,
          SyncMessage.Backlog _,
          SyncMessage.GroupDigests _,
          SyncMessage.SplitGroups _,
          SyncMessage.ListGroups _,
          SyncMessage.Removals _,
          SyncMessage.Retention _,
          SyncMessage.Horizon _,
          SyncMessage.Equal _,
          SyncMessage.Rejected _,
          SyncMessage.RequestDone _,
          SyncMessage.Start _,
          SyncMessage.Epochs _,
          SyncMessage.Request _,
          SyncMessage.DependsOn _,
          SyncMessage.Provisional _,
          SyncMessage.Changes _,
          SyncMessage.WantSnapshot _,
          SyncMessage.SnapshotPart _,
          SyncMessage.SnapshotDone _ ->
          closeAsMalformed(id, out);
    }
  }

  private void compareGroups(
      SyncId id,
      ClientSession session,
      List<ActorGroup.Digest> digests,
      Consumer<? super Effect> out) {
    if (session.comparison == null) {
      session.comparison = new GroupComparison(config.sizes(), id.number(), session.check);
    }
    SyncMessage next = session.comparison.next(digests, localState.records());
    if (next == null) {
      closeAsMalformed(id, out);
    } else {
      out.accept(new Effect.SendSync(id, next));
    }
  }

  /// Validates a changeset received in a session.
  ///
  /// @return whether it may be applied. If it was not requested, the session is closed
  public boolean acceptChangeset(
      SyncId id, Changeset changeset, Moment now, Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session == null) {
      return false;
    }
    if (session.requestsOutstanding == 0 || !session.requested.covers(changeset)) {
      closeAsMalformed(id, out);
      return false;
    }
    session.lastActivityAt = now;
    if (changeset.actor().equals(self)) {
      Event.HistoryLost lost = lostHistory.onEvidence(session.peer, changeset);
      if (lost != null) {
        out.accept(new Effect.EmitEvent(lost));
        close(id, SyncEnd.DONE, out);
      }
      return lost == null;
    }
    if (session.isPrematureDdl(changeset, localState.get(changeset.actor()))) {
      session.discardedDdlWriters.add(changeset.actor());
      grantCredit(id, Effect.GrantSyncCredit.costOf(changeset), now, out);
      waits.requireAnotherRound();
      scheduleEarlyRound(now, out);
      return false;
    }
    lag.onFetched(changeset);
    SyncMessage.State state = session.state;
    if (session.changesets++ == 0 && state != null) {
      provisional.onSyncBegun(
          session.peer,
          state.state().actors(),
          session.identifiesAllChanges(provisional.contested()));
    }
    provisional.onSynced(session.peer, changeset);
    session.hasRepairedLoss |=
        !(changeset instanceof Changeset.Full full)
            || session.startedAt.unixMillis() - full.timestamp().unixMillis()
                > config.gapGrace().toMillis();
    changesetsReceived++;
    return true;
  }

  /// Records that a large message is arriving in a session.
  public void onReceiving(SyncId id, Moment now) {
    ClientSession session = sessions.get(id);
    if (session != null) {
      session.lastActivityAt = now;
    }
  }

  /// Returns credit to the session after its changesets have left the apply queue.
  public void grantCredit(SyncId id, int bytes, Moment now, Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session != null) {
      session.lastActivityAt = now;
      out.accept(new Effect.GrantSyncCredit(id, bytes));
    }
  }

  private void planRequests(
      SyncId id,
      ClientSession session,
      SyncMessage.State state,
      Moment now,
      Consumer<? super Effect> out) {
    SyncState remote = state.state();
    session.hasState = true;
    if (isReceivingSnapshot()) {
      close(id, SyncEnd.REJECTED, out);
      return;
    }
    boolean listsSelf = session.comparedGroups().stream().anyMatch(group -> group.contains(self));
    ActorVersions peerViewOfSelf =
        remote.actors().getOrDefault(self, listsSelf ? ActorVersions.EMPTY : localState.get(self));
    Need evidence = lostHistory.evidenceFor(peerViewOfSelf);
    if (evidence != null) {
      session.requested.add(evidence);
      // Requested from every peer, even if another request for it is in flight.
      request(id, session, List.of(evidence), out);
    }
    Function<ActorId, RangeSet> offered = actor -> session.peerVersions(remote, actor);
    if (handover != null) {
      // While evidence of lost history is awaited, the peer's versions may be other transactions.
      if (session.requestsOutstanding == 0) {
        reportPeer(id, session.describePeer(offered), out);
      }
      return;
    }
    var peer =
        new PeerState(
            session.peer,
            new PeerState.Groups(
                session.comparedGroups(), session.equalGroups(), session.hasAllDifferences()),
            remote,
            session.peerHorizon,
            session.peerCatchingUp == null,
            peerCount == 1);
    if (shared.gate().admits(peer, localState.state(), now, out) && !session.check.hasFailed()) {
      acceptState(session, state, now);
      repairStranded(session, offered, out);
      sendNextRequests(id, session, out);
    } else {
      catchUp.onUnusable(session.peer);
      List<SyncId> ending =
          shared.gate().isComparing() ? List.copyOf(sessions.keySet()) : List.of(id);
      ending.forEach(each -> close(each, SyncEnd.REJECTED, out));
    }
  }

  private void reportPeer(SyncId id, PeerVersions versions, Consumer<? super Effect> out) {
    Objects.requireNonNull(handover).accept(versions);
    close(id, SyncEnd.DONE, out);
  }

  private void repairStranded(
      ClientSession session, Function<ActorId, RangeSet> offered, Consumer<? super Effect> out) {
    if (provisional.beginRepair(session.peer, offered, session.peerProvisional)) {
      out.accept(new Effect.RepairRows(session.peer));
    }
  }

  private void acceptState(ClientSession session, SyncMessage.State state, Moment now) {
    SyncState remote = state.state();
    lag.onPeerState(remote, now);
    if (session.comparison == null) {
      catchUp.onState(session.peer, remote, session.peerCatchingUp);
    } else {
      catchUp.onDifferences(
          session.peer, remote, session.hasAllDifferences(), session.peerCatchingUp);
    }
    session.state = state;
    if (session.identifiesAllChanges(provisional.contested())) {
      onWholeState(session.peer, remote.actors(), now);
    }
    if (session.check.mayFindServerStale(session.unchecked())) {
      return;
    }
    List<Need> needs = Needs.between(localState.state(), remote, self);
    planner.plan(session, needs, waits.isEmpty(), peerCount, now);
    // A snapshot has all actors, and this node may be stale in the groups that the session omits.
    boolean mayBeStale = !session.hasAllDifferences() && !catchUp.isNew();
    if (state.snapshotBytes() > 0 && !mayBeStale && snapshots.prefersSnapshotTo(needs, now)) {
      session.snapshotBytes = state.snapshotBytes();
    }
  }

  private void onWholeState(ActorId peer, SortedMap<ActorId, ActorVersions> state, Moment now) {
    for (var group : List.of(draining, sessions)) {
      for (ClientSession other : group.values()) {
        if (other.state != null && !other.peer.equals(peer)) {
          provisional.onStillOffered(other.state.state().actors());
        }
      }
    }
    provisional.onWholePeerState(peer, state, now);
  }

  private void receiveSnapshot(SyncId id, ClientSession session, Consumer<? super Effect> out) {
    long bytes = session.snapshotBytes;
    session.snapshotBytes = 0;
    snapshots.recordAttempt();
    session.isReceivingSnapshot = true;
    for (SyncId other : List.copyOf(sessions.keySet())) {
      if (!other.equals(id)) {
        close(other, SyncEnd.REJECTED, out);
      }
    }
    out.accept(new Effect.ReceiveSnapshot(id, bytes));
  }

  private boolean isReceivingSnapshot() {
    return sessions.values().stream().anyMatch(session -> session.isReceivingSnapshot);
  }

  private void request(
      SyncId id, ClientSession session, List<Need> needs, Consumer<? super Effect> out) {
    SyncInvariants.checkClient(config, sessions.values(), draining.size(), shared.gate());
    session.requestsOutstanding++;
    out.accept(new Effect.SendSync(id, new SyncMessage.Request(needs)));
  }

  private void sendNextRequests(SyncId id, ClientSession session, Consumer<? super Effect> out) {
    if (session.snapshotBytes > 0) {
      if (session.requestsOutstanding == 0) {
        receiveSnapshot(id, session, out);
      }
      return;
    }
    while (session.requestsOutstanding < config.requestsOutstandingMax()) {
      List<Need> needs = planner.takeRequest(session);
      if (needs.isEmpty()) {
        break;
      }
      request(id, session, needs, out);
    }
    if (session.requestsOutstanding == 0) {
      close(id, SyncEnd.DONE, out);
    }
  }

  /// Handles [TimerKey.SyncTimeout] for an outgoing session.
  ///
  /// @param waiting whether the session has changesets waiting to be applied, in which case
  ///     backpressure explains its silence
  /// @param isAlive whether an actor is alive and has not changed generation since the given time
  public void checkTimeout(
      SyncId id,
      boolean waiting,
      BiPredicate<ActorId, Timestamp> isAlive,
      Moment now,
      Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session == null) {
      return;
    }
    if (session.isReceivingSnapshot) {
      out.accept(new Effect.StartTimer(new TimerKey.SyncTimeout(id), TIMEOUT_CHECK_PERIOD));
      return;
    }
    boolean silent =
        !waiting && now.since(session.lastActivityAt).compareTo(TIMEOUT_CHECK_PERIOD) >= 0;
    if (silent && !isAlive.test(session.peer, session.startedAt)) {
      session.isPeerGone = true;
      close(id, SyncEnd.TIMED_OUT, out);
      return;
    }
    Duration remaining = config.silenceTimeout().minus(now.since(session.lastActivityAt));
    // A peer that trickles data without ever finishing would block requests to other peers.
    boolean late = now.since(session.lastResponseAt).compareTo(config.serveTimeout()) >= 0;
    if (!late && (waiting || remaining.isPositive())) {
      out.accept(new Effect.StartTimer(new TimerKey.SyncTimeout(id), TIMEOUT_CHECK_PERIOD));
    } else {
      close(id, SyncEnd.TIMED_OUT, out);
    }
  }

  /// Handles a stream that was closed by the peer or failed.
  public void onClosed(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    // Only the client knows when a session is complete, so a close by the server is premature.
    removeSession(id, end == SyncEnd.DONE ? SyncEnd.BROKEN : end, out);
  }

  /// Closes all open sessions and starts no more.
  public void leave(Consumer<? super Effect> out) {
    leaving = true;
    List.copyOf(sessions.keySet()).forEach(id -> close(id, SyncEnd.DONE, out));
    out.accept(new Effect.StopTimer(new TimerKey.SyncRound()));
  }

  private void closeAsMalformed(SyncId id, Consumer<? super Effect> out) {
    malformed++;
    close(id, SyncEnd.MALFORMED, out);
  }

  private void close(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    out.accept(new Effect.CloseSync(id, end));
    removeSession(id, end, out);
  }

  private void removeSession(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    ClientSession session = sessions.remove(id);
    if (session == null) {
      return;
    }
    session.isBroken = end == SyncEnd.BROKEN || end == SyncEnd.TIMED_OUT;
    draining.put(id, session);
    if (end == SyncEnd.DONE) {
      peerSelector.recordCompletion(session.peer, clock.now());
    }
    out.accept(new Effect.StopTimer(new TimerKey.SyncTimeout(id)));
    out.accept(
        new Effect.EmitEvent(new Event.SyncEnded(id, session.peer, end, session.changesets)));
  }

  /// Returns when a sync with each current peer last completed.
  public SortedMap<ActorId, Timestamp> completedAt() {
    return peerSelector.completedAt();
  }

  /// Returns the client's statistics. [SyncServer#addTo] adds those of the server.
  public SyncStats stats() {
    return new SyncStats(
        rounds, sessionsOpened, changesetsReceived, 0, 0, malformed, sessions.size(), 0);
  }
}
