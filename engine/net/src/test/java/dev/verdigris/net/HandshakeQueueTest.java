package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static dev.verdigris.net.Recorder.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
  private static final int STEPS = 100;

  @Test
  void packetThatArrivesDuringOneStepDoesNotWaitForAllOthers() throws Exception {
    List<String> events = new CopyOnWriteArrayList<>();
    var reader =
        new SimpleChannelInboundHandler<Object>() {
          @Override
          protected void channelRead0(ChannelHandlerContext ctx, Object packet) {
            events.add("packet");
          }
        };
    EventLoopGroup loops = EventLoops.create(1, "handshakes");
    try (var peer = new DatagramSocket(Nodes.anyPort())) {
      EventLoop loop = loops.next();
      var socket = Sockets.bind(loop, Nodes.anyPort(), Nodes.config(Nodes.anyPort()), reader);
      var probe = new DatagramPacket(bytes("ping"), 4, socket.localAddress());
      var queue = new HandshakeQueue(loop);

      loop.execute(() -> {
        queue.execute(() -> send(peer, probe));
        for (int i = 0; i < STEPS; i++) {
          queue.execute(() -> events.add("step"));
        }
      });

      await().until(() -> events.size() == STEPS + 1);
      assertThat(events.getLast()).isEqualTo("step");
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  private static void send(DatagramSocket socket, DatagramPacket packet) {
    try {
      socket.send(packet);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
