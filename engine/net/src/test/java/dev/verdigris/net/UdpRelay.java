package dev.verdigris.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Forwards UDP packets between client sockets and one node until a test cuts the link, which
/// imitates a crashed host or a network failure.
final class UdpRelay implements AutoCloseable {
  private final Selector selector = Selector.open();
  private final DatagramChannel front = DatagramChannel.open();
  private final DatagramChannel back = DatagramChannel.open();
  private final Thread thread;
  private final AtomicInteger packetsBack = new AtomicInteger();
  private volatile InetSocketAddress target;
  private volatile boolean cut;
  private volatile int bytesMax = Integer.MAX_VALUE;
  private volatile boolean open = true;

  UdpRelay(InetSocketAddress target) throws IOException {
    this.target = target;
    for (var channel : new DatagramChannel[] {front, back}) {
      channel.bind(Nodes.anyPort());
      channel.configureBlocking(false);
      channel.register(selector, SelectionKey.OP_READ);
    }
    thread = Thread.ofPlatform().daemon().name("udp-relay").start(this::run);
  }

  InetSocketAddress address() throws IOException {
    return (InetSocketAddress) front.getLocalAddress();
  }

  /// Returns the number of packets that the node has sent.
  int packetsBack() {
    return packetsBack.get();
  }

  void cut() {
    cut = true;
  }

  /// Drops larger packets from now on, in both directions.
  void limitPacketSize(int toBytes) {
    bytesMax = toBytes;
  }

  void restore(InetSocketAddress newTarget) {
    target = newTarget;
    cut = false;
  }

  private void run() {
    var packet = ByteBuffer.allocate(2_048);
    @Nullable InetSocketAddress client = null;
    try {
      while (open) {
        selector.select();
        selector.selectedKeys().clear();
        for (var sender = front.receive(packet.clear());
            sender != null;
            sender = front.receive(packet.clear())) {
          client = (InetSocketAddress) sender;
          forward(back, packet, target);
        }
        while (back.receive(packet.clear()) != null) {
          packetsBack.incrementAndGet();
          if (client != null) {
            forward(front, packet, client);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void forward(DatagramChannel channel, ByteBuffer packet, InetSocketAddress to)
      throws IOException {
    packet.flip();
    if (!cut && packet.remaining() <= bytesMax) {
      channel.send(packet, to);
    }
  }

  @Override
  public void close() throws IOException {
    open = false;
    selector.wakeup();
    while (thread.isAlive()) {
      LockSupport.parkNanos(100_000);
    }
    front.close();
    back.close();
    selector.close();
  }
}
