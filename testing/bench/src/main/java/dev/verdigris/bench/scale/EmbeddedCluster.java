package dev.verdigris.bench.scale;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.net.PacketFilter;
import dev.verdigris.net.TransportStats;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.node.transport.QueueSizes;
import dev.verdigris.node.transport.Transports;
import dev.verdigris.protocol.Event;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Real nodes in this process, with database files and QUIC on loopback.
final class EmbeddedCluster implements Cluster, AutoCloseable {
  /// The table and the value size of the simulator's transactions.
  private static final String SCHEMA =
      "CREATE TABLE service (id INTEGER NOT NULL PRIMARY KEY, note TEXT);";

  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private static final int CORES = Runtime.getRuntime().availableProcessors();
  private static final int BOOTSTRAP_NODES = 3;
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

  /// Another socket can take a free port before the node binds it, so a start is retried.
  private static final int START_ATTEMPTS = 3;

  private final long originNanos = System.nanoTime();
  private final Path directory;
  private final Path schema;
  private final ProcessClock clock;
  private final double coresPerNode;
  private final Map<Integer, Hooks> opened = new TreeMap<>();
  private final Network network = new Network();
  private final List<String> bootstrap = new ArrayList<>();
  private final Map<Integer, NodeSupervisor> running = new TreeMap<>();
  private final DownLog downs = new DownLog();
  private final ExecutorService background = Executors.newCachedThreadPool();
  private final List<Future<?>> tasks = new ArrayList<>();
  private long rows;

  /// @param coresPerNode the capacity that [#dedicateCpus] provides
  EmbeddedCluster(Path directory, ProcessClock clock, double coresPerNode) throws IOException {
    this.clock = clock;
    this.coresPerNode = coresPerNode;
    this.directory = directory;
    schema = Files.writeString(directory.resolve("schema.sql"), SCHEMA);
  }

  /// Returns the protocol configuration that these nodes derive from their settings.
  static ProtocolConfig protocolConfig() {
    return Transports.adaptProtocolConfig(
        QueueSizes.OF_PROCESS.scale(ProtocolConfig.DEFAULT),
        GossipSettings.of(ANY_PORT, List.of(), null));
  }

  /// Opens the databases and sockets of all nodes, which costs much CPU time, before any of them
  /// competes for it.
  void open(int nodes) throws IOException, InterruptedException {
    for (int node = 0; node < nodes; node++) {
      for (int attempt = 1; !opened.containsKey(node); attempt++) {
        try {
          tryToOpen(node);
        } catch (ExecutionException failure) {
          if (attempt == START_ATTEMPTS) {
            throw new IOException("node " + node + " cannot start", failure.getCause());
          }
        }
      }
    }
  }

  private void tryToOpen(int node) throws IOException, InterruptedException, ExecutionException {
    GossipSettings.Endpoints ports = freePorts();
    network.register(node, ports.bind());
    network.register(node, Objects.requireNonNull(ports.client()));
    NodeSettings settings = settings(node, ports);
    var hooks = new Hooks(node);
    background.execute(
        () -> {
          try {
            hooks.started.complete(NodeSupervisor.start(settings, hooks));
          } catch (NodeException | InterruptedException | RuntimeException | Error failure) {
            hooks.prepared.completeExceptionally(failure);
            hooks.started.completeExceptionally(failure);
          }
        });
    hooks.prepared.get();
    opened.put(node, hooks);
    if (node < BOOTSTRAP_NODES) {
      bootstrap.add(Addresses.of(ports.bind()).toString());
    }
  }

  @Override
  public void start(int node) {
    Hooks hooks = Objects.requireNonNull(opened.remove(node), "the node is not open");
    hooks.mayStart.countDown();
    running.put(node, hooks.started.join());
  }

  private static GossipSettings.Endpoints freePorts() throws IOException {
    try (var listen = new DatagramSocket(ANY_PORT);
        var source = new DatagramSocket(ANY_PORT)) {
      return new GossipSettings.Endpoints(
          (InetSocketAddress) listen.getLocalSocketAddress(),
          null,
          (InetSocketAddress) source.getLocalSocketAddress());
    }
  }

  private NodeSettings settings(int node, GossipSettings.Endpoints ports) {
    GossipSettings defaults = GossipSettings.of(ports.bind(), bootstrap, null);
    return new NodeSettings(
        StorageSettings.of(directory.resolve("node-" + node).resolve("state.db")),
        SchemaSettings.of(List.of(schema)),
        new GossipSettings(
            ports,
            bootstrap,
            null,
            null,
            defaults.broadcast(),
            defaults.link(),
            defaults.catchUpTimeout()),
        ReaperConfig.OFF);
  }

  /// Disconnects the node before closing it, so that peers cannot tell this from a power failure.
  @Override
  public void crash(int node) {
    network.disconnect(node);
    tasks.add(background.submit(Objects.requireNonNull(running.remove(node))::close));
  }

  @Override
  public void write(int node) {
    NodeContext actor = actor(node);
    String sql = "INSERT INTO service VALUES (%d, hex(randomblob(32)))".formatted(++rows);
    tasks.add(
        background.submit(
            () ->
                actor
                    .store()
                    .transact(
                        Deadline.after(WRITE_TIMEOUT),
                        session -> {
                          try (Statement statement = session.prepare(sql)) {
                            statement.run();
                          }
                          return true;
                        })));
  }

