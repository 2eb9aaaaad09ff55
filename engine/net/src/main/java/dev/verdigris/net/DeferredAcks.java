package dev.verdigris.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Acknowledges packets after the tasks that they have queued. A message is thus delivered first,
/// and the response to a probe shares a packet with its acknowledgement.
///
/// The QUIC library acknowledges as soon as it learns that the socket has no more packets, and
/// sends nothing on a connection until then. This handler precedes the library in the pipeline and
/// defers that notification, unless a bidirectional stream is open.
final class DeferredAcks extends ChannelInboundHandlerAdapter {
  /// The delay that peers must allow before they retransmit. See RFC 9000 section 13.2.
  static final Duration ADVERTISED_DELAY = Duration.ofMillis(10);

  private final BooleanSupplier hasOpenBiStreams;

  DeferredAcks(BooleanSupplier hasOpenBiStreams) {
    this.hasOpenBiStreams = hasOpenBiStreams;
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (hasOpenBiStreams.getAsBoolean()) {
      ctx.fireChannelReadComplete();
    } else {
      ctx.executor().execute(ctx::fireChannelReadComplete);
    }
  }
}
