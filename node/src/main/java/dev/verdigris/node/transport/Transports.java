package dev.verdigris.node.transport;

import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.PreparedTransport;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.net.TransportTimes;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;

/// Configures and starts the transport according to the node's settings.
public final class Transports {
  private Transports() {}

  static PreparedTransport begin(
      GossipSettings config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return PreparedTransport.prepare(config(config), identity, handler);
  }

  public static boolean acceptsCompression(GossipSettings config) {
    return config.link().compression() && FrameCompressor.isAvailable();
  }

  public static TransportConfig config(GossipSettings config) {
    InetSocketAddress client =
        Objects.requireNonNullElseGet(
            config.addresses().client(),
            () -> new InetSocketAddress(config.addresses().bind().getAddress(), 0));
    InetSocketAddress external = config.addresses().external();
    return new TransportConfig(
        config.addresses().bind(),
        client,
        Objects.requireNonNullElse(config.link().maxMtu(), 0),
        TransportTimes.DEFAULT.withIdle(config.link().idleTimeout()),
        QueueSizes.ofNode().scale(TransportLimits.DEFAULT),
        acceptsCompression(config),
        external == null ? null : external.getAddress());
  }

  /// Returns the protocol configuration with the configured broadcast mode, and with SWIM packets
  /// limited to a size that fits this transport's datagrams on every path.
  public static ProtocolConfig adaptProtocolConfig(ProtocolConfig protocol, GossipSettings config) {
    int bytes = Math.min(WireFormat.DATAGRAM_BYTES_SAFE, config(config).datagramBytesMax());
    return protocol
        .with(protocol.swim().withPacketBytesMax(bytes))
        .with(protocol.broadcast().with(config.broadcast()));
  }

  /// Returns the address to advertise to peers.
  ///
  /// @throws NodeException if the external address is invalid, or if none is configured and a
  ///     wildcard address does not map to exactly one host address
  public static InetSocketAddress advertised(GossipSettings config, QuicTransport transport)
      throws NodeException, IOException {
    InetSocketAddress external = config.addresses().external();
    if (external != null) {
      if (external.getAddress().isAnyLocalAddress() || external.getPort() == 0) {
        throw new NodeException(
            "gossip.external_addr "
                + Addresses.of(external)
                + " is not an address that peers can connect to; use a specific address of this"
                + " host and the port of gossip.bind_addr");
      }
      return external;
    }
    InetSocketAddress bound = transport.localAddress();
    return !bound.getAddress().isAnyLocalAddress()
        ? bound
        : new InetSocketAddress(
            Addresses.selectAdvertised(bound.getAddress(), HostAddresses.current()),
            bound.getPort());
  }
}
