package dev.verdigris.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Reports that packets keep waiting in a socket, as bulk data does on a host that is short of CPU time.
/// A read that ends at its limit has not emptied the socket.
final class ReadBacklogDetector extends ChannelInboundHandlerAdapter {
  /// Shorter than the time for which the response to a probe must wait to miss its period.
  static final Duration REPORT_INTERVAL = Duration.ofMillis(300);

  private final LongSupplier nanoTime;
  private final Runnable report;
  private int packets;
  private boolean hasBacklog;
  private long reportAtNanos;

  /// @param report runs once per [#REPORT_INTERVAL] in which the socket was never empty
  ReadBacklogDetector(LongSupplier nanoTime, Runnable report) {
    this.nanoTime = nanoTime;
    this.report = report;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object packet) {
    packets++;
    ctx.fireChannelRead(packet);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    boolean hadBacklog = hasBacklog;
    hasBacklog = packets >= Sockets.PACKETS_PER_READ_MAX;
    packets = 0;
    if (hasBacklog) {
      long now = nanoTime.getAsLong();
      if (!hadBacklog) {
        reportAtNanos = now + REPORT_INTERVAL.toNanos();
      } else if (now - reportAtNanos >= 0) {
        reportAtNanos = now + REPORT_INTERVAL.toNanos();
        report.run();
      }
    }
    ctx.fireChannelReadComplete();
  }
}
