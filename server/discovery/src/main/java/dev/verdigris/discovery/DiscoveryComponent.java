package dev.verdigris.discovery;

import dev.verdigris.access.AuditLog;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.component.HostState;
import dev.verdigris.component.Metric;
import dev.verdigris.component.WebRoute;
import dev.verdigris.component.config.HostName;
import dev.verdigris.discovery.admin.DeletedKeysRequest;
import dev.verdigris.discovery.admin.ExplainRoute;
import dev.verdigris.discovery.admin.KeyRecovery;
import dev.verdigris.discovery.admin.NodeDirectory;
import dev.verdigris.discovery.admin.ProbeHandler;
import dev.verdigris.discovery.admin.ProbeRequest;
import dev.verdigris.discovery.admin.ServiceCommands;
import dev.verdigris.discovery.admin.ServiceRequest;
import dev.verdigris.discovery.admin.SqlInstancesRoute;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.FrontEndType;
import dev.verdigris.discovery.frontend.StartupHold;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.queries.QueryStore;
import dev.verdigris.discovery.regions.RegionsConfig;
import dev.verdigris.discovery.registry.RegistryCounters;
import dev.verdigris.discovery.registry.RegistrySettings;
import dev.verdigris.discovery.runtime.BugReporter;
import dev.verdigris.discovery.runtime.DefinitionFiles;
import dev.verdigris.discovery.runtime.HostsSetup;
import dev.verdigris.discovery.runtime.RegistryService;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.model.ActorId;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the catalog, this node's registrations and the front ends, for one actor.
final class DiscoveryComponent implements Component<DiscoveryConfig> {

  private final NodeContext node;
  private final DiscoveryConfig initial;
  private final MemoryAccount memory;
  private final MemoryCatalog catalog;

  private final RegistryService registry;
  private AuditLog audit = new AuditLog(System::currentTimeMillis);
  private final DefinitionFiles files;
  private final KeyRecovery keyRecovery;
  private final QueryGate queryGate;
  private Scheduler.@Nullable Task queryPolls; // guarded by this
  private final List<FrontEnd<?>> frontEnds = new ArrayList<>();
  private final ShutdownStack created = new ShutdownStack();
  private final ShutdownStack started = new ShutdownStack();

  private final CompletableFuture<Void> mayServe = new CompletableFuture<>();

  /// Null without front ends.
  private @Nullable QueryStore queries;

  /// A front end and the configuration that it has applied.
  private static final class FrontEnd<C> {
    private final FrontEndType<C> type;
    private final Component<C> component;
    private C config;

    FrontEnd(FrontEndType<C> type, DiscoveryContext context, DiscoveryConfig initial) {
      this.type = type;
      this.config = initial.frontEnd(type.type());
      this.component = type.create(context, config);
    }

    void reload(DiscoveryConfig all) throws ReloadFailedException {
      C next = all.frontEnd(type.type());
      if (!next.equals(config)) {
        component.reload(next);
        config = next;
      }
    }
  }

  DiscoveryComponent(ComponentContext context, DiscoveryConfig config) {
    this(context.node(), context.version(), config, Long.MAX_VALUE, context::requestShutdown);
    var store = new QueryStore(node, catalog);
    queries = store;
    audit = context.identities().audit();
    var shared =
        new DiscoveryContext(
            context,
            catalog,
            registry.health(),
            registry.hosts(),
            registry,
            files,
            store,
            mayServe);
    for (FrontEndType<?> type : FrontEnds.ALL) {
      FrontEnd<?> frontEnd = new FrontEnd<>(type, shared, config);
      created.add("discovery front end", frontEnd.component);
      frontEnds.add(frontEnd);
    }
  }

  /// Creates the component without front ends.
  DiscoveryComponent(
      NodeContext node,
      String release,
      DiscoveryConfig config,
      long catalogBytesMax,
      Runnable shutdown) {
    this.node = node;
    this.initial = config;
    String name = config.host().name();
    this.memory = MemoryPlan.PROCESS.open(MemoryUse.CATALOG, catalogBytesMax);
    var bugs = new BugReporter();
    this.catalog =
        new MemoryCatalog(
            localNode(node, name == null ? hostName() : name, config.host().datacenter(), config),
            System::currentTimeMillis,
            bugs,
            memory);
    this.registry =
        new RegistryService(
            node,
            release,
            catalog,
            settings(config.limits()),
            DisabledDiscovery.registrationFile(node),
            readAuthorities(config.checkCaFile()),
            bugs,
            shutdown);
    this.queryGate = new QueryGate(node, config);
    this.keyRecovery =
        new KeyRecovery(node.store(), config.limits().deletedKeyRetention(), () -> audit);
    this.files = new DefinitionFiles(registry, node.problems(), node.scheduler());
  }

