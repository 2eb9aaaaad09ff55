package dev.verdigris.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Delays acknowledgements, so that one covers several small messages and is sent after they have
/// been delivered. Sending and receiving an acknowledgement costs both nodes a large part of what
/// the message costs.
///
/// The QUIC library acknowledges as soon as it learns that the socket has no more packets, and
/// sends nothing on a connection until then. This handler precedes the library in the pipeline and
/// delays that notification. It does so only for packets that carried a unidirectional message, and
/// only while no bidirectional stream is open. Confined to the socket's event loop.
///
/// See RFC 9000 section 13.2 and RFC 5681 section 4.2.
final class DelayedAcks extends ChannelInboundHandlerAdapter {
  /// The longest delay, which is QUIC's default. Messages that arrive further apart than this are
  /// acknowledged without a delay.
  static final Duration DELAY = Duration.ofMillis(25);

  /// The delay that peers must allow before they consider a packet lost, including a late timer.
  static final Duration ADVERTISED_DELAY = DELAY.plusMillis(5);

  /// A message that arrives this long after an unacknowledged one ends the delay, so that the timer
  /// wakes the thread only after the last message of a burst.
  static final Duration EARLY_RELEASE = DELAY.dividedBy(2);

  /// The limit of unacknowledged bytes: half of the smallest congestion window, so that the delay
  /// never blocks a sender.
  static final int BYTES_MAX = 1_200;

  private final BooleanSupplier hasOpenBiStreams;
  private final LongSupplier nanoClock;
  private long messages;
  private long lastNanos;
  private long timerStartedNanos;
  private int bytes;
  private boolean isUrgent;
  private @Nullable Future<?> timer;

  /// @param nanoClock a monotonic clock
  DelayedAcks(BooleanSupplier hasOpenBiStreams, LongSupplier nanoClock) {
    this.hasOpenBiStreams = hasOpenBiStreams;
    this.nanoClock = nanoClock;
    this.lastNanos = nanoClock.getAsLong() - DELAY.toNanos();
  }

  /// Records that the packet being read carried a unidirectional message.
  void recordMessage() {
    messages++;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object packet) {
    bytes += ((DatagramPacket) packet).content().readableBytes();
    long before = messages;
    ctx.fireChannelRead(packet);
    isUrgent |= messages == before;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (hasOpenBiStreams.getAsBoolean()) {
      release(ctx);
      return;
    }
    if (isUrgent) {
      // The response to a probe is sent by a task that is queued by now, and shares the packet.
      ctx.executor().execute(() -> release(ctx));
      return;
    }
    long now = nanoClock.getAsLong();
    boolean isPartOfBurst = now - lastNanos < DELAY.toNanos();
    lastNanos = now;
    boolean isDue = timer != null && now - timerStartedNanos >= EARLY_RELEASE.toNanos();
    if (!isPartOfBurst || isDue || bytes > BYTES_MAX) {
      ctx.executor().execute(() -> release(ctx)); // runs after the tasks that deliver the messages
    } else if (timer == null) {
      timerStartedNanos = now;
      timer =
          ctx.executor()
              .schedule(
                  () -> {
                    timer = null;
                    release(ctx);
                  },
                  DELAY.toNanos(),
                  TimeUnit.NANOSECONDS);
    }
  }

  private void release(ChannelHandlerContext ctx) {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
    bytes = 0;
    isUrgent = false;
    ctx.fireChannelReadComplete();
  }
}
