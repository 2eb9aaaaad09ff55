package dev.verdigris.http.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.List;
import java.util.function.BiConsumer;

/// Distinguishes HTTP/2 with prior knowledge from HTTP/1.1 by the first bytes of a connection.
///
/// No HTTP/1.1 request starts like the HTTP/2 preface, because the method `PRI` is reserved for it.
/// An `Upgrade` to HTTP/2, which RFC 9113 removed, is ignored as RFC 9110 allows.
///
/// Sources: RFC 9113, section 3.4.
final class ProtocolSniffer extends ByteToMessageDecoder {
  private final BiConsumer<ChannelHandlerContext, Boolean> onDetected;

  /// @param onDetected adds the handlers for HTTP/2 if passed true, otherwise those for HTTP/1.1
  ProtocolSniffer(BiConsumer<ChannelHandlerContext, Boolean> onDetected) {
    this.onDetected = onDetected;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    try {
      int available = Math.min(in.readableBytes(), preface.readableBytes());
      boolean matches =
          ByteBufUtil.equals(in, in.readerIndex(), preface, preface.readerIndex(), available);
      if (matches && available < preface.readableBytes()) {
        return;
      }
      onDetected.accept(ctx, matches);
      ctx.pipeline().remove(this); // Passes the buffered bytes to the next handler.
    } finally {
      preface.release();
    }
  }

  /// Closes a connection that fails before its first request, as after a failed TLS handshake.
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    var _ = ctx.close();
  }
}
