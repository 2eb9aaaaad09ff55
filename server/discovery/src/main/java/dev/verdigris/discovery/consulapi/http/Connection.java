package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.component.Component;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Handles the requests of one connection, one at a time. Owned by the channel's event loop.
final class Connection extends ChannelInboundHandlerAdapter {
  private static final System.Logger LOG = Component.logger(Connection.class);

  /// The body of a rejected request is read and discarded up to this size, because many clients
  /// read the response only after they have sent everything.
  private static final long DISCARDED_BYTES_MAX = 8 << 20;

  private static final int IDLE_CHECKS_PER_TIMEOUT = 4;
  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

  private enum State {
    RECEIVING,
    RUNNING,
    SENDING
  }

  private final Listener.Shared shared;
  private final Channel channel;

  /// Pipelined input. Reading pauses while there is any, so it holds at most one batch of reads.
  private final ArrayDeque<HttpObject> backlog = new ArrayDeque<>(2);

  private State state = State.RECEIVING;
  private @Nullable Exchange exchange;
  private @Nullable Response rejection;
  private boolean isHead;
  private boolean isLastRequest;
  private boolean isDraining;
  private long lastProgressNanos = System.nanoTime();
  private @Nullable Future<?> idleCheck;

  Connection(Listener.Shared shared, Channel channel) {
    this.shared = shared;
    this.channel = channel;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    long period = shared.limits().idleTimeout().toNanos() / IDLE_CHECKS_PER_TIMEOUT;
    idleCheck =
        channel
            .eventLoop()
            .scheduleAtFixedRate(this::closeIfIdle, period, period, TimeUnit.NANOSECONDS);
    int connectionsMax = shared.limits().connections();
    if (shared.stats().connections.incrementAndGet() > connectionsMax) {
      respondAndClose(
          Response.text(
              429,
              "the limit of "
                  + connectionsMax
                  + " connections has been reached; raise discovery.consul_api_max_watchers"));
    }
  }

  private void closeIfIdle() {
    long idleNanos = System.nanoTime() - lastProgressNanos;
    if (state != State.RUNNING && idleNanos > shared.limits().idleTimeout().toNanos()) {
      var _ = channel.close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (state == State.RECEIVING && backlog.isEmpty()) {
      receive((HttpObject) message);
    } else {
      backlog.add((HttpObject) message);
      channel.config().setAutoRead(false);
    }
  }

  private void receive(HttpObject message) {
    try {
      if (message.decoderResult().isFailure()) {
        respondAndClose(
            Response.text(
                400, "malformed request: " + message.decoderResult().cause().getMessage()));
        return;
      }
      if (message instanceof HttpRequest head) {
        begin(head);
      }
      if (message instanceof HttpContent content && exchange != null) {
        try {
          exchange.append(content.content());
        } catch (ApiException tooLarge) {
          closeExchange();
          rejection = tooLarge.response();
        }
      }
      if (message instanceof LastHttpContent && state == State.RECEIVING) {
        state = State.RUNNING;
        if (exchange == null) {
          respond(Objects.requireNonNull(rejection));
        } else {
          exchange.run(channel.eventLoop(), this::respondFromAnyThread);
        }
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private InetAddress clientAddress() {
    return channel.remoteAddress() instanceof InetSocketAddress address
        ? address.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  private void begin(HttpRequest head) {
    isHead = head.method().equals(HttpMethod.HEAD);
    isLastRequest = !HttpUtil.isKeepAlive(head);
    boolean isClientWaiting = HttpUtil.is100ContinueExpected(head);
    try {
      exchange = new Exchange(shared, clientAddress(), head);
      if (isClientWaiting) {
        var _ = channel.writeAndFlush(Unpooled.copiedBuffer(CONTINUE, StandardCharsets.US_ASCII));
      }
    } catch (ApiException rejected) {
      rejection = rejected.response();
      if (isClientWaiting || HttpUtil.getContentLength(head, 0L) > DISCARDED_BYTES_MAX) {
        respondAndClose(rejected.response());
      }
    }
  }

  private void respondFromAnyThread(Response response) {
    if (channel.eventLoop().inEventLoop()) {
      respond(response);
    } else {
      channel.eventLoop().execute(() -> respond(response));
    }
  }

  private void respondAndClose(Response response) {
    isLastRequest = true;
    respond(response);
  }

  private void respond(Response response) {
    closeExchange();
    state = State.SENDING;
    lastProgressNanos = System.nanoTime();
    int status =
        ResponseWriter.send(
            channel, shared.memory(), response, !isHead, isLastRequest, this::onSent);
    shared.stats().countResponse(status);
  }

  private void onSent(boolean isComplete) {
    lastProgressNanos = System.nanoTime();
    if (isComplete && isLastRequest) {
      var _ = channel.close();
    } else if (isComplete) {
      state = State.RECEIVING;
      drainBacklog();
    }
  }

  private void drainBacklog() {
    if (isDraining || backlog.isEmpty()) {
      return; // A response that is sent at once must not recurse into the next request.
    }
    isDraining = true;
    while (state == State.RECEIVING && !backlog.isEmpty()) {
      receive(backlog.remove());
    }
    isDraining = false;
    channel.config().setAutoRead(backlog.isEmpty());
  }

  private void closeExchange() {
    if (exchange != null) {
      exchange.close();
      exchange = null;
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    closeExchange();
    backlog.forEach(ReferenceCountUtil::release);
    backlog.clear();
    if (idleCheck != null) {
      idleCheck.cancel(false);
      shared.stats().connections.decrementAndGet();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause.getCause() instanceof SSLException)) {
      LOG.log(Level.ERROR, "a Consul API connection failed", cause);
    }
    var _ = channel.close();
  }
}
