package dev.verdigris.discovery;

import dev.verdigris.io.ReservedPort;
import dev.verdigris.node.settings.GossipSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Forwards the gossip packets of test nodes, so that a test can cut one of them off.
final class TestRelay implements AutoCloseable {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final List<DatagramChannel> channels = new CopyOnWriteArrayList<>();
  private final Map<SocketAddress, Port> bySource = new ConcurrentHashMap<>();

  final LongAdder dropped = new LongAdder();

  /// The address that one node advertises.
  final class Port {
    private final DatagramChannel channel = open();
    private final Map<SocketAddress, DatagramChannel> links = new HashMap<>();
    private volatile @Nullable InetSocketAddress listen;
    volatile boolean isCutOff;

    Port() throws IOException {
      pump(channel, this::forward);
    }

    InetSocketAddress address() throws IOException {
      return (InetSocketAddress) channel.getLocalAddress();
    }

    /// Returns the addresses for the next start of the node.
    GossipSettings.Endpoints endpoints() throws IOException {
      listen = ReservedPort.reserve().address();
      InetSocketAddress source = ReservedPort.reserve().address();
      bySource.put(source, this);
      return new GossipSettings.Endpoints(listen, address(), source);
    }

    private void forward(SocketAddress source, ByteBuffer packet) throws IOException {
      Port sender = bySource.get(source);
      if (sender == null || listen == null || sender.isCutOff || isCutOff) {
        dropped.increment();
        return;
      }
      DatagramChannel link = links.get(source);
      if (link == null) {
        link = open();
        links.put(source, link);
        pump(
            link,
            (_, reply) -> {
              if (!sender.isCutOff && !isCutOff) {
                channel.send(reply, source);
              }
            });
      }
      link.send(packet, listen);
    }
  }

  private interface Receiver {
    void receive(SocketAddress source, ByteBuffer packet) throws IOException;
  }

  private DatagramChannel open() throws IOException {
    DatagramChannel channel = DatagramChannel.open().bind(ANY_PORT);
    channels.add(channel);
    return channel;
  }

  private static void pump(DatagramChannel channel, Receiver receiver) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          ByteBuffer packet = ByteBuffer.allocate(65_536);
          try {
            while (true) {
              SocketAddress source = channel.receive(packet.clear());
              receiver.receive(source, packet.flip());
            }
          } catch (IOException _) {
            // The relay was closed.
          }
        });
  }

  @Override
  public void close() throws IOException {
    for (DatagramChannel each : channels) {
      each.close();
    }
  }
}
