package dev.verdigris.statemachine;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.broadcast.Broadcast;
import dev.verdigris.fork.ForkDetector;
import dev.verdigris.intake.Intake;
import dev.verdigris.intake.PeerClocks;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.Timestamp;
import dev.verdigris.position.Handover;
import dev.verdigris.position.PositionWaits;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Links;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.ProgressBody;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.swim.MemberView;
import dev.verdigris.swim.Swim;
import dev.verdigris.sync.CachedSyncState;
import dev.verdigris.sync.CatchUpTracker;
import dev.verdigris.sync.LagTracker;
import dev.verdigris.sync.LagView;
import dev.verdigris.sync.PeerLag;
import dev.verdigris.sync.SharedState;
import dev.verdigris.sync.SyncClient;
import dev.verdigris.sync.SyncServer;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The protocol logic of one node as a state machine without I/O: it consumes [Input]s and produces
/// [Effect]s. This class only routes inputs to the individual protocols. It is not thread-safe.
///
/// It is deterministic: the same inputs at the same times, with the same random generator and wall
/// clock, produce the same effects in the same order.
public final class NodeStateMachine {
  private final Swim swim;
  private final Broadcast broadcast;
  private final Intake intake;
  private final ForkDetector forks;
  private final LagTracker lag;
  private final PeerLag peerLag;
  private final SharedState shared;
  private final CatchUpTracker catchUp;
  private final SyncClient syncClient;
  private final SyncServer syncServer;
  private final VersionVectorView versionVector;
  private final ProvisionalVersions provisional;
  private final CachedSyncState localState;
  private final HybridClock clock;
  private final PeerClocks clocks;
  private final Bootstrap bootstrap;
  private final MembershipView membership;
  private final PositionWaits waits;
  private final Handover handover;
  private final ReachabilityTracker reachability = new ReachabilityTracker();
  private final MemberPersistence memberPersistence;
  private final List<PersistedMember> persistedMembers;

  /// The identity under which this node last rebroadcast its latest version.
  private @Nullable Identity rebroadcastIdentity;

  private long rebroadcastIncarnation;
  private boolean wasCaughtUpAtRebroadcast;
  private DbVersion rebroadcastVersion = DbVersion.ZERO;
  private boolean wasIsolated = true;
  private long otherClusterPushes;
  private boolean hasParked;
  private BatchPolicy batching;
  private boolean isLeaving;

  /// @param self a new identity for this start
  /// @param versionsByActor the version vector stored in the database
  /// @param persistedMembers the last persisted member list
  /// @param gcState the last persisted tombstone GC state
  public NodeStateMachine(
      ProtocolConfig config,
      Identity self,
      SortedMap<ActorId, ActorVersions> versionsByActor,
      List<PersistedMember> persistedMembers,
      TombstoneGcState gcState,
      EpochState epochs,
      HybridClock clock,
      RandomGenerator random) {
    this.persistedMembers = List.copyOf(persistedMembers);
    this.versionVector = new VersionVectorView(versionsByActor);
    provisional =
        new ProvisionalVersions(self.actor(), this.versionVector, config.sync().unavailableAfter());
    localState = new CachedSyncState(this.versionVector);
    this.clock = clock;
    clocks = new PeerClocks(clock);
    swim = new Swim(config.swim(), self, clock, random);
    broadcast =
        new Broadcast(
            config.broadcast(),
            self.actor(),
            self.cluster(),
            new Broadcast.Roster(swim::peers, swim::neighbors, swim::zone),
            random);
    batching = config.broadcast().batching();
    intake = new Intake(config.intake(), self.actor(), this.versionVector);
    forks =
        new ForkDetector(self.actor(), epochs, this.versionVector, swim::peerCount, clock, random);
    provisional.setContested(forks.ambiguousVersions());
    lag = new LagTracker(self.actor(), this.versionVector, clock);
    peerLag = new PeerLag(localState);
    shared = new SharedState(self, gcState, config.retention(), forks::contested, clock);
    hasParked = gcState.parked();
    catchUp =
        new CatchUpTracker(
            self.actor(), localState, provisional, config.catchUpTimeout(), persistedMembers);

    syncClient =
        new SyncClient(
            config.sync(),
            self,
            localState,
            provisional,
            lag,
            shared,
            catchUp,
            _ -> swim.neighbors(),
            clock,
            random);
    syncServer =
        new SyncServer(
            config.sync(),
            self.actor(),
            self.cluster(),
            localState,
            provisional,
            shared.gate(),
            clock,
            swim::isNear);
    membership = new MembershipView(swim, shared.removals(), catchUp);
    waits = new PositionWaits(membership, this.versionVector, provisional, forks);
    handover = new Handover(membership, swim::neighbors, this.versionVector, provisional, forks);
    bootstrap = new Bootstrap(this.persistedMembers, random);
    memberPersistence = new MemberPersistence(this.persistedMembers);
  }

