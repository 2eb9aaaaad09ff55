package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.component.Component;
import dev.verdigris.listener.ClientChannel;
import io.netty.buffer.Unpooled;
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
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Handles the requests of one connection, one at a time. Owned by the channel's event loop.
final class Connection extends ChannelInboundHandlerAdapter {
  private static final System.Logger LOG = Component.logger(Connection.class);

  /// The body of a rejected request is read and discarded up to this size, because many clients
  /// read the response only after they have sent everything.
  private static final long DISCARDED_BYTES_MAX = 8 << 20;

  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

  private enum State {
    RECEIVING,
    RUNNING,
    SENDING
  }

  private final Listener.Shared shared;
  private final ClientChannel channel;

  /// Pipelined input. Reading pauses while there is any, so it holds at most one batch of reads.
  private final ArrayDeque<HttpObject> backlog = new ArrayDeque<>(2);

  private State state = State.RECEIVING;
  private @Nullable Exchange exchange;
  private @Nullable Response rejection;
  private boolean isHead;
  private boolean isLastRequest;
  private boolean isDraining;

  Connection(Listener.Shared shared, ClientChannel channel) {
    this.shared = shared;
    this.channel = channel;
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
        channel.beginRequest();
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

  private void begin(HttpRequest head) {
    isHead = head.method().equals(HttpMethod.HEAD);
    isLastRequest = !HttpUtil.isKeepAlive(head);
    boolean isClientWaiting = HttpUtil.is100ContinueExpected(head);
    try {
      exchange =
          new Exchange(shared, channel.remoteAddress().getAddress(), channel.localAddress(), head);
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
    if (state == State.RUNNING) {
      channel.endRequest(); // from now on, only progress in sending keeps the connection open
    }
    state = State.SENDING;
    int status =
        ResponseWriter.send(
            channel, shared.memory(), response, !isHead, isLastRequest, this::onSent);
    shared.stats().countResponse(status);
  }

  private void onSent(boolean isComplete) {
    channel.resetIdleTime();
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
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException || cause.getCause() instanceof SSLException)) {
      LOG.log(Level.ERROR, "a Consul API connection failed", cause);
    }
    var _ = channel.close();
  }
}
