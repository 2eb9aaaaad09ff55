package dev.verdigris.node.runtime;

import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TcpPort;
import dev.verdigris.net.TransportStats;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.Loop;
import dev.verdigris.node.peers.PeerLink;
import dev.verdigris.node.peers.RecordRelay;
import dev.verdigris.node.peers.SnapshotReceiver;
import dev.verdigris.node.peers.SnapshotSender;
import dev.verdigris.node.peers.SyncSessions;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.ReloadableSettings;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.node.status.IntegrityMonitor;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.storage.ClusterGuard;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.node.storage.NativeLibraries;
import dev.verdigris.node.storage.RetiredDatabases;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.Bootstrap;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
import dev.verdigris.node.transport.Certificates;
import dev.verdigris.node.transport.FirewallReporter;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.node.transport.QueueSizes;
import dev.verdigris.node.transport.TransportPreloader;
import dev.verdigris.node.transport.Transports;
import dev.verdigris.node.verify.ReplicaVerifier;
import dev.verdigris.position.Handover;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.statemachine.UnreachableTarget;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.Store;
import dev.verdigris.swim.MemberView;
import dev.verdigris.sync.LagView;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.time.PauseDetector;
import dev.verdigris.wire.HealthCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The parts of one actor. They are created from top to bottom and closed in reverse order.
final class ActorRuntime implements NodeContext, ReplicaVerifier.Host {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final Duration HEALTH_POLL_PERIOD = PauseDetector.TICK_PERIOD;
  private static final Duration ROW_SIZE_PERIOD = Duration.ofSeconds(2);
  private static final Duration CONNECTION_COUNT_PERIOD = Duration.ofSeconds(2);

  private final Termination termination = new Termination();
  private final HybridClock clock = new HybridClock(ActorRuntime::unixNanos);
  private final Inbox inbox = new Inbox();
  private final PeerLink peerLink = new PeerLink(inbox);
  private final List<Consumer<Event>> membershipListeners = new CopyOnWriteArrayList<>();
  private final ProblemRegistry problems = new ProblemRegistry();
  private final CatchUpStatus catchUp = new CatchUpStatus();
  private final Scheduler scheduler = new Scheduler();
  private final NodeSettings settings;
  private final ShutdownStack resources;
  private final ActorStorage storage;
  private final QuicTransport transport;
  private final InetSocketAddress gossipAddress;
  private final Certificates certificates;
  private final SnapshotReceiver snapshotReceiver;
  private final Bootstrap bootstrap;
  private final Driver driver;
  private final ChangeApplier applier;
  private final RecordRelay relay;
  private final Positions positions;
  private final Loop loop;
  private final ReplicaVerifier verifier;
  private final LargeRowLimits largeRows;
  private final HealthMonitor healthMonitor;
  private volatile @Nullable Integer memberId;

  /// Null unless the node stops. An actor that only restarts keeps its database.
  private volatile @Nullable Deadline handoverDeadline;

