package dev.verdigris.statemachine;

import dev.verdigris.broadcast.Broadcast;
import dev.verdigris.intake.Intake;
import dev.verdigris.intake.PeerClocks;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.InvariantViolation;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.stability.Stability;
import dev.verdigris.swim.MemberView;
import dev.verdigris.swim.Swim;
import dev.verdigris.sync.CachedSyncState;
import dev.verdigris.sync.Lag;
import dev.verdigris.sync.LagView;
import dev.verdigris.sync.PeerLag;
import dev.verdigris.sync.SyncClient;
import dev.verdigris.sync.SyncServer;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One node of the cluster, without its hands: inputs go in, effects come out. Holds no protocol
/// state of its own; it only routes. Not thread-safe: the caller owns it.
///
/// Deterministic: the same inputs at the same moments, with the same source of chance and the same
/// wall clock, give the same effects in the same order.
public final class NodeStateMachine {
  private final Swim swim;
  private final Broadcast broadcast;
  private final Intake intake;
  private final Lag lag;
  private final PeerLag peerLag;
  private final Stability stability;
  private final SyncClient syncClient;
  private final SyncServer syncServer;
  private final VersionVectorView books;
  private final CachedSyncState held;
  private final PeerClocks clocks;
  private final Bootstrap bootstrap;
  private final ReachabilityTracker reach = new ReachabilityTracker();
  private final MemberPersistence notes;
  private final List<RememberedMember> remembered;

  /// The life in which we have told others what we wrote last.
  private @Nullable Identity remindedAs;

  private DbVersion remindedOf = DbVersion.ZERO;
  private long otherClusterPushes;
  private long pushesBehind;

  public NodeStateMachine(
      ProtocolConfig config,
      Identity self,
      SortedMap<ActorId, ActorVersions> books,
      List<RememberedMember> remembered,
      HybridClock clock,
      RandomGenerator random) {
    this(config, self, books, remembered, TombstoneGcState.NEW, clock, random);
  }

  /// @param self a fresh identity of this start
  /// @param books what the database holds
  /// @param remembered the members that were written down last
  /// @param standing what was written down last of it
  public NodeStateMachine(
      ProtocolConfig config,
      Identity self,
      SortedMap<ActorId, ActorVersions> books,
      List<RememberedMember> remembered,
      TombstoneGcState standing,
      HybridClock clock,
      RandomGenerator random) {
    this.remembered = List.copyOf(remembered);
    this.books = new VersionVectorView(books);
    held = new CachedSyncState(this.books);
    clocks = new PeerClocks(clock);
    swim = new Swim(config.swim(), self, clock, random);
    broadcast =
        new Broadcast(
            config.broadcast(),
            self.actor(),
            self.cluster(),
            new Broadcast.Roster(swim::peers, swim::neighbourhood),
            random);
    intake = new Intake(config.intake(), self.actor(), this.books);
    lag = new Lag(self.actor(), this.books, clock);
    peerLag = new PeerLag(held);
    stability = new Stability(config.stability(), self, standing, clock);
    syncClient = new SyncClient(config.sync(), self, held, lag, stability, clock, random);
    syncServer =
        new SyncServer(config.sync(), self.actor(), self.cluster(), held, stability, clock);
    bootstrap = new Bootstrap(this.remembered, random);
    notes = new MemberPersistence(this.remembered);
  }

  /// Begins; call once, before any [#handle].
  public void start(Moment now, Consumer<? super Effect> out) {
    checkClock(out);
    lag.start(now);
    swim.start(remembered, now, out);
    look(now, out);
    MemberPersistence.startTimer(out);
    settleSync(now, out);
  }

  /// Takes what can change while we run: how our changesets start out, and when deletions are
  /// stable.
  public void tune(ProtocolConfig config) {
    broadcast.use(config.broadcast().mode());
    stability.use(config.stability());
  }

