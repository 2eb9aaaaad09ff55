package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.discovery.hosts.CatalogHost;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.HealthEffect;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthEntry.Change;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;
import dev.verdigris.healthprotocol.HealthEntry.DeregistrationRequest;
import dev.verdigris.healthprotocol.HealthEntry.Maintenance;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.HealthProtocol;
import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.healthprotocol.InstanceDirectory;
import dev.verdigris.healthprotocol.OwnerStatus;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Drives the [HealthProtocol] on the health thread, and applies its effects to the catalog and the hosts.
///
/// The methods are thread-safe, except for those that are marked *in a task*. They may only be
/// called by a task that was passed to this class.
public final class HealthTracker implements AutoCloseable {
  private static final System.Logger LOG = Environment.logger(HealthTracker.class);

  /// At this limit, further packets are dropped. Anti-entropy repairs the loss.
  private static final int PACKETS_QUEUED_MAX = 8_192;

  /// The interval at which the logs are measured and trimmed.
  private static final Duration TRIM_INTERVAL = Duration.ofSeconds(1);

  /// Changes within this time share one update of [#failures].
  private static final Duration SUMMARY_DELAY = Duration.ofMillis(50);

  /// The local health score (0 to 8) from which this node distrusts its own verdicts.
  private static final int FAILING_PROBES_SCORE = 6;

  private final Environment node;
  private final MemoryCatalog catalog;
  private final boolean hasCatalog;
  private final HostView hosts;
  private final Runnable onFailuresChanged;
  private final Consumer<DeregistrationRequest> onDeregistrationRequest;
  private final MemoryAccount logMemory = MemoryPlan.PROCESS.open(MemoryUse.HEALTH_LOGS);
  private final HealthLoop thread;
  private final OwnerDirectory directory;
  private final LongAdder probes = new LongAdder();
  private final AtomicInteger queuedPackets = new AtomicInteger();
  private final LongAdder droppedPackets = new LongAdder();
  private final Map<ActorId, String> names = new ConcurrentHashMap<>();
  private volatile Failures failures = Failures.NONE;

  // Confined to the thread.

  /// The nodes whose status is not [OwnerStatus#UP].
  private final Set<String> degraded = new HashSet<>();

  /// The nodes and the verdicts that are passed to [#hosts] after this step.
  private final Set<String> changedNodes = new HashSet<>();

  private final Map<ActorId, @Nullable HostStatus> changedHosts = new HashMap<>();

  /// The owners of the nodes in the previous run, until the catalog has loaded each node.
  private final Map<String, ActorId> storedOwners = new HashMap<>();

  private HealthProtocol.Settings settings;
  private @Nullable HealthProtocol protocol;
  private boolean isSummaryScheduled;
  private long summarizedIndex;
  private Moment trimmedAt;

  /// The listeners run on the health thread, and must not block.
  ///
  /// @param hasCatalog false on a node without discovery, whose `catalog` stays empty
  public HealthTracker(
      Environment node,
      MemoryCatalog catalog,
      boolean hasCatalog,
      HostView hosts,
      Duration unsupervisedMax,
      Runnable onFailuresChanged,
      Consumer<DeregistrationRequest> onDeregistrationRequest) {
    this.onDeregistrationRequest = onDeregistrationRequest;
    this.node = node;
    this.catalog = catalog;
    this.hasCatalog = hasCatalog;
    this.hosts = hosts;
    this.onFailuresChanged = onFailuresChanged;
    settings = new HealthProtocol.Settings(unsupervisedMax, false, true);
    trimmedAt = node.now();
    thread = new HealthLoop(node, catalog, this::poll);
    directory = new OwnerDirectory(thread::editor, node, hosts);
  }

  /// Starts the view of hosts, and continues from the verdicts that it has stored. Call this before any other
  /// method.
  public void start() {
    Map<ActorId, HostStatus> stored = hosts.start();
    node.restoreMembers(membersOf(stored.values()));
    node.followMembership(
        (self, members) -> thread.execute(() -> createProtocol(self, stored, members)),
        event -> thread.execute(() -> protocol().onMembership(event, node.now())));
    node.setHealthReceiver(this::receive);
    node.followCatchUp(() -> thread.execute(() -> setDistrustsSelf(!node.isCaughtUp())));
    thread.repeat(HealthProtocol.REPEAT_INTERVAL, this::pruneAnnounced);
  }

