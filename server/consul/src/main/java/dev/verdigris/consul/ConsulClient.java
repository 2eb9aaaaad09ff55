package dev.verdigris.consul;

import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A JSON client for the Consul API, of Consul or of a node. Thread-safe.
///
/// The public methods block, and back off for up to a minute while the server limits their rate. They
/// throw [ConsulException] for an error status or a filtered result, a `ConnectException` if no server
/// listens, and another `IOException` if no complete response arrives. Paths are relative to `/v1/`, and
/// URL-encoded.
public final class ConsulClient {
  /// The prefix of a Unix socket address.
  public static final String UNIX = "unix://";

  private static final System.Logger LOG = System.getLogger(ConsulClient.class.getName());

  private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration RATE_LIMIT_WAIT_MAX = Duration.ofMinutes(1);
  private static final long BACKOFF_MILLIS_MIN = 100;
  private static final long BACKOFF_MILLIS_MAX = 3_200;

  /// Limits a response that is read whole. For comparison, 10,000 services take about 5 MiB.
  private static final int RESPONSE_BYTES_MAX = 256 << 20;

  private static final int ERROR_BYTES_MAX = 400;
  private static final int NOT_FOUND = 404;
  private static final int FORBIDDEN = 403;
  private static final JsonFactory JSON = new JsonFactory();

  /// Receives the elements of a list.
  public interface ElementSink {
    void accept(@Nullable Object element) throws IOException;
  }

  private interface BodyReader {
    @Nullable Object read(JsonParser in) throws IOException;
  }

  /// The credentials and scope that are sent with every request.
  ///
  /// @param token the ACL token; null for the agent's default token
  /// @param basicAuth `USER:PASSWORD` for a proxy in front of the agent; null for none
  /// @param namespace the namespace; null for the token's default, as for `partition` and
  ///     `datacenter`
  public record Scope(
      @Nullable String token,
      @Nullable String basicAuth,
      @Nullable String namespace,
      @Nullable String partition,
      @Nullable String datacenter) {
    public static final Scope NONE = new Scope(null, null, null, null, null);

    /// Keeps the token out of logs.
    @Override
    public String toString() {
      return "Scope[namespace="
          + namespace
          + ", partition="
          + partition
          + ", datacenter="
          + datacenter
          + "]";
    }

    private Map<String, String> headers() {
      var headers = new LinkedHashMap<String, String>();
      headers.put("Accept", "application/json");
      put(headers, "X-Consul-Token", token);
      if (basicAuth != null) {
        headers.put(
            "Authorization",
            "Basic "
                + Base64.getEncoder().encodeToString(basicAuth.getBytes(StandardCharsets.UTF_8)));
      }
      return headers;
    }

    private Map<String, String> parameters() {
      var parameters = new LinkedHashMap<String, String>();
      put(parameters, "ns", namespace);
      put(parameters, "partition", partition);
      put(parameters, "dc", datacenter);
      return parameters;
    }

    private static void put(Map<String, String> to, String name, @Nullable String value) {
      if (value != null) {
        to.put(name, value);
      }
    }
  }

  private final String name;
  private final Scope scope;
  private final Transport transport;

  /// The paths whose latest response was filtered. The sync requests only a few fixed paths.
  private final Set<String> filteredPaths = ConcurrentHashMap.newKeySet();

  /// @param address `HOST:PORT`, or `unix://` followed by a socket path
  /// @param tls the TLS context; null for plain HTTP. Not used for a Unix socket
  public ConsulClient(String address, @Nullable SSLContext tls, Scope scope) {
    this(
        "Consul at " + address,
        address.startsWith(UNIX)
            ? new UnixTransport(Path.of(address.substring(UNIX.length())))
            : new TcpTransport(address, tls),
        scope);
  }

  private ConsulClient(String name, Transport transport, Scope scope) {
    this.name = name;
    this.transport = transport;
    this.scope = scope;
  }

