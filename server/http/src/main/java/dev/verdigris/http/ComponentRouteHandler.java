package dev.verdigris.http;

import dev.verdigris.component.WebRoute;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.PathParameter;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/// Serves a route of another component.
record ComponentRouteHandler(WebRoute route) implements Route.Handler {
  /// The limit on concurrent requests per route.
  private static final int PERMITS = 64;

  static Route toRoute(WebRoute route) {
    return new Route(
        route.method(),
        route.path(),
        route.requiredRole(),
        new Semaphore(PERMITS),
        new ComponentRouteHandler(route));
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    if (route.method().equals("POST")) {
      exchange.head().requireJson(); // A page of another origin then needs a preflight request.
    }
    String uri = exchange.head().uri();
    var request =
        new WebRoute.Request(
            PathParameter.path(uri),
            parameters(uri),
            route.requiredRole() == null ? null : exchange.principal().identity());
    WebRoute.Response response;
    try {
      response = route.handler().handle(request);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw HttpStatusException.text(503, "the node is shutting down");
    }
    exchange.setExtraHeaders(response.headers());
    exchange.send(new Response(response.status(), response.contentType(), null, response.body()));
  }

  private static Map<String, List<String>> parameters(String uri) {
    try {
      return new QueryStringDecoder(uri).parameters();
    } catch (IllegalArgumentException malformed) {
      throw HttpStatusException.text(400, "invalid query string: " + malformed.getMessage());
    }
  }
}