  /// The member list is stored only once a minute, so it may lack a host, or have a silent one as alive.
  private static List<MemberUpdate> membersOf(Collection<HostStatus> hosts) {
    var members = new ArrayList<MemberUpdate>();
    for (HostStatus each : hosts) {
      if (each.member() != null) {
        Liveness liveness = each.silence() == null ? Liveness.ALIVE : Liveness.DOWN;
        members.add(new MemberUpdate(each.member(), 0, liveness));
      }
    }
    return members;
  }

  private void createProtocol(
      Identity self, Map<ActorId, HostStatus> stored, List<MemberView> members) {
    Moment now = node.now();
    var created =
        new HealthProtocol(
            self,
            settings,
            node.healthLimits(),
            directory,
            () -> node.unixMillis() * 1_000_000,
            node.newRandom(),
            this::perform,
            now);
    protocol = created;
    stored.forEach((actor, status) -> created.restore(actor, status, now));
    for (Host each : hosts.all().values()) {
      if (each.actor() != null && stored.containsKey(each.actor())) {
        storedOwners.put(each.name(), each.actor());
      }
    }
    for (MemberView each : members) {
      Identity member = each.identity();
      if (each.liveness().isActive()) {
        created.onMembership(new Event.MemberUp(member), now);
      }
      switch (each.liveness()) {
        case ALIVE -> {}
        case SUSPECT -> created.onMembership(new Event.MemberSuspected(member, List.of()), now);
        case DOWN ->
            created.onMembership(new Event.MemberDown(member, Event.DownReason.REPORTED), now);
      }
    }
  }

  private HealthProtocol protocol() {
    return Objects.requireNonNull(protocol);
  }

  private void receive(HealthPacket packet) {
    if (queuedPackets.get() >= PACKETS_QUEUED_MAX) {
      droppedPackets.increment();
      return;
    }
    queuedPackets.incrementAndGet();
    thread.execute(() -> {
      queuedPackets.decrementAndGet();
      protocol().onPacket(packet, node.now());
    });
  }

  private @Nullable Moment poll(Moment now) {
    if (protocol == null) {
      return null;
    }
    Moment next = protocol.poll(now);
    if (node.checksAllInvariants()) {
      protocol.checkInvariants();
    }
    if (now.since(trimmedAt).compareTo(TRIM_INTERVAL) >= 0) {
      trimmedAt = now;
      logMemory.set(protocol.trimLogs(Math.max(0, logMemory.bytes() + logMemory.availableBytes())));
      thread.afterStep(this::updateSelfTrust);
    }
    changedNodes.addAll(thread.editor().changedNodes());
    thread.afterStep(this::publishHosts);
    thread.afterStep(this::scheduleSummary);
    return next;
  }

  /// The score is read on the event loop, so an idle node does not ask for it.
  private void updateSelfTrust() {
    boolean distrusts =
        !node.isCaughtUp()
            || (protocol().isJudgingOutage() && node.localHealthScore() >= FAILING_PROBES_SCORE);
    if (distrusts != settings.distrustsSelf()) {
      thread.execute(() -> setDistrustsSelf(distrusts));
    }
  }

  private void publishHosts() {
    var nodes = new HashMap<String, @Nullable CatalogHost>();
    for (String name : changedNodes) {
      NodeView view = catalog.node(name);
      nodes.put(
          name,
          view == null || !view.name().equals(name)
              ? null
              : CatalogHost.of(view, directory.ownerOf(name)));
    }
    hosts.apply(nodes, changedHosts, settings.isServing());
    changedNodes.clear();
    changedHosts.clear();
  }

  private void perform(HealthEffect effect) {
    switch (effect) {
      case HealthEffect.Send(var to, var packet) -> node.sendHealth(to, packet);
      case HealthEffect.TestPort test -> testPorts(test);
      case HealthEffect.TestHost(var test, var address) -> {
        probes.increment();
        node.probes().testHost(address, resultOf(test));
      }
      case HealthEffect.RunCheck run -> runCheck(run);
      case HealthEffect.Announced(var owner, var change) ->
          directory
              .namesOf(owner)
              .forEach(name -> thread.editor().putAnnounced(name, change, false));
      case HealthEffect.RunStarted(var owner) -> endUnconfirmedMaintenance(owner);
      case HealthEffect.AnnouncementsEnded(var owner) ->
          directory
              .namesOf(owner)
              .forEach(name -> thread.editor().removeAnnounced(name, _ -> true));
      case HealthEffect.DeregistrationRequested(var request) ->
          onDeregistrationRequest.accept(request);
      case HealthEffect.StatusChanged(var owner, var status) ->
          directory.namesOf(owner).forEach(name -> setStatus(name, status));
      case HealthEffect.HostChanged(var actor, var status) -> changedHosts.put(actor, status);
    }
  }

