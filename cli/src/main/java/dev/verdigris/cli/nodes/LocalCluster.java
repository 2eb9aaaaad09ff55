package dev.verdigris.cli.nodes;

import dev.verdigris.cli.nodes.NodeConfigFile.Common;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A cluster of nodes on the loopback interface. The nodes trust a CA that is generated for each run
/// and whose key is never written to disk. The cluster is closed at the latest when this process
/// exits.
public final class LocalCluster implements AutoCloseable {
  /// More nodes would starve each other of CPU.
  public static final int NODES_MAX = 32;

  /// Another process may take a port between its selection and its use. New ports are then selected,
  /// up to this number of attempts.
  private static final int PORT_ATTEMPTS_MAX = 3;

  /// The number of nodes that start concurrently. Starting dozens at once would cause startup
  /// timeouts. On two CPUs, 32 nodes start in 72 seconds with this limit, and in 90 seconds with a
  /// limit of 2.
  private static final int STARTING_MAX = 4;

  private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration JOIN_PAUSE = Duration.ofMillis(50);
  private static final int TOKEN_BYTES = 16;

  private final ClusterFolder folder;
  private final Topology topology;
  private final Common common;
  private final List<NodeProcess> nodes = new ArrayList<>();
  private final long seed;
  private final Thread cleanUp = new Thread(this::close, "clean-up");
  private @Nullable LossyUdpProxy wires;
  private boolean kept;
  private volatile boolean closed;

  private LocalCluster(ClusterFolder folder, Topology topology, Common common, long seed) {
    this.folder = folder;
    this.topology = topology;
    this.common = common;
    this.seed = seed;
  }

  /// Like [#prepare(Topology, String, boolean, long)], with numbered nodes and direct links.
  public static LocalCluster prepare(int size, String schemaSql, boolean outlivesUs)
      throws IOException, TlsException {
    return prepare(Topology.complete(size, Link.DIRECT), schemaSql, outlivesUs, 0);
  }

  /// Creates certificates and configuration files in a private temporary directory, without starting
  /// the nodes. The nodes require an API token.
  ///
  /// @param schemaSql the schema for all nodes
  /// @param detached whether the nodes may keep running after this process exits
  /// @param seed the random seed for packet loss
  public static LocalCluster prepare(
      Topology topology, String schemaSql, boolean outlivesUs, long seed)
      throws IOException, TlsException {
    var bytes = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(bytes);
    ClusterFolder folder = ClusterFolder.temporary();
    Path schema = folder.path().resolve("schema");
    var cluster =
        new LocalCluster(
            folder,
            topology,
            new Common(authority(folder), schema, HexFormat.of().formatHex(bytes)),
            seed);
    return cluster.prepared(
        outlivesUs,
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
      @Nullable ClusterFolder folder, Topology topology, @Nullable Path schema, long seed)
      throws IOException, TlsException {
    ClusterFolder home = folder == null ? ClusterFolder.temporary() : folder;
    return new LocalCluster(home, topology, new Common(authority(home), schema, null), seed)
        .prepared(false, () -> {});
  }

  private static Path authority(ClusterFolder folder) {
    return folder.path().resolve("ca_cert.pem");
  }

  private interface Preparation {
    void run() throws IOException;
  }

  private synchronized LocalCluster prepared(boolean outlivesUs, Preparation first)
      throws IOException, TlsException {
    boolean prepared = false;
    try {
      Runtime.getRuntime().addShutdownHook(cleanUp);
      first.run();
      addNodes(outlivesUs);
      prepared = true;
      return this;
    } finally {
      if (!prepared) {
        close();
      }
    }
  }

  private void addNodes(boolean outlivesUs) throws IOException, TlsException {
    Instant now = Instant.now();
    CertificateAuthority trusted = CertificateAuthority.create(now);
    CertificateFiles.writeCertificates(
        common.authority(), trusted.credentials().chain(), Existing.REPLACE);
    List<InetAddress> loopback = List.of(InetAddress.ofLiteral(Ports.HOST));
    for (String name : topology.nodes()) {
      // Remove spaces so that the path can be pasted into a shell.
      var files = new NodeFiles(folder.inner(name.replace(" ", "")));
      trusted
          .issueServer(loopback, List.of(), now)
          .save(files.serverCertificate(), files.serverKey(), Existing.REPLACE);
      trusted.issueClient(now).save(files.clientCertificate(), files.clientKey(), Existing.REPLACE);
      nodes.add(new NodeProcess(name, files, outlivesUs));
    }
  }

  /// Starts all nodes and waits until they have discovered each other.
  ///
  /// @throws NodeFailed if a node fails to start
  public void start() throws IOException, InterruptedException {
    start(nodes.size());
  }

  /// Starts the first `count` nodes and waits until they have discovered each other. The remaining
  /// nodes can be started individually later.
  ///
  /// @throws NodeFailed if a node fails to start
  public void start(int count) throws IOException, InterruptedException {
    launch(count);
    awaitJoined(nodes.subList(0, count));
  }

  /// Starts all nodes and waits until they serve requests.
  ///
  /// @throws NodeFailed if a node fails to start
  public void launch() throws IOException, InterruptedException {
    launch(nodes.size());
  }

  private void launch(int count) throws IOException, InterruptedException {
    List<Ports> ports =
        Ports.free(nodes.stream().map(node -> NodeConfigFile.formerPorts(node.files())).toList());
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).serve(wired(nodes.get(i), ports.get(i)), common.token());
    }
    for (NodeProcess node : nodes) {
      writeConfig(node);
    }
    List<NodeProcess> first = topology.inOrderOfStart(nodes.subList(0, count));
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

