package dev.verdigris.http;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.model.InvariantViolation;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Takes each request through the same steps: is it for us, may it, where does it go, is there
/// room; and turns whatever stops it into an answer.
///
/// Safe for any thread.
final class Dispatcher {
  private static final Logger LOG = System.getLogger(Dispatcher.class.getName());
  private static final Response INTERNAL_ERROR =
      Response.json(500, new JsonBytes().raw("{\"error\":\"internal error\"}\n").toByteArray());

  private final RequestAuthenticator gate;
  private final List<Route> routes;
  private final RequestMemory memory;

  Dispatcher(RequestAuthenticator gate, List<Route> routes, RequestMemory memory) {
    this.gate = gate;
    this.routes = routes;
    this.memory = memory;
  }

  /// Answers one request. On its virtual thread; the root of that thread.
  void answer(Exchange exchange) {
    answer(exchange, () -> handle(exchange));
  }

  /// Begins to answer a request without a thread, if its route can. On the event loop, with the
  /// whole body there.
  ///
  /// @param toLoop gets what sends the answer, on any thread; to be run on the event loop
  /// @param toThread gets it instead if the client may have to be waited for
  /// @return false if it needs a thread from the beginning, also to be refused
  boolean begin(Exchange exchange, Consumer<Runnable> toLoop, Consumer<Runnable> toThread) {
    RequestHead head = exchange.head();
    Route.Prompt handler;
    Route.Permit permit;
    try {
      // With parameters there may be a time limit, which a thread has to look at.
      Route route = route(head.method().name(), head.uri());
      if (!(route.handler() instanceof Route.Prompt prompt)) {
        return false;
      }
      exchange.admit(gate.check(head));
      route.check(exchange.guest());
      handler = prompt;
      permit = route.acquire();
    } catch (HttpStatusException _) {
      return false;
    }
    RequestMemory.Share share = memory.share(exchange.body().length());
    if (!share.admitAtOnce()) {
      permit.close();
      return false;
    }
    var next =
        new Route.Next() {
          @Override
          public void answer(Supplier<Response> made) {
            (share.hasLongAnswer() ? toThread : toLoop)
                .accept(
                    () -> {
                      try (permit;
                          share) {
                        Dispatcher.answer(exchange, () -> exchange.send(made.get()));
                      }
                      handler.sent();
                    });
          }

          @Override
          public void onThread(Consumer<Route.Permit> steps) {
            toThread.accept(
                () -> {
                  try (permit;
                      share) {
                    Dispatcher.answer(exchange, () -> steps.accept(permit));
                  }
                });
          }
        };
    try {
      handler.begin(exchange, share, next);
    } catch (RuntimeException | Error failure) {
      next.answer(
          () -> {
            throw failure;
          });
    }
    return true;
  }

  private static void answer(Exchange exchange, Runnable steps) {
    try {
      steps.run();
    } catch (HttpStatusException refused) {
      sendInstead(exchange, refused.answer());
    } catch (ClientGone gone) {
      LOG.log(Level.DEBUG, "http client gone: {0}", gone.getMessage());
    } catch (RuntimeException unexpected) {
      LOG.log(Level.ERROR, "http request failed: " + exchange.head().uri(), unexpected);
      sendInstead(exchange, INTERNAL_ERROR);
    } catch (InvariantViolation | OutOfMemoryError fatal) {
      sendInstead(exchange, INTERNAL_ERROR);
      throw fatal;
    }
  }

  private void handle(Exchange exchange) {
    RequestHead head = exchange.head();
    exchange.admit(gate.check(head));
    Route route = route(head.method().name(), PathParameter.path(head.uri()));
    route.check(exchange.guest());
    try (Route.Permit permit = route.acquire();
        RequestMemory.Share share = memory.share(exchange.body().length())) {
      route.handler().handle(exchange, share, permit);
    }
  }

  private Route route(String method, String path) {
    Route found = null;
    for (Route route : routes) {
      if (PathParameter.matches(route.path(), path)) {
        found = route;
        break;
      }
    }
    if (found == null) {
      throw new HttpStatusException(Response.empty(404));
    }
    boolean isHead = method.equals("HEAD") && found.method().equals("GET");
    if (!isHead && !found.method().equals(method)) {
      throw new HttpStatusException(new Response(405, null, found.method(), new byte[0]));
    }
    return found;
  }

  private static void sendInstead(Exchange exchange, Response answer) {
    try {
      if (exchange.isStarted()) {
        exchange.abort(); // the client must not take half an answer for a whole one
      } else {
        exchange.send(answer);
      }
    } catch (ClientGone gone) {
      LOG.log(Level.DEBUG, "http client gone: {0}", gone.getMessage());
    }
  }
}