  private ActorRuntime(NodeSettings settings, boolean acceptsSnapshots, ShutdownStack resources)
      throws IOException, TlsException, NodeException, InterruptedException {
    this.settings = settings;
    this.resources = resources;
    resources.add("memory plan", MemoryPlan.PROCESS.addNode());
    resources.add("scheduler", scheduler);
    GossipSettings gossip = settings.gossip();
    memberId = gossip.memberId();
    Path database = settings.storage().database();
    var resets =
        new ActorResetHandler(
            resources.add("database lock", DatabaseLock.acquire(database)),
            resources.add("lock writer", ActorResetHandler.newLockWriter()),
            termination,
            problems);
    NativeLibraries.prepare(database);

    // The transport is prepared on another thread while this one opens the database.
    var preloader =
        resources.add("transport preloader", TransportPreloader.begin(gossip, peerLink));
    storage = ActorStorage.open(settings, clock, inbox, resets, resources);
    Store store = storage.store();
    var firstCatchUp = FirstCatchUp.load(store, catchUp);
    catchUp.whenCaughtUp(firstCatchUp::save);
    resources.add("first catch-up", firstCatchUp::save);
    resources.add(
        "integrity monitor",
        IntegrityMonitor.start(store, database, problems, IntegrityMonitor.Schedule.DEFAULT));

    TransportPreloader.Prepared preloaded = preloader.get();
    var guard = ClusterGuard.start(store, database, preloaded.identity().authorities());
    transport = resources.add("transport", preloaded.start().listen());
    gossipAddress = Transports.advertised(gossip, transport);
    transport.advertise(gossipAddress);
    certificates =
        resources.add(
            "certificates",
            new Certificates(
                scheduler,
                gossip.tls(),
                preloaded.identity(),
                gossipAddress.getAddress(),
                next -> {
                  guard.trust(next.authorities());
                  transport.setIdentity(next);
                }));
    problems.addSource(() -> certificates.expiry().problems(Instant.now()));

    snapshotReceiver =
        new SnapshotReceiver(
            settings.storage(),
            storage.schema(),
            clock,
            acceptsSnapshots,
            termination::requestActorEnd);
    largeRows = new LargeRowLimits(QueueSizes.ofNode().heapBytes());
    verifier = new ReplicaVerifier(this, transport, clock, largeRows);
    var sessions =
        resources.add(
            "sync sessions",
            new SyncSessions(
                transport,
                store,
                inbox,
                new SnapshotSender(database, store),
                snapshotReceiver,
                verifier,
                largeRows));
    peerLink.attach(transport, sessions);
    bootstrap = new Bootstrap(gossip.bootstrap(), gossipAddress);
    applier = new ChangeApplier(store, inbox, catchUp, termination::fail);
    relay = new RecordRelay(new RelayHost(this, transport));
    peerLink.setRelay(relay);
    positions = resources.add("positions", new Positions(store, inbox));
    driver =
        resources.add(
            "driver",
            new Driver(
                new Driver.Network(
                    transport, sessions, bootstrap, new RepairRunner(verifier, inbox)::start),
                new Driver.Storage(
                    store,
                    storage.publisher(),
                    new StalenessHandler(
                        store.localRows(), verifier::compareKeys, problems, inbox)),
                applier,
                positions,
                inbox));
    long initialHead = storage.initialHead();
    NodeStateMachine machine = newStateMachine(settings, store, gossipAddress, clock);
    machine.useLinks(peer -> transport.queueDelay(Addresses.socket(peer)));
    healthMonitor =
        new HealthMonitor(
            store,
            problems,
            catchUp,
            () -> inspectNow(ProtocolSample::of),
            ProtocolSample.of(machine, new Moment(System.nanoTime())));
    loop =
        new Loop(
            machine,
            inbox,
            () -> new Moment(System.nanoTime()),
            transport.eventLoop(),
            effect -> {
              resets.execute(driver, effect, initialHead);
              publishCatchUp(effect);
              notifyMembershipListeners(effect);
            },
            termination::fail);
  }

  /// Starts an actor and runs the hooks. If that fails, nothing is left running.
  ///
  /// @param acceptsSnapshots whether the actor may ask a peer for a snapshot of its database
  static ActorRuntime start(NodeSettings settings, NodeHooks hooks, boolean acceptsSnapshots)
      throws NodeException, InterruptedException {
    var resources = new ShutdownStack();
    boolean started = false;
    try {
      var actor = new ActorRuntime(settings, acceptsSnapshots, resources);
      hooks.packetFilter().ifPresent(actor.transport::filterPackets);
      hooks.prepare(actor, resources);
      actor.startLoop();
      resources.add("handover", () -> actor.handOver(hooks));
      hooks.start(actor, resources);
      if (settings.gossip().link().listensOnTcp()) {
        // Last, so that it never takes the port from a listener that the hooks open.
        actor.transport.tcpPort().acceptTunnels();
      }
      started = true;
      return actor;
    } catch (IOException
        | UncheckedIOException
        | TlsException
        | StoreException
        | IllegalArgumentException problem) {
      throw new NodeException(FailureReason.of(problem), problem);
    } catch (SqliteException problem) { // from the database of the live queries
      throw new NodeException(
          "cannot write to the live query directory "
              + settings.storage().liveQueryDirectory()
              + ": "
              + FailureReason.of(problem),
          problem);
    } finally {
      if (!started) {
        resources.close();
      }
    }
  }

