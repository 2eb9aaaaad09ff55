package dev.verdigris.node.settings;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.statemachine.ProtocolConfig;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a node finds, authenticates and talks to its peers.
///
/// @param addresses the local and the advertised addresses
/// @param bootstrap the peers to contact first, each in the syntax of [BootstrapPeer]
/// @param tls the certificate files; null if peers are not authenticated
/// @param memberId the partition of the cluster that this node belongs to, 0 to 65,535; null for
///     none
/// @param broadcast how local changes are pushed to peers
/// @param link the options of each connection
/// @param catchUpTimeout how long a node that has just started waits for a peer to catch up with
/// @param batchDelay see [BatchPolicy#delay]
public record GossipSettings(
    Endpoints addresses,
    List<String> bootstrap,
    @Nullable TlsFiles tls,
    @Nullable Integer memberId,
    BroadcastConfig.Mode broadcast,
    Link link,
    Duration catchUpTimeout,
    Duration batchDelay) {
  public static final Duration CATCH_UP_TIMEOUT = ProtocolConfig.DEFAULT.catchUpTimeout();
  public static final Duration BATCH_DELAY = BatchPolicy.DEFAULT.delay();

  /// The addresses of a node.
  ///
  /// @param bind the UDP and TCP address to listen on; port 0 selects a free port
  /// @param external the address advertised to peers; null for the bound address
  /// @param client the source address of outgoing connections; null for any port on `bind`
  public record Endpoints(
      InetSocketAddress bind,
      @Nullable InetSocketAddress external,
      @Nullable InetSocketAddress client) {}

  /// The options of a connection to a peer.
  ///
  /// @param maxMtu the largest UDP payload in bytes; null for the transport's default
  /// @param idleTimeout how long a peer may be silent before its connection is closed
  /// @param compression whether this node accepts compressed frames
  /// @param listensOnTcp whether peers that cannot reach this node over UDP may connect over TCP
  public record Link(
      @Nullable Integer maxMtu, Duration idleTimeout, boolean compression, boolean listensOnTcp) {
    public static final Link DEFAULT = new Link(null, Duration.ofSeconds(30), false);

    /// Creates the options of a node that also listens on TCP.
    public Link(@Nullable Integer maxMtu, Duration idleTimeout, boolean compression) {
      this(maxMtu, idleTimeout, compression, true);
    }
  }

  public GossipSettings {
    bootstrap = List.copyOf(bootstrap);
  }

  /// Returns the default settings for the given address and peers.
  ///
  /// @param tls null if peers are not authenticated
  public static GossipSettings of(
      InetSocketAddress bind, List<String> bootstrap, @Nullable TlsFiles tls) {
    return new GossipSettings(
        new Endpoints(bind, null, null),
        bootstrap,
        tls,
        null,
        BroadcastConfig.Mode.PLUMTREE,
        Link.DEFAULT,
        CATCH_UP_TIMEOUT,
        BATCH_DELAY);
  }
}