  @Override
  public void dedicateCpus(Duration duration) {
    clock.slowDown(duration, coresPerNode * running.size() / CORES);
  }

  @Override
  public void partition(Set<Integer> group) {
    network.separate(group);
  }

  @Override
  public void heal() {
    network.separate(Set.of());
  }

  @Override
  public Duration now() {
    return Duration.ofNanos(System.nanoTime() - originNanos);
  }

  @Override
  public void runUntil(Duration time) throws InterruptedException {
    Thread.sleep(time.minus(now()));
    for (Future<?> task : tasks) {
      if (task.state() == Future.State.FAILED) {
        throw new IllegalStateException("a write or a shutdown failed", task.exceptionNow());
      }
    }
    tasks.removeIf(task -> task.state() == Future.State.SUCCESS);
  }

  @Override
  public ProtocolStats stats(int node) throws InterruptedException {
    return actor(node).protocolStats();
  }

  @Override
  public SortedMap<ActorId, ActorVersions> versionVector(int node) {
    return actor(node).store().versionVector();
  }

  @Override
  public Sent sent() {
    List<TransportStats> stats = transportStats();
    return new Sent(
        stats.stream().mapToLong(each -> each.datagramsSent() + each.datagramsDropped()).sum(),
        stats.stream().mapToLong(each -> each.uniSentBytes() + each.uniDroppedBytes()).sum(),
        network.bytes());
  }

  @Override
  public DownLog downs() {
    return downs;
  }

  @Override
  public Object digest(int node) {
    var content = actor(node).store().digest();
    if (content.rowCount() != rows) {
      throw new IllegalStateException(
          "node %d has %d rows, but %d were written".formatted(node, content.rowCount(), rows));
    }
    return content;
  }

  @Override
  public Meter startMeter() throws InterruptedException {
    Duration start = now();
    long realStartNanos = clock.realNanos();
    ProcessUsage before = ProcessUsage.current();
    long packetsBefore = network.packets();
    Map<Integer, Long> pausesBefore = pauses();
    return (phase, results) -> {
      double seconds = now().minus(start).toNanos() / 1e9;
      ProcessUsage after = ProcessUsage.current();
      double nodes = running.size();
      double cpuSeconds = after.cpuSeconds() - before.cpuSeconds();
      double realSeconds = (clock.realNanos() - realStartNanos) / 1e9;
      results.add(phase, "mean time dilation", realSeconds / seconds);
      results.add(phase, "CPU time of all nodes per s, s", cpuSeconds / seconds);
      results.add(phase, "CPU utilization, %", 100 * cpuSeconds / realSeconds / CORES);
      results.add(
          phase,
          "protocol timers over 200 ms late",
          (double)
              pauses().entrySet().stream()
                  .mapToLong(each -> each.getValue() - pausesBefore.getOrDefault(each.getKey(), 0L))
                  .sum());
      if (phase == Phase.IDLE || phase == Phase.WRITES) {
        results.add(
            phase,
            "UDP packets per node and s",
            (network.packets() - packetsBefore) / nodes / seconds);
      }
      if (phase == Phase.WRITES) {
        results.add(
            phase,
            "outbound connections per node",
            transportStats().stream().mapToLong(TransportStats::openOutgoing).sum() / nodes);
        results.add(phase, "platform threads per node", after.threads() / nodes);
        results.add(phase, "file descriptors per node", after.descriptors() / nodes);
        results.add(phase, "resident memory per node, MiB", after.residentMib() / nodes);
      }
    };
  }

  private Map<Integer, Long> pauses() throws InterruptedException {
    var pauses = new HashMap<Integer, Long>();
    for (int node : running.keySet()) {
      pauses.put(node, stats(node).swim().pauses());
    }
    return pauses;
  }

  private List<TransportStats> transportStats() {
    return running.values().stream().map(node -> node.current().transportStats()).toList();
  }

  private NodeContext actor(int node) {
    return Objects.requireNonNull(running.get(node), "the node is not running").current();
  }

  @Override
  public void close() {
    List.copyOf(opened.keySet()).forEach(this::start);
    running.keySet().forEach(network::disconnect);
    List.copyOf(running.keySet()).forEach(this::crash);
    background.close();
  }

  private final class Hooks implements NodeHooks {
    final CompletableFuture<Boolean> prepared = new CompletableFuture<>();
    final CountDownLatch mayStart = new CountDownLatch(1);
    final CompletableFuture<NodeSupervisor> started = new CompletableFuture<>();
    private final int node;

    Hooks(int node) {
      this.node = node;
    }

    @Override
    public Optional<PacketFilter> packetFilter() {
      return Optional.of(network.filterOf(node));
    }

    @Override
    public void prepare(NodeContext actor, ShutdownStack resources) throws InterruptedException {
      prepared.complete(true);
      mayStart.await();
    }

    @Override
    public void start(NodeContext actor, ShutdownStack resources) {
      actor.addMembershipListener(
          event -> {
            if (event instanceof Event.MemberDown(var member, _)) {
              downs.add(node, network.nodeAt(member.address().port()), now());
            }
          });
    }
  }
}
