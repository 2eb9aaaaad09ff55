package dev.verdigris.http.transport;

import dev.verdigris.http.message.ApiPaths;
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

/// Extends Netty's HTTP/1.1 decoder with a fast path. A request with the same head as the
/// connection's previous transaction or query is not parsed again, and is emitted as one
/// [BufferedRequest].
final class RequestDecoder extends HttpRequestDecoder {
  /// The limit on requests in one socket read; the connection is closed if it is exceeded. The next
  /// read happens after these requests have been handled.
  static final int PIPELINED_MAX = 128;

  private @Nullable CachedRequestHead transactionHead;
  private @Nullable CachedRequestHead queryHead;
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
      throw new DecoderException("more than " + PIPELINED_MAX + " pipelined requests");
    }
    BufferedRequest request = isBetweenRequests ? readCached(in) : null;
    if (request == null) {
      parse(ctx, in, out);
    } else {
      out.add(request);
    }
  }

  private @Nullable BufferedRequest readCached(ByteBuf in) {
    BufferedRequest request = queryHead == null ? null : queryHead.read(in);
    return request != null || transactionHead == null ? request : transactionHead.read(in);
  }

  private void parse(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
    int from = in.readerIndex();
    int before = out.size();
    super.decode(ctx, in, out);
    Object last = out.size() > before ? out.getLast() : null;
    boolean isValid = last instanceof HttpObject parsed && parsed.decoderResult().isSuccess();
    if (isBetweenRequests
        && isValid
        && last instanceof HttpRequest head
        && in.readerIndex() - from <= CachedRequestHead.BYTES_MAX) {
      cacheHead(head, ByteBufUtil.getBytes(in, from, in.readerIndex() - from));
    }
    isBetweenRequests = isValid && last instanceof LastHttpContent;
  }

  private void cacheHead(HttpRequest head, byte[] bytes) {
    if (head.uri().startsWith(ApiPaths.TRANSACTIONS)) {
      transactionHead = CachedRequestHead.of(head, bytes);
    } else if (head.uri().startsWith(ApiPaths.QUERIES)) {
      queryHead = CachedRequestHead.of(head, bytes);
    }
  }
}
