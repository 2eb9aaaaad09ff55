package dev.verdigris.sim;

import dev.verdigris.fork.Reissuer;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.network.SimStream;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.stats.QueueLengths;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.BroadcastRead;
import dev.verdigris.store.Commit;
import dev.verdigris.swim.MemberView;
import dev.verdigris.sync.DependencyAnnouncer;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a node's process: the simulated counterpart of the agent's event loop, with all state
/// that a crash loses.
///
/// It performs effects as the agent does and differs only in the source of its inputs and time.
/// When the process is killed, its pending work is cancelled and later inputs are dropped.
final class SimProcess {
  private static final Duration RESOLVE_TIME = Duration.ofMillis(5);

  /// How long a connection attempt to an unreachable host takes to fail.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /// The number of datagrams buffered for a paused process. Further ones are dropped, as with a
  /// full socket buffer.
  private static final int DATAGRAMS_BUFFERED_MAX = 256;

  /// The check of the member list takes linear time. So with more hosts than this, it follows only one
  /// step in as many as there are hosts.
  private static final int ALWAYS_CHECKED_HOSTS_MAX = 20;

  /// A batch that waits for longer counts as stalled, as in a real node.
  private static final Duration APPLY_STALL = Duration.ofSeconds(2);

  private final World world;
  private final SimHost host;
  private final Schedule schedule;
  private final NodeStateMachine node;
  private final ServiceTimes times;
  private final LinkedHashMap<TimerKey, Schedule.Entry> timers = new LinkedHashMap<>();
  private final LinkedHashMap<SyncId, Session> sessions = new LinkedHashMap<>();
  private final LinkedHashMap<Long, Consumer<Effect.WaitEnded>> waits = new LinkedHashMap<>();
  private final Set<SyncId> failingConnections = new HashSet<>();
  private long waitCount;
  private long steps;
  private long acceptedCount;
  private long writerBusyUntilNanos;

  /// When the first batch since the last success was queued; null if there is none.
  private @Nullable Long unappliedSinceNanos;

  /// The event loop is busy until this moment, which delays the messages that it sends.
  private long loopBusyUntilNanos;

  /// The inputs that arrived while the process was paused.
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();

  private boolean alive = true;
  private boolean deciding;

  /// Whether the node had queued changesets after its last input.
  private boolean hasQueuedChanges;

  private static final class Session {
    final SimStream.End end;
    final long openedNanos;

    /// The requests that remain to be read from the database.
    final ArrayDeque<Need> needs = new ArrayDeque<>();

    /// The changes that have been read but not sent.
    final ArrayDeque<SyncMessage.Changes> read = new ArrayDeque<>();

    /// Null until the first request is served.
    @Nullable DependencyAnnouncer dependencies;

    boolean serving;
    boolean reading;

    Session(SimStream.End end, long openedNanos) {
      this.end = end;
      this.openedNanos = openedNanos;
    }
  }

  SimProcess(World world, SimHost host, NodeStateMachine node) {
    this.world = world;
    this.host = host;
    this.node = node;
    schedule = world.schedule;
    times = world.worldConfig.times();
  }

  void start() {
    decide(() -> node.start(schedule.now(), this::perform));
  }

  void kill() {
    alive = false;
    timers.values().forEach(Schedule.Entry::cancel);
    List.copyOf(waits.keySet()).forEach(id -> endWait(new Effect.WaitEnded(id, false, 0)));
  }

  /// Begins a client's wait, which fails at the timeout or if the process ends.
  void await(WaitGoal goal, Duration timeout, Consumer<Effect.WaitEnded> onEnd) {
    long id = ++waitCount;
    waits.put(id, onEnd);
    handle(new Input.BeginWait(id, goal));
    later(timeout, () -> handle(new Input.CancelWait(id)));
  }

  private void endWait(Effect.WaitEnded ended) {
    Consumer<Effect.WaitEnded> onEnd = Objects.requireNonNull(waits.remove(ended.id()));
    schedule.after(Duration.ZERO, () -> onEnd.accept(ended));
  }

  SimHost host() {
    return host;
  }

  ProtocolStats stats() {
    return node.stats();
  }

