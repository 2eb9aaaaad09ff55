package dev.verdigris.http;

import dev.verdigris.live.EventStream;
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
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One request and its answer, as its thread sees them: blocking, and alike for HTTP/1.1 and
/// HTTP/2.
///
/// Used by one thread, but for what [ActiveExchange] says, [#isGone], [#isStarted] and
/// [#inputEnded].
final class Exchange implements ActiveExchange {
  /// Bytes handed to the transport that the client may not have taken yet. Then the writer waits.
  static final int WINDOW_BYTES = 256 * 1024;

  /// What is left of a body nobody wants is read up to here, so that the connection can be kept.
  private static final int DRAIN_BYTES_MAX = 1 << 20;

  private static final Duration DRAIN_PATIENCE = Duration.ofSeconds(1);

  /// What a client is told that finds too much going on.
  private static final int RETRY_AFTER_SECONDS = 1;

  private final Channel channel;
  private final RequestHead head;
  private final Body body;
  private final Backlog backlog;
  private final ResponseStream outlet;
  private volatile boolean mayKeepConnection = true;
  private volatile @Nullable EventFlow following;
  private @Nullable RequestPrincipal guest;
  private Map<String, String> more = Map.of();
  private boolean keepConnection;
  private volatile boolean started;
  private volatile boolean inputEnded;

  Exchange(Channel channel, RequestHead head, Body body, Duration stallTimeout, Backlog backlog) {
    this.channel = channel;
    this.head = head;
    this.body = body;
    this.backlog = backlog;
    this.outlet = new ResponseStream(channel, stallTimeout, backlog);
  }

  RequestHead head() {
    return head;
  }

  Body body() {
    return body;
  }

  /// Notes who asks, before the request is looked at.
  void admit(RequestPrincipal asking) {
    guest = asking;
  }

  RequestPrincipal guest() {
    return Objects.requireNonNull(guest);
  }

  /// The client will send nothing more.
  void inputEnded() {
    inputEnded = true;
  }

  /// Whether it will not, so that it may be gone.
  boolean hasInputEnded() {
    return inputEnded;
  }

  /// True once nobody waits for the answer.
  boolean isGone() {
    return outlet.isGone();
  }

  /// True once the answer has begun; then its status is settled. For any thread.
  boolean isStarted() {
    return started;
  }

  @Override
  public boolean keepsConnection() {
    return keepConnection && !outlet.isGone();
  }

  /// What goes on when the thread of the request has ended; null if nothing does.
  @Nullable EventFlow following() {
    return following;
  }

  @Override
  public void closeAfter() {
    mayKeepConnection = false;
  }

  /// Has `action` run once the client is gone, at once if it is already. Must be quick.
  void whenGone(Runnable action) {
    outlet.whenGone(action);
  }

  @Override
  public void clientGone() {
    outlet.clientGone();
    body.end("the client is gone");
  }

  @Override
  public void abort() {
    clientGone();
    var _ = channel.close();
  }

  @Override
  public void tick() {
    // Whoever writes or reads looks at the time itself.
  }

  /// Headers for the answer, which has not begun yet.
  void add(Map<String, String> headers) {
    more = headers;
  }

  /// Sends a whole answer. Waits until it is on its way only if the client is behind with taking
  /// answers, or the connection is to be closed after this one; and not on an event loop.
  ///
  /// @throws ClientGone if nobody takes it
  void send(Response answer) {
    start();
    outlet.write(isUsual(answer) ? answer : response(answer), answer.body().length);
    boolean mayWait = !channel.eventLoop().inEventLoop();
    boolean isBehind = !channel.isWritable() || answer.body().length > WINDOW_BYTES;
    if (mayWait && (!keepConnection || isBehind)) {
      outlet.awaitWritten(0);
    }
  }

  private boolean isUsual(Response answer) {
    return ResponseEncoder.isUsual(answer)
        && keepConnection
        && more.isEmpty()
        && !isHead()
        && head.protocolVersion().isKeepAliveDefault()
        && !(channel instanceof Http2StreamChannel);
  }

  private HttpResponse response(Response answer) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(answer.status()),
            isHead() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
    if (answer.allow() != null) {
      response.headers().set(HttpHeaderNames.ALLOW, answer.allow());
    }
    if (answer.status() == HttpResponseStatus.SERVICE_UNAVAILABLE.code()) {
      response.headers().set(HttpHeaderNames.RETRY_AFTER, RETRY_AFTER_SECONDS);
    }
    HttpUtil.setContentLength(response, answer.body().length);
    describe(response, answer.contentType());
    return response;
  }

  /// Begins an answer of unknown length, to be followed by [#write] and [#end].
  void open(int status, String contentType) {
    open(status, contentType, Map.of());
  }

  private void open(int status, String contentType, Map<String, String> headers) {
    HttpResponse response =
        isHead()
            ? new ResponseEncoder.HeadOnly(HttpResponseStatus.valueOf(status))
            : new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
    headers.forEach(response.headers()::set);
    boolean chunked = !head.protocolVersion().equals(HttpVersion.HTTP_1_0);
    if (chunked) {
      response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    } else {
      mayKeepConnection = false;
    }
    start();
    describe(response, contentType);
    outlet.write(response, 0);
  }

  /// Sends a part, which must not be changed any more. Waits while the client is slow.
  ///
  /// @throws ClientGone if it takes nothing for the stall timeout; the connection is cut then
  void write(byte[] part) {
    outlet.awaitWritten(WINDOW_BYTES);
    outlet.write(new DefaultHttpContent(Unpooled.wrappedBuffer(part)), part.length);
  }

  /// Ends an answer that was opened, and waits until it is on its way.
  ///
  /// @throws ClientGone as [#write]
  void end() {
    outlet.write(LastHttpContent.EMPTY_LAST_CONTENT, 0);
    outlet.awaitWritten(0);
  }

  /// Begins an answer that goes on by itself when the thread of the request has ended: with
  /// events, for as long as there are any.
  ///
  /// @param stallTimeout how long the client may take nothing while events wait for it
  /// @param heartbeat how long it may hear nothing; zero if it does not mind
  /// @param release called when all is over, unless this throws
  void follow(
      Map<String, String> headers,
      EventStream events,
      Duration stallTimeout,
      Duration heartbeat,
      Runnable release) {
    open(200, Response.NDJSON, headers);
    if (isHead()) {
      events.close();
      end();
      release.run();
      return;
    }
    following =
        new EventFlow(
            events,
            new ResponseStream(channel, stallTimeout, backlog),
            heartbeat,
            release,
            keepConnection,
            guest().isWelcome());
  }

  /// Whether only the head of the answer is wanted.
  private boolean isHead() {
    return head.method().equals(HttpMethod.HEAD);
  }

  private void start() {
    started = true;
    boolean wasRead = body.drain(DRAIN_BYTES_MAX, DRAIN_PATIENCE);
    keepConnection = mayKeepConnection && wasRead && head.isKeepAlive();
  }

  private void describe(HttpResponse response, @Nullable String contentType) {
    HttpHeaders headers = response.headers();
    if (contentType != null) {
      headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
    }
    headers.set(HttpHeaderNames.DATE, HttpDate.now());
    more.forEach(headers::set);
    HttpUtil.setKeepAlive(headers, head.protocolVersion(), keepConnection);
  }
}
