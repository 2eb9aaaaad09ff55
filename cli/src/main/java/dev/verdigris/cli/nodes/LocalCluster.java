package dev.verdigris.cli.nodes;

import dev.verdigris.cli.nodes.NodeConfigFile.SharedSettings;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.store.database.ClusterIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A cluster of nodes on the loopback interface. The nodes trust a CA that is generated for each
/// run and whose key is never written to disk. The cluster is closed at the latest when this
/// process exits.
public final class LocalCluster implements AutoCloseable {
  /// More nodes would starve each other of CPU.
  public static final int NODES_MAX = 32;

  /// A program that is unaware of the reservations may take a port before its use. New ports are then
  /// selected, up to this number of attempts.
  private static final int PORT_ATTEMPTS_MAX = 3;

  /// The number of nodes that start concurrently. Starting dozens at once would cause startup
  /// timeouts. On two CPUs, 32 nodes start in 72 seconds with this limit, and in 90 seconds with a
  /// limit of 2.
  private static final int STARTING_MAX = 4;

  private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration JOIN_POLL_INTERVAL = Duration.ofMillis(50);
  private static final int TOKEN_BYTES = 16;

  /// Whether the nodes provide service discovery, and on which ports.
  public enum Discovery {
    OFF,
    RANDOM_PORTS,
    /// The first node prefers the default ports, and each further node the next ones.
    DEFAULT_PORTS
  }

  private final ClusterDirectory directory;
  private final Topology topology;
  private final SharedSettings settings;
  private final List<NodeProcess> nodes = new ArrayList<>();
  private final long seed;
  private final Thread cleanUp = new Thread(this::close, "clean-up");
  private @Nullable LossyUdpProxy proxy;
  private Discovery discovery = Discovery.OFF;
  private Function<NodeProcess, String> extraConfig = _ -> "";
  private boolean kept;
  private volatile boolean closed;

  private LocalCluster(
      ClusterDirectory directory, Topology topology, SharedSettings settings, long seed) {
    this.directory = directory;
    this.topology = topology;
    this.settings = settings;
    this.seed = seed;
  }

  /// Like [#prepare(Topology, String, boolean, long)], with numbered nodes and direct links.
  public static LocalCluster prepare(int size, String schemaSql, boolean detached)
      throws IOException, TlsException {
    return prepare(Topology.complete(size, Link.DIRECT), schemaSql, detached, 0);
  }

  /// Creates certificates and configuration files in a private temporary directory, without
  /// starting the nodes. The nodes require an API token.
  ///
  /// @param schemaSql the schema for all nodes
  /// @param detached whether the nodes may keep running after this process exits
  /// @param seed the random seed for packet loss
  public static LocalCluster prepare(
      Topology topology, String schemaSql, boolean detached, long seed)
      throws IOException, TlsException {
    var bytes = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(bytes);
    ClusterDirectory directory = ClusterDirectory.temporary();
    Path schema = directory.path().resolve("schema");
    var cluster =
        new LocalCluster(
            directory,
            topology,
            new SharedSettings(
                caCertificatePath(directory), schema, HexFormat.of().formatHex(bytes)),
            seed);
    return cluster.initialize(
        detached,
        () -> {
          Files.createDirectory(schema);
          Files.writeString(schema.resolve("tables.sql"), schemaSql);
        });
  }

  /// Prepares a development cluster without starting it. The nodes require no API token and stop
  /// when this process exits.
  ///
  /// @param directory the state directory, or null for a temporary one
  /// @param schema the schema file or directory for all nodes; null if clients create tables with
  ///     DDL
  /// @param seed the random seed for packet loss
  public static LocalCluster open(
      @Nullable ClusterDirectory directory, Topology topology, @Nullable Path schema, long seed)
      throws IOException, TlsException {
    ClusterDirectory stateDirectory = directory == null ? ClusterDirectory.temporary() : directory;
    return new LocalCluster(
            stateDirectory,
            topology,
            new SharedSettings(caCertificatePath(stateDirectory), schema, null),
            seed)
        .initialize(false, () -> {});
  }