  /// Resumes with the provisional versions that the database has stored. Call this before [#start].
  public void loadProvisionalVersions(ProvisionalState stored) {
    provisional.load(stored);
  }

  /// Makes the pushes of bulk data depend on the driver's links. Call this before [#start].
  public void useLinks(Links links) {
    broadcast.useLinks(links);
  }

  /// Starts the protocols. Call this once, before [#handle].
  public void start(Moment now, Consumer<? super Effect> out) {
    clocks.checkLocalClock(out);
    lag.start(now);
    forks.start(now);
    catchUp.start(now);
    handover.start(now);
    swim.start(persistedMembers, now, out);
    runBootstrap(now, out);
    MemberPersistence.startTimer(out);
    flushSync(now, completing(out));
  }

  /// Applies the settings that can change at runtime: the broadcast mode, batching and the
  /// tombstone GC settings.
  public void reconfigure(ProtocolConfig config) {
    broadcast.setMode(config.broadcast().mode());
    batching = config.broadcast().batching();
    broadcast.setBatching(batching);
    shared.retention().reconfigure(config.retention());
    catchUp.setTimeout(config.catchUpTimeout());
  }

  /// Processes one input and passes the resulting effects to `out`, in order.
  public void handle(Input input, Moment now, Consumer<? super Effect> out) {
    step(input, now, completing(out));
  }

  /// Completes the effects of the protocols, which know nothing of epochs and provisional versions.
  private Consumer<Effect> completing(Consumer<? super Effect> out) {
    return effect -> out.accept(forks.withEpochs(withProvisionalVersions(effect)));
  }

  private Effect withProvisionalVersions(Effect effect) {
    return effect instanceof Effect.Apply(var batch, var epochs, var pushed, var repeated, _)
        ? new Effect.Apply(batch, epochs, pushed, repeated, provisional.takeUnsaved(batch))
        : effect;
  }

