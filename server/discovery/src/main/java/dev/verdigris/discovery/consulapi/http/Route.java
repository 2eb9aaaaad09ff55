package dev.verdigris.discovery.consulapi.http;

import java.util.function.Function;

/// An endpoint.
///
/// @param method [#ANY_METHOD] matches all methods
/// @param path below `/v1/`. If it ends with a slash, the rest of the request's path is
///     [Request#argument]
/// @param handler reads every parameter that it honors, and must neither block nor change anything
public record Route(
    String method, String path, Permission permission, Function<Request, Reply> handler) {
  public static final String ANY_METHOD = "*";

  /// What a client must be allowed to do. Except for [#ADMIN], a user with a policy passes, and the
  /// handler must consult the [Caller].
  public enum Permission {
    NONE,
    READ,
    WRITE,
    REGISTER,
    /// Reload or stop this node.
    AGENT,
    ADMIN
  }

  /// Returns a route that reads.
  public static Route get(String path, Function<Request, Reply> handler) {
    return new Route("GET", path, Permission.READ, handler);
  }

  /// Returns a route that changes the catalog.
  public static Route put(String path, Function<Request, Reply> handler) {
    return new Route("PUT", path, Permission.REGISTER, handler);
  }
}
