package dev.verdigris.net;

import static dev.verdigris.net.Nodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DelayedAcksTest {
  private static final Duration SOON_AFTER = Duration.ofMillis(1);
  private static final int SMALL_BYTES = 100;

  private final List<String> events = new ArrayList<>();
  private long now;
  private boolean hasOpenBiStreams;
  private boolean isMessage;
  private final DelayedAcks acks = new DelayedAcks(() -> hasOpenBiStreams, () -> now);
  private final EmbeddedChannel socket = new EmbeddedChannel(acks, new Codec());

  /// Imitates the QUIC codec and the handler that receives messages.
  private final class Codec extends ChannelInboundHandlerAdapter {
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ((EmbeddedChannel) ctx.channel()).freezeTime();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object packet) {
      ((DatagramPacket) packet).release();
      if (isMessage) {
        acks.recordMessage();
        ctx.executor().execute(() -> events.add("delivered"));
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      events.add("acknowledged");
    }
  }

  @Test
  void isolatedMessageIsAcknowledgedRightAfterDelivery() {
    assertThat(message(Duration.ZERO, SMALL_BYTES)).containsExactly("delivered", "acknowledged");
    assertThat(message(DelayedAcks.DELAY, SMALL_BYTES))
        .containsExactly("delivered", "acknowledged");
  }

  @Test
  void burstIsAcknowledgedOnceAfterTheDelay() {
    message(Duration.ZERO, SMALL_BYTES);
    assertThat(message(SOON_AFTER, SMALL_BYTES)).containsExactly("delivered");
    assertThat(message(SOON_AFTER, SMALL_BYTES)).containsExactly("delivered");
    assertThat(after(DelayedAcks.DELAY.minus(SOON_AFTER).minusNanos(1))).isEmpty();
    assertThat(after(Duration.ofNanos(1))).containsExactly("acknowledged");
    assertThat(after(DelayedAcks.DELAY)).isEmpty();
  }

  @Test
  void steadyStreamIsAcknowledgedWithoutTheTimer() {
    message(Duration.ZERO, SMALL_BYTES);
    for (int pair = 0; pair < 3; pair++) {
      assertThat(message(DelayedAcks.EARLY_RELEASE, SMALL_BYTES)).containsExactly("delivered");
      assertThat(message(DelayedAcks.EARLY_RELEASE, SMALL_BYTES))
          .containsExactly("delivered", "acknowledged");
    }
    assertThat(after(DelayedAcks.DELAY)).isEmpty();
  }

  @Test
  void acknowledgesWhenUnacknowledgedBytesExceedTheLimit() {
    message(Duration.ZERO, SMALL_BYTES);
    assertThat(message(SOON_AFTER, DelayedAcks.BYTES_MAX)).containsExactly("delivered");
    assertThat(message(SOON_AFTER, 1)).containsExactly("delivered", "acknowledged");
    assertThat(message(SOON_AFTER, SMALL_BYTES)).containsExactly("delivered");
  }

  @Test
  void packetWithoutMessageEndsTheDelay() {
    message(Duration.ZERO, SMALL_BYTES);
    message(SOON_AFTER, SMALL_BYTES);
    isMessage = false;
    assertThat(packet(SOON_AFTER, SMALL_BYTES)).containsExactly("acknowledged");
    assertThat(after(DelayedAcks.DELAY)).isEmpty();
  }

  @Test
  void doesNotDelayWhileABidirectionalStreamIsOpen() {
    hasOpenBiStreams = true;
    message(Duration.ZERO, SMALL_BYTES);
    assertThat(message(SOON_AFTER, SMALL_BYTES)).contains("acknowledged");
  }

  @Test
  void senderReceivesFewerAcknowledgementsThanItSendsMessages() throws Exception {
    int messages = 20;
    var arrived = new Semaphore(0);
    var receiverEvents =
        new Recorder() {
          @Override
          public void uniFrame(InetSocketAddress from, byte[] frame) {
            arrived.release();
          }
        };
    try (var nodes = new Nodes();
        var relay = new UdpRelay(nodes.start(Nodes.MUTUAL_TLS, receiverEvents).localAddress())) {
      var sender = nodes.start(Nodes.MUTUAL_TLS, new Recorder());
      await()
          .untilAsserted(
              () -> { // retried until the machine sends them in quick succession
                int before = relay.packetsBack();
                for (int i = 0; i < messages; i++) {
                  sender.sendUni(relay.address(), new byte[] {1});
                  assertThat(arrived.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
                }
                assertThat(relay.packetsBack() - before).isLessThan(messages / 3);
              });
    }
  }

  private List<String> message(Duration later, int bytes) {
    isMessage = true;
    return packet(later, bytes);
  }

  private List<String> packet(Duration later, int bytes) {
    assertThat(after(later)).isEmpty();
    socket.writeInbound(
        new DatagramPacket(Unpooled.wrappedBuffer(new byte[bytes]), Nodes.anyPort()));
    return after(Duration.ZERO);
  }

  /// Advances the time and returns the events since the previous call.
  private List<String> after(Duration time) {
    now += time.toNanos();
    socket.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
    socket.runPendingTasks();
    List<String> since = List.copyOf(events);
    events.clear();
    return since;
  }
}