  /// Returns a client for a node's Consul API at `HOST:PORT`.
  public static ConsulClient ofNode(String address, @Nullable String token) {
    return new ConsulClient("Verdigris at " + address, new TcpTransport(address, null), Scope.NONE)
        .withToken(token);
  }

  /// Encodes a name as a part of a path, or as the value of a parameter.
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  public ConsulClient withToken(@Nullable String token) {
    return new ConsulClient(
        name,
        transport,
        new Scope(token, scope.basicAuth, scope.namespace, scope.partition, scope.datacenter));
  }

  /// Returns the `X-Consul-Index` of a path, which need not exist, or 0 if the response has none.
  public long index(String path) throws IOException {
    try (Transport.Reply reply = open("GET", path, new byte[0], true)) {
      return reply.index();
    }
  }

  public @Nullable Object get(String path) throws IOException {
    return exchange("GET", path, new byte[0]);
  }

  /// Does the same as [#get], but returns null for status 404.
  public @Nullable Object find(String path) throws IOException {
    try {
      return get(path);
    } catch (ConsulException rejected) {
      if (rejected.status() == NOT_FOUND) {
        return null;
      }
      throw rejected;
    }
  }

  /// Reads a list of any length, one element at a time. Status 404 counts as an empty list.
  ///
  /// @return the `X-Consul-Index` of the list, or 0 if it has none
  public long forEach(String path, ElementSink sink) throws IOException {
    try (Transport.Reply reply = open("GET", path, new byte[0], true)) {
      if (reply.status() != NOT_FOUND) {
        parse(
            "GET",
            path,
            reply,
            in -> {
              while (in.nextToken() != JsonToken.END_ARRAY) {
                sink.accept(JsonTrees.read(in));
              }
              return null;
            });
      }
      return reply.index();
    }
  }

  /// @param body bytes, a JSON value, or null for none
  public @Nullable Object send(String method, String path, @Nullable Object body)
      throws IOException {
    byte[] content =
        switch (body) {
          case null -> new byte[0];
          case byte[] bytes -> bytes;
          default -> JsonTrees.toText(body).getBytes(StandardCharsets.UTF_8);
        };
    return exchange(method, path, content);
  }

  public void put(String path, @Nullable Object body) throws IOException {
    send("PUT", path, body);
  }

  private @Nullable Object exchange(String method, String path, byte[] body) throws IOException {
    try (Transport.Reply reply = open(method, path, body, false)) {
      return parse(method, path, reply, JsonTrees::read);
    }
  }

