package dev.verdigris.discovery.consulapi.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One authorized request, from its head to its response. Owned by its connection's event loop.
final class Exchange {
  /// The limit on a request body, which is also the limit on a KV value.
  static final int BODY_BYTES_MAX = 512 * 1024;

  private final Listener.Shared shared;
  private final Request request;
  private final Route route;
  private final AccessPolicy.Client client;
  private final boolean isPretty;
  private @Nullable ByteArrayOutputStream body;
  private int reservedBytes;
  private @Nullable Watcher watcher;
  private boolean isClosed;
  private boolean hasWaitedForRegion;

  /// @throws ApiException if the head alone rejects the request
  Exchange(Listener.Shared shared, InetAddress address, InetSocketAddress local, HttpRequest head) {
    this.shared = shared;
    request =
        new Request(
            head.uri(), head.headers().get(HttpHeaderNames.ACCEPT, ""), shared.stats().ignored);
    Router.Match match = shared.router().match(request.path());
    request.setArgument(match.argument());
    route = route(match, head.method().name());
    client = AccessPolicy.Client.of(address, head.headers(), request);
    shared.access().admit(client, local);
    request.setCaller(shared.access().authorize(client, route));
    isPretty = request.flag("pretty");
    requireBodySize(HttpUtil.getContentLength(head, 0L));
  }

  private static Route route(Router.Match match, String method) {
    for (Route each : match.routes()) {
      if (each.method().equals(method) || each.method().equals(Route.ANY_METHOD)) {
        return each;
      }
    }
    String allowed = match.allowedMethods();
    Response response =
        method.equals("OPTIONS")
            ? Response.OK
            : Response.text(405, "method " + method + " not allowed; use " + allowed);
    throw new ApiException(response.withHeader("Allow", allowed));
  }

  private static void requireBodySize(long size) {
    if (size > BODY_BYTES_MAX) {
      throw new ApiException(413, "the request body is larger than " + BODY_BYTES_MAX + " bytes");
    }
  }

  /// @throws ApiException if the body exceeds a limit
  void append(ByteBuf content) {
    int size = content.readableBytes();
    if (size == 0) {
      return;
    }
    requireBodySize((long) reservedBytes + size);
    if (!shared.memory().tryReserve(size)) {
      throw MemoryBudget.exhausted();
    }
    reservedBytes += size;
    body = body == null ? new ByteArrayOutputStream(size) : body;
    body.writeBytes(ByteBufUtil.getBytes(content));
  }

  /// Handles the complete request.
  ///
  /// @param respond called at most once, on any thread
  void run(EventLoop eventLoop, Consumer<Response> respond) {
    boolean hasBody = body != null;
    if (body != null) {
      request.setBody(body.toByteArray());
      body = null;
    }
    dispatch(
        () -> {
          if (hasBody) { // The token may have been revoked while the body arrived.
            request.setCaller(shared.access().authorize(client, route));
          }
          Reply reply = route.handler().apply(request);
          request.finishReading();
          return reply;
        },
        eventLoop,
        respond);
  }

  private void dispatch(Supplier<Reply> reply, EventLoop eventLoop, Consumer<Response> respond) {
    if (isClosed) {
      return;
    }
    try {
      switch (reply.get()) {
        case Reply.Delayed(var start, var next) -> {
          var _ =
              start.get().thenRunAsync(() -> dispatch(() -> next, eventLoop, respond), eventLoop);
        }
        case Response response -> respond.accept(isPretty ? response.pretty() : response);
        case Reply.Write write -> deliver(shared.runner().write(write), respond);
        case Reply.AsyncWrite write -> deliver(shared.runner().write(write), respond);
        case Reply.Read read -> read(read, eventLoop, respond);
        case Reply.Blocking query when query.isOutdated().getAsBoolean() ->
            read(query.read(), eventLoop, respond);
        case Reply.Blocking query -> {
          watcher =
              new Watcher(
                  query, eventLoop, shared.stats(), () -> resume(query.read(), eventLoop, respond));
          watcher.start(shared.limits().watchers());
        }
      }
    } catch (RuntimeException failure) {
      respond.accept(ReplyRunner.errorResponse(failure));
    }
  }

  private void resume(Reply.Read read, EventLoop eventLoop, Consumer<Response> respond) {
    try {
      // The token may have been revoked while the query waited.
      request.setCaller(shared.access().authorize(client, route));
      read(read, eventLoop, respond);
    } catch (RuntimeException failure) {
      respond.accept(ReplyRunner.errorResponse(failure));
    }
  }

  private void read(Reply.Read read, EventLoop eventLoop, Consumer<Response> respond) {
    boolean mayWait = !hasWaitedForRegion;
    deliver(
        shared.runner().read(read, request.cacheKey(), isPretty),
        response -> {
          CompletableFuture<Void> improvement = response.improvement();
          if (improvement == null || !mayWait) {
            respond.accept(response);
            return;
          }
          Runnable again =
              () -> {
                hasWaitedForRegion = true;
                if (!isClosed) {
                  resume(read, eventLoop, respond);
                }
              };
          var _ = improvement.thenRunAsync(again, eventLoop);
        });
  }

  private static void deliver(CompletableFuture<Response> response, Consumer<Response> respond) {
    var _ = response.thenAccept(respond);
  }

  /// Releases the request's memory, and stops waiting.
  void close() {
    isClosed = true;
    if (reservedBytes > 0) {
      shared.memory().release(reservedBytes);
      reservedBytes = 0;
    }
    if (watcher != null) {
      watcher.cancel();
    }
  }
}
