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

/// Some nodes on loopback that trust one authority, which is made for each run and whose key is
/// never written. It is closed when this process ends, if not before.
public final class LocalCluster implements AutoCloseable {
  /// More would keep each other from serving.
  public static final int NODES_MAX = 32;

  /// Another process may take a port between its choice and its use; then others are chosen.
  private static final int PORT_ATTEMPTS_MAX = 3;

  /// Nodes that start at the same time. Dozens would keep each other from being ready in time; of
  /// 32 on two processors the last is there after 72 seconds, and after 90 if it were 2.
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

  /// As [#prepare(Topology, String, boolean, long)], with numbered nodes and nothing between
  /// them.
  public static LocalCluster prepare(int size, String schemaSql, boolean outlivesUs)
      throws IOException, TlsException {
    return prepare(Topology.complete(size, Link.DIRECT), schemaSql, outlivesUs, 0);
  }

  /// Makes certificates and configurations in a temporary folder that nobody else can enter. Only
  /// those who know a token may use the nodes. Nothing runs yet.
  ///
  /// @param schemaSql the tables of all nodes
  /// @param outlivesUs whether the nodes may go on when this process ends
  /// @param seed chooses which packets are lost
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

  /// For people on this machine, any of whom may use the nodes, which end with this process.
  /// Nothing runs yet.
  ///
  /// @param folder null for a temporary one
  /// @param schema a file or folder with the tables of all nodes; null if clients make them
  /// @param seed chooses which packets are lost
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
      // Paths without spaces can be pasted.
      var files = new NodeFiles(folder.inner(name.replace(" ", "")));
      trusted
          .issueServer(loopback, List.of(), now)
          .save(files.serverCertificate(), files.serverKey(), Existing.REPLACE);
      trusted.issueClient(now).save(files.clientCertificate(), files.clientKey(), Existing.REPLACE);
      nodes.add(new NodeProcess(name, files, outlivesUs));
    }
  }

  /// Starts all nodes and waits until each sees all others.
  ///
  /// @throws NodeFailed if one does not come up
  public void start() throws IOException, InterruptedException {
    start(nodes.size());
  }

  /// Starts the first `count` nodes and waits until each sees the others of them; the rest can be
  /// started later, one by one.
  ///
  /// @throws NodeFailed if one does not come up
  public void start(int count) throws IOException, InterruptedException {
    launch(count);
    awaitJoined(nodes.subList(0, count));
  }

  /// Starts all nodes and waits until they serve.
  ///
  /// @throws NodeFailed if one does not come up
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

  /// With what lies between the node and its peers.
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
      // The others were told the old port, but this one knows theirs, and joins them.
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

  /// Waits until each of `members` sees all others of them.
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
        throw node.failed("does not see all others after " + JOIN_TIMEOUT.toSeconds() + " s");
      }
    }
  }

  public List<NodeProcess> nodes() {
    return List.copyOf(nodes);
  }

  /// What those who use the API must show, if they must.
  public String token() {
    return Objects.requireNonNull(common.token(), "anybody may use this cluster");
  }

  public Path folder() {
    return folder.path();
  }

  /// From now on closing leaves the nodes running and their files in place.
  public synchronized void keep() {
    kept = true;
  }

  /// What stops the nodes of a cluster that was kept.
  public String stopCommand() {
    var command = new StringBuilder("kill");
    nodes.forEach(node -> command.append(' ').append(node.pid()));
    return command.append(" && rm -r ").append(folder.path()).toString();
  }

  /// Ends all nodes, unless they are kept: they leave in order if their files stay, and are
  /// killed if the folder was temporary, which is removed. May be called twice, from any thread.
  @Override
  public synchronized void close() {
    if (kept || closed) {
      return;
    }
    closed = true;
    try {
      Runtime.getRuntime().removeShutdownHook(cleanUp);
    } catch (IllegalStateException _) {
      // The process is ending, perhaps with us at its wish.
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

  /// Whether all nodes have been told to end.
  public boolean isClosed() {
    return closed;
  }
}
