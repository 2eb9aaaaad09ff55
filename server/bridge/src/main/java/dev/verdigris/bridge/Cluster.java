package dev.verdigris.bridge;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.bridge.BridgeConfig.Api;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.TransactionOptions;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.component.SslContexts;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.json.JsonTrees;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// One of the two clusters, as this gateway's node in it shows it. Thread-safe. The methods throw
/// unchecked exceptions with a message for the operator.
final class Cluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int PROBE_MILLIS = 3_000;

  /// @param nodes the live nodes, including this one
  /// @param isBehind whether the node is missing versions that are likely to arrive soon
  /// @param exportProblem why the node's export of services is outdated; empty if it is current
  record Health(long nodes, boolean isBehind, String exportProblem) {}

  private final Api api;
  private final SSLSocketFactory sockets;
  private final VerdigrisClient client;
  private final LagTrend lag = new LagTrend(System.nanoTime());

  Cluster(Api api) throws IOException {
    this.api = api;
    Path authority = api.caFile();
    SSLContext tls;
    try {
      tls = SslContexts.create(null, authority == null ? null : SslContexts.trustOnly(authority));
    } catch (TlsException unusable) {
      throw new IOException(unusable.getMessage(), unusable);
    }
    sockets = tls.getSocketFactory();
    var plain = new VerdigrisClient(api.url(), api.token());
    client = api.url().getScheme().equals("https") ? plain.withTls(tls) : plain;
  }

  /// @throws IOException if the node does not respond or has not caught up
  Health probe() throws IOException {
    byte[] body = request("/v1/health?failure_status=200", null);
    Object health = JsonFields.at(JsonTrees.parseFirst(body), "response");
    double seconds = JsonFields.at(health, "behind_seconds") instanceof Double s ? s : 0;
    boolean isBehind = lag.update(seconds, System.nanoTime());
    String exportProblem = "";
    for (var problem : JsonFields.objects(JsonFields.at(health, "problems"))) {
      String code = JsonFields.text(problem, "code");
      if (code.equals("not_caught_up")) {
        throw new IOException("the node at " + api + " has not caught up");
      } else if (code.equals("stale")) { // Sync has paused, so the node does not know its lag.
        isBehind = true;
      } else if (code.matches("bridge_failing|disk_failing|writer_stalled")) {
        exportProblem = "the node at " + api + " reports: " + problem.get("message");
      }
    }
    return new Health(JsonFields.number(health, "members") + 1, isBehind, exportProblem);
  }

  /// Tells the node's [GatewayMonitor] that this gateway is running.
  void sendHeartbeat() throws IOException {
    request(GatewayMonitor.HEARTBEAT_PATH, "{}");
  }

  /// @param json the body of a POST; null for a GET
  private byte[] request(String path, @Nullable String json) throws IOException {
    URL url = api.url().resolve(path).toURL();
    var call = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
    if (call instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(sockets);
    }
    call.setInstanceFollowRedirects(false);
    call.setConnectTimeout(PROBE_MILLIS);
    call.setReadTimeout(PROBE_MILLIS);
    if (api.token() != null) {
      call.setRequestProperty("authorization", "Bearer " + api.token());
    }
    try {
      if (json != null) {
        call.setRequestProperty("content-type", "application/json");
        call.setDoOutput(true);
        call.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
      }
      try (InputStream body = call.getInputStream()) {
        int status = call.getResponseCode();
        if (status >= HttpURLConnection.HTTP_MULT_CHOICE) { // errors have thrown already
          throw new IOException(
              "it responds with a redirect (" + status + "); configure the node's own URL");
        }
        return body.readAllBytes();
      }
    } catch (IOException failure) {
      throw new IOException(
          "cannot use the node at " + api + ": " + FailureReason.of(failure), failure);
    }
  }

  List<Row> query(Statement query) {
    var rows = new ArrayList<Row>();
    query(query, rows::add);
    return rows;
  }

  void query(Statement query, Consumer<Row> rows) {
    withTimeout(() -> {
      client.newSession().query(query, TIMEOUT, values -> rows.accept(Row.of(values)));
      return true;
    });
  }

  void execute(String sql, @Nullable Object... parameters) {
    transact(List.of(Statement.of(sql, parameters)));
  }

  /// Returns the number of rows that each statement has changed.
  List<Long> transact(List<Statement> statements) {
    return withTimeout(() -> client.transact(statements, TIMEOUT)).rowsAffected();
  }

  /// Does the same as [#transact] for statements that may be repeated.
  ///
  /// @param changed receives the number of changed rows
  /// @return why the node rejects a row; empty if the transaction has committed
  String transactUnlessRejected(List<Statement> statements, LongConsumer changed) {
    return withTimeout(() -> {
      try {
        client.transact(statements, TIMEOUT).rowsAffected().forEach(changed::accept);
        return "";
      } catch (ClientException failure) {
        if (failure.status() == 0) {
          throw failure;
        }
      }
      try { // Only a session reports the kind of error, but it also stores a key per request.
        client.newSession().transact(statements, TransactionOptions.DEFAULT);
        return "";
      } catch (ClientException failure) {
        if (failure.status() != 409 && failure.status() != 413) {
          throw failure;
        }
        return String.valueOf(failure.getMessage());
      }
    });
  }

  /// The subscription fails instead of reconnecting, because a node that returns may be behind.
  Subscription subscribe(Statement query) {
    StreamOptions options =
        StreamOptions.DEFAULT.interruptions(reason -> {
          throw new IllegalStateException(reason);
        });
    return withTimeout(() -> client.newSession().subscribe(query, options));
  }

  /// The client itself would wait much longer for a frozen node.
  private <T> T withTimeout(Callable<T> call) {
    var task = new FutureTask<>(call);
    Thread.startVirtualThread(task);
    try {
      return task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failure) {
      throw new IllegalStateException(
          Objects.requireNonNull(failure.getCause()).getMessage(), failure);
    } catch (InterruptedException | TimeoutException failure) {
      if (failure instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new IllegalStateException("the node at " + api + " has not responded", failure);
    } finally {
      task.cancel(true);
    }
  }
}
