package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Tracks the state of a client's nodes, and selects the node for a request. Their order changes
/// only when one is skipped for a better one. This class is thread-safe.
final class Nodes {
  /// How long a probe's result is valid, and how long a request waits before its node is probed.
  private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// The time limit of each attempt. The first may fail because this process was paused.
  private static final List<Integer> PROBE_MILLIS = List.of(1_000, 4_000);

  /// How long a node may take to apply the client's writes before the others are tried.
  private static final int POSITION_SECONDS = 2;

  private static final int POSITION_READ_MILLIS = 7_000;
  private static final Executor PROBES = Executors.newCachedThreadPool(Nodes::daemon);
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, Nodes::daemon);

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  /// How well a node suits a request, from best to worst.
  private enum State {
    READY,
    /// It has a critical problem, is isolated, or has given up catching up.
    DEGRADED,
    CATCHING_UP,
    /// It has not applied the client's writes.
    LAGGING,
    /// It is catching up, and the request is a read.
    INCOMPLETE,
    UNREACHABLE,
    FROZEN
  }

  /// @param error why the node cannot serve the request
  private record Status(URI node, State state, @Nullable ClientException error) {}

  private record Review(URI node, String after) {}

  private final @Nullable String bearerToken;
  private final @Nullable SSLSocketFactory tls;
  private final Map<URI, Node> nodes = new ConcurrentHashMap<>();
  private final Map<Review, CompletableFuture<URI>> reviews = new ConcurrentHashMap<>();
  private volatile List<URI> order;

  Nodes(List<URI> addresses, @Nullable String bearerToken, @Nullable SSLSocketFactory tls) {
    this.order = addresses;
    this.bearerToken = bearerToken;
    this.tls = tls;
  }

  List<URI> order() {
    return order;
  }

  List<URI> preferring(@Nullable URI first) {
    return order.stream().sorted(Comparator.comparing(node -> !node.equals(first))).toList();
  }

  /// Returns the first ready node that has the writes in `after`, or else the best one.
  ///
  /// @throws ClientException if no node can serve the request
  URI select(List<URI> candidates, boolean isWrite, String after, long timeoutSeconds) {
    long start = System.nanoTime();
    while (candidates.size() > 1) {
      Status best = assess(candidates.get(0), isWrite, after);
      boolean areAllIncomplete = best.state == State.INCOMPLETE;
      for (int i = 1; i < candidates.size() && best.state != State.READY; i++) {
        Node node = node(candidates.get(i));
        if (best.error == null && node.lastState == State.FROZEN) {
          node.status(); // A usable node is better than waiting for this one.
          continue;
        }
        Status next = assess(node.address, isWrite, after);
        areAllIncomplete &= next.state == State.INCOMPLETE;
        best = next.state.compareTo(best.state) < 0 ? next : best;
      }
      ClientException error = best.error;
      if (error == null || areAllIncomplete) {
        demote(candidates.subList(0, candidates.indexOf(best.node)));
        return best.node;
      }
      if (best.state != State.LAGGING || hasElapsed(timeoutSeconds, start)) {
        throw error;
      }
    }
    return candidates.get(0);
  }

  static boolean hasElapsed(long seconds, long startNanos) {
    return System.nanoTime() - startNanos >= TimeUnit.SECONDS.toNanos(seconds);
  }

  /// Notes that a node has responded, and has applied these writes.
  void markResponse(URI node, String tokens) {
    node(node).respondedNanos = System.nanoTime();
    node(node).applied.add(tokens);
  }

  /// Makes the next request check a node again, after it has failed one.
  void distrust(URI address, ClientException error) {
    Node node = node(address);
    if (node.lastState != State.FROZEN) {
      node.expiresNanos = System.nanoTime();
    }
    if (error.code() == ErrorCode.POSITION_TIMEOUT) {
      node.applied.clear();
    }
  }

  boolean isFrozen(URI node) {
    return node(node).status().join().state == State.FROZEN;
  }

  /// Runs `abort` if the node freezes and there is another. A slow node answers probes.
  ///
  /// @return the action that stops watching
  Runnable watch(URI node, Runnable abort) {
    return poll(node(node)::status, status -> status.state == State.FROZEN, status -> abort.run());
  }

  /// Like [#watch], but passes `move` another node once that suits an open stream better.
  Runnable watchStream(URI node, WritePositions after, Consumer<URI> move) {
    return poll(() -> review(node, after.toString()), best -> !best.equals(node), move);
  }

  /// Returns the best node for a stream that is on `node`. Concurrent calls share the result.
  private CompletableFuture<URI> review(URI node, String after) {
    var key = new Review(node, after);
    CompletableFuture<URI> review = reviews.computeIfAbsent(key, this::startReview);
    return review.whenComplete((best, error) -> reviews.remove(key, review));
  }

  private CompletableFuture<URI> startReview(Review review) {
    Function<Status, URI> choose =
        status -> {
          // A frozen node may be the only one that has the writes.
          String after = status.state == State.FROZEN ? "" : review.after;
          return select(preferring(review.node), false, after, POSITION_SECONDS);
        };
    return node(review.node).status().thenApplyAsync(choose, PROBES);
  }

  /// Runs `action` once, for the first result that is a reason to leave. Failures are no reason.
  private <T> Runnable poll(
      Supplier<CompletableFuture<T>> source, Predicate<T> isReason, Consumer<T> action) {
    if (order.size() == 1) {
      return () -> {};
    }
    var isStopped = new AtomicBoolean();
    Consumer<T> check =
        result -> {
          if (isReason.test(result) && !isStopped.getAndSet(true)) {
            PROBES.execute(() -> action.accept(result));
          }
        };
    Future<?> timer =
        TIMER.scheduleWithFixedDelay(
            () -> source.get().thenAccept(check),
            PROBE_INTERVAL_NANOS,
            PROBE_INTERVAL_NANOS,
            TimeUnit.NANOSECONDS);
    return () -> {
      isStopped.set(true);
      timer.cancel(false);
    };
  }

  private synchronized void demote(List<URI> skipped) {
    order = order.stream().sorted(Comparator.comparing(skipped::contains)).toList();
  }

  private Status assess(URI address, boolean isWrite, String after) {
    Node node = node(address);
    Status status = node.status().join();
    if (status.state == State.CATCHING_UP && !isWrite) {
      String message = address + " is catching up, and no other node is available";
      var error = ClientException.of(503, ErrorCode.NOT_CAUGHT_UP, message);
      return new Status(address, State.INCOMPLETE, error);
    }
    if (status.error != null || node.applied.includes(after)) {
      return status;
    }
    String target = "/v1/queries?errors=structured&timeout=" + POSITION_SECONDS + "&after=" + after;
    try {
      fetch(address, target, Json.statement(Statement.of("SELECT 1")), POSITION_READ_MILLIS);
      node.applied.add(after);
    } catch (IOException failure) {
      distrust(address, ClientException.noResponse(address, failure));
      return node.status().join();
    } catch (ClientException error) {
      if (error.code() == ErrorCode.POSITION_TIMEOUT) {
        return new Status(address, State.LAGGING, error);
      }
    }
    return status;
  }

  private Status probe(URI node, int attempt) {
    Status failure;
    try {
      String body = fetch(node, "/v1/health/ready", null, PROBE_MILLIS.get(attempt));
      boolean isStale = isBehind(body) || body.contains("\"isolated\"");
      return new Status(node, isStale ? State.DEGRADED : State.READY, null);
    } catch (IOException cause) {
      State state = cause instanceof SocketTimeoutException ? State.FROZEN : State.UNREACHABLE;
      failure = new Status(node, state, ClientException.noResponse(node, cause));
    } catch (ClientException error) {
      if (error.status() == HttpURLConnection.HTTP_UNAVAILABLE) {
        boolean isBehind = isBehind(String.valueOf(error.getMessage()));
        return new Status(node, isBehind ? State.CATCHING_UP : State.DEGRADED, null);
      } else if (error.status() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
        return new Status(node, State.READY, null);
      }
      failure = new Status(node, State.UNREACHABLE, error);
    }
    return attempt + 1 < PROBE_MILLIS.size() ? probe(node, attempt + 1) : failure;
  }

  private static boolean isBehind(String readiness) {
    return readiness.contains("\"not_caught_up\"");
  }

  private String fetch(URI node, String target, byte @Nullable [] body, int timeoutMillis)
      throws IOException {
    var request = new Request(target, bearerToken, body, timeoutMillis, true);
    try (InputStream in = Call.open(node, tls, request).execute(headers -> {})) {
      return new String(in.readNBytes(VerdigrisClient.ERROR_BYTES_MAX), StandardCharsets.UTF_8);
    }
  }

  private Node node(URI address) {
    return nodes.computeIfAbsent(address, Node::new);
  }

  private static Thread daemon(Runnable task) {
    var thread = new Thread(task, "verdigris-probe");
    thread.setDaemon(true);
    return thread;
  }

  private final class Node {
    final URI address;

    /// The writes that the node is known to have.
    final WritePositions applied = new WritePositions();

    volatile State lastState = State.READY;
    volatile long expiresNanos;
    volatile long respondedNanos = System.nanoTime();
    private @Nullable CompletableFuture<Status> probe;

    Node(URI address) {
      this.address = address;
    }

    /// Returns the result of a recent probe. Concurrent requests share one.
    synchronized CompletableFuture<Status> status() {
      if (probe == null || (probe.isDone() && System.nanoTime() - expiresNanos >= 0)) {
        probe = CompletableFuture.supplyAsync(this::refresh, PROBES);
      }
      return probe;
    }

    private Status refresh() {
      Status status = probe(address, 0);
      long silentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - respondedNanos);
      if (status.state == State.FROZEN
          && lastState.compareTo(State.CATCHING_UP) <= 0
          && silentMillis < PROBE_MILLIS.get(1)) {
        status = new Status(address, lastState, null); // The node is only overloaded.
      }
      lastState = status.state;
      expiresNanos =
          System.nanoTime() + (lastState == State.UNREACHABLE ? 0 : PROBE_INTERVAL_NANOS);
      return status;
    }
  }
}