  private void step(Input input, Moment now, Consumer<? super Effect> out) {
    switch (input) {
      case Input.Received(Message.SwimPacket packet) -> onSwimPacket(packet, now, out);
      case Input.Received(Message.Push push) -> onPush(push, now, out);
      case Input.Received(Message.Progress progress) -> onProgress(progress, now, out);
      case Input.BeginWait(var id, WaitGoal.Synced _) ->
          syncClient.beginWait(id, swim.peers(), now, out);
      case Input.BeginWait(var id, WaitGoal.HandedOver _) -> {
        handover.begin(id);
        syncClient.stopFetching(handover::onPeerVersions, out);
        continueHandover(now, out);
      }
      case Input.BeginWait(var id, var goal) -> waits.begin(id, goal, out);
      case Input.CancelWait(var id) -> {
        waits.cancel(id, out);
        syncClient.cancelWait(id, out);
        handover.cancel(id, out);
      }
      case Input.TimerFired(var key) -> onTimer(key, now, out);
      case Input.Committed(var localVersions, var changes) -> {
        updateVersions(swim.self().actor(), localVersions, now, out);
        provisional.onVersionsChanged();
        handover.onVersionsCreated();
        changes.forEach(chunk -> originate(chunk, now));
      }
      case Input.EpochRenewed(var epoch) -> forks.onEpochRenewed(epoch);
      case Input.LocalChunkRead(var chunk) -> originate(chunk, now);
      case Input.Applied(var changed, var parked) -> {
        hasParked = parked;
        onApplied(changed, now, out);
      }
      case Input.VersionsReloaded(var versionsByActor, var epochs) -> {
        onEpochs(epochs, now, out);
        updateVersions(versionsByActor, now, out);
        handover.onVersionsCreated();
      }
      case Input.ApplyFailed _ -> {
        provisional.onBatchFailed();
        finishBatch(true, now, out);
      }
      case Input.Reissued(var succeeded, var lastChunk) -> {
        forks.onReissued(succeeded, now);
        if (lastChunk != null) { // peers detect the gap before it and sync at once
          broadcast.originate(lastChunk, now);
        }
      }
      case Input.HorizonRaised(var added) -> shared.gate().onHorizonRaised(added);
      case Input.RowsRepaired(var succeeded) -> provisional.onRepairEnded(succeeded);
      case Input.KeysCompared(var succeeded) ->
          syncClient.onKeysCompared(succeeded, swim.peers(), now, out);
      case Input.SyncAccepted(var id, var first, var snapshotBytes) -> {
        if (first.cluster().equals(swim.self().cluster())) {
          clocks.observePeer(first.from(), first.clock(), out);
          sendNotices(id, first, now, out);
          forks.sendEpochs(id, syncServer.comparesGroups(first) ? null : first.epochDigest(), out);
        }
        syncServer.onAccepted(id, first, snapshotBytes, now, out);
      }
      case Input.SyncReceived(var id, var message) -> onSyncMessage(id, message, now, out);
      case Input.SyncReceiving(var id) -> syncClient.onReceiving(id, now);
      case Input.SyncServed(var id) -> syncServer.onServed(id, now, out);
      case Input.SyncClosed(var id, var end) -> onSyncClosed(id, end, out);
      case Input.BootstrapResolved(var addresses, var unresolved) ->
          onBootstrapResolved(addresses, unresolved, now, out);
      case Input.Connected(var address) -> reachability.onConnected(address, now, out);
      case Input.ConnectionFailed(var address, var reason) ->
          reachability.onConnectionFailed(address, reason, this::isExpectedAt, now, out);
      case Input.Rejoin _ -> swim.rejoin(now, out);
      case Input.RestoreMembers(var members) -> swim.restore(members, out);
      case Input.ChangeCluster(var cluster) -> moveTo(cluster, now, out);
      case Input.RemoveMember(var member) -> {
        shared.removeMember(member, swim.membersToPersist(), now, out);
        runBootstrap(now, out);
      }
      case Input.Leave _ -> leave(now, out);
    }
    if (!provisional.isWaiting()) {
      lag.onDependenciesStored();
    }
    // Each protocol ends the step by flushing its accumulated output as a batch.
    boolean needsBatch = forks.needsBatch(now) || provisional.needsBatch();
    if (needsBatch || !isMembershipInput(input)) {
      boolean endsBatches =
          isLeaving || handover.isWaiting() || waits.awaitsApplied() || waits.awaitsReplicas();
      if (endsBatches) {
        intake.endBatch();
      }
      intake.flush(needsBatch, out);
      if (intake.takeLeftToSync()) {
        syncClient.scheduleEarlyRound(now, out);
      }
      broadcast.flush(endsBatches, now, out);
      waits.flush(out);
    }
    forks.flush(now, out);
    flushSync(now, out);
    handover.flush(now, out);
    rebroadcastLatestVersion(out);
  }

  /// Returns whether an input concerns only membership, as most do because members ping constantly.
  /// Such an input cannot affect the broadcast and apply queues, which have their own timers.
  private static boolean isMembershipInput(Input input) {
    return input instanceof Input.Received(Message.SwimPacket _)
        || input instanceof Input.TimerFired(TimerKey.Swim _);
  }

