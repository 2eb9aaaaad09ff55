package dev.verdigris.http.transport;

import dev.verdigris.http.message.RequestBody;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.StreamingBody;
import dev.verdigris.listener.ClientChannel;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Creates an [Exchange] for each request on one HTTP/1.1 connection or HTTP/2 stream. Each request
/// gets a virtual thread, unless it arrived in one read and can be handled inline.
///
/// Runs on the channel's event loop. Messages are read only on demand, except for one message after
/// the end of each request. That read detects when the client closes the connection. If it returns
/// a pipelined request, the request waits until the previous response has been sent.
final class ExchangeHandler extends ChannelInboundHandlerAdapter {
  /// The largest body that is parsed on the event loop.
  private static final int INLINE_BYTES_MAX = 16 * 1024;

  /// The delay before the server writes to a half-closed connection to check that the client is
  /// still there.
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /// An interim response, which a waiting HTTP/1.1 client ignores (RFC 9110, section 15.2).
  private static final byte[] PROBE =
      "HTTP/1.1 102 Processing\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final ExchangeRegistry exchanges;
  private final Dispatcher dispatcher;
  private final TransportLimits limits;
  private @Nullable ActiveExchange current;
  private @Nullable StreamingBody body;

  /// Starts the pipelined request that is waiting for the previous response.
  private @Nullable Runnable nextRequest;

  /// The current request until it is dispatched, that is, while the data that arrived with its head
  /// is being processed.
  private @Nullable Exchange undispatched;

  private boolean awaitsMessage;
  private boolean bodyEnded;
  private boolean inputEnded;
  private boolean closing;

