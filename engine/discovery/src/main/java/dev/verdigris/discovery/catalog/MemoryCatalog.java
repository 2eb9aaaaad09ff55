package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.SqlInstance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.healthprotocol.OwnerStatus;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The implementation of [Catalog]. It stores what it is given, and derives immutable views from
/// it. An edit costs time in proportion to the instances that it changes, and a lookup is
/// one hash table access.
///
/// ```java
/// var catalog = new MemoryCatalog(Node.of("a", "10.0.0.1"), node::unixMillis, node::reportBug);
/// catalog.edit(
///     edit ->
///         edit.putNode(catalog.localNode())
///             .putService("a", Service.of("web-1", "web", "", 8080))
///             .putCheck("a", Check.of("service:web-1", "web-1", Status.PASSING)));
/// catalog.markReady();
/// ```
public final class MemoryCatalog implements Catalog {
  /// Indexes are microseconds, as in earlier releases. This step leaves 14 significant digits, which
  /// is what Lua prints of a number.
  private static final long INDEX_STEP = 100;

  private final Map<String, NodeEntry> entries = new ConcurrentHashMap<>();
  private final Map<String, NodeEntry> entriesByLowercaseName = new ConcurrentHashMap<>();
  private final Map<String, ServiceView> services = new ConcurrentHashMap<>();
  private final Map<String, ServiceView> sortedServices = new ConcurrentSkipListMap<>();
  private final AddressIndex nodeAddresses = new AddressIndex();
  private final AddressIndex serviceAddresses = new AddressIndex();
  private final Map<Topic.Listing, Long> listingIndexes = new ConcurrentHashMap<>();
  private final Watchers watchers;
  private final LongSupplier unixMillis;
  private final AtomicLong lastIndex = new AtomicLong();

  private final CatalogLimit limit;
  private volatile Node localNode;
  private volatile boolean isReady;
  private volatile Map<String, Long> roundTrips = Map.of();
  private volatile Datacenters datacenters;
  private volatile List<Catalog> regions = List.of();
  private volatile Coverage coverage = Coverage.COMPLETE;
  private volatile int instanceCount;
  private volatile MissingRows missingRows = MissingRows.NONE;
  private @Nullable CatalogObserver observer; // guarded by `this`
  private boolean areDatacentersOutdated; // guarded by `this`

  /// The index of every unknown service: that of the last removal of a whole service.
  private volatile long unknownServiceIndex;

  private volatile long unknownNodeIndex;

  /// The changes to one service in one edit.
  private record ServiceDelta(List<Instance> removed, List<Instance> added) {
    ServiceDelta() {
      this(new ArrayList<>(), new ArrayList<>());
    }
  }

  /// Creates an empty catalog that is not ready, and whose memory is not counted.
  ///
  /// @param unixMillis the clock from which indexes are derived
  /// @param onBug receives the exceptions of watchers
  public MemoryCatalog(Node localNode, LongSupplier unixMillis, Consumer<Throwable> onBug) {
    this(localNode, unixMillis, onBug, MemoryPlan.PROCESS.open(MemoryUse.CATALOG));
    limit.memory.close();
  }

  /// @param memory counts the estimated size, and limits [CatalogEditor#replaceInstance]
  public MemoryCatalog(
      Node localNode, LongSupplier unixMillis, Consumer<Throwable> onBug, MemoryAccount memory) {
    this.unixMillis = unixMillis;
    this.watchers = new Watchers(onBug);
    this.limit = new CatalogLimit(memory);
    this.localNode = localNode;
    this.datacenters = Datacenters.of(localNode.datacenter(), List.of());
    renewIndexes(0);
  }

  /// Applies a batch of changes under one index, and notifies the watchers of what has changed.
  public synchronized void edit(Consumer<CatalogEditor> changes) {
    var editor = new CatalogEditor(entries, this, limit);
    try {
      changes.accept(editor);
    } finally {
      boolean hasNewOmissions = editor.hasOmitted && limit.publish(false);
      if (!editor.outdated.isEmpty()) {
        publish(editor.outdated);
      }
      if (hasNewOmissions) {
        watchers.topics().forEach(watchers::notify);
      }
    }
  }