  /// Returns the node's current queue lengths.
  QueueLengths queues() {
    if (!hasQueuedChanges) {
      return QueueLengths.EMPTY;
    }
    ProtocolStats stats = node.stats();
    return new QueueLengths(
        stats.broadcast().pending(),
        stats.broadcast().pendingBytes(),
        stats.intake().waiting(),
        stats.intake().waitingBytes());
  }

  NodeStateMachine node() {
    return node;
  }

  /// Returns the node's current identity.
  Identity self() {
    return node.self();
  }

  List<MemberView> members() {
    return node.members();
  }

  List<Peer> neighbors() {
    return node.neighbors();
  }

  /// Returns whether a transaction or a batch is waiting for the writer.
  boolean isWriting() {
    return writerBusyUntilNanos > schedule.elapsedNanos();
  }

  boolean isUnableToApply() {
    return unappliedSinceNanos != null
        && schedule.elapsedNanos() - unappliedSinceNanos > APPLY_STALL.toNanos();
  }

  boolean isCaughtUp() {
    return node.isCaughtUp();
  }

  int timerCount() {
    return timers.size();
  }

  /// Returns the number of sync streams that are open or are being opened.
  int sessionCount() {
    return sessions.size() + failingConnections.size();
  }

  /// Returns the age of the oldest open sync session.
  Duration oldestSession() {
    return sessions.isEmpty()
        ? Duration.ZERO
        : Duration.ofNanos(schedule.elapsedNanos() - sessions.firstEntry().getValue().openedNanos);
  }

  void receive(Message message) {
    boolean lost =
        message instanceof Message.SwimPacket && deferred.size() >= DATAGRAMS_BUFFERED_MAX;
    if (alive && !lost) {
      world.worldConfig.observer().received(host, message);
      handle(new Input.Received(message));
    }
  }

  void handle(Input input) {
    if (!alive) {
      return;
    }
    if (isPaused()) {
      defer(() -> handle(input));
    } else {
      world.recordInput(host, input);

      decide(() -> node.handle(input, schedule.now(), this::perform));
    }
  }

  private boolean isPaused() {
    return host.pausedUntilNanos > schedule.elapsedNanos();
  }

  private void defer(Runnable action) {
    if (deferred.isEmpty()) {
      schedule.at(host.pausedUntilNanos, this::resume);
    }
    deferred.add(action);
  }

  private void resume() {
    while (!deferred.isEmpty() && !isPaused()) {
      deferred.remove().run();
    }
    if (!deferred.isEmpty()) {
      schedule.at(host.pausedUntilNanos, this::resume);
    }
  }

  private void decide(Runnable decision) {
    LazyAssert.check(!deciding, () -> "an input arrived while another was being handled");
    deciding = true;
    loopBusyUntilNanos =
        Math.max(loopBusyUntilNanos, schedule.elapsedNanos()) + times.handle().toNanos();
    decision.run();
    hasQueuedChanges = node.hasPendingChanges();
    deciding = false;
    checkInvariants();
  }

  private void checkInvariants() {
    host.checker.stepEnded(node.isCaughtUp());
    int hosts = world.hosts.size();
    if (hosts <= ALWAYS_CHECKED_HOSTS_MAX || ++steps % hosts == 0) {
      node.checkMembershipInvariants();
    }
  }

  private void send(NodeAddress to, Message message, boolean isBulk) {
    loopBusyUntilNanos +=
        times.send().toNanos() + World.bytesOf(message) / 1_024 * times.sendPerKib().toNanos();
    world.send(host, to, message, isBulk, loopBusyUntilNanos - schedule.elapsedNanos());
  }

  /// Runs an action after a delay, unless the process has ended by then.
  void later(Duration delay, Runnable action) {
    schedule.after(
        delay,
        () -> {
          if (alive) {
            action.run();
          }
        });
  }

  private void perform(Effect requested) {
    BugInjection bugInjection = world.worldConfig.bugInjection();
    if (bugInjection == BugInjection.NONE) {
      execute(requested);
    } else {
      bugInjection.filterEffect(host.index, requested).forEach(this::execute);
    }
  }