  ExchangeHandler(ExchangeRegistry exchanges, Dispatcher dispatcher, TransportLimits limits) {
    this.exchanges = exchanges;
    this.dispatcher = dispatcher;
    this.limits = limits;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ctx.channel().config().setAutoRead(false);
    if (ctx.channel().isActive()) {
      readFirst(ctx);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    readFirst(ctx);
    ctx.fireChannelActive();
  }

  /// An HTTP/2 client that times out resets the stream and keeps the connection. A delayed request is
  /// therefore read only after the frames that arrived with it.
  private void readFirst(ChannelHandlerContext ctx) {
    if (!(ctx.channel().parent() instanceof ClientChannel connection
        && connection.isInputDelayed())) {
      readOne(ctx);
    } else if (!awaitsMessage) {
      awaitsMessage = true;
      onEventLoop(ctx, ctx::read);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    awaitsMessage = false;
    if (closing) {
      ReferenceCountUtil.release(message);
      if (message instanceof LastHttpContent || message instanceof BufferedRequest) {
        var _ = ctx.close();
      }
      return;
    }
    if (message instanceof BufferedRequest request) {
      runOrDefer(() -> begin(ctx, request));
      return;
    }
    if (message instanceof HttpRequest head) {
      runOrDefer(() -> begin(ctx, head));
    }
    if (message instanceof HttpContent content) {
      onContent(ctx, content);
    } else if (!(message instanceof HttpRequest)) {
      ReferenceCountUtil.release(message);
    }
  }

  private void runOrDefer(Runnable start) {
    if (current == null) {
      start.run();
    } else {
      nextRequest = start;
    }
  }

  /// Reads again if the socket read did not produce the awaited message. The preceding handlers
  /// consider a read request satisfied by any data from the socket.
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (awaitsMessage) {
      ctx.read();
    }
    ctx.fireChannelReadComplete();
  }

  private void begin(ChannelHandlerContext ctx, HttpRequest head) {
    if (head.decoderResult().isFailure()) {
      rejectMalformed(ctx, head.decoderResult().cause());
      return;
    }
    Channel channel = ctx.channel();
    var content =
        new StreamingBody(
            HttpUtil.getContentLength(head, -1L),
            () -> channel.eventLoop().execute(() -> readBody(ctx)),
            limits.readTimeout());
    body = content;
    bodyEnded = false;
    begin(ctx, RequestHead.of(head), content);
    // Runs after all data that arrived with the head has been read.
    onEventLoop(ctx, () -> startThread(ctx));
    if (HttpUtil.is100ContinueExpected(head)) {
      var _ =
          ctx.writeAndFlush(
              new DefaultFullHttpResponse(
                  HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }
    if (!(head instanceof HttpContent)) {
      readOne(ctx);
    }
  }

  private void begin(ChannelHandlerContext ctx, BufferedRequest request) {
    bodyEnded = true;
    begin(ctx, request.head(), new RequestBody.Buffered(request.body()));
    tryDispatchInline(ctx);
    readOne(ctx);
    startThread(ctx);
  }

  private void begin(ChannelHandlerContext ctx, RequestHead head, RequestBody content) {
    var exchange =
        new Exchange(ctx.channel(), head, content, limits.writeTimeout(), exchanges.backlog());
    current = exchange;
    exchanges.register(ctx.channel(), exchange);
    undispatched = exchange;
    if (inputEnded) {
      startProbing(ctx, exchange);
    }
  }

  /// Dispatches the request to a new thread, unless it has already been dispatched.
  private void startThread(ChannelHandlerContext ctx) {
    Exchange exchange = undispatched;
    if (exchange == null) {
      return;
    }
    undispatched = null;
    startThread(ctx, exchange, () -> dispatcher.dispatch(exchange));
  }

  private void startThread(ChannelHandlerContext ctx, Exchange exchange, Runnable task) {
    Thread.ofVirtual()
        .name("http")
        .start(() -> {
          try {
            task.run();
          } finally {
            exchange.body().abandon();
            onEventLoop(ctx, () -> onHandled(ctx, exchange));
          }
        });
  }

  /// Handles the request without a thread if possible. Its body must be complete.
  private void tryDispatchInline(ChannelHandlerContext ctx) {
    Exchange exchange = undispatched;
    if (exchange == null || !exchange.head().isKeepAlive() || !ctx.channel().isWritable()) {
      return; // Waiting for a slow client requires a thread.
    }
    boolean dispatched =
        dispatcher.tryDispatchInline(
            exchange,
            sending ->
                onEventLoop(
                    ctx,
                    () -> {
                      try {
                        sending.run();
                      } finally {
                        exchange.body().abandon();
                        onHandled(ctx, exchange);
                      }
                    }),
            sending -> startThread(ctx, exchange, sending));
    if (dispatched) {
      undispatched = null;
    }
  }

  private void onContent(ChannelHandlerContext ctx, HttpContent content) {
    StreamingBody input = body;
    if (input == null || bodyEnded) {
      content.release();
      return;
    }
    boolean isBroken = content.decoderResult().isFailure();
    boolean isLast = content instanceof LastHttpContent;
    boolean isSmall = content.content().readableBytes() <= INLINE_BYTES_MAX;
    input.put(content.content());
    if (isLast || isBroken) {
      bodyEnded = true;
      input.end(isBroken ? "malformed" : null);
      if (isSmall && !isBroken) {
        tryDispatchInline(ctx);
      }
      readOne(ctx);
    }
    startThread(ctx);
  }

  private void readBody(ChannelHandlerContext ctx) {
    if (!bodyEnded) {
      readOne(ctx);
    }
  }

  private void readOne(ChannelHandlerContext ctx) {
    if (!awaitsMessage) {
      awaitsMessage = true;
      ctx.read();
    }
  }

  /// Called when the handler has finished. An event stream may continue without it.
  private void onHandled(ChannelHandlerContext ctx, Exchange exchange) {
    EventSender sender = exchange.eventSender();
    body = null;
    if (sender == null) {
      onFinished(ctx, exchange);
      return;
    }
    current = sender;
    sender.start(() -> onEventLoop(ctx, () -> onFinished(ctx, sender)));
    exchanges.continueAsStream(exchange, sender);
    if (exchange.isDisconnected()) {
      sender.onClientDisconnected();
    } else if (inputEnded) {
      sender.enableHeartbeat(PROBE_INTERVAL);
    }
  }

  private static void onEventLoop(ChannelHandlerContext ctx, Runnable action) {
    try {
      ctx.channel().eventLoop().execute(action);
    } catch (RejectedExecutionException _) {
      // The server has shut down, so nothing is left to clean up.
    }
  }

  private void onFinished(ChannelHandlerContext ctx, ActiveExchange exchange) {
    exchanges.unregister(ctx.channel(), exchange);
    current = null;
    if (ctx.channel() instanceof Http2StreamChannel) {
      if (!bodyEnded && ctx.channel().isActive()) { // RFC 9113, section 8.1
        var _ = ctx.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR));
      }
      return; // The stream closes automatically once both sides have ended it.
    }
    Runnable waiting = nextRequest;
    nextRequest = null;
    if (!exchange.keepsConnection() || inputEnded && waiting == null) {
      closeGracefully(ctx, Unpooled.EMPTY_BUFFER);
    } else if (waiting != null) {
      waiting.run();
    }
  }

  /// Rejects a malformed request and closes the connection, because the start of the next request
  /// cannot be determined.
  private void rejectMalformed(ChannelHandlerContext ctx, Throwable cause) {
    HttpResponseStatus status =
        switch (cause) {
          case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
          case TooLongHttpHeaderException _ -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
          default -> HttpResponseStatus.BAD_REQUEST;
        };
    var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.EMPTY_BUFFER);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_LENGTH, 0)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    bodyEnded = false; // The client may still be sending.
    closeGracefully(ctx, response);
  }

  /// Closes the connection after all pending writes. A client that is still sending would get a TCP
  /// reset and might never read the response, so its input is read and discarded for a limited time
  /// (RFC 9112, section 9.6).
  private void closeGracefully(ChannelHandlerContext ctx, Object last) {
    closing = true;
    ctx.writeAndFlush(last)
        .addListener(_ -> {
          if (bodyEnded || inputEnded || !(ctx.channel() instanceof DuplexChannel connection)) {
            var _ = ctx.close();
            return;
          }
          var _ = connection.shutdownOutput();
          connection.config().setAutoRead(true);
          Timers.scheduleWhileOpen(ctx.channel(), limits.readTimeout(), ctx::close);
        });
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof Http2ResetFrame) {
      closing |= current == null; // Netty still delivers the frames of an unread request.
      notifyDisconnected();
    } else if (event == ChannelInputShutdownEvent.INSTANCE) {
      onInputEnded(ctx);
    }
    ctx.fireUserEventTriggered(event);
  }

  /// Handles the end of the client's input. The client may have disconnected or may still be
  /// waiting for the response. Only a write can distinguish the two, because a closed socket
  /// replies with a reset.
  private void onInputEnded(ChannelHandlerContext ctx) {
    inputEnded = true;
    if (body != null && !bodyEnded) {
      bodyEnded = true;
      body.end("the body is truncated");
    }
    switch (current) {
      case null -> {
        boolean isFlushing =
            closing
                && ctx.channel() instanceof DuplexChannel connection
                && !connection.isOutputShutdown();
        if (!isFlushing) {
          var _ = ctx.close();
        }
      }
      case EventSender sender -> sender.enableHeartbeat(PROBE_INTERVAL);
      case Exchange exchange -> startProbing(ctx, exchange);
    }
  }

  private void startProbing(ChannelHandlerContext ctx, Exchange exchange) {
    exchange.markInputEnded();
    probe(ctx, exchange, PROBE_INTERVAL);
  }

  /// Sends interim responses, at doubling intervals, to a client that is waiting for its response
  /// to start. HTTP/1.0 has no interim responses, so such a connection is closed after the read
  /// timeout.
  private void probe(ChannelHandlerContext ctx, Exchange exchange, Duration interval) {
    boolean supportsInterimResponses =
        exchange.head().protocolVersion().equals(HttpVersion.HTTP_1_1);
    Duration wait = supportsInterimResponses ? interval : limits.readTimeout();
    Timers.scheduleWhileOpen(
        ctx.channel(),
        wait,
        () -> {
          if (current != exchange || exchange.isStarted()) {
            return;
          }
          if (supportsInterimResponses) { // Bypass the encoder, which would treat this as the final
            // response.
            var _ =
                ctx.pipeline()
                    .context(ResponseEncoder.class)
                    .writeAndFlush(Unpooled.wrappedBuffer(PROBE));
            probe(ctx, exchange, interval.multipliedBy(2));
          } else {
            var _ = ctx.close();
          }
        });
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    notifyDisconnected();
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    notifyDisconnected();
    var _ = ctx.close();
  }

  private void notifyDisconnected() {
    if (current != null) {
      current.onClientDisconnected();
    }
  }
}