  private void onSwimPacket(Message.SwimPacket packet, Moment now, Consumer<? super Effect> out) {
    if (packet.body() instanceof SwimBody.TooFarAhead(var clock)
        && swim.isAddressedToSelf(packet)) {
      clocks.observePeer(packet.sender().actor(), clock, out);
    }
    swim.receive(packet, now, out);
  }

  private void originate(Changeset.Full chunk, Moment now) {
    InvariantViolationError.check(
        chunk.actor().equals(swim.self().actor()),
        "only local transactions may originate a broadcast");
    boolean isBulk = broadcast.originate(chunk, clock.wallTimeSince(chunk.timestamp()), now);
    syncServer.onBroadcast(chunk, isBulk, now);
  }

  private void onPush(Message.Push push, Moment now, Consumer<? super Effect> out) {
    if (!push.cluster().equals(swim.self().cluster())) {
      otherClusterPushes++;
      return;
    }
    onEpochs(push.epochs(), now, out);
    if (push.isBatch()) {
      broadcast.onBatchReceived(now);
    }
    for (Message.Rumor rumor : push.rumors()) {
      clocks.observeChange(rumor.changeset().timestamp());
      lag.onVersionReported(rumor.changeset().actor(), rumor.changeset().version(), now);
      provisional.onPushed(rumor.changeset());
      boolean isBatched = push.isBatch() || rumor.changeset().isUrgent();
      boolean mayWait = !isBatched && !broadcast.isRequested(rumor.changeset());
      boolean isBulk = broadcast.isBulk(rumor.changeset(), now);
      syncServer.onBroadcast(rumor.changeset(), isBulk, now);
      if (isBulk) {
        syncClient.onBulkPushed(rumor.changeset(), now);
      }
      BatchPolicy policy = mayWait ? batching : BatchPolicy.OFF;
      switch (intake.offerPushed(rumor.changeset(), policy, isBulk, now)) {
        case FIRST_SEEN -> broadcast.relay(rumor, push.sender(), isBatched, isBulk, now);
        case REQUEUED -> broadcast.onSeen(rumor.changeset());
        case DUPLICATE -> broadcast.onDuplicate(rumor, push.sender(), isBatched, now);
      }
    }
    for (RumorId id : push.advertised()) {
      if (intake.isUnseen(id)) {
        broadcast.onAdvertised(id, push.sender(), now);
      }
    }
    for (RumorId id : push.requested()) {
      broadcast.onRequested(id, push.sender(), now);
    }
  }

  private void onEpochs(List<Epoch> epochs, Moment now, Consumer<? super Effect> out) {
    forks.onEpochs(epochs, now, out);
    provisional.setContested(forks.ambiguousVersions());
  }

  private void onProgress(Message.Progress progress, Moment now, Consumer<? super Effect> out) {
    if (progress.sender().cluster().equals(swim.self().cluster())) {
      if (progress.body() instanceof ProgressBody.RecoveryRequest request) {
        onEpochs(request.epochs(), now, out);
      }
      waits.onMessage(progress.sender(), progress.body(), out);
    }
  }

  private void continueHandover(Moment now, Consumer<? super Effect> out) {
    Handover.startTimer(out);
    syncClient.beginRound(swim.peers(), now, out);
  }