  /// Returns the names under which anything is stored, including hidden instances and checks.
  public List<String> storedNodeNames() {
    return List.copyOf(entries.keySet());
  }

  /// Returns the IDs of the instances under which anything is stored for a node.
  public synchronized Set<String> storedInstanceIds(String node) {
    var ids = new HashSet<String>();
    NodeEntry entry = entries.get(node);
    if (entry != null) {
      ids.addAll(entry.services.keySet());
      entry.checks.values().forEach(check -> ids.add(check.serviceId()));
    }
    return ids;
  }

  /// Returns the rows of queries that are stored for a node, even if they are hidden.
  public synchronized List<SqlInstance> storedSqlInstances(String node) {
    NodeEntry entry = entries.get(node);
    return entry == null ? List.of() : List.copyOf(entry.sqlInstances.values());
  }

  /// Counts memory that the rows of queries have taken or, if negative, freed.
  public void addBytes(long bytes) {
    limit.memory.add(bytes);
  }

  /// See [CatalogLimit#hasRoom].
  public boolean hasRoom(boolean isForNewService) {
    return limit.hasRoom(isForNewService);
  }

  /// Returns whether all instances have fitted in memory, apart from the rows of queries.
  public boolean hasAllRegistrations() {
    return limit.incomplete.isEmpty();
  }

  /// Replaces the services whose lookups fail because of a query.
  public synchronized void setMissingRows(MissingRows next) {
    if (!next.equals(missingRows)) {
      missingRows = next;
      watchers.topics().forEach(watchers::notify);
    }
  }

  /// Runs `load`, which must replace every instance. Omitted services that fit then become complete.
  public void reload(Runnable load) {
    edit(_ -> limit.omitted.clear());
    load.run();
    synchronized (this) {
      if (limit.publish(true)) {
        watchers.topics().forEach(watchers::notify);
      }
    }
  }

  /// Returns a check as its row was last stored, even if it is hidden.
  public synchronized @Nullable Check storedCheck(String node, String id) {
    NodeEntry entry = entries.get(node);
    return entry == null ? null : entry.checks.get(id);
  }

  /// Starts to serve lookups.
  public synchronized void markReady() {
    if (!isReady) {
      renewIndexes(0);
      isReady = true;
      watchers.topics().forEach(watchers::notify);
    }
  }

  /// Replaces the only observer.
  public synchronized void setObserver(@Nullable CatalogObserver next) {
    observer = next;
  }

  /// Replaces what [#localNode] returns. The name and the datacenter must stay the same.
  public void setLocalNode(Node node) {
    localNode = node;
  }

  /// Replaces the round-trip times, in nanoseconds by node name.
  public void setRoundTrips(Map<String, Long> nanosByNode) {
    roundTrips = new HashMap<>(nanosByNode); // much faster than Map.copyOf for similar names
  }

  @Override
  public synchronized void setRegions(List<Catalog> nearestFirst, Collection<String> failingOver) {
    regions = List.copyOf(nearestFirst);
    touch(failingOver, Topic.Listing.REGIONS);
    if (observer != null) {
      observer.onRegionsChanged(failingOver);
    }
    if (failingOver.stream().anyMatch(name -> service(name).isEmpty())) {
      touch(List.of(), Topic.Listing.SERVICES); // It includes the services that fail over.
    }
  }

  /// Gives services and listings a new index, so that caches and watchers read them again.
  public synchronized void touch(Collection<String> names, Topic.Listing... listings) {
    long index = nextIndex();
    for (String name : names) {
      ServiceView old = service(name);
      if (old.isEmpty()) {
        unknownServiceIndex = index;
      } else {
        putView(lowercase(name), old.with(List.of(), List.of(), index));
      }
      watchers.notify(new Topic.OfService(name));
    }
    for (Topic.Listing each : listings) {
      listingIndexes.put(each, index);
      watchers.notify(each);
    }
  }

