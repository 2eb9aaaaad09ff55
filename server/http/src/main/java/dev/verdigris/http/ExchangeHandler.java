package dev.verdigris.http;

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

/// Makes exchanges of what arrives on one HTTP/1.1 connection, or on one HTTP/2 stream, and starts
/// a virtual thread for each, unless it came in one piece and can be answered without.
///
/// Runs on the channel's event loop. Nothing is read that nobody has asked for, but for one message
/// after the end of a request: it tells when the client closes, and keeps the next of pipelined
/// requests until the answer before it is out.
final class ExchangeHandler extends ChannelInboundHandlerAdapter {
  /// The largest body that is looked into on the event loop.
  private static final int PROMPT_BYTES_MAX = 16 * 1024;

  /// How soon a client that sends nothing more is written to, to see whether it still listens.
  private static final Duration PROBE_PAUSE = Duration.ofSeconds(1);

  /// What a client of HTTP/1.1 reads over while it waits. Sources: RFC 9110, section 15.2.
  private static final byte[] PROBE =
      "HTTP/1.1 102 Processing\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final Connections connections;
  private final Dispatcher dispatcher;
  private final TransportLimits limits;
  private @Nullable ActiveExchange current;
  private @Nullable BodyInput body;

  /// Begins the request that waits for the answer before it.
  private @Nullable Runnable next;

  /// The request under way while nobody has begun to answer it: for as long as what came from the
  /// socket with its head is looked through.
  private @Nullable Exchange unbegun;

  private boolean awaitsMessage;
  private boolean bodyEnded;
  private boolean inputEnded;
  private boolean leaving;

  ExchangeHandler(Connections connections, Dispatcher dispatcher, TransportLimits limits) {
    this.connections = connections;
    this.dispatcher = dispatcher;
    this.limits = limits;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ctx.channel().config().setAutoRead(false);
    if (ctx.channel().isActive()) {
      readOne(ctx);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    readOne(ctx);
    ctx.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    awaitsMessage = false;
    if (leaving) {
      ReferenceCountUtil.release(message);
      if (message instanceof LastHttpContent || message instanceof WholeRequest) {
        var _ = ctx.close();
      }
      return;
    }
    if (message instanceof WholeRequest whole) {
      inTurn(() -> begin(ctx, whole));
      return;
    }
    if (message instanceof HttpRequest head) {
      inTurn(() -> begin(ctx, head));
    }
    if (message instanceof HttpContent content) {
      body(ctx, content);
    } else if (!(message instanceof HttpRequest)) {
      ReferenceCountUtil.release(message);
    }
  }

  private void inTurn(Runnable beginning) {
    if (current == null) {
      beginning.run();
    } else {
      next = beginning;
    }
  }

  /// Asks again if what was read from the socket was not what we asked for: the handlers before
  /// us take one read as answered by whatever the socket had.
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (awaitsMessage) {
      ctx.read();
    }
    ctx.fireChannelReadComplete();
  }

