package dev.verdigris.admin;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Connects a type of admin request to its handler.
///
/// @param parser returns the request that a JSON value encodes, or null if it encodes another
public record AdminRoute<R extends AdminRequest>(
    Function<Object, @Nullable R> parser, AdminHandler<R> handler) {
  /// Returns a route for one request that has no arguments.
  public static <R extends AdminRequest> AdminRoute<R> of(R request, AdminHandler<R> handler) {
    return new AdminRoute<R>(json -> request.toJson().equals(json) ? request : null, handler);
  }

  /// Executes the request that `json` encodes, if it belongs to this route.
  ///
  /// @return false if it does not
  boolean tryHandle(Object json, AdminHandler.Replies replies) throws Exception {
    R request = parser.apply(json);
    if (request == null) {
      return false;
    }
    handler.handle(request, replies);
    return true;
  }
}
