package dev.verdigris.discovery.xds;

import dev.verdigris.net.HandshakeLog;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;

/// Logs a connection's TLS handshake if it fails, which gRPC does not report.
final class HandshakeObserver extends ChannelInboundHandlerAdapter {
  private final HandshakeLog log;

  HandshakeObserver(HandshakeLog log) {
    this.log = log;
  }

  /// gRPC has added its handlers by the time that the first bytes arrive.
  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls != null) {
      SocketAddress client = context.channel().remoteAddress();
      tls.handshakeFuture()
          .addListener(handshake -> {
            if (!handshake.isSuccess()) {
              log.recordFailure(client, handshake.cause());
            }
          });
    }
    context.pipeline().remove(this);
    context.fireChannelRead(bytes);
  }
}
