package dev.verdigris.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Closes an outbound unidirectional stream on an error. The error also fails the write, which
/// counts it.
final class OutboundStreamHandler extends ChannelInboundHandlerAdapter {
  static final OutboundStreamHandler INSTANCE = new OutboundStreamHandler();

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    var _ = ctx.close();
  }

  @Override
  public boolean isSharable() {
    return true;
  }
}
