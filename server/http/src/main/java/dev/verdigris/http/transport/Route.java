package dev.verdigris.http.transport;

import dev.verdigris.access.Role;
import dev.verdigris.http.message.ClientDisconnectedException;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.RequestPrincipal;
import dev.verdigris.http.message.Response;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An API path and the one HTTP method that it accepts.
///
/// @param path may end with a name in braces, which matches any one segment; see `PathParameter`
/// @param requiredRole the role that a client needs; null if the route is public
/// @param permits limits the number of concurrent requests, counted until their responses start
public record Route(
    String method, String path, @Nullable Role requiredRole, Semaphore permits, Handler handler) {
  /// Handles the requests of a route.
  public interface Handler {
    /// Handles a request on its virtual thread.
    ///
    /// @throws HttpStatusException if the request is rejected
    /// @throws ClientDisconnectedException if the client disconnected
    void handle(Exchange exchange, RequestMemory.Reservation memory, Permit permit);
  }

  /// A handler that also serves clients that send no token. It must check
  /// [Exchange#isAuthenticated]. An invalid token is rejected as on any other route.
  public interface AnonymousHandler extends Handler {}

  /// A handler that can also handle a small request on the event loop, if the body arrived together
  /// with the head.
  public interface InlineHandler extends Handler {
    /// Returns whether the request would have to wait for replication, which needs a thread.
    ///
    /// @throws HttpStatusException if its options are malformed
    boolean mayWait(RequestHead head);

    /// Starts handling a request. Runs on an event loop and must not block.
    ///
    /// @throws HttpStatusException if the request is rejected, in which case `next` is not called
    void handleInline(Exchange exchange, RequestMemory.Reservation memory, Continuation next);

    /// Performs work that was deferred until the response had been sent.
    void afterResponse();
  }

  /// Completes a request that was started on an event loop. Exactly one method must be called,
  /// once.
  public interface Continuation {
    /// Sends a response. May be called from any thread.
    ///
    /// @param response creates the response
    void respond(Supplier<Response> response);

    /// Continues on a virtual thread, like [Handler#handle].
    void continueOnThread(Consumer<Permit> action);
  }

  /// A permit of a route. It is released when the response starts or the request ends.
  public static final class Permit implements AutoCloseable {
    private final Semaphore permits;
    private boolean held = true;

    Permit(Semaphore permits) {
      this.permits = permits;
    }

    /// Takes the permit again after it was closed.
    ///
    /// @throws HttpStatusException with 503 if none becomes available in time
    public void reacquire(Duration timeout) {
      try {
        held = permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      if (!held) {
        throw overloaded();
      }
    }

    @Override
    public void close() {
      if (held) {
        held = false;
        permits.release();
      }
    }
  }

  /// @throws HttpStatusException with 403 if `principal` does not have the required role
  void authorize(RequestPrincipal principal) {
    if (requiredRole != null && !principal.hasRole(requiredRole)) {
      throw HttpStatusException.text(
          403, principal.denialMessage(method + " " + path, requiredRole));
    }
  }

  /// @throws HttpStatusException with 503 if no permit is available
  Permit acquire() {
    if (!permits.tryAcquire()) {
      throw overloaded();
    }
    return new Permit(permits);
  }

  private static HttpStatusException overloaded() {
    return HttpStatusException.text(503, "max concurrency limit reached");
  }
}
