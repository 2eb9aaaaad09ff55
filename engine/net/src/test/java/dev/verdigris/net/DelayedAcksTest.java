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

  private final List<String> happened = new ArrayList<>();
  private long now;
  private boolean hasConversations;
  private boolean isMessage;
  private final DelayedAcks acks = new DelayedAcks(() -> hasConversations, () -> now);
  private final EmbeddedChannel socket = new EmbeddedChannel(acks, new Codec());

  /// Does what QUIC and whoever takes messages do.
  private final class Codec extends ChannelInboundHandlerAdapter {
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ((EmbeddedChannel) ctx.channel()).freezeTime();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object packet) {
      ((DatagramPacket) packet).release();
      if (isMessage) {
        acks.broughtMessage();
        ctx.executor().execute(() -> happened.add("taken"));
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      happened.add("acknowledged");
    }
  }

  @Test
  void aMessageThatComesAloneIsAcknowledgedAsSoonAsItIsTaken() {
    assertThat(message(Duration.ZERO, SMALL_BYTES)).containsExactly("taken", "acknowledged");
    assertThat(message(DelayedAcks.DELAY, SMALL_BYTES)).containsExactly("taken", "acknowledged");
  }

  @Test
  void thoseThatFollowEachOtherWaitUntilTheFirstHasWaitedLongEnough() {
    message(Duration.ZERO, SMALL_BYTES);
    assertThat(message(SOON_AFTER, SMALL_BYTES)).containsExactly("taken");
    assertThat(message(SOON_AFTER, SMALL_BYTES)).containsExactly("taken");
    assertThat(after(DelayedAcks.DELAY.minus(SOON_AFTER).minusNanos(1))).isEmpty();
    assertThat(after(Duration.ofNanos(1))).containsExactly("acknowledged");
    assertThat(after(DelayedAcks.DELAY)).isEmpty();
  }

  @Test
  void noMoreWaitsThanAPeerMayAlwaysHaveUnderWay() {
    message(Duration.ZERO, SMALL_BYTES);
    assertThat(message(SOON_AFTER, DelayedAcks.BYTES_MAX)).containsExactly("taken");
    assertThat(message(SOON_AFTER, 1)).containsExactly("taken", "acknowledged");
    assertThat(message(SOON_AFTER, SMALL_BYTES)).containsExactly("taken");
  }

  @Test
  void anyOtherPacketEndsTheWait() {
    message(Duration.ZERO, SMALL_BYTES);
    message(SOON_AFTER, SMALL_BYTES);
    isMessage = false;
    assertThat(packet(SOON_AFTER, SMALL_BYTES)).containsExactly("acknowledged");
    assertThat(after(DelayedAcks.DELAY)).isEmpty();
  }

  @Test
  void nothingWaitsDuringAConversation() {
    hasConversations = true;
    message(Duration.ZERO, SMALL_BYTES);
    assertThat(message(SOON_AFTER, SMALL_BYTES)).contains("acknowledged");
  }

  @Test
  void aPeerGetsFewerPacketsBackThanItSendsMessages() throws Exception {
    int messages = 20;
    var arrived = new Semaphore(0);
    var heard =
        new Recorder() {
          @Override
          public void uniFrame(InetSocketAddress from, byte[] frame) {
            arrived.release();
          }
        };
    try (var nodes = new Nodes();
        var relay = new UdpRelay(nodes.start(Nodes.MUTUAL, heard).localAddress())) {
      var sender = nodes.start(Nodes.MUTUAL, new Recorder());
      await()
          .untilAsserted(
              () -> { // until the machine lets them follow each other fast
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

  /// What has happened since the last look, when so much more time has passed.
  private List<String> after(Duration time) {
    now += time.toNanos();
    socket.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
    socket.runPendingTasks();
    List<String> since = List.copyOf(happened);
    happened.clear();
    return since;
  }
}
