package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.definition.HttpTarget;
import dev.verdigris.discovery.definition.HttpUrl;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.Status;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Sends one HTTP request. 2xx is passing, 429 is a warning, and anything else is critical. As in
/// Consul, only the status counts: the body may be malformed, incomplete or too slow.
final class HttpProbe extends SimpleChannelInboundHandler<HttpObject> {
  static final int REDIRECTS_MAX = 10;

  private static final int HEADER_BYTES_MAX = 64 << 10;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  private final Connector connector;
  private final Probe.Http probe;
  private final Attempt attempt;
  private final int redirects;
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();
  private @Nullable HttpResponseStatus status;
  private boolean isRedirected;

  private HttpProbe(Connector connector, Probe.Http probe, Attempt attempt, int redirects) {
    this.connector = connector;
    this.probe = probe;
    this.attempt = attempt;
    this.redirects = redirects;
  }

  /// Describes the request without the credentials that its URL may contain.
  static String subject(Probe.Http probe) {
    HttpTarget target = target(probe);
    return "HTTP %s %s://%s%s"
        .formatted(
            probe.method(), probe.url().getScheme(), target.authority(), probe.url().getRawPath());
  }

  static void start(Connector connector, Probe.Http probe, Attempt attempt) {
    new HttpProbe(connector, probe, attempt, 0).connect();
  }

  private static HttpTarget target(Probe.Http probe) {
    return Objects.requireNonNull(HttpTarget.of(probe.url()));
  }

  private void connect() {
    HttpTarget target = target(probe);
    connector.connect(
        new Connector.Target(
            target.host(), target.port(), target.isTls() ? probe.tls() : null, false),
        attempt,
        channel -> send(channel, target));
  }

  private void send(Channel channel, HttpTarget target) {
    var config =
        new HttpDecoderConfig()
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setMaxInitialLineLength(HEADER_BYTES_MAX)
            .setStrictLineParsing(false)
            .setAllowDuplicateContentLengths(true)
            .setValidateHeaders(false);
    channel.pipeline().addLast(new HttpClientCodec(config, false, false), this);
    var _ = channel.writeAndFlush(request(target), channel.voidPromise());
  }

  private HttpRequest request(HttpTarget target) {
    URI url = URI.create(probe.url().toASCIIString());
    String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
    byte[] content = probe.body().getBytes(StandardCharsets.UTF_8);
    var request =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.valueOf(probe.method()),
            url.getRawQuery() == null ? path : path + "?" + url.getRawQuery(),
            Unpooled.wrappedBuffer(content));
    HttpHeaders headers = request.headers();
    headers.set(HttpHeaderNames.HOST, target.authority());
    headers.set(HttpHeaderNames.USER_AGENT, "Verdigris Health Check");
    headers.set(HttpHeaderNames.ACCEPT, "text/plain, text/*, */*");
    if (url.getRawAuthority().contains("@")) {
      String user = url.getAuthority().substring(0, url.getAuthority().lastIndexOf('@'));
      byte[] credentials =
          (user.contains(":") ? user : user + ":").getBytes(StandardCharsets.UTF_8);
      headers.set(
          HttpHeaderNames.AUTHORIZATION,
          "Basic " + Base64.getEncoder().encodeToString(credentials));
    }
    probe
        .headers()
        .forEach((name, values) -> headers.set(name, values.stream().map(String::strip).toList()));
    headers.set(HttpHeaderNames.CONNECTION, "close");
    headers.remove(HttpHeaderNames.TRANSFER_ENCODING).remove(HttpHeaderNames.CONTENT_LENGTH);
    if (content.length > 0 || !Set.of("GET", "HEAD").contains(probe.method())) {
      headers.setInt(HttpHeaderNames.CONTENT_LENGTH, content.length);
    }
    return request;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    if (isRedirected) {
      return;
    }
    Throwable malformed = message.decoderResult().cause();
    // The decoder reports an invalid status line as a full response, and other faults in the head,
    // such as two ways of framing the body, together with the real status.
    if (message instanceof HttpResponse response
        && !(response instanceof FullHttpResponse
            || malformed instanceof PrematureChannelClosureException)
        && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
      status = response.status();
      String location = response.headers().get(HttpHeaderNames.LOCATION);
      if (probe.followRedirects() && location != null && REDIRECTS.contains(status.code())) {
        isRedirected = true;
        var _ = context.close();
        redirect(status.code(), location);
        return;
      }
      attempt.settle(() -> finish(response.status()));
    }
    if (malformed != null) {
      attempt.fail("the response is not valid HTTP");
      return;
    }
    if (message instanceof HttpContent part && status != null) {
      int space = DefinitionLimits.TEXT_CHARS_MAX - body.size();
      int length = Math.min(space, part.content().readableBytes());
      body.writeBytes(ByteBufUtil.getBytes(part.content(), part.content().readerIndex(), length));
      if (part instanceof LastHttpContent || length == space) {
        finish(status);
      }
    }
  }

  private void finish(HttpResponseStatus received) {
    Status result = Status.CRITICAL;
    if (received.codeClass() == HttpStatusClass.SUCCESS) {
      result = Status.PASSING;
    } else if (received.equals(HttpResponseStatus.TOO_MANY_REQUESTS)) {
      result = Status.WARNING;
    } else if (received.codeClass() != HttpStatusClass.SERVER_ERROR) {
      attempt.markInconclusive();
    }
    attempt.finish(
        result,
        HttpResponseStatus.valueOf(received.code()).toString(),
        body.toString(StandardCharsets.UTF_8));
  }

  /// Follows a redirect. The configured headers may be credentials, so no other server gets them.
  private void redirect(int code, String location) {
    URI next = HttpUrl.resolve(probe.url(), location);
    HttpTarget to = next == null ? null : HttpTarget.of(next);
    if (next == null || to == null) {
      attempt.fail("the response redirects to an invalid URL");
      return;
    }
    if (redirects == REDIRECTS_MAX) {
      attempt.fail("stopped after " + REDIRECTS_MAX + " redirects");
      return;
    }
    HttpTarget from = target(probe);
    if (attempt.addresses() != null && !to.host().equals(from.host())) {
      attempt.fail("the response redirects to another host");
      return;
    }
    boolean keepsMethod =
        code > HttpResponseStatus.SEE_OTHER.code() || probe.method().equals("HEAD");
    var redirected =
        new Probe.Http(
            probe.schedule(),
            next,
            keepsMethod ? probe.method() : "GET",
            to.equals(from) ? probe.headers() : Map.of(),
            keepsMethod ? probe.body() : "",
            true,
            to.host().equals(from.host())
                ? probe.tls()
                : new Probe.Tls("", probe.tls().skipVerify()));
    new HttpProbe(connector, redirected, attempt, redirects + 1).connect();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (!isRedirected) {
      attempt.fail("the connection was closed before the response was complete");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!isRedirected) {
      attempt.fail(cause);
    }
  }
}