  private static Node localNode(
      NodeContext node, String name, String datacenter, DiscoveryConfig config) {
    DiscoveryConfig.Host host = config.host();
    String wan =
        config.frontEnds().get(RegionsConfig.class) instanceof RegionsConfig regions
            ? regions.wanAddress()
            : null;
    String address =
        host.address() == null
            ? NetUtil.toAddressString(node.gossipAddress().getAddress())
            : host.address();
    var tagged = new HashMap<String, String>();
    Map.of("lan", address, "wan", wan == null ? address : wan)
        .forEach((tag, each) -> {
          tagged.put(tag, each);
          if (NetUtil.isValidIpV4Address(each) || NetUtil.isValidIpV6Address(each)) {
            tagged.put(tag + (each.contains(":") ? "_ipv6" : "_ipv4"), each);
          }
        });
    return new Node(name, Node.idOf(name), address, datacenter, tagged, host.meta());
  }

  private static String hostName() {
    String name;
    try {
      name = HostName.local();
    } catch (IOException _) {
      name = "";
    }
    if (!Names.isNodeName(name)) {
      throw new IllegalArgumentException(
          "the host name \"" + name + "\" cannot be a node name; set discovery.node_name");
    }
    return name;
  }

  private static List<X509Certificate> readAuthorities(@Nullable Path file) {
    try {
      return file == null ? List.of() : CertificateFiles.readCertificates(file);
    } catch (TlsException invalid) {
      throw new IllegalArgumentException(
          "discovery.check_ca_file cannot be used: " + invalid.getMessage(), invalid);
    }
  }

  private static RegistrySettings settings(DiscoveryConfig.Limits limits) {
    return new RegistrySettings(
        limits.servicesMax(),
        limits.checksMax(),
        limits.removeAfter(),
        limits.deregisterAfterMin(),
        limits.unsupervisedMax(),
        limits.restartMax());
  }

  Catalog catalog() {
    return catalog;
  }

  RegistryService registry() {
    return registry;
  }

  @Override
  public StartPhase startPhase() {
    return StartPhase.LOOKUPS;
  }

  @Override
  public synchronized void start() throws IOException, TlsException {
    boolean isStarted = false;
    try {
      started.add("catalog memory", memory);
      node.store().defineBuiltInView(CatalogTables.INSTANCES_VIEW, CatalogTables.INSTANCES_SELECT);
      HostsSetup.define(node);
      keyRecovery.start(node.scheduler(), started);
      started.add("service registry", registry).start();
      node.setMemberNames(registry.health().names());
      started
          .add("service definition files", files)
          .configure(initial.services(), initial.servicePaths());
      registry.sqlServices().configure(initial.sqlServices());
      node.problems().addSource(this::sqlServiceProblems);
      node.problems().addSource(queryGate::problems);
      registry.startPublishing();
      if (queries != null) {
        started.add("prepared queries", queries).start();
      }
      for (FrontEnd<?> each : frontEnds) {
        each.component.start();
        started.add("discovery front end", each.component::stop);
      }
      StartupHold.endWhenReady(mayServe, catalog);
      HostsSetup.awaitOwnRow(registry.hosts());
      isStarted = true;
    } finally {
      if (!isStarted) {
        started.close();
      }
    }
  }

  private List<NodeProblem> sqlServiceProblems() {
    return registry.sqlServices().failures().stream()
        .map(each ->
            new NodeProblem(
                ProblemCode.SQL_SERVICES_FAILING,
                Instant.ofEpochMilli(each.sinceMillis()),
                each.reason()))
        .toList();
  }

  @Override
  public synchronized void reload(DiscoveryConfig config) throws ReloadFailedException {
    if (!config.isEnabled()) {
      Component.logger(DiscoveryComponent.class)
          .log(Level.WARNING, "restart required to disable [discovery]");
      return;
    }
    DiscoveryConfig admitted = queryGate.admit(config);
    if (queryPolls == null && !queryGate.problems().isEmpty()) {
      queryPolls =
          node.scheduler()
              .repeat(
                  "discovery-waiting-queries",
                  QueryGate.POLL_INTERVAL,
                  QueryGate.POLL_INTERVAL,
                  this::applyWaitingQueries);
    }
    apply(admitted);
  }

  private synchronized void applyWaitingQueries() {
    try {
      Optional<DiscoveryConfig> admitted = queryPolls == null ? Optional.empty() : queryGate.poll();
      if (admitted.isPresent()) {
        apply(admitted.get());
      }
    } catch (ReloadFailedException failure) {
      Component.logger(DiscoveryComponent.class).log(Level.ERROR, "{0}", failure.getMessage());
    }
  }

  private void apply(DiscoveryConfig config) throws ReloadFailedException {
    catalog.setLocalNode(
        localNode(node, catalog.localNode().name(), initial.host().datacenter(), config));
    registry.reconfigure(settings(config.limits()));
    keyRecovery.setRetention(config.limits().deletedKeyRetention());
    registry.sqlServices().configure(config.sqlServices());
    files.configure(config.services(), config.servicePaths());
    for (FrontEnd<?> each : frontEnds) {
      each.reload(config);
    }
  }

  @Override
  public List<String> warnings() {
    return queryGate.warnings();
  }