  /// Does the same as [#touch] for every topic.
  public synchronized void touchAll() {
    renewIndexes(0);
    watchers.topics().forEach(watchers::notify);
  }

  public void setCoverage(Coverage ofRegion) {
    coverage = ofRegion;
  }

  @Override
  public Coverage coverage() {
    return coverage;
  }

  public int instanceCount() {
    return instanceCount;
  }

  /// Returns the number of rows of queries that are hidden because their node is unknown.
  public synchronized int sqlInstancesWithoutNode() {
    return entries.values().stream()
        .mapToInt(entry -> entry.node == null ? entry.sqlInstances.size() : 0)
        .sum();
  }

  public int serviceCount() {
    return services.size();
  }

  /// Gives everything a new index, which is greater than `after`.
  private synchronized void renewIndexes(long after) {
    lastIndex.accumulateAndGet(after, Math::max);
    long index = nextIndex();
    services.forEach((key, old) -> putView(key, old.with(List.of(), List.of(), index)));
    entries.values().forEach(entry -> entry.index = index);
    unknownServiceIndex = index;
    unknownNodeIndex = index;
    for (Topic.Listing each : Topic.Listing.values()) {
      listingIndexes.put(each, index);
    }
  }

  private void publish(Map<NodeEntry, Set<String>> outdated) {
    long index = nextIndex();
    var changed = new LinkedHashSet<Topic>();
    var deltas = new HashMap<String, ServiceDelta>();
    outdated.forEach((entry, ids) -> {
      if (ids.remove(CatalogEditor.NODE_ITSELF)) {
        publishNode(entry, index, changed);
        ids.addAll(entry.instanceIds());
      }
      ids.forEach(id -> publishInstance(entry, id, index, deltas, changed));
      entry.index = index;
      changed.add(new Topic.OfNode(entry.name));
      if (entry.isEmpty()) {
        entries.remove(entry.name);
      }
    });
    deltas.forEach((key, delta) -> {
      publishService(key, delta, index, changed);
      changed.add(new Topic.OfService(key));
    });
    Datacenters before = datacenters;
    if (areDatacentersOutdated) {
      areDatacentersOutdated = false;
      datacenters = Datacenters.of(localNode.datacenter(), entriesByLowercaseName.values());
    }
    changed.add(Topic.Listing.ALL);
    for (Topic.Listing each : Topic.Listing.values()) {
      if (changed.contains(each)) {
        listingIndexes.put(each, index);
      }
    }
    changed.forEach(watchers::notify);
    for (Catalog each : regions) {
      if (each instanceof MemoryCatalog region && before.hides(each) != datacenters.hides(each)) {
        handOver(before.hides(each) ? this : region, before.hides(each) ? region : this);
      }
    }
  }

  /// Lets another catalog answer for a datacenter. Its indexes must exceed those that clients and
  /// caches have from the previous one.
  private static void handOver(MemoryCatalog from, MemoryCatalog to) {
    from.renewIndexes(0);
    to.renewIndexes(from.lastIndex());
    from.watchers.topics().forEach(from.watchers::notify);
    to.watchers.topics().forEach(to.watchers::notify);
  }

  private void publishNode(NodeEntry entry, long index, Set<Topic> changed) {
    NodeView before = entry.view;
    NodeView after = entry.buildView(index);
    entry.view = after;
    if (after != null) {
      nodeAddresses.add(after.ip(), entry.name);
      entriesByLowercaseName.put(lowercase(entry.name), entry);
    } else {
      unknownNodeIndex = index;
      entriesByLowercaseName.remove(lowercase(entry.name), entry);
    }
    if (before != null) {
      nodeAddresses.remove(before.ip(), entry.name);
    }
    if (before == null || after == null || !before.node().equals(after.node())) {
      changed.add(Topic.Listing.NODES);
      areDatacentersOutdated = true;
    } else if (Datacenters.isLive(before) != Datacenters.isLive(after)) {
      areDatacentersOutdated = true;
    }
  }