  private synchronized void startUnlessClosed(NodeProcess node) throws IOException {
    if (!closed) {
      node.start();
    }
  }

  /// Places the proxy in front of the node if any of its links needs latency or loss, and returns
  /// the ports to use.
  private Ports wired(NodeProcess node, Ports ports) throws IOException {
    if (topology.isDirect()) {
      return ports.dialledDirectly().diallingFromAny();
    }
    if (topology.isDirect(node.name())) {
      return ports.dialledDirectly();
    }
    if (wires == null) {
      wires = new LossyUdpProxy(seed);
    }
    wires.add(
        ports.dialled(),
        ports.gossip(),
        dialler ->
            nodes.stream()
                .filter(peer -> peer.ports().dialler() == dialler)
                .findFirst()
                .map(peer -> topology.between(node.name(), peer.name()))
                .orElse(topology.usual()));
    return ports;
  }

  private void awaitReady(NodeProcess node) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        node.awaitReady();
        return;
      } catch (NodeFailed failure) {
        boolean isTaken = !node.isRunning() && node.logMentions("in use");
        if (!isTaken || attempt == PORT_ATTEMPTS_MAX) {
          throw failure;
        }
      }
      // The other nodes still have the old port, but this node knows their ports and joins them.
      node.serve(wired(node, Ports.free(1).getFirst()), common.token());
      writeConfig(node);
      startUnlessClosed(node);
    }
  }

  private void writeConfig(NodeProcess node) throws IOException {
    Set<String> through = topology.joins().getOrDefault(node.name(), Set.of());
    List<Ports> peers =
        nodes.stream()
            .filter(other -> other != node && through.contains(other.name()))
            .map(NodeProcess::ports)
            .toList();
    NodeConfigFile.write(node.files(), node.ports(), peers, common);
  }

  /// Waits until all of `members` have discovered each other.
  public static void awaitJoined(List<NodeProcess> members) throws InterruptedException {
    for (NodeProcess node : members) {
      boolean joined =
          Waiting.until(
              () -> {
                node.requireRunning();
                return node.peers() >= members.size() - 1;
              },
              JOIN_PAUSE,
              JOIN_TIMEOUT);
      if (!joined) {
        throw node.failed("has not discovered all other nodes after " + JOIN_TIMEOUT.toSeconds() + " s");
      }
    }
  }

  public List<NodeProcess> nodes() {
    return List.copyOf(nodes);
  }

  /// Returns the API token. The cluster must have been created with one.
  public String token() {
    return Objects.requireNonNull(common.token(), "this cluster has no API token");
  }

  public Path folder() {
    return folder.path();
  }

  /// Makes [#close] leave the nodes running and their files in place.
  public synchronized void keep() {
    kept = true;
  }

  /// Returns the shell command that stops the nodes of a kept cluster and deletes their files.
  public String stopCommand() {
    var command = new StringBuilder("kill");
    nodes.forEach(node -> command.append(' ').append(node.pid()));
    return command.append(" && rm -r ").append(folder.path()).toString();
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
        node.leave();
      }
      if (!folder.isTemporary()) {
        for (NodeProcess node : nodes) {
          node.awaitEnd(NodeProcess.STOP_TIMEOUT);
        }
      }
      for (NodeProcess node : nodes) {
        node.kill();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (wires != null) {
      wires.close();
    }
    try {
      folder.release();
    } catch (IOException failure) {
      System.err.println("verdigris: cannot remove " + folder.path() + ": " + failure);
    }
  }

  /// Returns whether [#close] has begun to stop the nodes.
  public boolean isClosed() {
    return closed;
  }
}
