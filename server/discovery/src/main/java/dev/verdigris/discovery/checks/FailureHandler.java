package dev.verdigris.discovery.checks;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Fails an attempt when its connection breaks.
final class FailureHandler extends ChannelInboundHandlerAdapter {
  private final Attempt attempt;

  FailureHandler(Attempt attempt) {
    this.attempt = attempt;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    attempt.fail("the connection was closed before the response was complete");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    attempt.fail(cause);
  }
}
