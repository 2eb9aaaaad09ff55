package dev.verdigris.consul;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Asks the Consul agent of this host.
///
/// Safe for any thread.
public final class ConsulClient implements AutoCloseable {
  /// What is before the path of a Unix socket.
  public static final String UNIX = "unix://";

  /// What every question carries.
  ///
  /// @param token of an ACL; null for the agent's own
  /// @param namespace null for the token's own, as the others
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

  /// @param address `HOST:PORT`, or `unix://` and the path of a socket
  /// @param tls null for none; a socket has none
  public ConsulClient(String address, @Nullable SSLContext tls, Scope scope) {
    this.address = address;
    this.scope = scope;
    transport =
        address.startsWith(UNIX)
            ? new UnixTransport(Path.of(address.substring(UNIX.length())))
            : new TcpTransport(address, tls);
  }

  /// @param path below `/v1/`, encoded
  /// @param limit after which the question is given up
  CompletableFuture<Answer> ask(String path, Map<String, String> parameters, Duration limit) {
    var all = scope.parameters();
    all.putAll(parameters);
    String query =
        all.entrySet().stream()
            .map(each -> each.getKey() + "=" + encoded(each.getValue()))
            .collect(Collectors.joining("&"));
    return transport
        .get("/v1/" + path + (query.isEmpty() ? "" : "?" + query), scope.headers())
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Waits for an answer that is one.
  ///
  /// @throws IOException if Consul refuses, or cannot be reached
  byte[] await(CompletableFuture<Answer> asked) throws IOException, InterruptedException {
    try {
      Answer answer = asked.get();
      if (answer.status() != Answer.OK) {
        throw new IOException("Consul at " + address + " refuses: " + answer.refusal());
      }
      return answer.body();
    } catch (ExecutionException failure) {
      throw new IOException(
          "cannot talk to Consul at " + address + ": " + reason(failure.getCause()), failure);
    }
  }

  private static String reason(@Nullable Throwable cause) {
    return switch (cause) {
      case TimeoutException _ -> "it does not answer";
      case ConnectException refused when refused.getMessage() == null -> "nobody listens there";
      case CompletionException wrapped when wrapped.getCause() != null ->
          reason(wrapped.getCause());
      case null -> "for no reason";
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