  /// Feeds one input at `now`; appends what the driver must do, in order, to `out`.
  public void handle(Input input, Moment now, Consumer<? super Effect> out) {
    switch (input) {
      case Input.Received(Message.SwimPacket packet) -> received(packet, now, out);
      case Input.Received(Message.Push push) -> pushed(push, now);
      case Input.TimerFired(var key) -> timerFired(key, now, out);
      case Input.Committed(var own, var changes) -> {
        learn(swim.self().actor(), own, now, out);
        changes.forEach(chunk -> originate(chunk, now));
      }
      case Input.Produced(var chunk) -> originate(chunk, now);
      case Input.Applied(var moved, var parked) -> {
        stability.parked(parked);
        applied(moved, now, out);
      }
      case Input.BooksRead(var books) ->
          books.forEach((actor, book) -> learn(actor, book, now, out));
      case Input.ApplyFailed _ -> grant(intake.applied(true), now, out);
      case Input.LivesBegin(var from) -> stability.livesBegin(from, now, out);
      case Input.SyncAccepted(var id, var first, var snapshotBytes) -> {
        if (first.cluster().equals(swim.self().cluster())) {
          clocks.told(first.from(), first.clock(), out);
        }
        syncServer.accepted(id, first, snapshotBytes, now, out);
      }
      case Input.SyncReceived(var id, var message) -> syncReceived(id, message, now, out);
      case Input.SyncServed(var id) -> syncServer.served(id, now, out);
      case Input.SyncClosed(var id, var end) -> syncClosed(id, end, out);
      case Input.BootstrapResolved(var addresses, var unresolved) -> {
        List<NodeAddress> asked = bootstrap.choose(addresses);
        reach.lookedUp(asked, unresolved, now, out);
        swim.announceTo(asked, now, out);
      }
      case Input.Reached(var address) -> reach.succeeded(address, now, out);
      case Input.NotReached(var address, var why) ->
          reach.failed(address, why, swim::isMissed, now, out);
      case Input.Rejoin _ -> swim.rejoin(now, out);
      case Input.MoveTo(var cluster) -> moveTo(cluster, now, out);
      case Input.Leave _ -> leave(now, out);
    }
    // Each protocol ends the step: what piled up during it goes out together.
    if (!isAboutMembers(input)) {
      intake.settle(out);
      broadcast.settle(now, effect -> out.accept(signed(effect)));
    }
    settleSync(now, out);
    remindOfLatest(out);
  }

  /// Says in each push what we hold, where peers have to know.
  private Effect signed(Effect effect) {
    return stability.horizon().fence() > 0
            && effect instanceof Effect.Send(var to, Message.Push push)
        ? new Effect.Send(to, push.withHeldBefore(stability.horizon().held()))
        : effect;
  }

  /// Whether an input moves nothing that waits to be sent or applied: most are such, as members
  /// ping each other all the time. What falls due meanwhile has its timer.
  private static boolean isAboutMembers(Input input) {
    return input instanceof Input.Received(Message.SwimPacket _)
        || input instanceof Input.TimerFired(TimerKey.Swim _);
  }

  private void received(Message.SwimPacket packet, Moment now, Consumer<? super Effect> out) {
    if (packet.body() instanceof SwimBody.TooFarAhead(var clock) && swim.isMeant(packet)) {
      clocks.told(packet.sender().actor(), clock, out);
    }
    swim.receive(packet, now, out);
  }

  private void checkClock(Consumer<? super Effect> out) {
    Timestamp begun = clocks.check(out);
    if (begun != null) {
      syncClient.clockSetBack(begun);
    }
  }

  private void originate(Changeset.Full chunk, Moment now) {
    InvariantViolation.check(
        chunk.actor().equals(swim.self().actor()), "only our own transactions are produced here");
    broadcast.originate(chunk, now);
  }