  private static Path caCertificatePath(ClusterDirectory directory) {
    return directory.path().resolve("ca_cert.pem");
  }

  private interface Preparation {
    void run() throws IOException;
  }

  private synchronized LocalCluster initialize(boolean detached, Preparation preparation)
      throws IOException, TlsException {
    boolean prepared = false;
    try {
      Runtime.getRuntime().addShutdownHook(cleanUp);
      preparation.run();
      addNodes(detached);
      prepared = true;
      return this;
    } finally {
      if (!prepared) {
        close();
      }
    }
  }

  private void addNodes(boolean detached) throws IOException, TlsException {
    Instant now = Instant.now();
    CertificateAuthority certificateAuthority = CertificateAuthority.create(now);
    CertificateFiles.writeCertificates(
        settings.authority(), certificateAuthority.credentials().chain(), Existing.REPLACE);
    List<InetAddress> loopback = List.of(InetAddress.ofLiteral(Ports.HOST));
    for (String name : topology.nodes()) {
      // Remove spaces so that the path can be pasted into a shell.
      var files = new NodeFiles(directory.subdirectory(name.replace(" ", "")));
      certificateAuthority
          .issueServer(loopback, List.of(), now)
          .save(files.serverCertificate(), files.serverKey(), Existing.REPLACE);
      certificateAuthority
          .issueClient(now)
          .save(files.clientCertificate(), files.clientKey(), Existing.REPLACE);
      if (Files.exists(files.database())) { // an earlier run of this cluster had another CA
        ClusterIdentity.of(files.database()).acceptingNewAuthority(true).saveTo(files.database());
      }
      nodes.add(new NodeProcess(name, files, detached));
    }
  }

  /// Configures service discovery. Call this before starting the nodes.
  public void setDiscovery(Discovery mode) {
    discovery = mode;
  }

  /// Sets the text that is appended to each node's configuration. Call this before starting them.
  public void setExtraConfig(Function<NodeProcess, String> text) {
    extraConfig = text;
  }

  public boolean hasDiscovery() {
    return discovery != Discovery.OFF;
  }

  /// Starts all nodes and waits until they have discovered each other.
  ///
  /// @throws NodeFailedException if a node fails to start
  public void start() throws IOException, InterruptedException {
    start(nodes.size());
  }

  /// Starts the first `count` nodes and waits until they have discovered each other. The remaining
  /// nodes can be started individually later.
  ///
  /// @throws NodeFailedException if a node fails to start
  public void start(int count) throws IOException, InterruptedException {
    launch(count);
    awaitJoined(nodes.subList(0, count));
  }

  /// Starts all nodes and waits until they serve requests.
  ///
  /// @throws NodeFailedException if a node fails to start
  public void launch() throws IOException, InterruptedException {
    launch(nodes.size());
  }