  private void onTimer(TimerKey key, Moment now, Consumer<? super Effect> out) {
    switch (key) {
      case TimerKey.Swim swimKey -> {
        if (swimKey instanceof TimerKey.ProbeNext) {
          catchUp.tick();
          provisional.checkHolders(membership::hasDeparted, now);
          clocks.checkLocalClock(out);
        }
        swim.timerFired(swimKey, now, out);
        if (swimKey instanceof TimerKey.ProbeNext
            && memberPersistence.isOutgrownBy(swim.peerCount())) {
          memberPersistence.saveIfChanged(swim.membersToPersist(), out);
        }
      }
      case TimerKey.Bootstrap _ -> runBootstrap(now, out);
      case TimerKey.SaveMembers _ -> {
        List<PersistedMember> members = swim.membersToPersist();
        memberPersistence.saveIfDue(members, out);
        shared.tick(members, membership.isIsolated(), now, out);
        reachability.forgetOutdated(
            address -> swim.peers().stream().anyMatch(peer -> peer.address().equals(address)), now);
        MemberPersistence.startTimer(out);
      }
      case TimerKey.PushDue _ -> broadcast.timerFired();
      case TimerKey.ApplyDue _ -> intake.endBatch();
      case TimerKey.WaitTick _ -> {
        if (waits.tick(out)) {
          provisional.onPositionAwaited();
          syncClient.scheduleEarlyRound(now, out);
        }
      }
      case TimerKey.HandoverTick _ -> continueHandover(now, out);
      case TimerKey.SyncRound _ ->
          syncClient.onRoundTimer(swim.peers(), intake.isWriterBusy(), now, out);
      case TimerKey.SyncTimeout(var id) -> {
        switch (id.role()) {
          case CLIENT ->
              syncClient.checkTimeout(id, intake.hasPendingFrom(id), swim::isTrusted, now, out);
          case SERVER -> syncServer.checkTimeout(id, now, out);
        }
      }
    }
  }

  private void runBootstrap(Moment now, Consumer<? super Effect> out) {
    boolean isolated = swim.peerCount() == 0;
    reachability.checkIsolation(isolated, now, out);
    if (isolated || !catchUp.isCaughtUp()) {
      bootstrap.resolve(Bootstrap.Search.CLUSTER, out);
    } else if (reachability.isBootstrapPeerMissing(swim.self().address(), swim.peers())) {
      bootstrap.resolve(Bootstrap.Search.BOOTSTRAP_PEER, out);
    } else {
      bootstrap.resolve(Bootstrap.Search.NOTHING, out);
    }
  }

  /// This node still announces itself to a removed member's address, because another node may get
  /// that address, but it does not wait for one there.
  private void onBootstrapResolved(
      List<NodeAddress> addresses,
      SortedMap<String, String> unresolved,
      Moment now,
      Consumer<? super Effect> out) {
    List<NodeAddress> targets = bootstrap.choose(addresses);
    reachability.onBootstrapResolved(targets, unresolved, now, out);
    catchUp.onContactsResolved(
        bootstrap.expected(addresses, retiredAddresses()), !unresolved.isEmpty());
    swim.announceTo(targets, now, out);
  }

  private Set<NodeAddress> retiredAddresses() {
    return shared.absent().retiredAddresses(swim::membersToPersist);
  }

  private boolean isExpectedAt(NodeAddress address) {
    return swim.isExpectedAt(address) && !retiredAddresses().contains(address);
  }

  private void onApplied(
      SortedMap<ActorId, ActorVersions> changed, Moment now, Consumer<? super Effect> out) {
    updateVersions(changed, now, out);
    if (!changed.isEmpty()) {
      syncClient.recordProgress();
    }
    finishBatch(false, now, out);
  }

  private void finishBatch(boolean failed, Moment now, Consumer<? super Effect> out) {
    forks.onBatchFinished(failed, now);
    intake
        .onBatchFinished(failed)
        .forEach((session, freed) -> syncClient.grantCredit(session, freed, now, out));
  }

  private void updateVersions(
      SortedMap<ActorId, ActorVersions> changed, Moment now, Consumer<? super Effect> out) {
    changed.forEach((actor, actorVersions) -> updateVersions(actor, actorVersions, now, out));
    provisional.onVersionsChanged();
  }

  private void updateVersions(
      ActorId actor, ActorVersions actorVersions, Moment now, Consumer<? super Effect> out) {
    boolean moreMissing = versionVector.update(actor, actorVersions);
    lag.onVersionsChanged(actor, now);
    forks.onVersionsChanged(actor, now);
    catchUp.onVersionsChanged(actor);
    if (moreMissing) {
      syncClient.scheduleEarlyRound(now, out);
    }
  }