  /// Ends each maintenance that only an earlier run has announced. No row would ever end it.
  private void endUnconfirmedMaintenance(ActorId owner) {
    CatalogEditor editor = thread.editor();
    for (String name : directory.namesOf(owner)) {
      editor.removeAnnounced(
          name,
          each ->
              each instanceof Maintenance maintenance
                  && maintenance.isOn()
                  && !editor.hasRow(name, each)
                  && !protocol().changesOf(owner).contains(each));
    }
  }

  private void testPorts(HealthEffect.TestPort test) {
    PeerTests tests = directory.testsOf(test.owner(), test.instance());
    if (tests == null) {
      return;
    }
    for (int port : tests.ports()) {
      probes.increment();
      node.probes().testPort(tests.address(), port, test.isOwnerOnLoopback(), resultOf(test));
    }
  }

  private Consumer<Boolean> resultOf(HealthEffect.TestPort test) {
    return isOpen -> thread.execute(() -> protocol().onPortTested(test, isOpen, node.now()));
  }

  private void runCheck(HealthEffect.RunCheck run) {
    Consumer<ProbePlan.Outcome> onResult =
        outcome -> thread.execute(() -> protocol().onCheckRun(run, outcome, node.now()));
    PeerTests tests = directory.testsOf(run.owner(), run.instance());
    if (tests == null) {
      onResult.accept(ProbePlan.Outcome.INCONCLUSIVE);
    } else {
      probes.increment();
      tests.start(run, node.probes(), onResult);
    }
  }

  private void setStatus(String name, OwnerStatus status) {
    changedNodes.add(name);
    thread.editor().setOwnerStatus(name, status.withoutHost());
    boolean isDegraded = !status.equals(OwnerStatus.UP) && !status.equals(OwnerStatus.EXTERNAL);
    var _ = isDegraded ? degraded.add(name) : degraded.remove(name);
  }

  /// Discards the announced changes that have expired and override no row. Repeats this node's own
  /// that still do, because its database is stuck.
  private void pruneAnnounced() {
    for (ActorId owner : directory.owners()) {
      for (String name : directory.namesOf(owner)) {
        if (thread.editor().hasAnnounced(name)) {
          pruneAnnouncedOf(owner, name);
        }
      }
    }
  }

  private void pruneAnnouncedOf(ActorId owner, String name) {
    CatalogEditor editor = thread.editor();
    Set<Change> current = new HashSet<>(protocol().changesOf(owner));
    editor.removeAnnounced(
        name,
        each -> !editor.hasRow(name, each) && !current.contains(HealthProtocol.shorten(each)));
    if (!owner.equals(node.actor())) {
      editor.ageAnnounced(name);
    } else {
      editor.announced(name).stream()
          .filter(each -> !(each instanceof CheckResult) && editor.hasRow(name, each))
          .forEach(each -> protocol().announce(each, node.now()));
    }
  }

  private void scheduleSummary() {
    boolean mayDiffer =
        protocol().isIsolated() != failures.isIsolated()
            || (catalog.lastIndex() != summarizedIndex
                && !(degraded.isEmpty() && failures.isEmpty()));
    if (mayDiffer && settings.isServing() && !isSummaryScheduled) {
      isSummaryScheduled = true;
      var _ = thread.schedule(SUMMARY_DELAY, () -> summarize(failures.downRows()));
    }
  }

  private void summarize(Map<String, Long> earlierRows) {
    isSummaryScheduled = false;
    summarizedIndex = catalog.lastIndex();
    Failures before = failures;
    Failures after =
        Failures.of(catalog, degraded, earlierRows, protocol().isIsolated(), node.unixMillis());
    failures = after;
    if (after.isIsolated() && !before.isIsolated()) {
      LOG.log(
          Level.WARNING,
          "most nodes are unreachable; services without a reachable instance keep their last known"
              + " ones");
    } else if (before.isIsolated() && !after.isIsolated()) {
      LOG.log(Level.INFO, "most nodes are reachable again");
    }
    if (!after.downRows().equals(before.downRows())) {
      onFailuresChanged.run();
    }
  }

  /// Reports that clients are about to see the catalog.
  ///
  /// @param storedDownRows [Failures#downRows] of the previous run
  public void startServing(Map<String, Long> storedDownRows) {
    thread.run(() -> {
      configure(settings.unsupervisedMax(), true, settings.distrustsSelf());
      storedOwners.clear();
      summarize(storedDownRows);
    });
  }

