package dev.verdigris.node.transport;

import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.TransportConfig;
import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.net.TransportStart;
import dev.verdigris.net.TransportTimes;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.wire.WireFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;

/// Has the transport start as the configuration says.
public final class Transports {
  private Transports() {}

  static TransportStart begin(GossipSettings config, TlsIdentity identity, TransportHandler handler)
      throws IOException, InterruptedException {
    return TransportStart.begin(config(config), identity, handler);
  }

  public static boolean takesPacked(GossipSettings config) {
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
        QueueSizes.OF_PROCESS.fit(TransportLimits.DEFAULT),
        takesPacked(config),
        external == null ? null : external.getAddress());
  }

  /// With SWIM packets that fit the datagrams of this transport on every path.
  public static ProtocolConfig fitting(ProtocolConfig node, GossipSettings config) {
    int bytes = Math.min(WireFormat.DATAGRAM_BYTES_SAFE, config(config).datagramBytesMax());
    return node.with(node.swim().withPacketBytesMax(bytes))
        .with(node.broadcast().with(config.broadcast()));
  }

  /// The address that peers are told.
  ///
  /// @throws NodeException if we listen on all addresses, have several, and none was named
  public static InetSocketAddress advertised(GossipSettings config, QuicTransport transport)
      throws NodeException, IOException {
    InetSocketAddress external = config.addresses().external();
    if (external != null) {
      if (external.getAddress().isAnyLocalAddress() || external.getPort() == 0) {
        throw new NodeException(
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
