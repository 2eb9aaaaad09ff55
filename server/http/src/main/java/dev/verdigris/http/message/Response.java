package dev.verdigris.http.message;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A complete response.
///
/// @param contentType null if there is no body
/// @param allow the value of the `Allow` header, for status 405
/// @param position the position token of the write that the request committed, if any
public record Response(
    int status,
    @Nullable String contentType,
    @Nullable String allow,
    byte[] body,
    @Nullable String position) {
  public static final String POSITION_HEADER = "verdigris-position";
  public static final String EVENT_STREAM = "text/event-stream";
  static final String JSON = "application/json";
  public static final String NDJSON = "application/x-ndjson";
  static final String TEXT = "text/plain; charset=utf-8";

  public Response(int status, @Nullable String contentType, @Nullable String allow, byte[] body) {
    this(status, contentType, allow, body, null);
  }

  public Response withPosition(@Nullable String token) {
    return new Response(status, contentType, allow, body, token);
  }

  public static Response empty(int status) {
    return new Response(status, null, null, new byte[0]);
  }

  static Response text(int status, String text) {
    return new Response(status, TEXT, null, text.getBytes(StandardCharsets.UTF_8));
  }

  public static Response json(int status, byte[] body) {
    return new Response(status, JSON, null, body);
  }
}