  /// Does the same on a node without a catalog, and does not block.
  void startServingHosts() {
    thread.execute(() -> configure(settings.unsupervisedMax(), true, settings.distrustsSelf()));
  }

  public void setUnsupervisedMax(Duration duration) {
    thread.execute(() -> configure(duration, settings.isServing(), settings.distrustsSelf()));
  }

  private void setDistrustsSelf(boolean value) {
    configure(settings.unsupervisedMax(), settings.isServing(), value);
  }

  private void configure(Duration unsupervisedMax, boolean isServing, boolean distrustsSelf) {
    settings = new HealthProtocol.Settings(unsupervisedMax, isServing, distrustsSelf);
    protocol().configure(settings);
  }

  /// Applies changed rows, and returns when the catalog shows them.
  ///
  /// @param nodes the names under which `edit` changes anything
  public void editCatalog(Collection<String> nodes, Consumer<CatalogEditor> edit) {
    thread.run(() -> {
      edit.accept(thread.editor());
      for (String name : nodes) {
        ActorId owner = directory.ownerOf(name);
        if (owner != null) {
          protocol().onCatalogChanged(owner, node.now());
        }
      }
    });
  }

  /// In a task: sets the owner of a node that has been added, or null if it is external or removed.
  public void setOwner(String name, @Nullable ActorId owner) {
    ActorId before = directory.setOwner(name, owner);
    ActorId stored = storedOwners.remove(name);
    if (stored != null && owner != null && !stored.equals(owner)) {
      protocol().onOwnerReplaced(stored, owner, node.now()); // while this node was stopped
    }
    if (before != null && !before.equals(owner)) {
      names.remove(before, name);
    }
    if (owner != null) {
      names.put(owner, name);
    }
    if (before != null && !before.equals(owner)) {
      protocol().onOwnerReplaced(before, owner, node.now());
      thread.editor().removeAnnounced(name, _ -> true);
    }
    if (owner == null) {
      setStatus(name, OwnerStatus.EXTERNAL);
    } else if (!owner.equals(before)) {
      setStatus(name, protocol().statusOf(owner));
      protocol().changesOf(owner).forEach(each -> thread.editor().putAnnounced(name, each, false));
    }
  }

  /// In a task: shows the state of one of this node's checks here, and announces it to all peers.
  public void announce(Check check) {
    announce(toChange(check));
  }

  /// In a task: does the same for any change.
  public void announce(Change change) {
    protocol().announce(change, node.now());
    showLocally(change);
  }

  /// In a task: shows the state of one of this node's checks here, ahead of its row.
  public void showLocally(Check check) {
    showLocally(toChange(check));
  }

  private void showLocally(Change change) {
    if (node.actor().equals(directory.ownerOf(localName()))) {
      thread.editor().putAnnounced(localName(), change, true);
    }
  }

  private static Change toChange(Check check) {
    if (check.isMaintenance()) {
      return new Maintenance(
          check.serviceId(),
          check.status() == Status.CRITICAL,
          check.changedAtMillis(),
          check.notes());
    }
    CheckStatus status =
        switch (check.status()) {
          case PASSING -> CheckStatus.PASSING;
          case WARNING -> CheckStatus.WARNING;
          case CRITICAL -> CheckStatus.CRITICAL;
        };

    return new CheckResult(check.id(), status, check.changedAtMillis(), check.output());
  }

  /// In a task: returns whether the row of one of this node's checks lacks its last result.
  public boolean isAheadOfRow(String checkId) {
    return thread.editor().isAheadOfRow(localName(), checkId);
  }

  /// In a task: see [HealthProtocol#forgetRegistration].
  public void forgetRegistration(String instance) {
    protocol().forgetRegistration(instance);
  }

  /// In a task: see [HealthProtocol#announceUnchecked].
  public void announceUnchecked(String instance, boolean isUnchecked) {
    protocol().announceUnchecked(instance, isUnchecked, node.now());
  }

  /// In a task: see [HealthProtocol#announceRestart].
  public void announceRestart(Duration usual, Map<String, Duration> shorter) {
    protocol().announceRestart(usual, shorter, node.now());
  }

  /// See [HealthProtocol#requestDeregistration].
  public void requestDeregistration(DeregistrationRequest request) {
    thread.execute(() -> protocol().requestDeregistration(request, node.now()));
  }

