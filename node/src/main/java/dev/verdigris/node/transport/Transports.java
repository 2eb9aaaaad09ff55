package dev.verdigris.node.transport;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.config.Config;
import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.net.TransportStart;
import dev.verdigris.net.TransportTimes;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;

/// Has the transport start as the configuration says.
final class Transports {
  private Transports() {}

  static TransportStart begin(Config.Gossip config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return TransportStart.begin(config(config), identity, handler);
  }

  static boolean takesPacked(Config.Gossip config) {
    return config.compression() && FrameCompressor.isAvailable();
  }

  static TransportConfig config(Config.Gossip config) {
    InetSocketAddress client =
        Objects.requireNonNullElseGet(
            config.clientAddr(), () -> new InetSocketAddress(config.bindAddr().getAddress(), 0));
    InetSocketAddress external = config.externalAddr();
    return new TransportConfig(
        config.bindAddr(),
        client,
        Objects.requireNonNullElse(config.maxMtu(), 0),
        TransportTimes.DEFAULT.withIdle(config.idleTimeout()),
        QueueSizes.OF_PROCESS.fit(TransportLimits.DEFAULT),
        takesPacked(config),
        external == null ? null : external.getAddress());
  }

  /// With SWIM packets that fit the datagrams of this transport on every path.
  static ProtocolConfig fitting(ProtocolConfig node, Config.Gossip config) {
    int bytes = Math.min(WireFormat.DATAGRAM_BYTES_SAFE, config(config).datagramBytesMax());
    return node.with(node.swim().withPacketBytesMax(bytes))
        .with(
            node.broadcast()
                .with(
                    switch (config.broadcast()) {
                      case PLUMTREE -> BroadcastConfig.Mode.PLUMTREE;
                      case GOSSIP -> BroadcastConfig.Mode.GOSSIP;
                    }));
  }

  /// The address that peers are told.
  ///
  /// @throws AgentException if we listen on all addresses, have several, and none was named
  static InetSocketAddress advertised(Config.Gossip config, QuicTransport transport)
      throws AgentException, IOException {
    InetSocketAddress external = config.externalAddr();
    if (external != null) {
      if (external.getAddress().isAnyLocalAddress() || external.getPort() == 0) {
        throw new AgentException(
            "gossip.external_addr "
                + Addresses.of(external)
                + " is nothing that peers can dial: name one address of this host and the"
                + " port of gossip.bind_addr");
      }
      return external;
    }
    InetSocketAddress bound = transport.localAddress();
    return !bound.getAddress().isAnyLocalAddress()
        ? bound
        : new InetSocketAddress(
            Addresses.told(bound.getAddress(), HostAddresses.now()), bound.getPort());
  }
}