  private @Nullable Object parse(
      String method, String path, Transport.Reply reply, BodyReader reader) throws IOException {
    String request = method + " /v1/" + path;
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), reply.body())) {
      return in.nextToken() == null && !method.equals("GET") ? null : reader.read(requireValue(in));
    } catch (JacksonException incomplete) { // its message may quote a value
      throw new IOException(
          this + " sent an incomplete or invalid response to " + request, incomplete);
    }
  }

  private JsonParser requireValue(JsonParser in) throws IOException {
    if (in.currentToken() == null) {
      throw new IOException(this + " sent an empty response");
    }
    return in;
  }

  /// Repeats a request that exceeds a rate limit, because the server has not executed it.
  private Transport.Reply open(String method, String path, byte[] body, boolean mayBeMissing)
      throws IOException {
    String request = method + " /v1/" + path;
    long start = System.nanoTime();
    for (long delay = BACKOFF_MILLIS_MIN; ; delay = Math.min(2 * delay, BACKOFF_MILLIS_MAX)) {
      Transport.Reply reply = sendOnce(method, path, body);
      int status = reply.status();
      if (reply.isFiltered()) {
        reply.close();
        throw new ConsulException(
            FORBIDDEN, this + " hides a part of " + request + " from this token");
      } else if (status == ConsulResponse.OK || (mayBeMissing && status == NOT_FOUND)) {
        return reply;
      }
      try (reply) {
        String text = new String(reply.body().readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8);
        var rejection =
            new ConsulException(
                status,
                "%s rejected %s with status %d: %s".formatted(this, request, status, text.strip()));
        if (!rejection.isRateLimit() || System.nanoTime() - start > RATE_LIMIT_WAIT_MAX.toNanos()) {
          throw rejection;
        }
      }
      try {
        Thread.sleep(ThreadLocalRandom.current().nextLong(delay / 2, delay));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for " + this);
      }
    }
  }

  private Transport.Reply sendOnce(String method, String path, byte[] body) throws IOException {
    try {
      return transport.send(method, target(path, Map.of()), scope.headers(), body, READ_TIMEOUT);
    } catch (ConnectException failure) {
      throw new ConnectException("cannot reach " + this + ": " + reason(failure));
    } catch (IOException failure) {
      throw new IOException("cannot reach " + this + ": " + reason(failure), failure);
    }
  }

  private String target(String path, Map<String, String> parameters) {
    Map<String, String> all = scope.parameters();
    all.putAll(parameters);
    String query =
        all.entrySet().stream()
            .map(each -> each.getKey() + "=" + encode(each.getValue()))
            .collect(Collectors.joining("&"));
    return "/v1/" + path + (query.isEmpty() ? "" : (path.contains("?") ? "&" : "?") + query);
  }

  /// Sends one request on a virtual thread, for the mirror, which has its own backoff. Cancelling the future
  /// aborts the request.
  CompletableFuture<ConsulResponse> getAsync(
      String path, Map<String, String> parameters, Duration timeout) {
    var response = new CompletableFuture<ConsulResponse>();
    String target = target(path, parameters);
    Runnable request =
        () -> {
          try {
            response.complete(logIfFiltered(path, readWhole(target, timeout)));
          } catch (IOException | RuntimeException failure) {
            response.completeExceptionally(failure);
          }
        };
    Thread thread = Thread.ofVirtual().name("consul-request").start(request);
    var _ =
        response
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((_, failure) -> {
              if (failure != null) {
                thread.interrupt(); // closes its socket
              }
            });
    return response;
  }

  private ConsulResponse readWhole(String target, Duration timeout) throws IOException {
    try (Transport.Reply reply =
        transport.send("GET", target, scope.headers(), new byte[0], timeout)) {
      byte[] body = reply.body().readNBytes(RESPONSE_BYTES_MAX + 1);
      if (body.length > RESPONSE_BYTES_MAX) {
        throw new IOException("the response is larger than " + (RESPONSE_BYTES_MAX >> 20) + " MiB");
      }
      return new ConsulResponse(reply.status(), reply.index(), reply.isFiltered(), body);
    }
  }

  /// Logs when the ACLs start to hide entries, whose rows the sync then deletes.
  private ConsulResponse logIfFiltered(String path, ConsulResponse response) {
    if (!response.isFiltered()) {
      filteredPaths.remove(path);
    } else if (filteredPaths.add(path)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Consul ACLs hide entries from this node, so they are not mirrored; give the token"
              + " service:read and node:read path=/v1/{0}",
          path);
    }
    return response;
  }

  /// Waits for a successful response and returns its body.
  ///
  /// @throws IOException if Consul returns an error or is unreachable
  byte[] await(CompletableFuture<ConsulResponse> pending) throws IOException, InterruptedException {
    try {
      ConsulResponse response = pending.get();
      if (response.status() != ConsulResponse.OK) {
        throw new IOException(this + " rejected the request: " + response.describeError());
      }
      return response.body();
    } catch (ExecutionException failure) {
      throw new IOException("cannot reach " + this + ": " + reason(failure.getCause()), failure);
    }
  }

  private static String reason(@Nullable Throwable cause) {
    return switch (cause) {
      case TimeoutException _, SocketTimeoutException _ -> "the request timed out";
      case ConnectException _ -> "connection refused";
      case null -> "unknown cause";
      default -> cause.getMessage() == null ? cause.toString() : cause.getMessage();
    };
  }

  @Override
  public String toString() {
    return name;
  }
}