  private void onSyncMessage(
      SyncId id, SyncMessage message, Moment now, Consumer<? super Effect> out) {
    switch (id.role()) {
      case SERVER -> {
        if (message instanceof SyncMessage.Request) {
          forks.onChangesRequested();
        }
        syncServer.onMessage(id, message, now, out);
      }
      case CLIENT -> {
        observe(id, message, now, out);
        if (message instanceof SyncMessage.Changes(var changeset)) {
          onSyncedChangeset(id, changeset, now, out);
        } else if (message instanceof SyncMessage.Epochs(var epochs, var emptied)) {
          onEpochs(epochs, now, out);
          syncClient.onEmptiedVersions(id, emptied);
        } else {
          syncClient.onMessage(id, message, now, out);
        }
      }
    }
  }

  private void onSyncedChangeset(
      SyncId id, Changeset changeset, Moment now, Consumer<? super Effect> out) {
    if (changeset instanceof Changeset.Full full) {
      broadcast.onSeen(full);
    }
    if (syncClient.acceptChangeset(id, changeset, now, reportingLostHistory(now, out))) {
      forks.onSynced(changeset);
      if (!intake.offerSynced(id, changeset)) {
        syncClient.grantCredit(id, Effect.GrantSyncCredit.costOf(changeset), now, out);
      }
    }
  }

  /// Passes [Event.HistoryLost] to the fork detector, which emits it when the actor can end.
  private Consumer<Effect> reportingLostHistory(Moment now, Consumer<? super Effect> out) {
    return effect -> {
      if (effect instanceof Effect.EmitEvent(Event.HistoryLost lost)) {
        forks.onHistoryLost(lost, now);
      } else {
        out.accept(effect);
      }
    };
  }

  private void observe(SyncId id, SyncMessage message, Moment now, Consumer<? super Effect> out) {
    ActorId peer = syncClient.peerOf(id);
    if (peer == null) {
      return;
    }
    switch (message) {
      case SyncMessage.State(var clock, var state, _) -> {
        clocks.observePeer(peer, clock, out);
        peerLag.onPeerState(
            peer, state, syncClient.awaitedByPeer(id), syncClient.comparedGroups(id), now);
      }
      case SyncMessage.Equal(var clock) -> {
        clocks.observePeer(peer, clock, out);
        peerLag.onEqualState(peer, now);
      }
      case SyncMessage.Changes(Changeset.Full full) -> clocks.observeChange(full.timestamp());
      case SyncMessage.Changes(Changeset.Cleared _),
          SyncMessage.Start _,
          SyncMessage.Epochs _,
          SyncMessage.CatchingUp _,
          SyncMessage.Stopping _,
          SyncMessage.Backlog _,
          SyncMessage.GroupDigests _,
          SyncMessage.SplitGroups _,
          SyncMessage.ListGroups _,
          SyncMessage.Removals _,
          SyncMessage.Retention _,
          SyncMessage.Horizon _,
          SyncMessage.Rejected _,
          SyncMessage.Request _,
          SyncMessage.DependsOn _,
          SyncMessage.Provisional _,
          SyncMessage.RequestDone _,
          SyncMessage.WantSnapshot _,
          SyncMessage.SnapshotPart _,
          SyncMessage.SnapshotDone _ -> {}
    }
  }

  /// Sends a sync client what it must know before it receives this node's state.
  private void sendNotices(
      SyncId id, SyncMessage.Start client, Moment now, Consumer<? super Effect> out) {
    SyncMessage.CatchingUp catchingUp = catchUp.advertisement();
    if (catchingUp != null) {
      out.accept(new Effect.SendSync(id, catchingUp));
    }
    if (handover.isStopping()) {
      out.accept(new Effect.SendSync(id, new SyncMessage.Stopping()));
    }
    shared.sendTo(id, client, now, out);
  }

  private void onSyncClosed(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    switch (id.role()) {
      case CLIENT -> syncClient.onClosed(id, end, out);
      case SERVER -> syncServer.onClosed(id, end, out);
    }
  }

