package dev.verdigris.consul;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// An HTTP client for the local Consul agent. Thread-safe.
public final class ConsulClient implements AutoCloseable {
  /// The prefix of a Unix socket address.
  public static final String UNIX = "unix://";

  private static final System.Logger LOG = System.getLogger(ConsulClient.class.getName());

  /// The credentials and scope that are sent with every request.
  ///
  /// @param token the ACL token; null for the agent's default token
  /// @param namespace the namespace; null for the token's default, as for `partition` and
  ///     `datacenter`
  public record Scope(
      @Nullable String token,
      @Nullable String namespace,
      @Nullable String partition,
      @Nullable String datacenter) {
    public static final Scope NONE = new Scope(null, null, null, null);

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
      return token == null ? Map.of() : Map.of("X-Consul-Token", token);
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

  private final String address;
  private final Scope scope;
  private final Transport transport;

  /// The paths whose latest response was filtered. The sync requests only a few fixed paths.
  private final Set<String> filteredPaths = ConcurrentHashMap.newKeySet();

  /// @param address `HOST:PORT`, or `unix://` followed by a socket path
  /// @param tls the TLS context; null for plain HTTP. Not used for a Unix socket
  public ConsulClient(String address, @Nullable SSLContext tls, Scope scope) {
    this.address = address;
    this.scope = scope;
    transport =
        address.startsWith(UNIX)
            ? new UnixTransport(Path.of(address.substring(UNIX.length())))
            : new TcpTransport(address, tls);
  }

  /// @param path the URL-encoded path relative to `/v1/`
  /// @param timeout the time after which the request is cancelled
  CompletableFuture<ConsulResponse> get(
      String path, Map<String, String> parameters, Duration timeout) {
    var allParameters = scope.parameters();
    allParameters.putAll(parameters);
    String query =
        allParameters.entrySet().stream()
            .map(each -> each.getKey() + "=" + encoded(each.getValue()))
            .collect(Collectors.joining("&"));
    CompletableFuture<ConsulResponse> response =
        transport.get("/v1/" + path + (query.isEmpty() ? "" : "?" + query), scope.headers());
    CompletableFuture<ConsulResponse> logged =
        response
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .thenApply(received -> logIfFiltered(path, received));
    var _ = logged.whenComplete((_, _) -> response.cancel(true));
    return logged;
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

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Waits for a successful response and returns its body.
  ///
  /// @throws IOException if Consul returns an error or is unreachable
  byte[] await(CompletableFuture<ConsulResponse> pending) throws IOException, InterruptedException {
    try {
      ConsulResponse response = pending.get();
      if (response.status() != ConsulResponse.OK) {
        throw new IOException(
            "Consul at " + address + " rejected the request: " + response.describeError());
      }
      return response.body();
    } catch (ExecutionException failure) {
      throw new IOException(
          "cannot reach Consul at " + address + ": " + reason(failure.getCause()), failure);
    }
  }

  private static String reason(@Nullable Throwable cause) {
    return switch (cause) {
      case TimeoutException _ -> "the request timed out";
      case ConnectException refused when refused.getMessage() == null -> "connection refused";
      case CompletionException wrapped when wrapped.getCause() != null ->
          reason(wrapped.getCause());
      case null -> "unknown cause";
      default -> cause.getMessage() == null ? cause.toString() : cause.getMessage();
    };
  }

  @Override
  public String toString() {
    return address;
  }

  @Override
  public void close() {
    transport.close();
  }
}
