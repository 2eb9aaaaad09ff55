package dev.verdigris.node;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.node.VerdigrisException.Code;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.settings.BootstrapPeer;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReplicaConfig.Durability;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Configures and starts a [VerdigrisNode]. Not thread-safe.
///
/// By default the node listens on a free loopback port, has no peers, and takes its schema from
/// DDL statements, which replicate like rows.
public final class NodeBuilder {
  private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

  private final Path dataDirectory;
  private final List<String> bootstrap = new ArrayList<>();
  private final List<Path> schemaFiles = new ArrayList<>();
  private InetSocketAddress listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private @Nullable InetSocketAddress advertised;
  private @Nullable InetSocketAddress source;
  private @Nullable TlsFiles tls;
  private boolean insecure;
  private Durability durability = Durability.NORMAL;
  private Duration timeout = Duration.ofSeconds(30);
  private Duration catchUpTimeout = GossipSettings.CATCH_UP_TIMEOUT;
  private Duration batchDelay = GossipSettings.BATCH_DELAY;

  NodeBuilder(Path dataDirectory) {
    this.dataDirectory = dataDirectory;
  }

  /// Sets the UDP and TCP address on which the node listens for peers. Port 0 selects a free port. Any
  /// address other than loopback requires [#tls(Path)] or [#insecure].
  public NodeBuilder listen(InetSocketAddress address) {
    listen = requireResolved(address);
    return this;
  }

  /// Sets the address at which peers reach this node, if it differs from the listening address,
  /// as it does behind NAT or with a wildcard address.
  public NodeBuilder advertise(InetSocketAddress address) {
    advertised = requireResolved(address);
    return this;
  }

  /// Sets the source address of connections to peers, for firewalls that filter on it. The default
  /// is any port of the listening address.
  public NodeBuilder sourceAddress(InetSocketAddress address) {
    source = requireResolved(address);
    return this;
  }

  /// Adds peers to contact at start, each as `HOST:PORT`. One reachable member is enough to find
  /// the whole cluster. The node keeps trying those that are not reachable yet.
  ///
  /// @throws IllegalArgumentException if an entry is malformed
  public NodeBuilder bootstrap(String... peers) {
    Stream.of(peers).forEach(BootstrapPeer::parse);
    bootstrap.addAll(List.of(peers));
    return this;
  }

  /// Adds a peer to contact at start, such as another node's [VerdigrisNode#gossipAddress].
  public NodeBuilder bootstrap(InetSocketAddress peer) {
    String host = peer.isUnresolved() ? peer.getHostString() : peer.getAddress().getHostAddress();
    return bootstrap((host.contains(":") ? "[" + host + "]" : host) + ":" + peer.getPort());
  }

  /// Enables mutual TLS with the files that the `verdigris tls` commands create in `directory`:
  /// `ca_cert.pem`, `server_cert.pem`, `server_key.pem`, `client_cert.pem` and `client_key.pem`.
  public NodeBuilder tls(Path directory) {
    return tls(
        new TlsFiles(
            new KeyFiles(directory.resolve("server_cert.pem"), directory.resolve("server_key.pem")),
            directory.resolve("ca_cert.pem"),
            List.of(),
            false,
            new KeyFiles(
                directory.resolve("client_cert.pem"), directory.resolve("client_key.pem"))));
  }

  /// Enables TLS with files of any name, optionally with revocation lists and key passwords.
  public NodeBuilder tls(TlsFiles files) {
    tls = files;
    return this;
  }

  /// Allows the node to listen on a network without authenticating its peers. Traffic is still
  /// encrypted, but anyone who can reach the port can read and write all data.
  public NodeBuilder insecure() {
    insecure = true;
    return this;
  }

  /// Takes the schema from SQL files, or from directories of `*.sql` files, instead of from DDL
  /// statements. Every node of the cluster needs the same files. The node does not start if one is
  /// unreadable or invalid.
  public NodeBuilder schemaFiles(Path... paths) {
    schemaFiles.addAll(List.of(paths));
    return this;
  }

  /// Makes every commit wait for `fsync`, so that it survives a power failure. By default a commit
  /// survives a crash of the process, but not necessarily of the operating system.
  public NodeBuilder syncEveryCommit() {
    durability = Durability.FULL;
    return this;
  }

  /// Sets how long a transaction or query may take, including its time in a queue and the wait
  /// for a restart. The default is 30 seconds, and the maximum one year.
  public NodeBuilder timeout(Duration limit) {
    if (!limit.isPositive() || limit.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          "the timeout must be positive and at most one year, not " + limit);
    }
    timeout = limit;
    return this;
  }

  /// Sets how long a node that finds no peer waits before it is [ready][VerdigrisNode#awaitReady]
  /// anyway. The default is one minute, and the maximum one year.
  public NodeBuilder catchUpTimeout(Duration limit) {
    if (limit.isNegative() || limit.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          "the catch-up timeout must be between zero and one year, not " + limit);
    }
    catchUpTimeout = limit;
    return this;
  }

  /// Sets how long a change may wait on this node to share a message or a commit with others, above
  /// 50 changes per second. The default is 40 ms, and the maximum 250 ms. Zero turns the wait off.
  public NodeBuilder batchDelay(Duration limit) {
    if (limit.isNegative() || limit.compareTo(BatchPolicy.DELAY_MAX) > 0) {
      throw new IllegalArgumentException(
          "the batch delay must be between zero and 250 ms, not " + limit);
    }
    batchDelay = limit;
    return this;
  }

  /// Opens the database and starts the node. It accepts reads and writes as soon as this method
  /// returns, and catches up with its peers in the background.
  ///
  /// @throws IllegalStateException if the node would be reachable over a network without TLS
  /// @throws VerdigrisException if the node cannot start, for example because its port or data
  ///     directory is in use
  public VerdigrisNode start() {
    if (tls == null && !insecure && !listen.getAddress().isLoopbackAddress()) {
      throw new IllegalStateException(
          "listening on "
              + IpText.of(listen.getAddress())
              + " without TLS would let anyone on the network read and write the data; call"
              + " tls(...), or insecure() on a trusted network");
    }
    var gate = new ActorGate(timeout);
    try {
      gate.startNode(settings());
    } catch (NodeException failure) {
      throw new VerdigrisException(
          Code.UNAVAILABLE, "the node cannot start: " + FailureReason.of(failure), failure);
    } catch (InterruptedException interrupt) {
      throw Failures.interrupted(interrupt);
    }
    return new VerdigrisNode(gate);
  }

  private NodeSettings settings() {
    StorageSettings storage = StorageSettings.of(dataDirectory.resolve("state.db"));
    GossipSettings gossip = GossipSettings.of(listen, bootstrap, tls);
    return new NodeSettings(
        new StorageSettings(
            storage.database(),
            storage.liveQueryDirectory(),
            storage.cacheKib(),
            durability,
            storage.walThresholdMib()),
        new SchemaSettings(schemaFiles, true, SchemaSettings.defaultDdl(schemaFiles)),
        new GossipSettings(
            new GossipSettings.Endpoints(listen, advertised, source),
            bootstrap,
            tls,
            null,
            gossip.broadcast(),
            gossip.link(),
            catchUpTimeout,
            batchDelay),
        ReaperConfig.OFF);
  }

  private static InetSocketAddress requireResolved(InetSocketAddress address) {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("cannot resolve the host name " + address.getHostString());
    }
    return address;
  }
}
