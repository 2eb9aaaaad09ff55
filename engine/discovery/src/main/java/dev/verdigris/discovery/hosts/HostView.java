package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.StoreException;
import dev.verdigris.time.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the list of hosts in memory, and copies it to the table behind the view `verdigris_hosts`. The public
/// methods are thread-safe.
///
/// Until the node is ready, the hosts of its previous run stand. The health protocol then continues from their
/// verdicts, so that a restart changes no route. The list in memory never waits for the table.
public final class HostView implements AutoCloseable {
  private static final System.Logger LOG = Environment.logger(HostView.class);

  /// The interval at which distances and removals are read, and a failed write is retried.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// A poll is skipped once for each of this many hosts, and always once.
  private static final int HOSTS_PER_SKIPPED_POLL = 100;

  /// The least time between two updates, so that the hosts of a wide fault share transactions.
  private static final Duration UPDATE_INTERVAL_MIN = Duration.ofMillis(50);

  /// How long a starting node may take to hear of the members that it has not stored.
  private static final Duration MEMBERS_WAIT = Duration.ofSeconds(10);

  private final Environment node;
  private final Supplier<Node> localNode;
  private final TaskQueue worker;
  private final Runnable wake;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> firstWrite = new CompletableFuture<>();
  private volatile Map<String, Host> hosts = Map.of();
  private volatile Set<ActorId> listed = Set.of();
  private volatile @Nullable Moment readyAt;
  private volatile boolean isRestored;
  private volatile boolean isStored;

  // Guarded by `this`.

  private final Map<String, CatalogHost> catalogHosts = new HashMap<>();
  private final Map<ActorId, HostStatus> statuses = new HashMap<>();
  private boolean isServing;

  // Confined to the task queue.

  private HostStatusJson json;
  private Map<String, Host> written = Map.of();
  private boolean isWriting;
  private boolean isWriteFailing;
  private boolean isUpdateScheduled;
  private @Nullable Moment updatedAt;
  private int pollsToSkip;

  public HostView(Environment node, Supplier<Node> localNode) {
    this.node = node;
    this.localNode = localNode;
    json = new HostStatusJson(node.now(), node.unixMillis());
    worker = node.newQueue("discovery-hosts");
    wake = worker.coalescing(this::updateSoon);
  }

  /// Reads the hosts of the previous run, and starts to follow the membership.
  ///
  /// @return the statuses from which the health protocol continues
  public Map<ActorId, HostStatus> start() {
    var members = new HashMap<ActorId, Identity>();
    var cluster = new AtomicReference<ClusterId>();
    node.followMembership(
        (self, all) -> {
          cluster.set(self.cluster());
          all.forEach(each -> members.put(each.identity().actor(), each.identity()));
        },
        event -> {
          if (event instanceof Event.MemberUp || event instanceof Event.MemberDown) {
            wake.run();
          }
        });
    var stored = new TreeMap<ActorId, HostStatus>();
    worker.run(() -> restore(Objects.requireNonNull(cluster.get()), members, stored));
    worker.repeat(POLL_INTERVAL, this::poll);
    return stored;
  }

  /// The table may be that of a peer's snapshot or of a backup, which has no members. It then does not say which
  /// host this is, and its verdicts do not count.
  private void restore(
      ClusterId cluster, Map<ActorId, Identity> members, Map<ActorId, HostStatus> found) {
    var stored = new TreeMap<String, Host>();
    read(rows -> HostTable.read(rows, json, cluster, members))
        .forEach(each -> stored.put(each.name(), each));
    written = Map.copyOf(stored);
    isRestored = !members.isEmpty() && stored.values().stream().anyMatch(this::isThisHost);
    for (Host each : stored.values()) {
      if ((isRestored || isThisHost(each)) && each.actor() != null && each.status() != null) {
        found.put(each.actor(), each.status());
      }
    }

    var own = new HostList(self(), written, Map.of(), List.of(), node.unixMillis());
    own.addSelf();
    Host self = own.build().values().iterator().next();
    stored.replaceAll((_, each) -> each.withSelf(false, each.bootId()));
    stored.merge(self.name(), self, (old, _) -> old.withSelf(true, self.bootId()));
    setHosts(stored);
    write();
  }

  /// A rename keeps the actor, and a power failure keeps the name.
  private boolean isThisHost(Host stored) {
    return stored.isSelf()
        && (node.actor().equals(stored.actor()) || localNode.get().name().equals(stored.name()));
  }

  private <T> List<T> read(Function<CatalogRows, List<T>> query) {
    try {
      return node.store().read(query);
    } catch (SqliteException | StoreException failure) {
      LOG.log(Level.WARNING, "cannot read the stored hosts reason={0}", failure.getMessage());
      return List.of();
    }
  }

  /// Applies the changes of one step of the health protocol together. Does not block.
  ///
  /// @param nodes has null for a name that the catalog no longer has
  /// @param judged has null for an actor that is no longer judged
  /// @param isComplete whether all nodes of the catalog and all verdicts have been passed by now
  public synchronized void apply(
      Map<String, @Nullable CatalogHost> nodes,
      Map<ActorId, @Nullable HostStatus> judged,
      boolean isComplete) {
    boolean hasChanged = merge(nodes, catalogHosts);
    hasChanged |= merge(judged, statuses);
    if (isComplete && (hasChanged || !isServing)) {
      isServing = true;
      wake.run();
    }
  }

