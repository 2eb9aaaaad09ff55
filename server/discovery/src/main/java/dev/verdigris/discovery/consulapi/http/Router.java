package dev.verdigris.discovery.consulapi.http;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Finds the routes of a path. Immutable.
final class Router {
  static final String PREFIX = "/v1/";

  private final Map<String, List<Route>> byPath = new HashMap<>();
  private final int pathLengthMax;

  /// The routes that share the longest matching path, and the rest of the request's path.
  record Match(List<Route> routes, String argument) {
    String allowedMethods() {
      return routes.stream().map(Route::method).collect(Collectors.joining(", "));
    }
  }

  Router(List<Route> routes) {
    for (Route each : routes) {
      byPath.computeIfAbsent(PREFIX + each.path(), _ -> new ArrayList<>()).add(each);
    }
    pathLengthMax = byPath.keySet().stream().mapToInt(String::length).max().orElse(0);
  }

  /// @throws ApiException if no route matches
  Match match(String path) {
    List<Route> routes = byPath.get(path);
    if (routes == null) {
      routes = byPath.get(path + "/");
    }
    if (routes != null) {
      return new Match(routes, "");
    }
    int slash = path.lastIndexOf('/', pathLengthMax);
    for (; slash > 0; slash = path.lastIndexOf('/', slash - 1)) {
      routes = byPath.get(path.substring(0, slash + 1));
      if (routes != null) {
        return new Match(routes, path.substring(slash + 1));
      }
    }
    if (path.equals("/") || path.equals("/ui") || path.startsWith("/ui/")) {
      throw new ApiException(
          404,
          "this listener has no web UI; open /ui on the HTTP API, or run verdigris service list");
    }
    throw new ApiException(
        404, "unknown endpoint " + path + "; see the Consul API reference of Verdigris");
  }
}
