package dev.verdigris.http.transport;

import dev.verdigris.access.Identity;
import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.component.Auditor;
import dev.verdigris.http.message.ClientDisconnectedException;
import dev.verdigris.http.message.RequestBody;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestPrincipal;
import dev.verdigris.http.message.Response;
import dev.verdigris.live.EventStream;
import dev.verdigris.store.StatementOrigin;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One request and its response, with a blocking API that is the same for HTTP/1.1 and HTTP/2.
///
/// Confined to one thread, except for the methods of [ActiveExchange], [#isDisconnected],
/// [#isStarted] and [#markInputEnded].
public final class Exchange implements ActiveExchange {
  /// The limit on bytes that were passed to the transport but not sent yet. At the limit, the
  /// writer waits.
  public static final int WINDOW_BYTES = 256 * 1024;

  /// An unread request body is discarded up to this size so that the connection can be reused.
  private static final int DRAIN_BYTES_MAX = 1 << 20;

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  /// The `Retry-After` value of 429 and 503 responses.
  private static final int RETRY_AFTER_SECONDS = 1;

  private final Channel channel;
  private final RequestHead head;
  private final RequestBody body;
  private final WriteBacklog backlog;
  private final ResponseStream output;
  private volatile boolean mayKeepConnection = true;
  private volatile @Nullable EventSender eventSender;
  private @Nullable RequestPrincipal principal;
  private Map<String, String> extraHeaders = Map.of();
  private Map<String, String> corsHeaders = Map.of();
  private boolean keepConnection;
  private volatile boolean started;
  private volatile boolean inputEnded;

  Exchange(
      Channel channel,
      RequestHead head,
      RequestBody body,
      Duration stallTimeout,
      WriteBacklog backlog) {
    this.channel = channel;
    this.head = head;
    this.body = body;
    this.backlog = backlog;
    this.output = new ResponseStream(channel, stallTimeout, backlog);
  }

  public RequestHead head() {
    return head;
  }

  public RequestBody body() {
    return body;
  }

  /// Records the authenticated principal before the request is handled.
  void setPrincipal(RequestPrincipal authenticated) {
    principal = authenticated;
  }

  /// Returns whether the client has a valid token, or the API requires none.
  public boolean isAuthenticated() {
    return principal != null;
  }

  public RequestPrincipal principal() {
    return Objects.requireNonNull(principal);
  }

  /// Identifies the client in the list of statements.
  public StatementOrigin origin(StatementOrigin.Source source) {
    String user = principal().identity().name();
    return new StatementOrigin(
        source, user.equals(RequestAuthenticator.ANONYMOUS) ? "" : user, channel.remoteAddress());
  }

  public Auditor auditor() {
    return new Auditor(principal().audit(), principal().identity().name(), clientAddress());
  }

  /// Records that the client has closed its sending side.
  void markInputEnded() {
    inputEnded = true;
  }

  /// Returns whether the client has closed its sending side, in which case it may have
  /// disconnected.
  public boolean hasInputEnded() {
    return inputEnded;
  }

  /// Returns whether the client is known to have disconnected.
  public boolean isDisconnected() {
    return output.isDisconnected();
  }

  /// Returns whether the response has started, after which its status cannot change. Thread-safe.
  boolean isStarted() {
    return started;
  }

  @Override
  public boolean keepsConnection() {
    return keepConnection && !output.isDisconnected();
  }

  /// Returns the event stream that continues after the request thread ends, or null if there is
  /// none.
  @Nullable EventSender eventSender() {
    return eventSender;
  }

  @Override
  public void closeAfterResponse() {
    mayKeepConnection = false;
  }

  /// Runs `action` when the client disconnects, or immediately if it already has. The action must
  /// not block.
  public void onDisconnect(Runnable action) {
    output.onDisconnect(action);
  }

  @Override
  public void onClientDisconnected() {
    output.onClientDisconnected();
    body.end("the client disconnected");
  }

  @Override
  public void abort() {
    onClientDisconnected();
    var _ = channel.close();
  }

  @Override
  public void tick() {
    // Readers and writers check their own timeouts.
  }

  void setCorsHeaders(Map<String, String> headers) {
    corsHeaders = headers;
  }