  private static <K, V> boolean merge(Map<K, @Nullable V> changes, Map<K, V> target) {
    boolean hasChanged = false;
    for (Map.Entry<K, @Nullable V> each : changes.entrySet()) {
      V value = each.getValue();
      V before = value == null ? target.remove(each.getKey()) : target.put(each.getKey(), value);
      hasChanged |= !Objects.equals(before, value);
    }
    return hasChanged;
  }

  private void poll() {
    if (pollsToSkip-- <= 0) {
      updateSoon();
    }
    write();
  }

  private void updateSoon() {
    Duration wait =
        updatedAt == null ? Duration.ZERO : UPDATE_INTERVAL_MIN.minus(node.now().since(updatedAt));
    if (!wait.isPositive()) {
      update();
    } else if (!isUpdateScheduled) {
      isUpdateScheduled = true;
      var _ =
          worker.schedule(
              wait,
              () -> {
                isUpdateScheduled = false;
                update();
              });
    }
  }

  private void update() {
    List<CatalogHost> nodes;
    Map<ActorId, HostStatus> judged;
    synchronized (this) {
      if (!isServing) {
        return;
      }
      nodes = List.copyOf(catalogHosts.values());
      judged = new HashMap<>(statuses);
    }
    Moment now = node.now();
    Moment since = readyAt;
    boolean isFirst = since == null;

    // The members are read last, so that they are never older than the verdicts on them.
    var list = new HostList(self(), hosts, judged, node.hosts(), node.unixMillis());
    list.addCatalog(nodes);
    list.addSelf();
    list.addMembers();
    list.addRemoved(
        isFirst ? read(HostTable::deletedNodes) : List.of(),
        since == null || since.plus(MEMBERS_WAIT).isAfter(now));
    Map<String, Host> next = list.build();

    updatedAt = now;
    pollsToSkip = 1 + next.size() / HOSTS_PER_SKIPPED_POLL;
    if (isFirst || !next.equals(hosts)) {
      setHosts(next);
      readyAt = isFirst ? now : since;
      listeners.forEach(Runnable::run);
      if (!isWriteFailing) {
        write();
      }
    }
  }

  private HostList.Self self() {
    return new HostList.Self(localNode.get(), node.actor(), node.gossipAddress(), node.bootId());
  }

  private void setHosts(Map<String, Host> next) {
    var actors = new HashSet<ActorId>();
    for (Host each : next.values()) {
      if (each.actor() != null && each.state() != Host.State.REMOVED) {
        actors.add(each.actor());
      }
    }
    listed = actors;
    hosts = Collections.unmodifiableMap(next);
  }

  private void write() {
    if (isWriting) {
      return;
    }
    Map<String, Host> wanted = hosts;
    boolean isCurrent = isReady();
    if (json.isOutdatedAt(node.now(), node.unixMillis())) {
      json = new HostStatusJson(node.now(), node.unixMillis());
    } else if (wanted.equals(written)) {
      firstWrite.complete(null);
      isStored |= isCurrent;
      return;
    }
    isWriting = true;
    var _ =
        node.store()
            .replaceLocalRows(
                LocalTable.HOSTS,
                wanted.values().stream().map(each -> HostTable.toRow(each, json)).toList())
            .whenComplete(
                (_, failure) -> worker.execute(() -> onWritten(wanted, isCurrent, failure)));
  }

  private void onWritten(Map<String, Host> rows, boolean isCurrent, @Nullable Throwable failure) {
    isWriting = false;
    firstWrite.complete(null);
    isStored |= isCurrent;
    if (failure != null && !isWriteFailing) {
      LOG.log(
          Level.WARNING,
          "cannot update verdigris_hosts, will retry reason={0}",
          failure.getMessage());
    }
    isWriteFailing = failure != null;
    if (failure == null) {
      written = rows;
      write();
    }
  }

  /// The result completes when the view shows this host with its current boot ID, or the attempt has failed.
  public CompletableFuture<Void> whenSelfIsStored() {
    return firstWrite;
  }

  /// Returns whether [#start] has found the verdicts of this node's previous run.
  public boolean isRestored() {
    return isRestored;
  }

  /// Returns whether an actor has a host that has not been removed.
  public boolean isListed(ActorId actor) {
    return listed.contains(actor);
  }

  /// Returns whether the hosts are those of this run.
  public boolean isReady() {
    return readyAt != null;
  }

  /// Returns whether the view has shown the hosts of this run, or the attempt to write them has failed.
  public boolean isStored() {
    return isStored;
  }

  /// Returns a host, which may have been removed, or null if this node does not know of one with that name.
  public @Nullable Host find(String name) {
    return hosts.get(name);
  }

  /// Returns an immutable snapshot of the hosts by name.
  public Map<String, Host> all() {
    return hosts;
  }

  /// Calls a listener when the view becomes ready, and after each change. It must not block.
  ///
  /// @return an action that removes the listener
  public Runnable addListener(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public void close() {
    worker.close(() -> {});
  }
}
