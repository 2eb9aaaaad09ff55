package dev.verdigris.listener;

import dev.verdigris.net.HandshakeLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Starts TLS on a new connection. A client that sends plain HTTP gets an error that says so.
final class TlsSniffer extends ByteToMessageDecoder {

  /// The first byte of a handshake record (RFC 8446, section 5.1).
  private static final int HANDSHAKE = 22;

  private static final String MESSAGE = "this API requires TLS: use an https:// URL\n";

  private final @Nullable SSLEngine engine;
  private final HandshakeLog log;

  /// @param engine null if there is no usable certificate, in which case handshakes fail
  TlsSniffer(@Nullable SSLEngine engine, HandshakeLog log) {
    this.log = log;
    this.engine = engine;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (engine != null && in.getByte(in.readerIndex()) == HANDSHAKE) {
      SocketAddress client = ctx.channel().remoteAddress();
      var tls = new SslHandler(engine);
      tls.handshakeFuture()
          .addListener(handshake -> {
            if (!handshake.isSuccess()) {
              log.recordFailure(client, handshake.cause());
            }
          });
      ctx.pipeline().replace(this, null, tls);
      return;
    }
    in.skipBytes(in.readableBytes());
    ctx.pipeline().replace(this, null, new Rejection("400 Bad Request", MESSAGE));
  }
}