  private void publishInstance(
      NodeEntry entry,
      String id,
      long index,
      Map<String, ServiceDelta> deltas,
      Set<Topic> changed) {
    Instance before = entry.instances.get(id);
    Instance after = entry.buildInstance(id, before, false, index);
    if (before == null && after == null) {
      return;
    }
    boolean isRegistrationChanged =
        before == null
            || after == null
            || !before.service().equals(after.service())
            || !before.node().equals(after.node());
    if (after != null) {
      entry.putInstance(id, after);
      delta(deltas, after).added().add(after);
      if (isRegistrationChanged) {
        serviceAddresses.add(ownIp(after), after.service().name());
      }
    } else {
      entry.removeInstance(id);
    }
    if (before != null) {
      delta(deltas, before).removed().add(before);
      if (isRegistrationChanged) {
        serviceAddresses.remove(ownIp(before), before.service().name());
      }
    }
    if (isRegistrationChanged) {
      changed.add(Topic.Listing.SERVICES);
    }
  }

  private static @Nullable InetAddress ownIp(Instance instance) {
    return instance.service().address().isEmpty() ? null : instance.ip();
  }

  private static ServiceDelta delta(Map<String, ServiceDelta> deltas, Instance instance) {
    return deltas.computeIfAbsent(lowercase(instance.service().name()), _ -> new ServiceDelta());
  }

  private void publishService(String key, ServiceDelta delta, long index, Set<Topic> changed) {
    ServiceView view = apply(key, service(key), delta, index);
    if (view.hasUnreachableNode()) {
      view = applyLastResort(key, view, changed);
    }
    instanceCount = instanceCount() + delta.added().size() - delta.removed().size();
    if (view.isEmpty()) {
      unknownServiceIndex = index;
      services.remove(key);
      sortedServices.remove(key);
    } else {
      putView(key, view);
    }
  }

  /// Returns the last known instances of an isolated node to a service if, and only if, it has no
  /// other usable instance in their datacenter.
  private ServiceView applyLastResort(String key, ServiceView view, Set<Topic> changed) {
    var served = new HashSet<String>();
    for (Instance each : view.instances()) {
      if (each.status() != Status.CRITICAL && !isLastKnown(each)) {
        served.add(each.node().datacenter());
      }
    }
    var delta = new ServiceDelta();
    for (Instance each : view.instances()) {
      boolean isLastResort = !served.contains(each.node().datacenter());
      if (isLastKnown(each) && isLastResort == each.isUnreachable()) {
        NodeEntry entry = Objects.requireNonNull(entries.get(each.node().name()));
        String id = each.service().id();
        Instance next =
            Objects.requireNonNull(entry.buildInstance(id, each, isLastResort, view.index()));
        entry.putInstance(id, next);
        entry.index = view.index();
        changed.add(new Topic.OfNode(entry.name));
        delta.removed().add(each);
        delta.added().add(next);
      }
    }
    return apply(key, view, delta, view.index());
  }

  private ServiceView apply(String key, ServiceView view, ServiceDelta delta, long index) {
    if (observer != null) {
      observer.onReplaced(key, delta.removed(), delta.added());
    }
    return view.with(delta.removed(), delta.added(), index);
  }

  private boolean isLastKnown(Instance instance) {
    NodeEntry entry =
        instance.host().liveness() == NodeLiveness.UNREACHABLE
            ? entries.get(instance.node().name())
            : null;
    return entry != null
        && entry.ownerStatus.verdictOf(instance.service().id()) == OwnerStatus.Verdict.LAST_KNOWN;
  }

  private void putView(String key, ServiceView view) {
    services.put(key, view);
    sortedServices.put(key, view);
  }

  @Override
  public Node localNode() {
    return localNode;
  }

  @Override
  public boolean isReady() {
    return isReady;
  }