  private void moveTo(ClusterId cluster, Moment now, Consumer<? super Effect> out) {
    swim.moveTo(cluster, now, out);
    broadcast.moveTo(cluster);
    syncClient.moveTo(cluster);
    syncServer.moveTo(cluster);
    shared.onClusterChanged(now, out);
    bootstrap.resolve(Bootstrap.Search.CLUSTER, out);
  }

  private void leave(Moment now, Consumer<? super Effect> out) {
    memberPersistence.saveIfChanged(swim.membersToPersist(), out);
    isLeaving = true;
    syncClient.leave(out);
    syncServer.leave();
    swim.leave(now, out);
  }

  /// Rebroadcasts the latest local version after a start, a rejoin or a refutation,
  /// because peers may have missed writes made while or just before this node was offline. A peer that receives it detects the
  /// gap immediately instead of at a later sync. Each version is rebroadcast at most once, however
  /// often this node is declared down.
  ///
  /// It does the same when this node has caught up. Until then, its members are those of the previous
  /// run, so its writes may have reached none of them.
  private void rebroadcastLatestVersion(Consumer<? super Effect> out) {
    Identity self = swim.self();
    if (swim.peerCount() > 0
        && (!self.equals(rebroadcastIdentity)
            || swim.incarnation() != rebroadcastIncarnation
            || catchUp.isCaughtUp() != wasCaughtUpAtRebroadcast)) {
      wasCaughtUpAtRebroadcast = catchUp.isCaughtUp();
      rebroadcastIncarnation = swim.incarnation();
      rebroadcastIdentity = self;
      DbVersion latest = versionVector.get(self.actor()).head();
      if (latest.isAfter(rebroadcastVersion)) {
        rebroadcastVersion = latest;
        out.accept(new Effect.Rebroadcast(latest));
      }
    }
  }

  /// Starts a sync round immediately if there is a reason not to wait for the timer.
  private void flushSync(Moment now, Consumer<? super Effect> out) {
    if (wasIsolated != (swim.peerCount() == 0)) {
      wasIsolated = !wasIsolated;
      catchUp.tick();
    }
    if (!wasIsolated && memberPersistence.isEmpty()) {
      memberPersistence.saveIfChanged(swim.membersToPersist(), out);
    }
    if (swim
        .takeReconnected()) { // a rebroadcast misses the members that its writer has not found yet
      syncClient.scheduleEarlyRound(now, out);
    }
    catchUp.flush(swim::peers, now, out);
    syncClient.flush(swim.peerCount() == 0, swim::peers, intake::hasPendingFrom, now, out);
  }

  /// Returns this node's current identity.
  public Identity self() {
    return swim.self();
  }

  /// Returns all other known members, including those that are down, ordered by actor ID.
  public List<MemberView> members() {
    return swim.members();
  }

  /// See [Swim#outdatedMembers].
  public List<Identity> outdatedMembers() {
    return swim.outdatedMembers();
  }

  /// Returns the [#members] without those that an operator has removed, unless they have returned.
  public List<MemberView> membersExceptRemoved() {
    return swim.members().stream()
        .filter(each -> each.liveness().isActive() || !isRemoved(each.identity().actor()))
        .toList();
  }

  /// See [Swim#flappingMembers].
  public List<ActorId> flappingMembers(Moment now) {
    return swim.flappingMembers(now);
  }

  /// Returns an actor's stored versions, as last published.
  public ActorVersions versionsOf(ActorId actor) {
    return versionVector.get(actor);
  }

  /// Returns every actor's stored versions, as last published.
  public SyncState syncState() {
    return localState.state();
  }

  /// Returns how far this node is behind the versions that peers have reported.
  public LagView lag(Moment now) {
    return lag.view(now);
  }

  /// Returns the active members. The list is cached, so this is cheap enough to poll.
  public List<Peer> peers() {
    return swim.peers();
  }

  /// Returns how far each peer was behind this node at the start of the last outgoing sync with it,
  /// if there was one.
  public Map<ActorId, PeerLag.Behind> peerLags(Moment now) {
    return peerLag.all(now);
  }

