package dev.verdigris.agent;

import dev.verdigris.access.Identities;
import dev.verdigris.agent.users.UserDirectory;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.HostState;
import dev.verdigris.component.Metric;
import dev.verdigris.component.WebRoute;
import dev.verdigris.component.config.HostName;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.sockets.FreezeDetector;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.config.AccessConfig;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.ConfigSchema;
import dev.verdigris.model.ActorId;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Health;
import dev.verdigris.store.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The components of one actor, and the context that they share.
final class ComponentSet implements ComponentContext {
  private record Entry<C>(ComponentType<C> type, Component<C> component) {
    void reload(Config next) throws ReloadFailedException {
      component.reload(next.get(type.type()));
    }
  }

  private final NodeContext node;
  private final UserDirectory users;
  private final StopRequest stopRequest;
  private final SocketBinder sockets;
  private final List<Entry<?>> entries = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile Supplier<Config> latestConfig;
  private volatile @Nullable ClientObserver clientObserver;
  private volatile @Nullable ConfigReloader boundReloader;
  private volatile boolean isStarted;

  private ComponentSet(
      NodeContext node, Config latest, StopRequest stopRequest, SocketStore store) {
    this.sockets = new SocketBinder(new PreemptingSocketStore(store, node.gossipTcpPort()));
    this.stopRequest = stopRequest;
    this.node = node;
    this.users = new UserDirectory(node, latest.get(AccessConfig.class));
    this.latestConfig = () -> latest;
  }

  /// Creates every component that the schema of `initial` lists.
  ///
  /// @param initial the configuration that the process started with
  /// @param latest the configuration as it was last reloaded
  static ComponentSet create(
      NodeContext node,
      Config initial,
      Config latest,
      StopRequest stopRequest,
      SocketStore store,
      ShutdownStack resources) {
    var set = new ComponentSet(node, latest, stopRequest, store);
    resources.add("users", set.users);
    node.problems().addSource(set::componentProblems);
    node.problems().addSource(set.sockets::problems);
    FreezeDetector pauses = set.sockets.pauses();
    resources.add(
        "freeze detector",
        node.scheduler().repeatInline(FreezeDetector.PERIOD, () -> pauses.tick(System.nanoTime())));
    for (Section<?> section : initial.schema().sections()) {
      if (section instanceof ComponentType<?> type) {
        set.add(type, initial, resources);
      }
    }
    return set;
  }

  private <C> void add(ComponentType<C> type, Config initial, ShutdownStack resources) {
    Component<C> component = type.create(this, initial.get(type.type()));
    entries.add(new Entry<>(type, resources.add(name(component), component)));
  }

  private static String name(Component<?> component) {
    return component.getClass().getName();
  }

  void start(ShutdownStack resources) throws IOException, TlsException {
    for (Component<?> component : inStartOrder()) {
      component.start();
      resources.add(name(component), component::stop);
    }
    isStarted = true;
    resources.add("readiness", () -> isStarted = false);
    started.complete(null);
  }

  /// Reloads each component whenever a key of its section changes.
  void bindTo(ConfigReloader reloader) {
    latestConfig = reloader::config;
    boundReloader = reloader;
    for (Entry<?> entry : entries) {
      List<Key<?>> keys = ConfigSchema.keysOf(entry.type());
      reloader.on(path -> keys.stream().anyMatch(key -> key.matches(path)), entry::reload);
    }
  }

  @Override
  public List<String> reloadConfig() {
    ConfigReloader reloader = boundReloader;
    try {
      return reloader == null ? List.of("the node is starting") : reloader.reload().failures();
    } catch (ConfigException invalid) {
      return List.of(String.valueOf(invalid.getMessage()));
    }
  }

  List<Component<?>> all() {
    return entries.stream().<Component<?>>map(Entry::component).toList();
  }

  List<Component<?>> inStartOrder() {
    return all().stream().sorted(Comparator.comparing(Component::startPhase)).toList();
  }

  /// Returns the addresses of the component whose configuration is a `section`.
  List<InetSocketAddress> addresses(Class<?> section) {
    return entries.stream()
        .filter(entry -> entry.type().type().equals(section))
        .flatMap(entry -> entry.component().addresses().stream())
        .toList();
  }

