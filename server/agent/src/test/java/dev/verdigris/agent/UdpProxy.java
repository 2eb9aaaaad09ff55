package dev.verdigris.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A proxy in front of one node's UDP port that simulates network partitions by dropping the
/// packets of blocked hosts. Each host is identified by its own loopback address.
final class UdpProxy implements AutoCloseable {
  private static final int PACKET_BYTES_MAX = 65_536;

  private final DatagramChannel frontend;
  private final InetSocketAddress node;
  private final Map<InetSocketAddress, DatagramChannel> backends = new ConcurrentHashMap<>();
  private final Set<InetAddress> blocked = ConcurrentHashMap.newKeySet();

  /// @param listen the address that peers send to
  /// @param node the address to which their packets are forwarded
  UdpProxy(InetSocketAddress listen, InetSocketAddress node) throws IOException {
    this.node = node;
    frontend = DatagramChannel.open().bind(listen);
    Thread.ofPlatform().daemon().name("proxy-" + listen).start(this::forward);
  }

  InetSocketAddress address() {
    try {
      return (InetSocketAddress) frontend.getLocalAddress();
    } catch (IOException closed) {
      throw new IllegalStateException(closed);
    }
  }

  /// Drops all packets from and to `host` until [#heal] is called.
  void block(InetAddress host) {
    blocked.add(host);
  }

  void heal() {
    blocked.clear();
  }

  private void forward() {
    var packet = ByteBuffer.allocate(PACKET_BYTES_MAX);
    try {
      while (true) {
        var from = (InetSocketAddress) frontend.receive(packet.clear());
        if (!blocked.contains(from.getAddress())) {
          backendFor(from).send(packet.flip(), node);
        }
      }
    } catch (ClosedChannelException _) {
      // The proxy was closed.
    } catch (IOException failure) {
      throw new IllegalStateException(failure);
    }
  }

  /// Returns the socket that forwards one client's packets to the node and relays the responses.
  private DatagramChannel backendFor(InetSocketAddress client) throws IOException {
    DatagramChannel existing = backends.get(client);
    if (existing != null) {
      return existing;
    }
    DatagramChannel backend =
        DatagramChannel.open().bind(new InetSocketAddress(node.getAddress(), 0));
    backends.put(client, backend);
    Thread.ofPlatform()
        .daemon()
        .name("proxy-back")
        .start(() -> {
          var packet = ByteBuffer.allocate(PACKET_BYTES_MAX);
          try {
            while (true) {
              backend.receive(packet.clear());
              if (!blocked.contains(client.getAddress())) {
                frontend.send(packet.flip(), client);
              }
            }
          } catch (ClosedChannelException _) {
            // The proxy was closed.
          } catch (IOException failure) {
            throw new IllegalStateException(failure);
          }
        });
    return backend;
  }

  @Override
  public void close() throws IOException {
    frontend.close();
    for (DatagramChannel backend : backends.values()) {
      backend.close();
    }
  }
}