  private void begin(ChannelHandlerContext ctx, HttpRequest head) {
    if (head.decoderResult().isFailure()) {
      refuse(ctx, head.decoderResult().cause());
      return;
    }
    Channel channel = ctx.channel();
    var content =
        new BodyInput(
            HttpUtil.getContentLength(head, -1L),
            () -> channel.eventLoop().execute(() -> readBody(ctx)),
            limits.readTimeout());
    body = content;
    bodyEnded = false;
    begin(ctx, RequestHead.of(head), content);
    onEventLoop(ctx, () -> startThread(ctx)); // when all that came with the head is read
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

  private void begin(ChannelHandlerContext ctx, WholeRequest whole) {
    bodyEnded = true;
    begin(ctx, whole.head(), new Body.Whole(whole.body()));
    answerPromptly(ctx);
    readOne(ctx);
    startThread(ctx);
  }

  private void begin(ChannelHandlerContext ctx, RequestHead head, Body content) {
    var exchange =
        new Exchange(ctx.channel(), head, content, limits.writeTimeout(), connections.backlog());
    current = exchange;
    connections.began(ctx.channel(), exchange);
    unbegun = exchange;
    if (inputEnded) {
      doubt(ctx, exchange);
    }
  }

  /// Has a thread answer the request, if nobody has begun to.
  private void startThread(ChannelHandlerContext ctx) {
    Exchange exchange = unbegun;
    if (exchange == null) {
      return;
    }
    unbegun = null;
    startThread(ctx, exchange, () -> dispatcher.answer(exchange));
  }

  private void startThread(ChannelHandlerContext ctx, Exchange exchange, Runnable answering) {
    Thread.ofVirtual()
        .name("http")
        .start(
            () -> {
              try {
                answering.run();
              } finally {
                exchange.body().abandon();
                onEventLoop(ctx, () -> answered(ctx, exchange));
              }
            });
  }

  /// Answers the request, whose body is there, without a thread if that can be done.
  private void answerPromptly(ChannelHandlerContext ctx) {
    Exchange exchange = unbegun;
    if (exchange == null || !exchange.head().isKeepAlive() || !ctx.channel().isWritable()) {
      return; // who waits for a slow client needs a thread
    }
    boolean begun =
        dispatcher.begin(
            exchange,
            sending ->
                onEventLoop(
                    ctx,
                    () -> {
                      try {
                        sending.run();
                      } finally {
                        exchange.body().abandon();
                        answered(ctx, exchange);
                      }
                    }),
            sending -> startThread(ctx, exchange, sending));
    if (begun) {
      unbegun = null;
    }
  }

  private void body(ChannelHandlerContext ctx, HttpContent content) {
    BodyInput reading = body;
    if (reading == null || bodyEnded) {
      content.release();
      return;
    }
    boolean isBroken = content.decoderResult().isFailure();
    boolean isLast = content instanceof LastHttpContent;
    boolean isSmall = content.content().readableBytes() <= PROMPT_BYTES_MAX;
    reading.put(content.content());
    if (isLast || isBroken) {
      bodyEnded = true;
      reading.end(isBroken ? "malformed" : null);
      if (isSmall && !isBroken) {
        answerPromptly(ctx);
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

  /// The thread of the request has ended; events may follow without it.
  private void answered(ChannelHandlerContext ctx, Exchange exchange) {
    EventFlow flow = exchange.following();
    body = null;
    if (flow == null) {
      ended(ctx, exchange);
      return;
    }
    current = flow;
    flow.start(() -> onEventLoop(ctx, () -> ended(ctx, flow)));
    connections.goesOn(exchange, flow);
    if (exchange.isGone()) {
      flow.clientGone();
    } else if (inputEnded) {
      flow.probe(PROBE_PAUSE);
    }
  }

  private static void onEventLoop(ChannelHandlerContext ctx, Runnable action) {
    try {
      ctx.channel().eventLoop().execute(action);
    } catch (RejectedExecutionException _) {
      // The server has closed, and with it all there was to tidy up.
    }
  }

  private void ended(ChannelHandlerContext ctx, ActiveExchange running) {
    connections.ended(ctx.channel(), running);
    current = null;
    if (ctx.channel() instanceof Http2StreamChannel) {
      if (!bodyEnded && ctx.channel().isActive()) { // RFC 9113, section 8.1
        var _ = ctx.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR));
      }
      return; // the stream closes by itself when both sides have ended it
    }
    Runnable waiting = next;
    next = null;
    if (!running.keepsConnection() || inputEnded && waiting == null) {
      leave(ctx, Unpooled.EMPTY_BUFFER);
    } else if (waiting != null) {
      waiting.run();
    }
  }

  /// Answers what is no HTTP. The connection cannot go on: nobody knows where the next request
  /// begins.
  private void refuse(ChannelHandlerContext ctx, Throwable cause) {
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
    bodyEnded = false; // as far as we know
    leave(ctx, response);
  }

  /// Closes the connection once all that was written is out. A client that is still sending would
  /// be met with a reset and might never read its answer: so what it sends is read and forgotten
  /// for a while. Sources: RFC 9112, section 9.6.
  private void leave(ChannelHandlerContext ctx, Object last) {
    leaving = true;
    ctx.writeAndFlush(last)
        .addListener(
            _ -> {
              if (bodyEnded || inputEnded || !(ctx.channel() instanceof DuplexChannel connection)) {
                var _ = ctx.close();
                return;
              }
              var _ = connection.shutdownOutput();
              connection.config().setAutoRead(true);
              Timers.whileOpen(ctx.channel(), limits.readTimeout(), ctx::close);
            });
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof Http2ResetFrame) {
      clientGone();
    } else if (event == ChannelInputShutdownEvent.INSTANCE) {
      inputEnded(ctx);
    }
    ctx.fireUserEventTriggered(event);
  }

  /// The client sends nothing more. It may be gone, or wait for its answer all the same: only
  /// what is written to it can tell, as who is gone answers with a reset.
  private void inputEnded(ChannelHandlerContext ctx) {
    inputEnded = true;
    if (body != null && !bodyEnded) {
      bodyEnded = true;
      body.end("it breaks off");
    }
    switch (current) {
      case null -> {
        boolean isFlushing =
            leaving
                && ctx.channel() instanceof DuplexChannel connection
                && !connection.isOutputShutdown();
        if (!isFlushing) {
          var _ = ctx.close();
        }
      }
      case EventFlow flow -> flow.probe(PROBE_PAUSE);
      case Exchange exchange -> doubt(ctx, exchange);
    }
  }

  private void doubt(ChannelHandlerContext ctx, Exchange exchange) {
    exchange.inputEnded();
    probe(ctx, exchange, PROBE_PAUSE);
  }

  /// Writes to a client that waits for the beginning of its answer, and again after twice the
  /// time. HTTP/1.0 has nothing to write: such a client must not wait for long.
  private void probe(ChannelHandlerContext ctx, Exchange exchange, Duration pause) {
    boolean canRead = exchange.head().protocolVersion().equals(HttpVersion.HTTP_1_1);
    Duration wait = canRead ? pause : limits.readTimeout();
    Timers.whileOpen(
        ctx.channel(),
        wait,
        () -> {
          if (current != exchange || exchange.isStarted()) {
            return;
          }
          if (canRead) { // past the codec, which would take it for the answer
            var _ =
                ctx.pipeline()
                    .context(ResponseEncoder.class)
                    .writeAndFlush(Unpooled.wrappedBuffer(PROBE));
            probe(ctx, exchange, pause.multipliedBy(2));
          } else {
            var _ = ctx.close();
          }
        });
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    clientGone();
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    clientGone();
    var _ = ctx.close();
  }

  private void clientGone() {
    if (current != null) {
      current.clientGone();
    }
  }
}
