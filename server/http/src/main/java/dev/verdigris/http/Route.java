package dev.verdigris.http;

import dev.verdigris.access.Role;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A path of the API, with the one method it takes.
///
/// @param path may end with a name in braces, which stands for any one part: [PathParameter]
/// @param needed who may use it
/// @param permits how many of its requests may be under way until their answers begin
record Route(String method, String path, Role needed, Semaphore permits, Handler handler) {
  /// What a route does.
  interface Handler {
    /// Answers. On the virtual thread of the request.
    ///
    /// @throws HttpStatusException if the request is not carried out
    /// @throws ClientGone if nobody is left to be answered
    void handle(Exchange exchange, RequestMemory.Share memory, Permit permit);
  }

  /// What a route does if it can answer a small request, whose body came with its head, without a
  /// thread.
  interface Prompt extends Handler {
    /// Begins to answer. On an event loop, which must not wait.
    ///
    /// @throws HttpStatusException if the request is not carried out; then `next` gets nothing
    void begin(Exchange exchange, RequestMemory.Share memory, Next next);

    /// Does what had to wait until the client was answered.
    void sent();
  }

  /// How the answer to a request that an event loop has begun with goes on. Gets one call.
  interface Next {
    /// From any thread.
    ///
    /// @param made what makes the answer
    void answer(Supplier<Response> made);

    /// Goes on as [Handler#handle] does.
    void onThread(Consumer<Permit> steps);
  }

  /// One of the permits of a route, given back when the answer begins or the request ends.
  static final class Permit implements AutoCloseable {
    private final Semaphore permits;
    private boolean held = true;

    Permit(Semaphore permits) {
      this.permits = permits;
    }

    @Override
    public void close() {
      if (held) {
        held = false;
        permits.release();
      }
    }
  }

  /// @throws HttpStatusException with 403 if `guest` may not use it
  void check(RequestPrincipal guest) {
    if (!guest.may(needed)) {
      throw HttpStatusException.text(403, guest.refusal(method + " " + path, needed));
    }
  }

  /// @throws HttpStatusException with 503 if all permits are taken
  Permit acquire() {
    if (!permits.tryAcquire()) {
      throw HttpStatusException.text(503, "max concurrency limit reached");
    }
    return new Permit(permits);
  }
}
