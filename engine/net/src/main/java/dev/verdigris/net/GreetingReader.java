package dev.verdigris.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Waits for the greeting: the byte with which a dialed peer confirms that it accepted this node.
///
/// Any other byte would denote a later framing version, which a peer does not use under this
/// protocol name, so it is not treated as a greeting. Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class GreetingReader extends ChannelInboundHandlerAdapter {
  private final OutboundConnection connection;

  GreetingReader(OutboundConnection connection) {
    this.connection = connection;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    var bytes = (ByteBuf) message;
    try {
      if (bytes.isReadable() && bytes.readByte() == InboundConnection.GREETING) {
        connection.onGreeting();
      }
    } finally {
      bytes.release();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close(); // without a greeting the dial times out
  }

  /// Sharable, so that a second stream from the peer is ignored instead of causing an error.
  @Override
  public boolean isSharable() {
    return true;
  }
}
