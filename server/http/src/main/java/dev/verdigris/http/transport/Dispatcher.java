package dev.verdigris.http.transport;

import dev.verdigris.http.message.ClientDisconnectedException;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.PathParameter;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.RequestPrincipal;
import dev.verdigris.http.message.Response;
import dev.verdigris.model.InvariantViolationError;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs each request through the same steps: endpoint check, authentication, routing, authorization
/// and admission control. Converts any failure into an error response.
///
/// Thread-safe.
public final class Dispatcher {
  private static final Logger LOG = System.getLogger(Dispatcher.class.getName());

  private final RequestAuthenticator authenticator;
  private final List<Route> routes;
  private final RequestMemory memory;

  public Dispatcher(RequestAuthenticator authenticator, List<Route> routes, RequestMemory memory) {
    this.authenticator = authenticator;
    this.routes = routes;
    this.memory = memory;
  }

  /// Handles one request. This is the entry point of the request's virtual thread.
  void dispatch(Exchange exchange) {
    dispatch(exchange, () -> handle(exchange));
  }

  /// Starts handling a request on the event loop, without a thread, if its route supports that. The
  /// complete body must have arrived.
  ///
  /// @param toLoop receives, on any thread, the task that sends the response, and must run it on
  ///     the event loop
  /// @param toThread receives the task instead if it may have to wait for the client
  /// @return false if the request needs a thread from the start, which includes requests to reject
  boolean tryDispatchInline(
      Exchange exchange, Consumer<Runnable> toLoop, Consumer<Runnable> toThread) {
    RequestHead head = exchange.head();
    Route.InlineHandler handler;
    Route.Permit permit;
    try {
      Route route = route(head.method().name(), PathParameter.path(head.uri()));
      // Only a thread can enforce a timeout.
      if (!(route.handler() instanceof Route.InlineHandler inline)
          || new QueryString(head.uri()).value("timeout") != null
          || inline.mayWait(head)) {
        return false;
      }
      RequestPrincipal principal = authenticator.tryAuthenticate(exchange);
      if (principal == null) {
        return false;
      }
      exchange.setPrincipal(principal);
      route.authorize(exchange.principal());
      handler = inline;
      permit = route.acquire();
    } catch (HttpStatusException _) {
      return false;
    }
    RequestMemory.Reservation reservation = memory.newReservation(exchange.body().length());
    if (!reservation.tryAdmit()) {
      permit.close();
      return false;
    }
    var next =
        new Route.Continuation() {
          @Override
          public void respond(Supplier<Response> response) {
            (reservation.hasLargeResponse() ? toThread : toLoop)
                .accept(() -> {
                  try (permit;
                      reservation) {
                    Dispatcher.dispatch(exchange, () -> exchange.send(response.get()));
                  }
                  handler.afterResponse();
                });
          }

          @Override
          public void continueOnThread(Consumer<Route.Permit> action) {
            toThread.accept(() -> {
              try (permit;
                  reservation) {
                Dispatcher.dispatch(exchange, () -> action.accept(permit));
              }
            });
          }
        };
    try {
      handler.handleInline(exchange, reservation, next);
    } catch (RuntimeException | Error failure) {
      next.respond(() -> {
        throw failure;
      });
    }
    return true;
  }

  private static void dispatch(Exchange exchange, Runnable action) {
    try {
      action.run();
    } catch (HttpStatusException rejected) {
      sendError(exchange, rejected);
    } catch (ClientDisconnectedException disconnected) {
      LOG.log(Level.DEBUG, "HTTP client disconnected reason={0}", disconnected.getMessage());
    } catch (RuntimeException unexpected) {
      LOG.log(
          Level.ERROR,
          "HTTP request failed uri=" + PathParameter.path(exchange.head().uri()),
          unexpected);
      sendError(exchange, internalError());
    } catch (InvariantViolationError | OutOfMemoryError fatal) {
      sendError(exchange, internalError());
      throw fatal;
    }
  }

  private void handle(Exchange exchange) {
    RequestHead head = exchange.head();
    String path = PathParameter.path(head.uri());
    boolean isPublic = isPublic(path, exchange);
    if (!isPublic) {
      exchange.setPrincipal(authenticator.authenticate(exchange));
    }
    Route route = route(head.method().name(), path);
    if (!isPublic) {
      route.authorize(exchange.principal());
    }
    try (Route.Permit permit = route.acquire();
        RequestMemory.Reservation reservation = memory.newReservation(exchange.body().length())) {
      route.handler().handle(exchange, reservation, permit);
    }
  }

  private boolean isPublic(String path, Exchange exchange) {
    for (Route route : routes) {
      if (PathParameter.matches(route.path(), path)) {
        return route.requiredRole() == null
            || (route.handler() instanceof Route.AnonymousHandler
                && exchange.head().token().isEmpty()
                && authenticator.tryAuthenticate(exchange) == null);
      }
    }
    return false;
  }

  private Route route(String method, String path) {
    String allowed = null;
    for (Route route : routes) {
      if (PathParameter.matches(route.path(), path)) {
        if (route.method().equals(method)
            || (method.equals("HEAD") && route.method().equals("GET"))) {
          return route;
        }
        allowed = allowed == null ? route.method() : allowed + ", " + route.method();
      }
    }
    throw new HttpStatusException(
        allowed == null ? Response.empty(404) : new Response(405, null, allowed, new byte[0]));
  }

  private static void sendError(Exchange exchange, HttpStatusException error) {
    try {
      if (exchange.isStarted()) {
        exchange.abort(); // The client must not mistake a partial response for a complete one.
      } else {
        exchange.send(error.response(exchange.head().errorFormat()));
      }
    } catch (ClientDisconnectedException disconnected) {
      LOG.log(Level.DEBUG, "HTTP client disconnected reason={0}", disconnected.getMessage());
    }
  }

  private static HttpStatusException internalError() {
    return HttpStatusException.json(ErrorCode.INTERNAL, "internal error");
  }
}