  private void launch(int count) throws IOException, InterruptedException {
    List<Ports> ports = Ports.reserve(nodes.stream().map(this::preferredPorts).toList());
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).setAddresses(routeThroughProxy(nodes.get(i), ports.get(i)), settings.token());
    }
    for (NodeProcess node : nodes) {
      writeConfig(node);
    }
    List<NodeProcess> first = topology.inStartOrder(nodes.subList(0, count));
    for (int from = 0; from < count; from += STARTING_MAX) {
      List<NodeProcess> next = first.subList(from, Math.min(count, from + STARTING_MAX));
      for (NodeProcess node : next) {
        startUnlessClosed(node);
      }
      for (NodeProcess node : next) {
        awaitReady(node);
      }
    }
  }

  private Ports preferredPorts(NodeProcess node) {
    Ports previous = NodeConfigFile.previousPorts(node.files());
    return discovery == Discovery.DEFAULT_PORTS
        ? previous.withDefaultDiscovery(nodes.indexOf(node))
        : previous;
  }

  private synchronized void startUnlessClosed(NodeProcess node) throws IOException {
    if (!closed) {
      node.start();
    }
  }

  /// Places the proxy in front of the node if any of its links needs latency or loss, and returns
  /// the ports to use.
  private Ports routeThroughProxy(NodeProcess node, Ports ports) throws IOException {
    if (topology.isDirect()) {
      return ports.withoutProxy().withAnySourcePort();
    }
    if (topology.isDirect(node.name())) {
      return ports.withoutProxy();
    }
    if (proxy == null) {
      proxy = new LossyUdpProxy(seed);
    }
    proxy.add(
        ports.advertised(),
        ports.gossip(),
        sourcePort ->
            nodes.stream()
                .filter(peer -> peer.ports().source() == sourcePort)
                .findFirst()
                .map(peer -> topology.between(node.name(), peer.name()))
                .orElse(topology.defaultLink()));
    return ports;
  }

  private void awaitReady(NodeProcess node) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        node.awaitReady();
        return;
      } catch (NodeFailedException failure) {
        boolean isPortInUse = !node.isRunning() && node.logMentions("in use");
        if (!isPortInUse || attempt == PORT_ATTEMPTS_MAX) {
          throw failure;
        }
      }
      // The other nodes still have the old port, but this node knows their ports and joins them.
      node.setAddresses(routeThroughProxy(node, Ports.reserve(1).getFirst()), settings.token());
      writeConfig(node);
      startUnlessClosed(node);
    }
  }

  private void writeConfig(NodeProcess node) throws IOException {
    Set<String> bootstrapPeers = topology.joins().getOrDefault(node.name(), Set.of());
    List<Ports> peers =
        nodes.stream()
            .filter(other -> other != node && bootstrapPeers.contains(other.name()))
            .map(NodeProcess::ports)
            .toList();
    String discoveryName = hasDiscovery() ? node.catalogName() : null;
    NodeConfigFile.write(node.files(), node.ports(), peers, settings, discoveryName);
    Files.writeString(node.files().config(), extraConfig.apply(node), StandardOpenOption.APPEND);
  }

  /// Waits until all of `members` have discovered each other.
  public static void awaitJoined(List<NodeProcess> members) throws InterruptedException {
    for (NodeProcess node : members) {
      boolean joined =
          Polling.until(
              () -> {
                node.requireRunning();
                return node.peers() >= members.size() - 1;
              },
              JOIN_POLL_INTERVAL,
              JOIN_TIMEOUT);
      if (!joined) {
        throw node.failed(
            "has not discovered all other nodes after " + JOIN_TIMEOUT.toSeconds() + " s");
      }
    }
  }

  public List<NodeProcess> nodes() {
    return List.copyOf(nodes);
  }

  /// Returns the API token. The cluster must have been created with one.
  public String token() {
    return Objects.requireNonNull(settings.token(), "this cluster has no API token");
  }

  public Path directory() {
    return directory.path();
  }

  /// Makes [#close] leave the nodes running and their files in place.
  public synchronized void keep() {
    kept = true;
  }

  /// Returns the shell command that stops the nodes of a kept cluster and deletes their files.
  public String stopCommand() {
    var command = new StringBuilder("kill");
    nodes.forEach(node -> command.append(' ').append(node.pid()));
    return command.append(" && rm -r ").append(directory.path()).toString();
  }

  /// Stops all nodes unless [#keep] was called. With a persistent directory, the nodes shut down
  /// gracefully. With a temporary one, they are killed and the directory is deleted. This method is
  /// idempotent and thread-safe.
  @Override
  public synchronized void close() {
    if (kept || closed) {
      return;
    }
    closed = true;
    try {
      Runtime.getRuntime().removeShutdownHook(cleanUp);
    } catch (IllegalStateException _) {
      // The process is shutting down, and this may be the shutdown hook itself.
    }
    try {
      for (NodeProcess node : nodes) {
        node.requestShutdown();
      }
      if (!directory.isTemporary()) {
        for (NodeProcess node : nodes) {
          node.awaitExit(NodeProcess.STOP_TIMEOUT);
        }
      }
      for (NodeProcess node : nodes) {
        node.kill();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (proxy != null) {
      proxy.close();
    }
    try {
      directory.release();
    } catch (IOException failure) {
      System.err.println("verdigris: cannot remove " + directory.path() + ": " + failure);
    }
  }

  /// Returns whether [#close] has begun to stop the nodes.
  public boolean isClosed() {
    return closed;
  }
}
