package dev.verdigris.console;

import dev.verdigris.admin.FieldWriter;
import dev.verdigris.component.WebRoute.Response;
import dev.verdigris.json.JsonTrees;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/// Creates the console's responses, all of which have the same security headers.
final class Responses {
  private static final String TEXT = "text/plain; charset=utf-8";

  /// The content security policy of everything but the page.
  private static final String NOTHING_ALLOWED = "default-src 'none'; frame-ancestors 'none'";

  private Responses() {}

  /// @param value consists of maps, lists, strings, numbers, booleans and null
  static Response json(Object value) {
    return of(
        200,
        "application/json",
        JsonTrees.toText(FieldWriter.encode(value)).getBytes(StandardCharsets.UTF_8),
        Map.of());
  }

  static Response error(int status, String message) {
    return of(status, TEXT, message.getBytes(StandardCharsets.UTF_8), Map.of());
  }

  static Response redirect(String location) {
    return of(302, TEXT, new byte[0], Map.of("location", location));
  }

  /// @param headers add to the common headers, or replace them
  static Response of(int status, String contentType, byte[] body, Map<String, String> headers) {
    var all = new HashMap<String, String>();
    all.put("content-security-policy", NOTHING_ALLOWED);
    all.put("x-content-type-options", "nosniff");
    all.put("referrer-policy", "same-origin");
    all.put("cross-origin-resource-policy", "same-origin");
    all.put("cache-control", "no-store");
    all.putAll(headers);
    return new Response(status, contentType, all, body);
  }
}