  /// Returns the nodes that this node tries to reach but cannot.
  public List<UnreachableTarget> unreachableTargets(Moment now) {
    // An address without a member counts only while it is a bootstrap peer.
    var expected = new TreeSet<>(swim.expectedAddresses());
    return reachability.unreachableTargets(expected::contains, retiredAddresses(), now);
  }

  /// Returns the clock skew between this node and its peers.
  public PeerClocks.View clocks() {
    return clocks.view();
  }

  /// Returns when a sync with each current peer last completed.
  public SortedMap<ActorId, Timestamp> lastSyncs() {
    return syncClient.completedAt();
  }

  /// Returns whether this node has applied everything that its peers had when it met them.
  public boolean isCaughtUp() {
    return catchUp.isCaughtUp();
  }

  /// Returns whether this node has no live peer although it knows of some or is looking for them.
  public boolean isIsolated() {
    return membership.isIsolated();
  }

  /// See [Swim#neighbors].
  public List<Peer> neighbors() {
    return swim.neighbors();
  }

  /// Returns the fork detector. The caller must not modify it.
  public ForkDetector forks() {
    return forks;
  }

  /// Returns why an operator must not remove this member, or empty if the removal is allowed.
  public Optional<String> objectionToRemoving(ActorId actor) {
    if (actor.equals(swim.self().actor())) {
      return Optional.of("it is this node; stop it, and run the command on another node");
    }
    Optional<MemberView> member =
        swim.members().stream().filter(known -> known.identity().actor().equals(actor)).findAny();
    if (member.isPresent() && member.get().liveness().isActive()) {
      return Optional.of(
          "it has not been declared down; stop the node at "
              + member.get().identity().address()
              + " first");
    }
    boolean isKnown =
        member.isPresent()
            || shared.absent().members().containsKey(actor)
            || isRemoved(actor)
            || versionVector.get(actor).head().value() > 0;
    return isKnown
        ? Optional.empty()
        : Optional.of("this node does not know it; `verdigris members` lists the hosts");
  }

  /// Returns the state of tombstone GC and of member removal. The caller must not modify it.
  public SharedState shared() {
    return shared;
  }

  /// Returns whether an operator has removed the member and it has not returned since.
  public boolean isRemoved(ActorId member) {
    return shared.removals().isRemoved(member);
  }

  /// Returns the state of the wait for [WaitGoal.HandedOver].
  public Handover handover() {
    return handover;
  }

  /// Returns whether stored versions may lack their effect until further ones arrive.
  public boolean awaitsDependencies() {
    return provisional.isWaiting();
  }

  /// Returns whether the last merge left parked versions.
  public boolean hasParkedVersions() {
    return hasParked;
  }

  /// Returns whether changesets are waiting to be sent or applied. This is much cheaper than
  /// [#stats].
  public boolean hasPendingChanges() {
    return broadcast.hasPending() || intake.hasPending();
  }

  /// Returns whether anything is waiting for [Input.Applied]. If not, and that input reports no
  /// gap, the driver may defer it until just before the next input.
  public boolean awaitsApplied() {
    return intake.awaitsApplied() || forks.awaitsApplied() || waits.awaitsApplied();
  }

  /// Returns whether a commit would be sent at once. If not, the driver may defer [Input.Committed]
  /// until just before the next input, unless a changeset [is urgent][Changeset.Full#isUrgent].
  public boolean awaitsCommits() {
    return waits.awaitsApplied() || swim.peerCount() > 0 && !broadcast.isLocalBatchOpen();
  }

  /// See [Swim#checkInvariants].
  public void checkMembershipInvariants() {
    swim.checkInvariants();
  }

  public ProtocolStats stats() {
    return new ProtocolStats(
        swim.peerCount(),
        broadcast.stats(),
        intake.stats(),
        syncServer.addTo(syncClient.stats()),
        otherClusterPushes,
        swim.stats(shared.removals().removedMembers()),
        forks.stats());
  }
}
