package dev.verdigris.component;

import dev.verdigris.access.Identity;
import dev.verdigris.access.Role;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A route that a component adds to the listeners of the HTTP API. It shares their TLS settings,
/// authentication, origin check and connection limits.
///
/// A route with a role should use `POST`. Browsers omit `Origin` from a `GET` that they consider
/// same-origin, so the origin check could not protect it from DNS rebinding.
///
/// @param path may end with a name in braces, which matches any one segment
/// @param requiredRole null for a public route, which is served to every client and origin
public record WebRoute(String method, String path, @Nullable Role requiredRole, Handler handler) {
  /// Handles the requests of a route, each on its own virtual thread.
  @FunctionalInterface
  public interface Handler {
    Response handle(Request request) throws InterruptedException;
  }

  /// A request. Its body is ignored.
  ///
  /// @param path still percent-encoded
  /// @param parameters the decoded query string
  /// @param user null on a public route
  public record Request(
      String path, Map<String, List<String>> parameters, @Nullable Identity user) {}

  /// A complete response.
  public record Response(
      int status, String contentType, Map<String, String> headers, byte[] body) {}
}