  private void execute(Effect effect) {
    host.checker.effect(effect);
    world.worldConfig.observer().onEffect(host, effect);
    switch (effect) {
      case Effect.Send(var to, var message, var isBulk) -> send(to, message, isBulk);
      case Effect.StartTimer(var key, var after) -> startTimer(key, after);
      case Effect.StopTimer(var key) -> stopTimer(key);
      case Effect.Apply apply -> apply(apply);
      case Effect.Reissue reissue -> write(0, () -> reissue(reissue));
      case Effect.WaitEnded ended -> endWait(ended);
      case Effect.OpenSync(var session, var to, var first) -> openSync(session, to, first);
      case Effect.SendSync(var session, var message) -> sendSync(session, message);
      case Effect.ServeChanges request -> serve(request);
      case Effect.SendSnapshot(var id) ->
          withStream(id, end -> world.snapshots.send(this, id, end));
      case Effect.ReceiveSnapshot(var id, var bytes) ->
          withStream(id, end -> world.snapshots.receive(this, end, receiver(id), bytes));
      case Effect.GrantSyncCredit(var session, var bytes) -> grant(session, bytes);
      case Effect.CloseSync(var session, var end) -> closeSync(session, end);
      case Effect.Rebroadcast(var own) ->
          later(times.produce(), () -> readBack(BroadcastRead.rebroadcast(own)));
      case Effect.ResolveBootstrap() ->
          later(RESOLVE_TIME, () -> handle(new Input.BootstrapResolved(world.bootstrapOf(host))));
      case Effect.SaveMembers(var members) -> host.store.saveMembers(members);
      case Effect.SaveGcState(var gcState) -> host.store.saveGcState(gcState);
      case Effect.AllowTombstoneGc(var now, var retention) -> collect(now, retention);
      case Effect.RepairRows(var peer) -> new SimRepairPass(world, this, peer).start();
      case Effect.CompareKeys task -> new SimKeyComparison(world, this, task).start();
      case Effect.EmitEvent(var event) -> world.onEvent(host, event);
    }
  }

  private void startTimer(TimerKey key, Duration after) {
    stopTimer(key);
    timers.put(key, schedule.after(after, () -> fire(key)));
  }

  /// Fires a timer, or defers it until the process resumes if it is paused.
  private void fire(TimerKey key) {
    if (isPaused()) {
      timers.put(key, schedule.at(host.pausedUntilNanos, () -> fire(key)));
    } else {
      timers.remove(key);
      handle(new Input.TimerFired(key));
    }
  }

  private void stopTimer(TimerKey key) {
    Schedule.Entry running = timers.remove(key);
    if (running != null) {
      running.cancel();
    }
  }

  // The database writer, which runs one job at a time.

  private void write(long rows, Runnable commit) {
    long start = Math.max(writerBusyUntilNanos, schedule.elapsedNanos());
    writerBusyUntilNanos =
        start
            + times.commit().toNanos()
            + rows * times.commitPerRow().toNanos()
            + host.commitDelay.toNanos();
    schedule.at(
        writerBusyUntilNanos,
        () -> {
          if (alive) {
            commit.run();
          }
        });
  }

  private void collect(long now, Duration retention) {
    host.store.expireDiscardedWrites(now);
    if (now > 0 && retention.isPositive()) {
      write(
          0,
          () ->
              handle(
                  new Input.HorizonRaised(
                      host.store.collectTombstones(now - retention.toSeconds()))));
    }
  }

  /// Queues work for the writer that changes rows like a merge.
  void repair(Runnable work) {
    write(
        0,
        () -> {
          work.run();
          publishResolutions();
        });
  }

  /// Returns a peer's response to a request of a verification session.
  VerifyResponse askPeer(ActorId actor, VerifyRequest request) {
    for (SimHost peer : world.hosts) {
      if (peer.isUp()
          && peer.actor.equals(actor)
          && !world.network.isCutEitherWay(host.index, peer.index)) {
        return peer.store.verify(request);
      }
    }
    return new VerifyResponse.Failed(
        VerifyResponse.Cause.UNREACHABLE, "the peer is down or partitioned");
  }

  /// Handles the local commits with which the store has resolved constraint violations.
  void publishResolutions() {
    host.store.takeOrphanCommits().forEach(this::committed);
  }