  @Override
  public void stop() {
    synchronized (this) {
      if (queryPolls != null) {
        queryPolls.close();
        queryPolls = null;
      }
    }
    started.close();
  }

  @Override
  public void close() {
    created.close();
  }

  private <T> List<T> withFrontEnds(List<T> own, Function<Component<?>, List<T>> part) {
    var all = new ArrayList<>(own);
    frontEnds.forEach(each -> all.addAll(part.apply(each.component)));
    return all;
  }

  @Override
  public List<Metric> metrics() {
    RegistryCounters counters = registry.counters();
    return withFrontEnds(
        List.of(
            Metric.gauge(
                "verdigris_discovery_ready",
                "1 once the catalog is loaded and lookups are served.",
                () -> catalog.isReady() ? 1 : 0),
            Metric.gauge(
                "verdigris_discovery_isolated",
                "1 while most nodes are unreachable, so that their last known instances may be"
                    + " served.",
                () -> registry.membership().isIsolated() ? 1 : 0),
            Metric.gauge(
                "verdigris_discovery_failed_nodes",
                "Nodes in the catalog that are down, and have no unsupervised instance.",
                () -> registry.membership().downSince().size()),
            Metric.gauge(
                "verdigris_discovery_unsupervised_instances",
                "Instances that are returned because peers confirm them, although their node is"
                    + " down.",
                () -> registry.health().failures().unsupervisedInstances()),
            Metric.counter(
                "verdigris_discovery_peer_probes_total",
                "Port tests and checks that this node has run on other hosts and their instances.",
                registry.health()::probes),
            Metric.counter(
                "verdigris_discovery_health_packets_dropped_total",
                "Health datagrams from peers that were dropped because their queue was full.",
                registry.health()::droppedPackets),
            Metric.gauge(
                "verdigris_discovery_services",
                "Service names in the catalog.",
                catalog::serviceCount),
            Metric.gauge(
                "verdigris_discovery_instances",
                "Service instances in the catalog.",
                catalog::instanceCount),
            Metric.gauge(
                "verdigris_discovery_sql_instances",
                "Service instances that the queries of discovery.sql_services define.",
                registry.sqlServices()::instanceCount),
            Metric.gauge(
                "verdigris_discovery_sql_invalid_rows",
                "Rows of those queries that are skipped because they are invalid or repeat an ID.",
                registry.sqlServices()::invalidRowCount),
            Metric.gauge(
                "verdigris_discovery_sql_unknown_node_rows",
                "Rows of those queries that are left out because their node is not in the catalog.",
                catalog::sqlInstancesWithoutNode),
            Metric.gauge(
                "verdigris_discovery_local_instances",
                "Service instances that are registered with this node.",
                counters::services),
            Metric.gauge(
                "verdigris_discovery_local_checks",
                "Health checks that are registered with this node.",
                counters::checks),
            Metric.counter(
                "verdigris_discovery_probes_total",
                "HTTP, TCP, gRPC and script probes that this node has run.",
                counters::probes),
            Metric.counter(
                "verdigris_discovery_status_changes_total",
                "Changes of status of this node's checks.",
                counters::statusChanges)),
        Component::metrics);
  }

  @Override
  public boolean isReady() {
    return catalog.isReady() && registry.hosts().isStored();
  }

  @Override
  public Optional<String> nodeName() {
    return Optional.of(catalog.localNode().name());
  }

  @Override
  public Map<ActorId, String> nodeNames() {
    return new NodeDirectory(node.store(), catalog, registry).names();
  }

  @Override
  public Map<ActorId, String> nodeReleases() {
    return new NodeDirectory(node.store(), catalog, registry).releases();
  }

  @Override
  public List<HostState> hosts() {
    return HostsSetup.states(registry.hosts());
  }

  @Override
  public Optional<String> removeNode(String name) throws IOException {
    return new NodeDirectory(node.store(), catalog, registry).remove(name);
  }

  @Override
  public List<HealthProblem> healthProblems() {
    return withFrontEnds(registry.problems(), Component::healthProblems);
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return withFrontEnds(
        List.<AdminRoute<?>>of(
            new AdminRoute<DeletedKeysRequest>(DeletedKeysRequest::fromJson, keyRecovery),
            new AdminRoute<ProbeRequest>(
                ProbeRequest::fromJson, new ProbeHandler(registry.probes())),
            new AdminRoute<ServiceRequest>(
                ServiceRequest::fromJson, new ServiceCommands(catalog, registry, audit))),
        Component::adminRoutes);
  }

  @Override
  public List<WebRoute> webRoutes() {
    return withFrontEnds(
        List.of(
            ExplainRoute.of(new ServiceCommands(catalog, registry, audit)),
            SqlInstancesRoute.of(catalog, registry.sqlServices())),
        Component::webRoutes);
  }

  @Override
  public List<InetSocketAddress> addresses() {
    return withFrontEnds(List.of(), Component::addresses);
  }

  @Override
  public void awaitResponsive() throws InterruptedException {
    for (FrontEnd<?> each : frontEnds) {
      each.component.awaitResponsive();
    }
  }
}