  @Override
  public boolean isComplete(Topic topic) {
    BitSet incomplete = limit.incomplete;
    MissingRows missing = missingRows;
    return (incomplete.isEmpty() && missing.isEmpty())
        || switch (topic) {
          case Topic.OfService(String name) ->
              !incomplete.get(CatalogLimit.bit(name))
                  && !missing.services().get(CatalogLimit.bit(name))
                  && !(missing.lacksResult() && service(name).isEmpty());
          case Topic.OfNode(String name) -> name.equalsIgnoreCase(localNode.name());
          case Topic.Listing listing -> listing == Topic.Listing.NODES;
        };
  }

  @Override
  public String incompleteReason() {
    return missingRows.lacksResult() ? NO_RESULT : INCOMPLETE;
  }

  @Override
  public ServiceView service(String name) {
    String key = lowercase(name);
    ServiceView found = services.get(key);
    while (found == null) {
      // The index is valid only if the service was still unknown, and the index still current,
      // after it was read. Otherwise it could be newer than the empty result.
      long index = unknownServiceIndex;
      found = services.get(key);
      if (found == null && index == unknownServiceIndex) {
        return new ServiceView(name, index, List.of());
      }
    }
    return found;
  }

  @Override
  public Collection<ServiceView> services() {
    return Collections.unmodifiableCollection(sortedServices.values());
  }

  @Override
  public @Nullable NodeView node(String name) {
    NodeEntry entry = find(name);
    return entry == null ? null : entry.view;
  }

  @Override
  public List<NodeView> nodes() {
    return entries.values().stream()
        .flatMap(entry -> Stream.ofNullable(entry.view))
        .sorted(Comparator.comparing(NodeView::name))
        .toList();
  }

  @Override
  public Collection<Instance> instancesOn(String node) {
    NodeEntry entry = find(node);
    return entry == null ? List.of() : Collections.unmodifiableCollection(entry.instances.values());
  }

  @Override
  public @Nullable Instance instance(String node, String serviceId) {
    NodeEntry entry = find(node);
    return entry == null ? null : entry.instances.get(serviceId);
  }

  @Override
  public List<NodeView> nodesAt(InetAddress address) {
    return nodeAddresses.namesAt(address).stream()
        .flatMap(name -> Stream.ofNullable(node(name)))
        .toList();
  }

  @Override
  public List<String> serviceNamesAt(InetAddress address) {
    return serviceAddresses.namesAt(address);
  }

  @Override
  public List<String> datacenters() {
    return datacenters.all();
  }

  @Override
  public @Nullable Catalog region(String name) {
    for (Catalog each : regions) {
      if (each.localNode().datacenter().equalsIgnoreCase(name)) {
        return datacenters.hides(each) ? null : each;
      }
    }
    return null;
  }

  @Override
  public List<Catalog> regions() {
    return regions;
  }

  @Override
  public long roundTripNanos(String node) {
    return node.equals(localNode.name()) ? 0 : roundTrips.getOrDefault(node, UNKNOWN_ROUND_TRIP);
  }

  @Override
  public long index(Topic topic) {
    return switch (topic) {
      case Topic.OfService(String name) -> service(name).index();
      case Topic.OfNode(String name) -> {
        NodeEntry entry = find(name);
        // A node that has just become visible has no index yet.
        yield entry == null || entry.index == 0 ? unknownNodeIndex : entry.index;
      }
      case Topic.Listing listing -> Objects.requireNonNull(listingIndexes.get(listing));
    };
  }

  @Override
  public long lastIndex() {
    return lastIndex.get();
  }

  @Override
  public long nextIndex() {
    long nowMicros = unixMillis.getAsLong() * 1000;
    return lastIndex.updateAndGet(last -> Math.max(last + INDEX_STEP, nowMicros));
  }

  @Override
  public Watch watch(Topic topic, Runnable listener) {
    return watchers.add(topic, listener);
  }

  private @Nullable NodeEntry find(String name) {
    NodeEntry exact = entries.get(name);
    return exact != null && exact.view != null
        ? exact
        : entriesByLowercaseName.get(lowercase(name));
  }

  private static String lowercase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