  private void publishCatchUp(Effect effect) {
    if (effect instanceof Effect.EmitEvent(Event.CaughtUp _)) {
      catchUp.markEverCaughtUp();
      catchUp.markCaughtUp();
    } else if (effect instanceof Effect.EmitEvent(Event.CatchUpTimedOut _)) {
      catchUp.markReady();
    }
  }

  private void startLoop() {
    var retired = new RetiredDatabases(settings.storage().database());
    catchUp.whenCaughtUp(
        () -> retired.mergeInto(store(), batch -> DirectMerge.run(store(), inbox, batch)));
    catchUp.markBegun();
    loop.start();
    resources.add(
        "event loop",
        () -> {
          submit(new Input.Leave());
          loop.close();
        });
    resources.add(
        "record relay",
        scheduler.repeat(
            "record-relay", RecordRelay.POLL_PERIOD, RecordRelay.POLL_PERIOD, relay::poll));
    verifier.start();
    resources.add("verifier", verifier);
    var rowSizes = new RowSizePolicy(this, largeRows, this::memberIds);
    resources.add(
        "row sizes", scheduler.repeat("row-sizes", Duration.ZERO, ROW_SIZE_PERIOD, rowSizes::poll));
    countPeerConnections();
    clock.pauses().start(() -> new SecureRandom().nextLong());
    var firewall = new FirewallReporter(problems, gossipAddress);
    Runnable onPoll =
        () -> {
          clock.pauses().tick();
          firewall.updateInbound(transport.peersUnableToDial());
          firewall.updateUdp(transport.peersWithoutUdp());
        };
    resources.add("health monitor", healthMonitor.start(scheduler, HEALTH_POLL_PERIOD, onPoll));
  }

  private void countPeerConnections() {
    MemoryAccount memory =
        resources.add("connection memory", MemoryPlan.PROCESS.open(MemoryUse.PEERS));
    Runnable count =
        () -> {
          TransportStats stats = transport.stats();
          memory.set(
              (stats.openOutgoing() + stats.openInbound()) * MemoryPlan.PEER_CONNECTION_BYTES);
        };
    resources.add("connection count", scheduler.repeatInline(CONNECTION_COUNT_PERIOD, count));
  }

  private Set<String> memberIds() {
    try {
      return inspect(NodeStateMachine::membersExceptRemoved).stream()
          .map(each -> each.identity().actor().toUuidString())
          .collect(Collectors.toSet());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NodeStoppingException();
    }
  }

  private static NodeStateMachine newStateMachine(
      NodeSettings settings, Store store, InetSocketAddress address, HybridClock clock) {
    var self =
        new Identity(
            store.actor(),
            Addresses.of(address),
            clock.now(),
            new ClusterId(store.clusterId(), settings.gossip().memberId()));
    var random =
        RandomGeneratorFactory.of("L64X128MixRandom").create(new SecureRandom().nextLong());
    var machine =
        new NodeStateMachine(
            protocolConfig(settings),
            self,
            store.versionVector(),
            store.loadMembers(),
            store.loadGcState(),
            store.loadEpochs(),
            clock,
            random);
    machine.loadProvisionalVersions(store.loadProvisionalVersions());
    return machine;
  }

  private static ProtocolConfig protocolConfig(NodeSettings settings) {
    ProtocolConfig defaults = QueueSizes.ofNode().scale(ProtocolConfig.DEFAULT);
    return Transports.adaptProtocolConfig(
        defaults
            .withRetention(
                Objects.requireNonNullElse(
                    settings.tombstoneGc().defaultRetention(), Duration.ZERO))
            .withCatchUpTimeout(settings.gossip().catchUpTimeout())
            .withBatchDelay(settings.gossip().batchDelay()),
        settings.gossip());
  }

