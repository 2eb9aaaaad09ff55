package dev.verdigris.http.message;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The parts of the request line and headers that the server uses, except for the body length.
///
/// @param endpoint the requested endpoint name; null matches any endpoint
/// @param token the bearer token, or the empty string, which matches no user
/// @param mediaTypeError why the body cannot be read as JSON; null if it is declared as JSON
/// @param acceptsEventStream whether the client requests Server-Sent Events
/// @param after the position tokens of all [#AFTER_HEADER] headers, separated by commas
public record RequestHead(
    HttpMethod method,
    String uri,
    HttpVersion protocolVersion,
    boolean isKeepAlive,
    @Nullable String endpoint,
    String token,
    @Nullable String mediaTypeError,
    ErrorFormat errorFormat,
    @Nullable String traceparent,
    @Nullable String origin,
    @Nullable String host,
    boolean acceptsEventStream,
    @Nullable String lastEventId,
    @Nullable String after,
    @Nullable String idempotencyKey) {
  public static final String ENDPOINT_HEADER = "x-corrosion-requested-endpoint-name";

  public static final String AFTER_HEADER = "verdigris-after";

  private static final String SCHEME = "bearer ";

  public static RequestHead of(HttpRequest request) {
    HttpHeaders headers = request.headers();
    var query = new QueryString(request.uri());
    return new RequestHead(
        request.method(),
        request.uri(),
        request.protocolVersion(),
        HttpUtil.isKeepAlive(request),
        headers.get(ENDPOINT_HEADER),
        token(request, query),
        mediaTypeError(headers),
        ErrorFormat.of(headers, query),
        headers.get("traceparent"),
        headers.get(HttpHeaderNames.ORIGIN),
        headers.get(HttpHeaderNames.HOST),
        headers
            .get(HttpHeaderNames.ACCEPT, "")
            .toLowerCase(Locale.ROOT)
            .contains(Response.EVENT_STREAM),
        headers.get("last-event-id"),
        headers.contains(AFTER_HEADER) ? String.join(",", headers.getAll(AFTER_HEADER)) : null,
        headers.get("idempotency-key"));
  }

  /// @throws HttpStatusException with 415 if the body is not declared as JSON or is compressed
  public void requireJson() {
    if (mediaTypeError != null) {
      throw HttpStatusException.text(415, mediaTypeError);
    }
  }

  /// Omits the token, and the query string, which may contain one.
  @Override
  public String toString() {
    return method + " " + PathParameter.path(uri);
  }

  private static String token(HttpRequest request, QueryString query) {
    String header = request.headers().get(HttpHeaderNames.AUTHORIZATION, "");
    // A browser's EventSource cannot set headers.
    if (header.isEmpty()
        && request.method().equals(HttpMethod.GET)
        && PathParameter.path(request.uri()).startsWith(ApiPaths.SUBSCRIPTIONS)) {
      return Objects.requireNonNullElse(query.valueIfWellFormed("access_token"), "");
    }
    return header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? header.substring(SCHEME.length())
        : "";
  }

  private static @Nullable String mediaTypeError(HttpHeaders headers) {
    String encoding = headers.get(HttpHeaderNames.CONTENT_ENCODING, "identity");
    if (!encoding.equalsIgnoreCase("identity")) {
      return "Expected a request without `Content-Encoding: "
          + encoding
          + "`: send the JSON uncompressed";
    }
    return isJson(headers.get(HttpHeaderNames.CONTENT_TYPE, ""))
        ? null
        : "Expected request with `Content-Type: application/json`";
  }

  private static boolean isJson(String contentType) {
    int parameters = contentType.indexOf(';');
    String type =
        (parameters < 0 ? contentType : contentType.substring(0, parameters))
            .strip()
            .toLowerCase(Locale.ROOT);
    return type.equals("application/json")
        || type.startsWith("application/") && type.endsWith("+json");
  }
}
