package dev.verdigris.discovery.frontend;

import dev.verdigris.component.WebRoute;
import dev.verdigris.discovery.definition.Json;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Creates the responses of discovery's routes on the HTTP API.
public final class WebResponses {
  private WebResponses() {}

  public static WebRoute.Response json(Object value) {
    return encodedJson(Json.write(value).getBytes(StandardCharsets.UTF_8));
  }

  public static WebRoute.Response encodedJson(byte[] body) {
    return response(200, "application/json", body);
  }

  public static WebRoute.Response error(int status, String message) {
    return response(status, "text/plain; charset=utf-8", message.getBytes(StandardCharsets.UTF_8));
  }

  private static WebRoute.Response response(int status, String contentType, byte[] body) {
    return new WebRoute.Response(
        status,
        contentType,
        Map.of("x-content-type-options", "nosniff", "cache-control", "no-store"),
        body);
  }
}