  private static long unixNanos() {
    Instant now = Instant.now();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }

  Termination termination() {
    return termination;
  }

  SnapshotReceiver snapshotReceiver() {
    return snapshotReceiver;
  }

  /// Like [#close], but lets peers receive the local data once the hooks' services have stopped.
  void stop() {
    if (termination.failureMessage() == null) {
      handoverDeadline = Deadline.after(Handover.STOP_TIME_MAX);
    }
    close();
  }

  private void handOver(NodeHooks hooks) throws InterruptedException {
    Deadline deadline = handoverDeadline;
    if (deadline == null) {
      hooks.onUnconfirmedWrites(HandoverRunner.SKIPPED);
    } else {
      HandoverRunner.run(this, deadline).ifPresent(hooks::onUnconfirmedWrites);
    }
  }

  /// Closes everything that this actor and its hooks have opened. Idempotent.
  void close() {
    resources.close();
  }

  @Override
  public ActorId actor() {
    return store().actor();
  }

  @Override
  public NodeSettings settings() {
    return settings;
  }

  @Override
  public InetSocketAddress gossipAddress() {
    return gossipAddress;
  }

  @Override
  public Store store() {
    return storage.store();
  }

  @Override
  public LiveQueries liveQueries() {
    return storage.liveQueries();
  }