  @Override
  public NodeContext node() {
    return node;
  }

  @Override
  public Identities identities() {
    return users.identities();
  }

  @Override
  public SocketBinder sockets() {
    return sockets;
  }

  UserDirectory users() {
    return users;
  }

  @Override
  public String version() {
    return Objects.requireNonNullElse(
        Agent.class.getPackage().getImplementationVersion(), "(not packaged)");
  }

  @Override
  public <C> C latestConfig(Class<C> section) {
    return latestConfig.get().get(section);
  }

  @Override
  public void requestShutdown() {
    stopRequest.submit();
  }

  @Override
  public Path spillDirectory() {
    Path database = node.settings().storage().database();
    return database.toAbsolutePath().resolveSibling("spill/" + database.getFileName());
  }

  @Override
  public ClientObserver clientObserver() {
    return Objects.requireNonNullElse(clientObserver, ClientObserver.NONE);
  }

  @Override
  public synchronized void observeClients(ClientObserver observer) {
    if (clientObserver != null) {
      throw new IllegalStateException("another component already observes clients");
    }
    clientObserver = observer;
  }

  @Override
  public List<Metric> componentMetrics() {
    return Stream.concat(
            Stream.concat(
                Stream.of(ProblemCode.values()).map(this::problemGauge), users.metrics().stream()),
            all().stream().flatMap(component -> component.metrics().stream()))
        .toList();
  }

  @Override
  public List<WebRoute> webRoutes() {
    return all().stream().flatMap(component -> component.webRoutes().stream()).toList();
  }

  private Metric problemGauge(ProblemCode code) {
    return new Metric(
        Metric.Kind.GAUGE,
        "verdigris_problem",
        "1 while the node has the problem given by `code`, otherwise 0.",
        Map.of("code", code.code()),
        () -> node.problems().has(code) ? 1 : 0);
  }

  /// Returns the components' [warnings][Component#warnings].
  List<String> warnings() {
    return all().stream().flatMap(component -> component.warnings().stream()).toList();
  }

  private List<NodeProblem> componentProblems() {
    return all().stream()
        .flatMap(component -> component.healthProblems().stream())
        .map(problem ->
            new NodeProblem(ProblemCode.COMPONENT_FAILING, problem.since(), problem.reason()))
        .toList();
  }

  @Override
  public CompletableFuture<Void> started() {
    return started.copy();
  }

  @Override
  public boolean isReady() {
    return isStarted && node.catchUp().isReady() && all().stream().allMatch(Component::isReady);
  }

  @Override
  public String nodeName() {
    return all().stream()
        .flatMap(each -> each.nodeName().stream())
        .findFirst()
        .orElseGet(ComponentSet::hostName);
  }

  private static String hostName() {
    try {
      return HostName.local();
    } catch (IOException _) {
      return "localhost";
    }
  }

  @Override
  public Map<ActorId, String> nodeNames() {
    return readIfPossible(Component::nodeNames);
  }

  @Override
  public List<HostState> hosts() {
    return all().stream().flatMap(component -> component.hosts().stream()).toList();
  }

  Map<ActorId, String> nodeReleases() {
    return readIfPossible(Component::nodeReleases);
  }

  Map<String, String> nodeRoles() {
    return readIfPossible(Component::nodeRoles);
  }

  /// The commands that diagnose a busy or damaged database must still work.
  private <K extends Comparable<K>> Map<K, String> readIfPossible(
      Function<Component<?>, Map<K, String>> part) {
    var values = new TreeMap<K, String>();
    try {
      all().forEach(component -> values.putAll(part.apply(component)));
      return values;
    } catch (StoreException | SqliteException _) {
      return Map.of();
    }
  }

  Map<ActorId, String> readNodeNames() {
    var names = new TreeMap<ActorId, String>();
    all().forEach(component -> names.putAll(component.nodeNames()));
    return names;
  }

  @Override
  public Health health() {
    return node.problems().list().stream()
        .filter(problem -> problem.code().isCritical())
        .findFirst()
        .<Health>map(problem -> new Health.Unhealthy(problem.since(), problem.message()))
        .orElseGet(Health.Healthy::new);
  }
}
