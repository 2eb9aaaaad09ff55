package dev.verdigris.metrics;

import dev.verdigris.net.FailureReason;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Handles the single request of a connection. As in Corrosion, `/health` returns `OK` and every
/// other path returns the metrics.
final class ScrapeHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final System.Logger LOG = System.getLogger(ScrapeHandler.class.getName());

  /// Formats on a platform thread, which ends when it is idle. On a virtual thread, the JDK's
  /// `BufferedWriter` copies its buffer for each of the first 2,000 writes. That is 20 MB of garbage
  /// per scrape, and the young collections for it would keep the periodic ones from running.
  private static final Executor FORMATTER =
      new ThreadPoolExecutor(
          0,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(), // holds one task for each waiting scrape
          Thread.ofPlatform().name("metrics-formatter").daemon().factory());

  private final Metrics metrics;
  private final MetricsSnapshot.Source source;
  private boolean hasResponded;

  ScrapeHandler(Metrics metrics, MetricsSnapshot.Source source) {
    this.metrics = metrics;
    this.source = source;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    if (hasResponded) {
      return;
    }
    hasResponded = true;
    boolean isRead =
        request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    if (request.decoderResult().isFailure()) {
      respond(ctx, HttpResponseStatus.BAD_REQUEST, "");
    } else if (!isRead) {
      respond(ctx, HttpResponseStatus.METHOD_NOT_ALLOWED, "");
    } else if (request.uri().equals("/health")) {
      respond(ctx, HttpResponseStatus.OK, "OK");
    } else {
      // collecting may block while the node is busy
      Thread.ofVirtual().name("scrape").start(() -> scrape(ctx));
    }
  }

  private void scrape(ChannelHandlerContext ctx) {
    try {
      MetricsSnapshot snapshot = source.take();
      if (snapshot == null) {
        respond(ctx, HttpResponseStatus.SERVICE_UNAVAILABLE, "the node is stopping\n");
      } else {
        var text = CompletableFuture.supplyAsync(() -> metrics.text(snapshot), FORMATTER);
        respond(ctx, HttpResponseStatus.OK, text.join());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException failure) {
      LOG.log(Level.ERROR, "cannot collect metrics", failure);
      respond(ctx, HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error\n");
    }
  }

  private static void respond(ChannelHandlerContext ctx, HttpResponseStatus status, String text) {
    var body = Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
    var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, Metrics.CONTENT_TYPE)
        .set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes())
        .set(HttpHeaderNames.CONNECTION, "close");
    ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.log(Level.DEBUG, "metrics connection closed reason={0}", FailureReason.of(cause));
    var _ = ctx.close();
  }
}