  private void reissue(Effect.Reissue reissue) {
    var versions = new ArrayList<Changeset.Full>();
    var reissuer = new Reissuer(reissue.newActor(), versions::add);
    reissue.contested().forEach(need -> host.store.read(need, reissuer::add));
    DbVersion head = reissuer.finish();
    versions.forEach(version -> mergeDirectly(new Effect.Apply(List.of(version))));
    List<Long> markers = host.store.missingMarkers(reissue.forked(), reissue.allContested());
    if (!markers.isEmpty()) {
      mergeDirectly(reissuer.markers(markers));
    }
    var chunks = new ArrayList<Changeset>();
    if (!versions.isEmpty()) {
      host.store.syncDisk(); // as for local transactions
      host.store.read(new Need.Whole(reissue.newActor(), VersionRange.single(head)), chunks::add);
    }
    handle(
        new Input.Reissued(
            true,
            !chunks.isEmpty() && chunks.getLast() instanceof Changeset.Full last ? last : null));
  }

  private void mergeDirectly(Effect.Apply batch) {
    SortedMap<ActorId, ActorVersions> updated = host.store.apply(batch);
    updated.forEach(host.checker::updated);
    publishResolutions();
    handle(new Input.VersionsReloaded(updated, batch.epochs()));
  }

  private void apply(Effect.Apply effect) {
    List<Changeset> batch = effect.batch();
    if (unappliedSinceNanos == null) {
      unappliedSinceNanos = schedule.elapsedNanos();
    }
    write(
        rowsOf(batch),
        () -> {
          host.checker.applied();
          world.counters.batches++;
          if (world.failures.nextDouble() < host.applyFailureRate) {
            handle(new Input.ApplyFailed());
            return;
          }
          unappliedSinceNanos = null;
          SortedMap<ActorId, ActorVersions> updated =
              host.store.apply(
                  new Effect.Apply(
                      world.worldConfig.bugInjection().filterBatch(host.index, batch),
                      effect.epochs(),
                      effect.pushed(),
                      effect.provisional()));
          updated.forEach(host.checker::updated);
          publishResolutions();
          world.worldConfig.observer().applied(host, updated);
          handle(
              new Input.Applied(
                  world.worldConfig.bugInjection().filterVersions(host.index, updated),
                  host.store.hasParked()));
        });
  }

  private static long rowsOf(List<? extends Changeset> batch) {
    return batch.stream()
        .mapToLong(
            changeset -> changeset instanceof Changeset.Full full ? full.changes().size() : 1)
        .sum();
  }

  /// Queues a transaction for the writer. The process may crash before it commits.
  void transact(List<Workload.Sql> statements) {
    transact(
        statements.size(),
        () ->
            host.store.transact(
                world.worldConfig.bugInjection().filterStatements(host.index, statements)));
  }

  /// Queues work for the writer that returns its commit, if it has made one.
  void transact(int rows, Supplier<@Nullable Commit> work) {
    write(rows, () -> Optional.ofNullable(work.get()).ifPresent(this::committed));
  }

  /// Publishes a local transaction that has just committed.
  void committed(Commit commit) {
    host.checker.committed(commit.timestamp());
    host.checker.updated(host.actor, commit.actorVersions());
    List<Changeset.Full> chunks = host.store.read(commit.version());
    world.worldConfig.observer().produced(host, commit, chunks);
    world.worldConfig.observer().committed(host, commit);
    EpochState.Current epoch = commit.renewedEpoch();
    if (epoch != null) {
      handle(new Input.EpochRenewed(epoch));
    }
    handle(new Input.Committed(commit.actorVersions()));
    Duration readBackDelay = host.readBackDelay;
    if (readBackDelay == null || commit.lastSeq().value() == 0) {
      later(times.produce(rowsOf(chunks)), () -> broadcast(chunks));
    } else {
      later(readBackDelay, () -> readBack(BroadcastRead.of(commit)));
    }
  }

  private void readBack(BroadcastRead read) {
    var chunks = new ArrayList<Changeset.Full>();
    host.store.readForBroadcast(
        read,
        changeset -> {
          if (changeset instanceof Changeset.Full chunk && read.includes(chunk)) {
            chunks.add(chunk);
          }
        });
    broadcast(chunks);
  }

  private void broadcast(List<Changeset.Full> chunks) {
    for (int i = 0; i < chunks.size(); i++) {
      var input = new Input.LocalChunkRead(chunks.get(i));
      if (i == 0 || host.chunkInterval.isZero()) {
        handle(input);
      } else {
        later(host.chunkInterval.multipliedBy(i), () -> handle(input));
      }
    }
  }

  // Sync streams.