  /// Returns whether an instance of this node is left out only because neither its first check nor
  /// a peer's confirmation has arrived.
  public boolean awaitsOwnEvidence() {
    return Objects.requireNonNull(
        call(() ->
            protocol()
                .statusOf(node.actor())
                .exceptions()
                .containsValue(OwnerStatus.Verdict.DROPPED)));
  }

  /// Returns whether a host is unreachable from this node. After a start, that hides all its instances until
  /// their ports have been tested.
  public boolean hasUnreachableHost() {
    return Objects.requireNonNull(call(() -> degraded.stream().anyMatch(this::isUnreachable)));
  }

  private boolean isUnreachable(String name) {
    ActorId owner = directory.ownerOf(name);
    return owner != null
        && protocol().statusOf(owner).verdictOf(InstanceDirectory.HOST)
            == OwnerStatus.Verdict.UNREACHABLE_FROM_HERE;
  }

  /// See [HealthProtocol#awaitsLogs].
  public boolean awaitsLogs() {
    return Objects.requireNonNull(call(() -> protocol().awaitsLogs()));
  }

  /// Returns whether a member runs discovery, as far as this node knows.
  public boolean isAnnouncing(ActorId member) {
    return Objects.requireNonNull(call(() -> protocol().isAnnouncing(member)));
  }

  /// See [HealthProtocol#isPresent].
  public boolean isPresent(ActorId member) {
    return Objects.requireNonNull(call(() -> protocol().isPresent(member)));
  }

  /// In a task: runs an action after the announcements have been sent and the catalog shows them.
  public void afterStep(Runnable action) {
    thread.afterStep(action);
  }

  /// See [HealthProtocol#announcePresence]. Returns when the announcement has been sent.
  public void announcePresence(boolean hasLeft) {
    thread.run(() -> {
      protocol().announceHost(new HealthEntry.HostInfo(node.bootId(), hasCatalog), node.now());
      protocol().announcePresence(hasLeft, node.now());
    });
  }

  /// Queues a task for the health thread. It must not block.
  public void execute(Runnable task) {
    thread.execute(task);
  }

  /// Runs a task on the health thread, and returns its result once the catalog shows its changes.
  public <T> @Nullable T call(Supplier<@Nullable T> task) {
    var result = new AtomicReference<T>();
    thread.run(() -> result.set(task.get()));
    return result.get();
  }

  public Timer schedule(Duration delay, Runnable task) {
    return thread.schedule(delay, task);
  }

  public void repeat(Duration interval, Runnable task) {
    thread.repeat(interval, task);
  }

  /// Explains each instance of a service.
  ///
  /// @param otherRegion the instances to which the service would fail over
  public List<Explanation> explain(String service, List<Instance> otherRegion) {
    return Objects.requireNonNull(
        call(() -> explainer().explain(catalog.service(service), otherRegion)));
  }

  /// Explains the [exceptions][Explanation#isException] of a service, without their observations.
  public List<Explanation> explainExceptions(
      ServiceView service, Supplier<List<Instance>> otherRegion) {
    List<Instance> exceptions =
        service.instances().stream().filter(Explanation::isException).toList();
    if (exceptions.isEmpty()) {
      return List.of();
    }
    List<Instance> standby = otherRegion.get();
    return Objects.requireNonNull(
        call(() -> explainer().explainBriefly(service, exceptions, standby)));
  }

  /// In a task, or [after its step][#afterStep]: returns the [Explanation#reason] of an instance of this cluster.
  public String reason(Instance instance, Ranking.@Nullable Rank rank) {
    return explainer().reason(instance, rank);
  }

  private Explainer explainer() {
    return new Explainer(protocol(), directory, catalog.localNode(), node.now(), node.unixMillis());
  }

  /// Returns the names of the nodes that are down because they have left.
  public Set<String> leftNodes() {
    return Objects.requireNonNull(
        call(() -> degraded.stream().filter(this::hasLeft).collect(Collectors.toSet())));
  }

  private boolean hasLeft(String name) {
    ActorId owner = directory.ownerOf(name);
    return owner != null && protocol().hasLeft(owner);
  }

  /// Returns a live view of the owners' node names, which never blocks.
  public Map<ActorId, String> names() {
    return Collections.unmodifiableMap(names);
  }

  public String localName() {
    return catalog.localNode().name();
  }

  public Failures failures() {
    return failures;
  }

  /// Returns the number of port tests and checks that this node has run on instances of other nodes.
  public long probes() {
    return probes.sum();
  }

  public long droppedPackets() {
    return droppedPackets.sum();
  }

  @Override
  public void close() {
    thread.close();
    logMemory.close();
  }
}
