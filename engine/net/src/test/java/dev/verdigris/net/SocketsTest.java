package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioChannelOption;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SocketsTest {
  /// Larger than an IPv4 packet can carry, so every path rejects it.
  private static final int TOO_LONG_BYTES = 65_510;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final List<Integer> received = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final AtomicInteger readEvents = new AtomicInteger();

  @AfterEach
  void close() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private Channel bind(TransportConfig config) throws Exception {
    return Sockets.bind(
        loops,
        config.bindAddress(),
        config,
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext ctx, Object message) {
            try (var packet = new Released((DatagramPacket) message)) {
              received.add(packet.bytes());
            }
          }

          @Override
          public void channelReadComplete(ChannelHandlerContext ctx) {
            readEvents.incrementAndGet();
          }

          @Override
          public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            failures.add(cause);
          }
        });
  }

  private record Released(DatagramPacket packet) implements AutoCloseable {
    int bytes() {
      return packet.content().readableBytes();
    }

    @Override
    public void close() {
      packet.release();
    }
  }

  @Test
  void disablesFragmentationOnlyForPathMtuDiscovery() throws Exception {
    var option = NioChannelOption.of(ExtendedSocketOptions.IP_DONTFRAGMENT);
    var discovering = TransportConfig.at(Nodes.anyPort());
    assertThat(bind(discovering).config().getOption(option)).isTrue();

    var pinned =
        new TransportConfig(
            discovering.bindAddress(),
            discovering.clientBindAddress(),
            1_400,
            discovering.times(),
            discovering.limits(),
            false);
    assertThat(bind(pinned).config().getOption(option)).isFalse();
  }

  @Test
  void readsWaitingPacketsInOneBatch() throws Exception {
    Channel socket = bind(TransportConfig.at(Nodes.anyPort()));
    var sent = new CountDownLatch(1);
    Future<Boolean> busy = socket.eventLoop().submit(() -> sent.await(1, TimeUnit.MINUTES));
    try (var sender = new DatagramSocket()) {
      for (int i = 0; i < Sockets.PACKETS_PER_READ_MAX; i++) {
        sender.send(new java.net.DatagramPacket(new byte[] {1}, 1, socket.localAddress()));
      }
    }
    sent.countDown();
    assertThat(busy.get()).isTrue();
    await().untilAsserted(() -> assertThat(received).hasSize(Sockets.PACKETS_PER_READ_MAX));
    assertThat(readEvents).hasValueLessThanOrEqualTo(2);
  }

  @Test
  void oversizedPacketFailsWithoutAffectingTheSocket() throws Exception {
    Channel socket = bind(TransportConfig.at(Nodes.anyPort()));
    var to = (InetSocketAddress) socket.localAddress();
    var tooLong =
        socket
            .writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(new byte[TOO_LONG_BYTES]), to))
            .await();
    assertThat(tooLong.cause()).hasMessageContaining("too long");

    socket.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(new byte[1_200]), to));

    await().untilAsserted(() -> assertThat(received).containsExactly(1_200));
    assertThat(failures).isEmpty();
  }
}
