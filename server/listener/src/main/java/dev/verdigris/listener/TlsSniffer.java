package dev.verdigris.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Starts TLS on a new connection. A client that sends plain HTTP gets an error that says so.
final class TlsSniffer extends ByteToMessageDecoder {
  /// The log filter target `http` covers this logger.
  private static final Logger LOG = System.getLogger("dev.verdigris.http.TlsSniffer");

  /// The first byte of a handshake record (RFC 8446, section 5.1).
  private static final int HANDSHAKE = 22;

  private static final String MESSAGE = "this API requires TLS: use an https:// URL\n";

  private final @Nullable SSLEngine engine;

  /// @param engine null if there is no usable certificate, in which case handshakes fail
  TlsSniffer(@Nullable SSLEngine engine) {
    this.engine = engine;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (engine != null && in.getByte(in.readerIndex()) == HANDSHAKE) {
      var tls = new SslHandler(engine);
      tls.handshakeFuture()
          .addListener(
              handshake -> {
                if (!handshake.isSuccess()) {
                  LOG.log(
                      Level.DEBUG,
                      "TLS handshake failed address={0} reason={1}",
                      ctx.channel().remoteAddress(),
                      handshake.cause());
                }
              });
      ctx.pipeline().replace(this, null, tls);
      return;
    }
    in.skipBytes(in.readableBytes());
    ctx.pipeline().replace(this, null, new Rejection("400 Bad Request", MESSAGE));
  }
}
