package dev.verdigris.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.runtime.RegistryService;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/// Real nodes with the catalog but without front ends, connected through a [TestRelay].
final class TestNodes implements AutoCloseable {
  private final Path directory;
  private final TestRelay relay = new TestRelay();
  private final List<TestNode> nodes = new ArrayList<>();

  TestNodes(Path directory) {
    this.directory = directory;
  }

  static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(assertion);
  }

  /// Returns a node that has not been started. It joins the nodes that were added before it.
  TestNode add(String name) throws IOException {
    List<TestNode> earlier = List.copyOf(nodes);
    TestNode node = addStandalone(name);
    for (TestNode peer : earlier) {
      node.joins(peer);
    }
    return node;
  }

  /// Returns a node that has not been started, and has no bootstrap peers.
  TestNode addStandalone(String name) throws IOException {
    var node = new TestNode(name, directory.resolve("node-" + nodes.size()));
    nodes.add(node);
    return node;
  }

  /// Returns how many packets did not reach a node that was cut off, or did not leave it.
  long droppedPackets() {
    return relay.dropped.sum();
  }

  @Override
  public void close() throws IOException {
    nodes.forEach(TestNode::stop);
    relay.close();
  }

  final class TestNode {
    final Path data;
    final TestRelay.Port port = relay.new Port();
    final List<Path> servicePaths = new ArrayList<>();
    final List<Path> schemaPaths = new ArrayList<>();
    String name;
    Map<String, String> meta = Map.of();
    Map<String, String> sqlServices = Map.of();
    boolean isEnabled = true;
    @Nullable String address;
    @Nullable Path caFile;
    int servicesMax = 100_000;
    long catalogBytesMax = Long.MAX_VALUE;
    Duration removeAfter = Duration.ofHours(1);
    Duration unsupervisedMax = Duration.ofMinutes(10);
    Duration restartMax = Duration.ofMinutes(10);
    Duration deletedKeyRetention = Duration.ofDays(7);
    Duration catchUpTimeout = Duration.ofMinutes(1);
    private final List<String> bootstrap = new ArrayList<>();
    private @Nullable NodeSupervisor supervisor;
    private volatile @Nullable DiscoveryComponent component;

    TestNode(String name, Path data) throws IOException {
      this.name = name;
      this.data = data;
    }

    void joins(TestNode peer) throws IOException {
      bootstrap.add("127.0.0.1:" + peer.port.address().getPort());
    }

    DiscoveryConfig config() {
      return new DiscoveryConfig(
          isEnabled,
          new DiscoveryConfig.Host(name, address, "dc1", meta),
          List.of(),
          List.copyOf(servicePaths),
          sqlServices,
          caFile,
          new DiscoveryConfig.Limits(
              servicesMax,
              100_000,
              removeAfter,
              Duration.ZERO,
              unsupervisedMax,
              restartMax,
              deletedKeyRetention),
          Map.of());
    }

    /// Starts the node, and waits until its catalog is ready.
    TestNode start() throws Exception {
      launch();
      eventually(() -> assertThat(!isEnabled || catalog().isReady()).isTrue());
      return this;
    }

    TestNode launch() throws Exception {
      Files.createDirectories(data);
      DiscoveryConfig config = config();
      port.isCutOff = false;
      supervisor =
          NodeSupervisor.start(
              new NodeSettings(
                  StorageSettings.of(data.resolve("state.db")),
                  SchemaSettings.of(schemaPaths).withBuiltIn(new DiscoverySection().tables(config)),
                  new GossipSettings(
                      port.endpoints(),
                      bootstrap,
                      null,
                      null,
                      BroadcastConfig.Mode.PLUMTREE,
                      GossipSettings.Link.DEFAULT,
                      catchUpTimeout,
                      GossipSettings.BATCH_DELAY),
                  ReaperConfig.OFF),
              (node, resources) -> {
                if (isEnabled) {
                  var started =
                      new DiscoveryComponent(node, "test", config, catalogBytesMax, () -> {});
                  started.start();
                  resources.add("discovery", started::stop);
                  component = started;
                } else {
                  var disabled = new DisabledDiscovery(node, config);
                  disabled.start();
                  resources.add("discovery", disabled::stop);
                }
              });
      return this;
    }

    void stop() {
      if (supervisor != null) {
        supervisor.close();
        supervisor = null;
      }
    }

    /// Stops the node without telling its peers.
    void kill() {
      port.isCutOff = true;
      stop();
    }

    void loseDisk() throws IOException {
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }

    void reload() throws Exception {
      requireNonNull(component).reload(config());
    }

    NodeContext context() {
      return requireNonNull(supervisor).current();
    }

    Catalog catalog() {
      return requireNonNull(component).catalog();
    }

    RegistryService registry() {
      return requireNonNull(component).registry();
    }

    /// Registers a definition that is written with single quotes.
    void register(String json, Object... arguments) throws Exception {
      String text = String.format(Locale.ROOT, json, arguments).replace('\'', '"');
      registry().register(Definitions.service(Json.parse(text)), false);
    }

    /// Returns `node/id=status` for each instance of a service.
    List<String> instances(String service) {
      return catalog().service(service).instances().stream()
          .map(each -> each.node().name() + "/" + each.service().id() + "=" + each.status().label())
          .toList();
    }

    void expect(String service, String... instances) {
      eventually(() -> assertThat(instances(service)).containsExactly(instances));
    }

    /// Returns the first check of one of this node's instances.
    Check check(String serviceId) {
      return requireNonNull(catalog().instance(name, serviceId)).checks().getFirst();
    }

    /// Returns the number of versions that this node has written. It asks the writer, because
    /// readers can see a commit before the version vector in memory shows it.
    long versions() {
      return requireNonNull(context().store().storedVersionVector().get(context().actor()))
          .head()
          .value();
    }

    void execute(String sql) {
      context().store().transact(Deadline.NONE, session -> session.execute(sql));
    }

    /// Returns the first column of a query.
    List<String> query(String sql) {
      return context()
          .store()
          .query(
              Deadline.NONE,
              session -> {
                var values = new ArrayList<String>();
                try (Statement rows = session.prepare(sql)) {
                  while (rows.step()) {
                    values.add(rows.columnText(0));
                  }
                }
                return values;
              });
    }
  }
}