  private void pushed(Message.Push push, Moment now) {
    if (!push.cluster().equals(swim.self().cluster())) {
      otherClusterPushes++;
      return;
    }
    if (!stability.takesFrom(push.sender(), push.heldBefore())) {
      pushesBehind++;
      return;
    }
    for (Message.Rumor rumor : push.rumors()) {
      clocks.follow(rumor.changeset().timestamp());
      lag.heard(rumor.changeset().actor(), rumor.changeset().version(), now);
      switch (intake.pushed(rumor.changeset())) {
        case FIRST -> broadcast.relay(rumor, push.sender(), now);
        case AGAIN -> broadcast.seen(rumor.changeset());
        case DUPLICATE -> broadcast.duplicate(rumor.changeset());
      }
    }
    for (RumorId id : push.held()) {
      if (intake.isUnseen(id)) {
        broadcast.heard(id, push.sender(), now);
      }
    }
    for (RumorId id : push.wanted()) {
      broadcast.wanted(id, push.sender(), now);
    }
  }

  private void timerFired(TimerKey key, Moment now, Consumer<? super Effect> out) {
    switch (key) {
      case TimerKey.Swim ofSwim -> {
        if (ofSwim instanceof TimerKey.ProbeNext) {
          checkClock(out);
        }
        swim.timerFired(ofSwim, now, out);
      }
      case TimerKey.Bootstrap _ -> look(now, out);
      case TimerKey.Remember _ -> {
        List<RememberedMember> members = swim.remembered();
        notes.write(members, out);
        stability.look(members, now, out);
        MemberPersistence.startTimer(out);
      }
      case TimerKey.PushDue _ -> broadcast.timerFired();
      case TimerKey.SyncRound _ -> syncClient.roundDue(swim.peers(), intake.hasWaiting(), now, out);
      case TimerKey.SyncSilence(var id) -> {
        switch (id.role()) {
          case CLIENT -> syncClient.silenceDue(id, intake.holdsOf(id), swim::isTrusted, now, out);
          case SERVER -> syncServer.timerFired(id, now, out);
        }
      }
    }
  }

  private void look(Moment now, Consumer<? super Effect> out) {
    boolean alone = swim.peerCount() == 0;
    reach.look(alone, now, out);
    bootstrap.look(alone, out);
  }

  private void applied(
      SortedMap<ActorId, ActorVersions> moved, Moment now, Consumer<? super Effect> out) {
    moved.forEach((actor, book) -> learn(actor, book, now, out));
    if (!moved.isEmpty()) {
      syncClient.moved();
    }
    grant(intake.applied(false), now, out);
  }

  private void grant(SortedMap<SyncId, Integer> bytes, Moment now, Consumer<? super Effect> out) {
    bytes.forEach((session, freed) -> syncClient.grant(session, freed, now, out));
  }

  private void learn(ActorId actor, ActorVersions book, Moment now, Consumer<? super Effect> out) {
    boolean more = books.learn(actor, book);
    lag.learned(actor, now);
    if (more) {
      syncClient.missingNoticed(now, out);
    }
  }

  private void syncReceived(
      SyncId id, SyncMessage message, Moment now, Consumer<? super Effect> out) {
    switch (id.role()) {
      case SERVER -> syncServer.received(id, message, now, out);
      case CLIENT -> {
        observe(syncClient.peerOf(id), message, now, out);
        if (message instanceof SyncMessage.Changes(var changeset)) {
          if (changeset instanceof Changeset.Full full) {
            broadcast.seen(full);
          }
          if (syncClient.brought(id, changeset, now, out) && !intake.synced(id, changeset)) {
            syncClient.grant(id, Effect.GrantSync.costOf(changeset), now, out);
          }
        } else {
          syncClient.received(id, message, now, out);
        }
      }
    }
  }

  private void observe(
      @Nullable ActorId peer, SyncMessage message, Moment now, Consumer<? super Effect> out) {
    if (peer == null) {
      return;
    }
    switch (message) {
      case SyncMessage.State(var clock, var state, _) -> {
        clocks.told(peer, clock, out);
        peerLag.told(peer, state, now);
      }
      case SyncMessage.Equal(var clock) -> {
        clocks.told(peer, clock, out);
        peerLag.equal(peer, now);
      }
      case SyncMessage.Changes(Changeset.Full full) -> clocks.follow(full.timestamp());
      case SyncMessage.Changes(Changeset.Cleared _),
          SyncMessage.Start _,
          SyncMessage.Holds _,
          SyncMessage.Rejected _,
          SyncMessage.Request _,
          SyncMessage.RequestDone _,
          SyncMessage.WantSnapshot _,
          SyncMessage.SnapshotPart _,
          SyncMessage.SnapshotDone _ -> {}
    }
  }

