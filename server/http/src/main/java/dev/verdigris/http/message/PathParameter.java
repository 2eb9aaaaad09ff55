package dev.verdigris.http.message;

import io.netty.handler.codec.http.QueryStringDecoder;

/// Matches request paths against routes, and extracts the last path segment for routes that end
/// with a name in braces.
public final class PathParameter {
  private PathParameter() {}

  /// Returns the decoded parameter value from a request target.
  ///
  /// @param route the path of the route, such as `/v1/subscriptions/{id}`
  /// @throws HttpStatusException with 400 if the percent-encoding is malformed
  public static String of(String route, String target) {
    String path = path(target);
    String value = path.substring(route.indexOf('{'));
    try {
      return new QueryStringDecoder(value).path();
    } catch (IllegalArgumentException malformed) {
      throw invalid(name(route), value, String.valueOf(malformed.getMessage()));
    }
  }

  public static HttpStatusException invalid(String name, String value, String reason) {
    return HttpStatusException.text(
        400, "Invalid URL: Cannot parse `" + name + "` with value `" + value + "`: " + reason);
  }

  /// Returns whether a path matches a route.
  public static boolean matches(String route, String path) {
    int parameter = route.indexOf('{');
    return parameter < 0
        ? route.equals(path)
        : path.startsWith(route.substring(0, parameter))
            && path.length() > parameter
            && path.indexOf('/', parameter) < 0;
  }

  /// Returns the path of a request target in origin form, or in the absolute form that proxies
  /// send.
  public static String path(String target) {
    int start = 0;
    int scheme = target.indexOf("://");
    if (!target.startsWith("/") && scheme >= 0) {
      start = target.indexOf('/', scheme + 3);
      if (start < 0) {
        return "/";
      }
    }
    int query = target.indexOf('?', start);
    return target.substring(start, query < 0 ? target.length() : query);
  }

  private static String name(String route) {
    return route.substring(route.indexOf('{') + 1, route.length() - 1);
  }
}