  /// Returns the client's IP address.
  InetAddress clientAddress() {
    return channel.remoteAddress() instanceof InetSocketAddress address
        ? address.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  /// Sets additional response headers. Must be called before the response starts.
  public void setExtraHeaders(Map<String, String> headers) {
    extraHeaders = headers;
  }

  /// Sends a complete response. Waits for the write to finish only if the client is reading slowly
  /// or the connection closes after this response, and never waits on an event loop.
  ///
  /// @throws ClientDisconnectedException if the client disconnected or stalled
  public void send(Response response) {
    start();
    output.write(toNettyResponse(response), response.body().length);
    boolean mayWait = !channel.eventLoop().inEventLoop();
    boolean isClientSlow = !channel.isWritable() || response.body().length > WINDOW_BYTES;
    if (mayWait && (!keepConnection || isClientSlow)) {
      output.awaitWritten(0);
    }
  }

  private HttpResponse toNettyResponse(Response response) {
    var nettyResponse =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(response.status()),
            isHead() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(response.body()));
    if (response.allow() != null) {
      nettyResponse.headers().set(HttpHeaderNames.ALLOW, response.allow());
    }
    if (response.position() != null) {
      nettyResponse.headers().set(Response.POSITION_HEADER, response.position());
    }
    if (response.status() == HttpResponseStatus.FORBIDDEN.code() && principal != null) {
      String reason = new String(response.body(), StandardCharsets.UTF_8);
      principal.refusals().record(Protocol.HTTP, principal.identity().name(), reason);
    }
    if (response.status() == HttpResponseStatus.UNAUTHORIZED.code()) {
      nettyResponse.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"verdigris\"");
    }
    if (response.status() == HttpResponseStatus.SERVICE_UNAVAILABLE.code()
        || response.status() == HttpResponseStatus.TOO_MANY_REQUESTS.code()) {
      nettyResponse.headers().set(HttpHeaderNames.RETRY_AFTER, RETRY_AFTER_SECONDS);
    }
    HttpUtil.setContentLength(nettyResponse, response.body().length);
    setHeaders(nettyResponse, response.contentType());
    return nettyResponse;
  }

  /// Starts a response of unknown length. Continue with [#write] and [#end].
  public void open(int status, String contentType) {
    open(status, contentType, Map.of());
  }

  private void open(int status, String contentType, Map<String, String> headers) {
    HttpResponse nettyResponse =
        isHead()
            ? new ResponseEncoder.HeadOnly(HttpResponseStatus.valueOf(status))
            : new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    headers.forEach(nettyResponse.headers()::set);
    if (isChunked()) {
      nettyResponse.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    } else {
      mayKeepConnection = false;
    }
    start();
    setHeaders(nettyResponse, contentType);
    output.write(nettyResponse, 0);
  }

  /// Sends part of the response body, blocking while the client is slow. The caller must not modify
  /// the array afterwards.
  ///
  /// @throws ClientDisconnectedException if the client reads nothing for the stall timeout; the
  ///     connection is then closed
  public void write(byte[] part) {
    output.awaitWritten(WINDOW_BYTES);
    output.write(new DefaultHttpContent(Unpooled.wrappedBuffer(part)), part.length);
  }

  /// Completes a response that was started with `open`, and waits for the write to finish.
  ///
  /// @throws ClientDisconnectedException see [#write]
  public void end() {
    output.write(LastHttpContent.EMPTY_LAST_CONTENT, 0);
    output.awaitWritten(0);
  }

  /// Starts a response that streams events and continues after the request thread has ended.
  ///
  /// @param stallTimeout how long the client may read nothing while events are pending
  /// @param heartbeat the longest time without output to the client; zero disables heartbeats
  /// @param release called when the stream has ended, unless this method throws
  /// @param mayContinue tests every second whether the user may still receive the events
  public void streamEvents(
      Map<String, String> headers,
      EventStream events,
      Duration stallTimeout,
      Duration heartbeat,
      Runnable release,
      Predicate<Identity> mayContinue) {
    open(200, head.acceptsEventStream() ? Response.EVENT_STREAM : Response.NDJSON, headers);
    if (isHead()) {
      events.close();
      end();
      release.run();
      return;
    }
    Supplier<@Nullable Identity> current = principal().current();
    eventSender =
        new EventSender(
            events,
            new ResponseStream(channel, stallTimeout, backlog),
            isChunked() ? DirectChunkWriter.of(channel) : null,
            heartbeat,
            head.acceptsEventStream(),
            release,
            keepConnection,
            () -> {
              Identity user = current.get();
              return user != null && mayContinue.test(user);
            });
  }

  private boolean isChunked() {
    return !head.protocolVersion().equals(HttpVersion.HTTP_1_0);
  }

  /// Returns whether this is a `HEAD` request.
  private boolean isHead() {
    return head.method().equals(HttpMethod.HEAD);
  }

  private void start() {
    started = true;
    boolean wasRead = body.drain(DRAIN_BYTES_MAX, DRAIN_TIMEOUT);
    keepConnection = mayKeepConnection && wasRead && head.isKeepAlive();
  }

  private void setHeaders(HttpResponse nettyResponse, @Nullable String contentType) {
    HttpHeaders headers = nettyResponse.headers();
    if (contentType != null) {
      headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
    }
    headers.set(HttpHeaderNames.DATE, HttpDate.now());
    extraHeaders.forEach(headers::set);
    corsHeaders.forEach(headers::set);
    HttpUtil.setKeepAlive(headers, head.protocolVersion(), keepConnection);
  }
}