  private void syncClosed(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    switch (id.role()) {
      case CLIENT -> syncClient.closed(id, end, out);
      case SERVER -> syncServer.closed(id, end, out);
    }
  }

  private void moveTo(ClusterId cluster, Moment now, Consumer<? super Effect> out) {
    swim.moveTo(cluster, now, out);
    broadcast.moveTo(cluster);
    syncClient.moveTo(cluster);
    syncServer.moveTo(cluster);
    stability.moved(now, out);
    bootstrap.look(true, out);
  }

  private void leave(Moment now, Consumer<? super Effect> out) {
    notes.write(swim.remembered(), out);
    syncClient.leave(out);
    syncServer.leave();
    swim.leave(now, out);
  }

  /// While we were away, and just before, nobody may have heard what we wrote. Who gets the last
  /// of it sees what else is missing, and does not find out only in a later sync. Once for each
  /// version, however often we are taken for dead.
  private void remindOfLatest(Consumer<? super Effect> out) {
    Identity self = swim.self();
    if (swim.peerCount() > 0 && !self.equals(remindedAs)) {
      remindedAs = self;
      DbVersion latest = books.get(self.actor()).head();
      if (latest.isAfter(remindedOf)) {
        remindedOf = latest;
        out.accept(new Effect.ProduceAgain(latest));
      }
    }
  }

  /// Begins a sync at once if there is a reason not to wait for the timer.
  private void settleSync(Moment now, Consumer<? super Effect> out) {
    syncClient.settle(swim.peerCount() == 0, swim::peers, intake::holdsOf, now, out);
  }

  /// Ourselves in our present life.
  public Identity self() {
    return swim.self();
  }

  /// All members we know but ourselves, those that are down included, by actor.
  public List<MemberView> members() {
    return swim.members();
  }

  /// What we hold of an actor, as last published.
  public ActorVersions book(ActorId actor) {
    return books.get(actor);
  }

  /// What we hold of every actor, as last published.
  public SyncState syncState() {
    return held.state();
  }

  /// How far we are behind what peers have told us exists.
  public LagView lag(Moment now) {
    return lag.view(now);
  }

  /// How far the peer was behind us when a sync of ours with it last began, if one has.
  public Optional<PeerLag.Behind> behind(ActorId peer, Moment now) {
    return peerLag.of(peer, now);
  }

  /// Whom we look for and cannot reach.
  public List<Unreached> unreached(Moment now) {
    return reach.unreached(swim::isMissed, now);
  }

  /// How our clock and those of others go together.
  public PeerClocks.View clocks() {
    return clocks.view();
  }

  /// When a sync with each present peer was last completed.
  public SortedMap<ActorId, Timestamp> lastSyncs() {
    return syncClient.completedAt();
  }

  /// Which deletions are known to all, and who is waited for. Not to be changed by the caller.
  public Stability stability() {
    return stability;
  }

  /// Whether changesets wait to be sent or to be applied. Cheap, other than [#stats].
  public boolean hasChangesWaiting() {
    return broadcast.hasWaiting() || intake.hasWaiting();
  }

  /// Whether anything waits for [Input.Applied]. If not, and it tells of no gap, it may come as
  /// late as just before the next input.
  public boolean awaitsApplied() {
    return intake.awaitsApplied();
  }

  public ProtocolStats stats() {
    return new ProtocolStats(
        swim.peerCount(),
        broadcast.stats(),
        intake.stats(),
        syncServer.addTo(syncClient.stats()),
        otherClusterPushes,
        pushesBehind,
        swim.stats());
  }
}
