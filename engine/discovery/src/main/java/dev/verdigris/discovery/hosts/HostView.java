package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.protocol.Event;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.StoreException;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the list of hosts in memory, and copies it to the table behind the view `verdigris_hosts`. The public
/// methods are thread-safe.
///
/// Until the node is ready, the hosts of its previous run stand, so that a restart changes no route. The list
/// in memory never waits for the table.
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
  private final @Nullable Catalog catalog;
  private final TaskQueue worker;
  private final Runnable wake;
  private final LostMembers lost = new LostMembers();
  private final Map<String, CatalogHost> catalogHosts = new ConcurrentHashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Map<String, Host> hosts = Map.of();
  private volatile boolean isCatalogServed;
  private volatile @Nullable Moment readyAt;
  private volatile boolean isStored;

  // Confined to the task queue.

  private Map<String, Host> written = Map.of();
  private boolean isWriting;
  private boolean isWriteFailing;
  private boolean isUpdateScheduled;
  private @Nullable Moment updatedAt;
  private int pollsToSkip;

  /// @param catalog null for a node without discovery, which follows the membership alone
  public HostView(Environment node, @Nullable Catalog catalog) {
    this.node = node;
    this.catalog = catalog;
    worker = node.newQueue("discovery-hosts");
    wake = worker.coalescing(this::updateSoon);
  }

  /// Reads the hosts of the previous run, and starts to follow the membership.
  public void start() {
    worker.run(this::restore);
    node.followMembership(
        (_, _) -> {},
        event -> {
          if (!(event instanceof Event.PingUnanswered)) {
            worker.execute(() -> lost.onMembership(event, node.now()));
            wake.run();
          }
        });
    node.followCatchUp(wake);
    worker.repeat(POLL_INTERVAL, this::poll);
    wake.run();
  }

  /// The table may be that of a peer's snapshot or of a backup, so it does not say which host this is.
  private void restore() {
    var stored = new TreeMap<String, Host>();
    read(HostTable::read).forEach(each -> stored.put(each.name(), each));
    written = Map.copyOf(stored);
    var own = new HostList(written, List.of(), node.unixMillis());
    addSelf(own);
    stored.replaceAll((name, each) -> each.withSelf(name.equals(ownName())));
    own.build().forEach(stored::putIfAbsent);
    hosts = Collections.unmodifiableMap(stored);
    write();
  }

  private <T> List<T> read(Function<CatalogRows, List<T>> query) {
    try {
      return node.store().read(query);
    } catch (SqliteException | StoreException failure) {
      LOG.log(Level.WARNING, "cannot read the stored hosts reason={0}", failure.getMessage());
      return List.of();
    }
  }

  /// Replaces what the catalog says about a name. Does not block.
  ///
  /// @param host null if the catalog has no such node
  public void put(String name, @Nullable CatalogHost host) {
    CatalogHost before = host == null ? catalogHosts.remove(name) : catalogHosts.put(name, host);
    if (isCatalogServed && (host == null ? before != null : !host.equals(before))) {
      wake.run();
    }
  }

  /// Reports that all nodes of the catalog have been [put][#put]. Does not block.
  public void onCatalogServed() {
    isCatalogServed = true;
    wake.run();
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
    if (!(catalog == null ? node.isReady() : isCatalogServed)) {
      return;
    }
    Moment now = node.now();
    Moment since = readyAt;
    boolean isFirst = since == null;
    List<MemberView> members = node.hosts();
    lost.update(members, now);

    var list = new HostList(hosts, members, node.unixMillis());
    list.addCatalog(catalogHosts.values(), ownName());
    addSelf(list);
    list.addMembers(member -> lost.isLastKnown(member, now));
    list.addRemoved(
        isFirst && catalog != null ? read(HostTable::deletedNodes) : List.of(),
        since == null || since.plus(MEMBERS_WAIT).isAfter(now));
    Map<String, Host> next = list.build();

    updatedAt = now;
    pollsToSkip = 1 + next.size() / HOSTS_PER_SKIPPED_POLL;
    if (isFirst || !next.equals(hosts)) {
      hosts = Collections.unmodifiableMap(next);
      readyAt = isFirst ? now : since;
      listeners.forEach(Runnable::run);
      if (!isWriteFailing) {
        write();
      }
    }
  }

  private String ownName() {
    return catalog == null ? node.gossipAddress().expandedText() : catalog.localNode().name();
  }

  private void addSelf(HostList list) {
    Node self = catalog == null ? null : catalog.localNode();
    list.addSelf(
        ownName(),
        node.actor(),
        self == null ? node.gossipAddress().ipText() : self.address(),
        self == null ? Map.of() : self.meta());
  }

  private void write() {
    if (isWriting) {
      return;
    }
    Map<String, Host> wanted = hosts;
    boolean isCurrent = isReady();
    if (wanted.equals(written)) {
      isStored |= isCurrent;
      return;
    }
    isWriting = true;
    var _ =
        node.store()
            .replaceLocalRows(
                LocalTable.HOSTS, wanted.values().stream().map(HostTable::toRow).toList())
            .whenComplete(
                (_, failure) -> worker.execute(() -> onWritten(wanted, isCurrent, failure)));
  }

  private void onWritten(Map<String, Host> rows, boolean isCurrent, @Nullable Throwable failure) {
    isWriting = false;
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
