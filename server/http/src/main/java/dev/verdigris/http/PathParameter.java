package dev.verdigris.http;

import io.netty.handler.codec.http.QueryStringDecoder;

/// The last part of a path, for routes that end with a name in braces.
final class PathParameter {
  private PathParameter() {}

  /// The value in the target of a request, decoded.
  ///
  /// @param route the path of the route, such as `/v1/subscriptions/{id}`
  /// @throws HttpStatusException with 400 if its escapes are malformed
  static String of(String route, String target) {
    String path = Dispatcher.path(target);
    String value = path.substring(route.indexOf('{'));
    try {
      return new QueryStringDecoder(value).path();
    } catch (IllegalArgumentException malformed) {
      throw invalid(name(route), value, String.valueOf(malformed.getMessage()));
    }
  }

  static HttpStatusException invalid(String name, String value, String why) {
    return HttpStatusException.text(
        400, "Invalid URL: Cannot parse `" + name + "` with value `" + value + "`: " + why);
  }

  /// Whether a path fits a route.
  static boolean matches(String route, String path) {
    int parameter = route.indexOf('{');
    return parameter < 0
        ? route.equals(path)
        : path.startsWith(route.substring(0, parameter))
            && path.length() > parameter
            && path.indexOf('/', parameter) < 0;
  }

  private static String name(String route) {
    return route.substring(route.indexOf('{') + 1, route.length() - 1);
  }
}
