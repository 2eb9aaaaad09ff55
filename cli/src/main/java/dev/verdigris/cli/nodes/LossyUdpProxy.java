package dev.verdigris.cli.nodes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A UDP proxy in front of the nodes' gossip ports that delays and drops packets.
///
/// Two threads serve all nodes: one receives packets, and the other forwards them when their delay
/// has elapsed.
public final class LossyUdpProxy implements AutoCloseable {
  private static final int PACKET_BYTES_MAX = 65_536;
  private static final int SOCKET_BUFFER_BYTES = 4 << 20;

  /// The maximum number of delayed packets. Further packets are dropped, as by a congested router.
  private static final int IN_FLIGHT_MAX = 50_000;

  private final Selector selector;
  private final SplittableRandom random;
  private final DelayQueue<Packet> inFlight = new DelayQueue<>();
  private final Thread delivery;
  private volatile boolean isClosed;
  private volatile Partition partition = (_, _) -> false;

  private volatile @Nullable Bottleneck bottleneck;

  /// When each socket will have sent the packets in its bottleneck's buffer. Confined to the receiving thread.
  private final Map<DatagramChannel, Long> busyUntilNanos = new HashMap<>();

  /// A slow, distant link.
  ///
  /// @param delay is added to that of the [Link]
  /// @param buffer a packet that would wait for longer is dropped
  public record Bottleneck(Duration delay, long bitsPerSecond, Duration buffer) {}

  /// Selects the packets that a network partition drops.
  @FunctionalInterface
  public interface Partition {
    /// Each port is a node's advertised port or the source port of its outgoing connections.
    boolean blocks(int fromPort, int toPort);
  }

  /// @param seed the random seed for packet loss
  public LossyUdpProxy(long seed) throws IOException {
    selector = Selector.open();
    random = new SplittableRandom(seed);
    Thread.ofPlatform().daemon().name("udp-proxy-receive").start(this::receive);
    delivery = Thread.ofPlatform().daemon().name("udp-proxy-send").start(this::deliver);
  }

  /// Starts proxying for a node.
  ///
  /// @param advertisedPort the loopback UDP port that peers connect to; 0 for any
  /// @param node the port on which the node listens
  /// @param links returns the link conditions for a peer, given its source port
  /// @return the advertised port
  public int add(int advertisedPort, int node, IntFunction<Link> links) throws IOException {
    DatagramChannel channel = open(advertisedPort);
    var front =
        new Frontend(
            channel, channel.socket().getLocalPort(), loopback(node), links, new HashMap<>());
    channel.register(selector, SelectionKey.OP_READ, front);
    selector.wakeup();
    return front.port();
  }

  /// Drops the packets that `blocked` selects from now on. It is called on the proxy's thread.
  public void block(Partition blocked) {
    partition = blocked;
  }

  /// Makes the packets of each socket pass a bottleneck from now on, or none if it is null.
  public void limit(@Nullable Bottleneck next) {
    bottleneck = next;
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(Ports.HOST), port);
  }

  private static DatagramChannel open(int port) throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    channel.configureBlocking(false);
    return channel
        .setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES)
        .setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER_BYTES)
        .bind(loopback(port));
  }

  /// A socket of the proxy.
  private sealed interface ProxySocket {
    DatagramChannel channel();
  }

  /// The socket that peers connect to in order to reach a node.
  ///
  /// @param backs the node-facing sockets by peer address
  private record Frontend(
      DatagramChannel channel,
      int port,
      InetSocketAddress node,
      IntFunction<Link> links,
      Map<InetSocketAddress, Backend> backs)
      implements ProxySocket {}

  /// The socket that forwards one peer's packets to the node and receives the node's replies.
  private record Backend(DatagramChannel channel, Frontend front, InetSocketAddress peer, Link link)
      implements ProxySocket {}

  private record Packet(long atNanos, ByteBuffer bytes, DatagramChannel from, InetSocketAddress to)
      implements Delayed {
    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(atNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.signum(atNanos - ((Packet) other).atNanos);
    }
  }

  private void receive() {
    var bytes = ByteBuffer.allocateDirect(PACKET_BYTES_MAX);
    try (selector) {
      while (!isClosed) {
        selector.select(key -> {
          try {
            read((ProxySocket) key.attachment(), bytes);
          } catch (IOException _) {
            // Treat the error as packet loss.
          }
        });
      }
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    } catch (IOException failure) {
      throw new IllegalStateException("the UDP proxy between the nodes failed", failure);
    }
  }

  private void read(ProxySocket socket, ByteBuffer bytes) throws IOException {
    while (socket.channel().receive(bytes.clear()) instanceof InetSocketAddress sender) {
      bytes.flip();
      switch (socket) {
        case Frontend front -> {
          if (!partition.blocks(sender.getPort(), front.port())) {
            Backend back = back(front, sender);
            send(bytes, back.link(), back.channel(), front.node());
          }
        }
        case Backend back -> {
          if (!partition.blocks(back.front().port(), back.peer().getPort())) {
            send(bytes, back.link(), back.front().channel(), back.peer());
          }
        }
      }
    }
  }

  private Backend back(Frontend front, InetSocketAddress peer) throws IOException {
    Backend known = front.backs().get(peer);
    if (known != null) {
      return known;
    }
    var back = new Backend(open(0), front, peer, front.links().apply(peer.getPort()));
    front.backs().put(peer, back);
    back.channel().register(selector, SelectionKey.OP_READ, back);
    return back;
  }

  /// @param bytes the payload, which is copied
  private void send(ByteBuffer bytes, Link link, DatagramChannel from, InetSocketAddress to) {
    if (random.nextDouble() < link.loss() || inFlight.size() >= IN_FLIGHT_MAX) {
      return;
    }
    long departure = System.nanoTime();
    Bottleneck limit = bottleneck;
    if (limit != null) {
      long waitNanos = Math.max(0, busyUntilNanos.getOrDefault(from, departure) - departure);
      if (waitNanos > limit.buffer().toNanos()) {
        return;
      }
      long bits = (long) bytes.remaining() * Byte.SIZE;
      departure += waitNanos + TimeUnit.SECONDS.toNanos(bits) / limit.bitsPerSecond();
      busyUntilNanos.put(from, departure);
      departure += limit.delay().toNanos();
    }
    var packet = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    inFlight.add(new Packet(departure + link.delay().toNanos(), packet, from, to));
  }

  private void deliver() {
    try {
      while (true) {
        Packet packet = inFlight.take();
        try {
          packet.from().send(packet.bytes(), packet.to());
        } catch (IOException _) {
          // Treat the error as packet loss.
        }
      }
    } catch (InterruptedException _) {
      // The proxy was closed.
    }
  }

  @Override
  public void close() {
    isClosed = true;
    selector.wakeup();
    delivery.interrupt();
  }
}
