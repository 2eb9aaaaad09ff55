package dev.verdigris.junit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Forwards UDP packets between the nodes of a test cluster, unless they are partitioned.
///
/// Each node advertises a port of the relay, which stays the same when the node restarts. The relay
/// recognizes the sender of a packet by its source port. The methods are thread-safe, and one
/// thread forwards all packets.
final class PacketRelay implements AutoCloseable {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);

  private static final int PACKET_BYTES_MAX = 65_536;
  private static final int SOCKET_BUFFER_BYTES = 4 << 20;

  /// The real addresses of a running node.
  record Ports(InetSocketAddress listen, InetSocketAddress source) {}

  /// What a socket of the relay is for.
  private sealed interface Role {}

  /// The socket at the advertised address of a node.
  private record Advertised(int node) implements Role {}

  /// The socket from which one node's connection is forwarded to another, and at which the
  /// responses arrive.
  private record Link(int from, int to) implements Role {}

  private final Selector selector = Selector.open();
  private final List<DatagramChannel> advertised = new ArrayList<>();
  private final List<InetSocketAddress> advertisedAddresses = new ArrayList<>();
  private final Map<Link, DatagramChannel> links = new HashMap<>(); // confined to `thread`
  private final AtomicReferenceArray<@Nullable Ports> ports;
  private final Thread thread;
  private volatile List<Integer> groups;
  private volatile @Nullable IOException failure;
  private volatile boolean closed;

  PacketRelay(int nodes) throws IOException {
    ports = new AtomicReferenceArray<>(nodes);
    groups = Collections.nCopies(nodes, 0);
    for (int node = 0; node < nodes; node++) {
      advertised.add(open(new Advertised(node)));
      advertisedAddresses.add((InetSocketAddress) advertised.getLast().getLocalAddress());
    }
    thread = Thread.ofPlatform().daemon().name("verdigris-test-relay").start(this::run);
  }

  InetSocketAddress advertisedAddress(int node) {
    return advertisedAddresses.get(node);
  }

  /// @param current null while the node is stopped
  void setPorts(int node, @Nullable Ports current) {
    ports.set(node, current);
  }

  /// Forwards packets only between nodes whose group numbers are equal.
  void setGroups(List<Integer> groupByNode) {
    groups = List.copyOf(groupByNode);
  }

  @Override
  public void close() throws IOException {
    closed = true;
    selector.wakeup();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    for (SelectionKey key : List.copyOf(selector.keys())) {
      key.channel().close();
    }
    selector.close();
    IOException problem = failure;
    if (problem != null) {
      throw new IOException("the relay between the test nodes failed", problem);
    }
  }

  private DatagramChannel open(Role role) throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    channel.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES);
    channel.bind(ANY_PORT).configureBlocking(false).register(selector, SelectionKey.OP_READ, role);
    return channel;
  }

  private void run() {
    ByteBuffer packet = ByteBuffer.allocateDirect(PACKET_BYTES_MAX);
    try {
      while (!closed) {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
          SocketAddress sender = ((DatagramChannel) key.channel()).receive(packet.clear());
          if (sender != null) {
            forward((Role) key.attachment(), sender, packet.flip());
          }
        }
        selector.selectedKeys().clear();
      }
    } catch (IOException problem) {
      failure = problem;
    }
  }

  private void forward(Role role, SocketAddress sender, ByteBuffer packet) throws IOException {
    switch (role) {
      case Advertised(int to) -> {
        int from = nodeWithSource(sender);
        Ports target = ports.get(to);
        if (from >= 0 && target != null && areConnected(from, to)) {
          var link = new Link(from, to);
          DatagramChannel channel = links.get(link);
          if (channel == null) {
            channel = open(link);
            links.put(link, channel);
          }
          channel.send(packet, target.listen());
        }
      }
      case Link(int from, int to) -> {
        Ports origin = ports.get(from);
        if (origin != null && areConnected(from, to)) {
          advertised.get(to).send(packet, origin.source());
        }
      }
    }
  }

  private boolean areConnected(int one, int other) {
    List<Integer> current = groups;
    return current.get(one).equals(current.get(other));
  }

  /// Returns -1 if no running node has this source address.
  private int nodeWithSource(SocketAddress sender) {
    for (int node = 0; node < ports.length(); node++) {
      Ports candidate = ports.get(node);
      if (candidate != null && candidate.source().equals(sender)) {
        return node;
      }
    }
    return -1;
  }
}
