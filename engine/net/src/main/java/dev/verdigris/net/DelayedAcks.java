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

/// Has one acknowledgement do for several small messages, and has it sent after they are handed on.
/// To send one and to take it in costs both nodes a good part of what the message did.
///
/// QUIC's library answers as soon as it is told that the socket has no more packets, and sends
/// nothing on a connection until then. So this stands before it, and tells it later. It does so
/// only for packets that have brought a one-way message, and while no conversation may have
/// something to say. Owned by the socket's event loop.
///
/// Sources: RFC 9000, section 13.2; RFC 5681, section 4.2.
final class DelayedAcks extends ChannelInboundHandlerAdapter {
  /// Well within the 25 ms that peers allow for before they hold a packet for lost. Messages
  /// that are further apart do not wait for the next.
  static final Duration DELAY = Duration.ofMillis(10);

  /// Of packets that are not acknowledged yet: half of what the narrowest congestion window lets
  /// a peer send, so that none has to wait.
  static final int BYTES_MAX = 1_200;

  private final BooleanSupplier hasConversations;
  private final LongSupplier nanoClock;
  private long messages;
  private long lastNanos;
  private int bytes;
  private boolean isUrgent;
  private @Nullable Future<?> alarm;

  /// @param nanoClock monotonic
  DelayedAcks(BooleanSupplier hasConversations, LongSupplier nanoClock) {
    this.hasConversations = hasConversations;
    this.nanoClock = nanoClock;
    this.lastNanos = nanoClock.getAsLong() - DELAY.toNanos();
  }

  /// The packet that is being read has brought a one-way message.
  void broughtMessage() {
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
    if (isUrgent || hasConversations.getAsBoolean()) {
      release(ctx);
      return;
    }
    long now = nanoClock.getAsLong();
    boolean isOneOfMany = now - lastNanos < DELAY.toNanos();
    lastNanos = now;
    if (!isOneOfMany || bytes > BYTES_MAX) {
      ctx.executor().execute(() -> release(ctx)); // behind whoever takes the messages
    } else if (alarm == null) {
      alarm =
          ctx.executor()
              .schedule(
                  () -> {
                    alarm = null;
                    release(ctx);
                  },
                  DELAY.toNanos(),
                  TimeUnit.NANOSECONDS);
    }
  }

  private void release(ChannelHandlerContext ctx) {
    if (alarm != null) {
      alarm.cancel(false);
      alarm = null;
    }
    bytes = 0;
    isUrgent = false;
    ctx.fireChannelReadComplete();
  }
}
