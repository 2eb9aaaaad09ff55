package dev.verdigris.bench.scale;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Forwards, delays, counts and drops the UDP packets between nodes on loopback.
///
/// It has one socket per node, where a proxy with one per connection would need 39,800 for 200
/// nodes. A node's socket is its address for all peers: it receives the packets for the node, and
/// sends those from the node. Thread-safe; one thread forwards all packets.
final class Relay implements AutoCloseable {
  static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private static final int IP_AND_UDP_HEADER_BYTES = 28;
  private static final int PACKET_BYTES_MAX = 65_536;
  private static final int SOCKET_BUFFER_BYTES = 4 << 20;

  /// Further packets are dropped, as by a congested router.
  private static final int DELAYED_MAX = 50_000;

  private final long delayNanos;
  private final Selector selector = Selector.open();
  private final List<DatagramChannel> sockets = new ArrayList<>();
  private final Map<Integer, Ports> ports = new ConcurrentHashMap<>();
  private final Map<SocketAddress, Integer> nodeAt = new ConcurrentHashMap<>();
  private final ArrayDeque<Packet> delayed = new ArrayDeque<>(); // confined to `thread`
  private final AtomicLong packets = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final Thread thread;
  private volatile Set<Integer> separated = Set.of();
  private volatile @Nullable IOException failure;
  private volatile boolean closed;

  /// The real addresses of a node.
  ///
  /// @param source the address from which it opens connections
  record Ports(InetSocketAddress listen, InetSocketAddress source) {}

  private record Packet(long dueNanos, ByteBuffer bytes, int from, InetSocketAddress to) {}

  Relay(int nodes, Duration delay) throws IOException {
    delayNanos = delay.toNanos();
    for (int node = 0; node < nodes; node++) {
      DatagramChannel socket = DatagramChannel.open();
      socket.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES);
      socket.bind(ANY_PORT).configureBlocking(false).register(selector, SelectionKey.OP_READ, node);
      sockets.add(socket);
    }
    thread = Thread.ofPlatform().daemon().name("relay").start(this::run);
  }

  /// Returns the address that a node must advertise.
  InetSocketAddress address(int node) throws IOException {
    return (InetSocketAddress) sockets.get(node).getLocalAddress();
  }

  void connect(int node, Ports real) {
    ports.put(node, real);
    nodeAt.put(real.listen(), node);
    nodeAt.put(real.source(), node);
  }

  /// Drops all further packets from and to a node.
  void disconnect(int node) {
    ports.remove(node);
  }

  /// Drops the packets between `group` and the other nodes. An empty group ends the partition.
  void separate(Set<Integer> group) {
    separated = Set.copyOf(group);
  }

  /// Returns how many packets connected nodes have sent.
  long packets() {
    return packets.get();
  }

  /// Returns the size of those packets, with IPv4 and UDP headers.
  long bytes() {
    return bytes.get();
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
    selector.close();
    for (DatagramChannel socket : sockets) {
      socket.close();
    }
    IOException cause = failure;
    if (cause != null) {
      throw new IOException("the relay between the nodes failed", cause);
    }
  }

  private void run() {
    ByteBuffer buffer = ByteBuffer.allocateDirect(PACKET_BYTES_MAX);
    try {
      while (!closed) {
        selector.select(sendDuePackets());
        for (SelectionKey key : selector.selectedKeys()) {
          SocketAddress sender = ((DatagramChannel) key.channel()).receive(buffer.clear());
          if (sender != null) {
            accept(sender, (Integer) key.attachment(), buffer.flip());
          }
        }
        selector.selectedKeys().clear();
      }
    } catch (IOException cause) {
      failure = cause;
    }
  }

  /// Returns the milliseconds until the next packet is due, or 0 if there is none.
  private long sendDuePackets() throws IOException {
    for (Packet next = delayed.peek(); next != null; next = delayed.peek()) {
      long remainingNanos = next.dueNanos() - System.nanoTime();
      if (remainingNanos > 0) {
        return Math.ceilDiv(remainingNanos, 1_000_000);
      }
      delayed.remove();
      sockets.get(next.from()).send(next.bytes(), next.to());
    }
    return 0;
  }

  private void accept(SocketAddress sender, int to, ByteBuffer payload) {
    Integer from = nodeAt.get(sender);
    if (from == null) {
      return;
    }
    Ports origin = ports.get(from);
    if (origin == null) {
      return;
    }
    packets.incrementAndGet();
    bytes.addAndGet(IP_AND_UDP_HEADER_BYTES + payload.remaining());
    Ports target = ports.get(to);
    Set<Integer> group = separated;
    if (target != null && group.contains(from) == group.contains(to) && delayed.size() < DELAYED_MAX) {
      // Every connection runs between one node's source port and the other's listening port.
      InetSocketAddress port = sender.equals(origin.source()) ? target.listen() : target.source();
      ByteBuffer copy = ByteBuffer.allocate(payload.remaining()).put(payload).flip();
      delayed.add(new Packet(System.nanoTime() + delayNanos, copy, from, port));
    }
  }
}
