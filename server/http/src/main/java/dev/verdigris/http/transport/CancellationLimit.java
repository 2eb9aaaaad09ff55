package dev.verdigris.http.transport;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import java.time.Duration;

/// Closes an HTTP/2 connection whose client cancels too many requests before their responses begin.
/// Such a client could start work faster than the limit on concurrent streams allows.
///
/// Cancelling a response that has begun is how clients close a result or a subscription. It does not
/// count, because the client has had to wait for the server.
///
/// Confined to the connection's event loop.
final class CancellationLimit {
  /// Lets a client give up on all its concurrent requests several times.
  static final int EARLY_CANCELLATIONS_MAX = 2_000;

  static final Duration WINDOW = Duration.ofSeconds(10);

  private long windowStartNanos = System.nanoTime();
  private int cancellations;

  /// Returns the first handler for the pipeline of one of the connection's streams.
  ChannelHandler newStreamHandler() {
    return new ChannelDuplexHandler() {
      private boolean hasResponded;

      @Override
      public void write(ChannelHandlerContext ctx, Object frame, ChannelPromise promise) {
        // An interim response needs no work, so it proves nothing.
        hasResponded |=
            frame instanceof Http2HeadersFrame head
                && !HttpResponseStatus.CONTINUE.codeAsText().contentEquals(head.headers().status());
        var _ = ctx.write(frame, promise);
      }

      @Override
      public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof Http2ResetFrame && !hasResponded && !tryCount()) {
          // The codec closes the connection after a GOAWAY with an error.
          var _ =
              ctx.channel()
                  .parent()
                  .writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.ENHANCE_YOUR_CALM));
        }
        ctx.fireUserEventTriggered(event);
      }
    };
  }

  private boolean tryCount() {
    long now = System.nanoTime();
    if (now - windowStartNanos >= WINDOW.toNanos()) {
      windowStartNanos = now;
      cancellations = 0;
    }
    return ++cancellations <= EARLY_CANCELLATIONS_MAX;
  }
}
