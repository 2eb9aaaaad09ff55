package dev.verdigris.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Netty's decoder of HTTP/1.1, spared the requests that begin as the last transaction or the last
/// query of the connection did: each of these is one [WholeRequest].
final class RequestDecoder extends HttpRequestDecoder {
  /// Requests in what is read from the socket at once; with more the connection is closed. The
  /// next read comes when they are answered.
  static final int PIPELINED_MAX = 128;

  private @Nullable CachedRequestHead transaction;
  private @Nullable CachedRequestHead query;
  private boolean isBetweenRequests = true;
  private int pipelined;

  RequestDecoder(HttpDecoderConfig config) {
    super(config);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) throws Exception {
    pipelined = 0;
    super.channelRead(ctx, bytes);
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
    if (isBetweenRequests && ++pipelined > PIPELINED_MAX) {
      in.skipBytes(in.readableBytes());
      throw new DecoderException("more than " + PIPELINED_MAX + " requests at once");
    }
    WholeRequest whole = isBetweenRequests ? readKnown(in) : null;
    if (whole == null) {
      parse(ctx, in, out);
    } else {
      out.add(whole);
    }
  }

  private @Nullable WholeRequest readKnown(ByteBuf in) {
    WholeRequest whole = query == null ? null : query.read(in);
    return whole != null || transaction == null ? whole : transaction.read(in);
  }

  private void parse(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
    int from = in.readerIndex();
    int before = out.size();
    super.decode(ctx, in, out);
    Object last = out.size() > before ? out.getLast() : null;
    boolean isSound = last instanceof HttpObject parsed && parsed.decoderResult().isSuccess();
    if (isBetweenRequests
        && isSound
        && last instanceof HttpRequest head
        && in.readerIndex() - from <= CachedRequestHead.BYTES_MAX) {
      remember(head, ByteBufUtil.getBytes(in, from, in.readerIndex() - from));
    }
    isBetweenRequests = isSound && last instanceof LastHttpContent;
  }

  private void remember(HttpRequest head, byte[] bytes) {
    if (head.uri().startsWith(ApiPaths.TRANSACTIONS)) {
      transaction = CachedRequestHead.of(head, bytes);
    } else if (head.uri().startsWith(ApiPaths.QUERIES)) {
      query = CachedRequestHead.of(head, bytes);
    }
  }
}