  private void openSync(SyncId id, NodeAddress to, SyncMessage.Start first) {
    SimProcess acceptor = world.processAt(to);
    if (acceptor == null || world.network.isCutEitherWay(host.index, acceptor.host.index)) {
      failingConnections.add(id);
      later(
          CONNECT_TIMEOUT,
          () -> {
            failingConnections.remove(id);
            handle(new Input.SyncClosed(id, SyncEnd.BROKEN));
          });
      return;
    }
    SimStream.End end = world.network.open(host.index, acceptor.host.index, receiver(id));
    sessions.put(id, new Session(end, schedule.elapsedNanos()));
    end.grant(Effect.GrantSyncCredit.INITIAL_CREDIT_BYTES);
    end.other().receiver(acceptor.accepting(end.other()));
    send(end, first);
  }

  /// Returns the receiver for an incoming stream, which waits for the peer's start message.
  private SimStream.Receiver accepting(SimStream.End end) {
    return new SimStream.Receiver() {
      @Override
      public void message(SyncMessage message) {
        if (alive && message instanceof SyncMessage.Start start) {
          var id = new SyncId(SyncId.Role.SERVER, acceptedCount++);
          sessions.put(id, new Session(end, schedule.elapsedNanos()));
          end.receiver(receiver(id));
          handle(new Input.SyncAccepted(id, start, world.snapshots.offer(SimProcess.this)));
        }
      }

      @Override
      public void closed(SyncEnd reason) {}
    };
  }

  private SimStream.Receiver receiver(SyncId id) {
    return new SimStream.Receiver() {
      @Override
      public void message(SyncMessage message) {
        handle(new Input.SyncReceived(id, message));
      }

      @Override
      public void closed(SyncEnd end) {
        sessions.remove(id);
        handle(new Input.SyncClosed(id, end));
      }
    };
  }

  private void send(SimStream.End end, SyncMessage message) {
    world.worldConfig.observer().sent(host, message);
    end.send(message);
  }

  private void sendSync(SyncId id, SyncMessage message) {
    withStream(id, end -> send(end, message));
  }

  private void grant(SyncId id, int bytes) {
    withStream(id, end -> end.grant(bytes));
  }

  private void withStream(SyncId id, Consumer<SimStream.End> action) {
    Session session = sessions.get(id);
    if (session != null) {
      action.accept(session.end);
    }
  }

  private void closeSync(SyncId id, SyncEnd end) {
    failingConnections.remove(id);
    Session session = sessions.remove(id);
    if (session != null) {
      session.end.close(end);
    }
  }

  /// Serves requests one at a time at the peer's pace, reading each from the then current database.
  private void serve(Effect.ServeChanges request) {
    SyncId id = request.session();
    Session session = sessions.get(id);
    if (session != null) {
      if (session.dependencies == null) {
        session.dependencies = new DependencyAnnouncer(host.actor, request.baseline());
      }
      session.needs.addAll(request.needs());
      session.serving = true;
      session.end.onDrained(() -> serveMore(id, session));
      serveMore(id, session);
    }
  }

  private void serveMore(SyncId id, Session session) {
    while (!session.read.isEmpty() && !session.end.isFull()) {
      send(session.end, session.read.remove());
    }
    if (!session.read.isEmpty() || !session.serving || session.reading) {
      return;
    }
    session.reading = true;
    later(times.readNeed(), () -> read(id, session));
  }

  private void read(SyncId id, Session session) {
    if (sessions.get(id) != session) {
      return;
    }
    Need need = session.needs.poll();
    if (need == null) {
      session.reading = false;
      session.serving = false;
      send(session.end, new SyncMessage.RequestDone());
      handle(new Input.SyncServed(id));
      return;
    }
    var found = new ArrayList<Changeset>();
    host.store.read(need, found::add);
    SyncMessage announcement =
        host.store.overwritesCells()
            ? Objects.requireNonNull(session.dependencies).announce(host.store.versionVector())
            : null;
    if (announcement != null) {
      send(session.end, announcement);
    }
    later(
        times.readPerRow().multipliedBy(rowsOf(found)),
        () -> {
          session.reading = false;
          found.forEach(changeset -> session.read.add(new SyncMessage.Changes(changeset)));
          if (sessions.get(id) == session) {
            serveMore(id, session);
          }
        });
  }
}
