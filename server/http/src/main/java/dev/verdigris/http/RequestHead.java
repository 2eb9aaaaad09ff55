package dev.verdigris.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// All that is looked at of a request's line and headers, but for the length of its body.
///
/// @param endpoint the one that is meant; null for any
/// @param token the one that came, or the empty one, which nobody has
/// @param notJson why the body cannot be read as JSON; null if it claims to be that
record RequestHead(
    HttpMethod method,
    String uri,
    HttpVersion protocolVersion,
    boolean isKeepAlive,
    @Nullable String endpoint,
    String token,
    @Nullable String notJson,
    ErrorText errors,
    @Nullable String traceparent) {
  static final String ENDPOINT_HEADER = "x-corrosion-requested-endpoint-name";

  private static final String SCHEME = "bearer ";

  static RequestHead of(HttpRequest request) {
    HttpHeaders headers = request.headers();
    return new RequestHead(
        request.method(),
        request.uri(),
        request.protocolVersion(),
        HttpUtil.isKeepAlive(request),
        headers.get(ENDPOINT_HEADER),
        token(headers),
        notJson(headers),
        ErrorText.of(headers),
        headers.get("traceparent"));
  }

  /// @throws HttpStatusException with 415 if the body does not claim to be JSON, or is compressed
  void requireJson() {
    if (notJson != null) {
      throw HttpStatusException.text(415, notJson);
    }
  }

  /// Without the token.
  @Override
  public String toString() {
    return method + " " + uri;
  }

  private static String token(HttpHeaders headers) {
    String header = headers.get(HttpHeaderNames.AUTHORIZATION, "");
    return header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? header.substring(SCHEME.length())
        : "";
  }

  private static @Nullable String notJson(HttpHeaders headers) {
    String encoding = headers.get(HttpHeaderNames.CONTENT_ENCODING, "identity");
    if (!encoding.equalsIgnoreCase("identity")) {
      return "Expected a request without `Content-Encoding: "
          + encoding
          + "`: send the JSON as it is";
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