  @Override
  public Positions positions() {
    return positions;
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public ProblemRegistry problems() {
    return problems;
  }

  @Override
  public CertificateExpiryMonitor certificateExpiry() {
    return certificates.expiry();
  }

  @Override
  public CatchUpStatus catchUp() {
    return catchUp;
  }

  @Override
  public ReplicaVerifier verifier() {
    return verifier;
  }

  @Override
  public SchemaReconciler schema() {
    return storage.schema();
  }

  @Override
  public <T> T inspect(Function<NodeStateMachine, T> query) throws InterruptedException {
    return inspectNow((machine, _) -> query.apply(machine));
  }

  private <T> T inspectNow(BiFunction<NodeStateMachine, Moment, T> query)
      throws InterruptedException {
    T result = loop.inspectWithTime(query);
    if (result == null) {
      throw new NodeStoppingException();
    }
    return result;
  }

  @Override
  public List<MemberView> members() throws InterruptedException {
    return inspect(NodeStateMachine::members);
  }

  @Override
  public List<UnreachableTarget> unreachablePeers() throws InterruptedException {
    return inspectNow(NodeStateMachine::unreachableTargets);
  }

  @Override
  public List<ActorId> flappingMembers() throws InterruptedException {
    return inspectNow(NodeStateMachine::flappingMembers);
  }

  @Override
  public LagView lag() throws InterruptedException {
    return inspectNow(NodeStateMachine::lag);
  }

  @Override
  public List<PeerBehind> peersBehind() throws InterruptedException {
    return inspectNow(ProtocolSample::of).peersBehind();
  }

  @Override
  public @Nullable Duration replicationDelayP99() {
    return applier.lag().p99();
  }

  @Override
  public ProtocolStats protocolStats() throws InterruptedException {
    return inspect(NodeStateMachine::stats);
  }

  @Override
  public ProtocolSample protocolSample() throws InterruptedException {
    return healthMonitor.sample();
  }

  @Override
  public TransportStats transportStats() {
    return transport.stats();
  }

  @Override
  public TcpPort gossipTcpPort() {
    return transport.tcpPort();
  }

  @Override
  public long droppedMessages() {
    return inbox.dropped();
  }

  @Override
  public long skippedBroadcasts() {
    return storage.publisher().skipped();
  }

  @Override
  public void rejoin() throws InterruptedException {
    submit(new Input.Rejoin());
  }

  @Override
  public void restoreMembers(List<MemberUpdate> members) throws InterruptedException {
    submit(new Input.RestoreMembers(members));
  }

  @Override
  public void removeMember(ActorId member) throws InterruptedException {
    Optional<String> objection = inspect(machine -> machine.objectionToRemoving(member));
    if (objection.isPresent()) {
      throw new IllegalArgumentException(
          "cannot remove " + member.toUuidString() + ": " + objection.get());
    }
    submit(new Input.RemoveMember(member));
    store().saveGcState(inspect(machine -> machine.shared().snapshot()));
  }

  @Override
  public void retireBootstrapPeers(Set<String> retired, List<String> substitutes) {
    if (bootstrap.retire(retired, substitutes)) {
      driver.resolveBootstrap();
    }
  }

  @Override
  public void moveToCluster(int clusterId) throws InterruptedException {
    store().setClusterId(clusterId);
    submit(new Input.ChangeCluster(new ClusterId(clusterId, memberId)));
  }

  @Override
  public void reloadVersionVectors() {
    // The callback runs between two transactions, so later writes also reach the event loop later.
    store()
        .storedVersionVector(stored -> {
          var others = new TreeMap<>(stored);
          others.remove(actor());
          inbox.submit(new Input.VersionsReloaded(others));
        });
  }

  @Override
  public void reconfigure(ReloadableSettings group, NodeSettings next)
      throws ReloadFailedException {
    GossipSettings gossip = next.gossip();
    try {
      switch (group) {
        case STORAGE -> store().reconfigure(Stores.config(next.storage(), next.tombstoneGc()));
        case SCHEMA -> schema().reconfigure(next.schema());
        case PROTOCOL -> tuneProtocols(protocolConfig(next));
        case COMPRESSION -> transport.setCompression(Transports.acceptsCompression(gossip));
        case TRANSPORT -> transport.reconfigure(Transports.config(gossip));
        case CERTIFICATES -> certificates.reconfigure(gossip.tls());
        case BOOTSTRAP -> bootstrap.setPeers(gossip.bootstrap());
        case MEMBER_ID -> {
          memberId = gossip.memberId();
          submit(new Input.ChangeCluster(new ClusterId(store().clusterId(), gossip.memberId())));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the node is stopping
    }
  }

  @Override
  public void reloadCertificates() throws ReloadFailedException {
    certificates.reloadFiles();
  }

  @Override
  public void setUnsavedRevocations(List<X509CRL> lists) {
    certificates.setUnsavedRevocations(lists);
  }

  @Override
  public RecordRelay recordRelay() {
    return relay;
  }

  private void tuneProtocols(ProtocolConfig config) throws InterruptedException {
    loop.inspect(machine -> {
      machine.reconfigure(config);
      return true;
    });
  }

  @Override
  public void addMergeListener(MergeListener listener) {
    applier.addListener(listener);
  }

  @Override
  public void setMemberNames(Map<ActorId, String> names) {
    driver.setMemberNames(names);
  }

  @Override
  public void addMembershipListener(Consumer<Event> listener) {
    membershipListeners.add(listener);
  }

  @Override
  public Timestamp hybridTime() {
    return clock.now();
  }

  @Override
  public boolean isUnableToApply() {
    return applier.isUnableToApply();
  }

  @Override
  public void sendHealth(NodeAddress to, HealthPacket packet) {
    if (packet.body().isResponse()) {
      transport.sendResponse(Addresses.socket(to), HealthCodec.encode(packet));
    } else {
      transport.sendDatagram(Addresses.socket(to), HealthCodec.encode(packet));
    }
  }

  @Override
  public void setHealthReceiver(Consumer<HealthPacket> receiver) {
    peerLink.setHealthReceiver(receiver);
  }

  private void notifyMembershipListeners(Effect effect) {
    if (effect instanceof Effect.EmitEvent(Event event)
        && (event instanceof Event.MemberUp
            || event instanceof Event.MemberSuspected
            || event instanceof Event.MemberCleared
            || event instanceof Event.PingUnanswered
            || event instanceof Event.Rejoined
            || event instanceof Event.MemberDown)) {
      membershipListeners.forEach(listener -> listener.accept(event));
    }
  }

  private void submit(Input input) throws InterruptedException {
    inbox.put(new Inbox.Item.ForNode(input));
  }
}
