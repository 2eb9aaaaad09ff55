package dev.verdigris.bench.positions;

import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Follows each write with a read on another node, and counts the reads that miss it. With position
/// tokens there must be none, even while nodes are killed. Also measures what `replicas` adds to the
/// latency of a write.
///
/// @param restarts how often a node is killed and started again during the writes with tokens
public record ReadYourWritesBench(int writes, int restarts, Link network) {
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);";
  private static final int NODES = 3;
  private static final int CLIENTS = 4;
  private static final int LATENCY_SAMPLES_MAX = 1_000;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// How long a request is repeated while its node is down or cannot serve it.
  private static final Duration RETRY_LIMIT = Duration.ofMinutes(3);

  /// @param figures all measurements by name
  public record Result(
      ReportHeader header, String description, Map<String, Number> figures, int missesWithTokens)
      implements Report {
    @Override
    public String table() {
      var text = new StringBuilder(header.machine().summary() + "\n" + description + "\n");
      figures.forEach((name, value) ->
          text.append("  %-40s %10s%n".formatted(name, Rounds.format(value.doubleValue()))));
      return text.toString();
    }

    @Override
    public String json() {
      return header.json("description", description, "figures", figures);
    }
  }

  private String description() {
    return "%d writes on %d nodes, each read on another node; %d ms one way, %.1f%% loss, %d restarts"
        .formatted(writes, NODES, network.delay().toMillis(), 100 * network.loss(), restarts);
  }

  public Result run(Consumer<String> progress) throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("read-your-writes");
    try (LocalCluster cluster =
            LocalCluster.prepare(Topology.complete(NODES, network), SCHEMA, false, 1);
        var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      cluster.start();
      List<URI> nodes = cluster.nodes().stream().map(NodeProcess::api).toList();
      var api = new Api(http, nodes, cluster.token(), new AtomicInteger(), new AtomicInteger());
      var results = new LinkedHashMap<String, Number>();
      progress.accept("reading without tokens");
      results.put("misses without tokens", countMisses(api, false, List.of()));
      for (String replicas : List.of("0", "1", "all")) {
        progress.accept("writing with replicas=" + replicas);
        Latencies latencies = latencies(api, replicas);
        for (int percentile : List.of(50, 99, 100)) {
          results.put(
              "write with replicas=%s, p%d, ms".formatted(replicas, percentile),
              latencies.millis(percentile / 100.0));
        }
      }
      progress.accept("reading with tokens");
      api.retries().set(0);
      int misses = countMisses(api, true, cluster.nodes());
      results.put("misses with tokens", misses);
      results.put("requests repeated during restarts", api.retries().get());
      return new Result(header.finish(), description(), results, misses);
    } catch (TlsException failure) {
      throw new IOException("cannot generate certificates", failure);
    }
  }

  private Latencies latencies(Api api, String replicas) throws InterruptedException {
    var nanos = new long[Math.min(writes, LATENCY_SAMPLES_MAX)];
    for (int i = 0; i < nanos.length; i++) {
      long started = System.nanoTime();
      api.insert(0, api.lastId().incrementAndGet(), replicas);
      nanos[i] = System.nanoTime() - started;
    }
    return new Latencies(nanos);
  }

  /// @param victims the nodes to restart in turn, at even intervals; may be empty
  private int countMisses(Api api, boolean usesTokens, List<NodeProcess> victims)
      throws IOException, InterruptedException {
    var started = new AtomicInteger();
    var misses = new AtomicInteger();
    Callable<Boolean> client =
        () -> {
          while (started.getAndIncrement() < writes) {
            int id = api.lastId().incrementAndGet();
            String token = api.insert(id % NODES, id, "0");
            int reader = (id + 1 + id / NODES % (NODES - 1)) % NODES;
            if (!api.exists(reader, id, usesTokens ? token : "")) {
              misses.incrementAndGet();
            }
          }
          return true;
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> clients =
          Collections.nCopies(CLIENTS, client).stream().map(threads::submit).toList();
      for (int restart = 1; restart <= restarts && !victims.isEmpty(); restart++) {
        while (started.get() < (long) writes * restart / (restarts + 1)
            && clients.stream().noneMatch(Future::isDone)) {
          Thread.sleep(POLL_INTERVAL);
        }
        NodeProcess victim = victims.get(restart % NODES);
        victim.kill();
        victim.start();
        victim.awaitReady();
      }
      for (Future<Boolean> each : clients) {
        each.get();
      }
    } catch (ExecutionException failure) {
      throw new IllegalStateException(failure.getCause());
    }
    return misses.get();
  }

  private record Api(
      HttpClient http,
      List<URI> nodes,
      String bearer,
      AtomicInteger lastId,
      AtomicInteger retries) {
    /// Returns the position token. If the idempotency key did not survive a kill, a repeat would
    /// violate the primary key and fail the run.
    String insert(int node, int id, String replicas) throws InterruptedException {
      return send(post(
                  node,
                  "transactions?replicas=" + replicas,
                  "[[\"INSERT INTO t VALUES (?)\",[" + id + "]]]")
              .header("idempotency-key", String.valueOf(id)))
          .headers()
          .firstValue("verdigris-position")
          .orElseThrow();
    }

    boolean exists(int node, int id, String token) throws InterruptedException {
      return send(post(
              node, "queries?after=" + token, "[\"SELECT id FROM t WHERE id = ?\",[" + id + "]]"))
          .body()
          .contains("{\"row\":");
    }

    private HttpRequest.Builder post(int node, String target, String body) {
      return HttpRequest.newBuilder(nodes.get(node).resolve("/v1/" + target))
          .timeout(RETRY_LIMIT)
          .header("authorization", "Bearer " + bearer)
          .header("content-type", "application/json")
          .header("verdigris-errors", "structured")
          .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws InterruptedException {
      long started = System.nanoTime();
      while (true) {
        String failure;
        try {
          HttpResponse<String> response =
              http.send(request.build(), HttpResponse.BodyHandlers.ofString());
          if (response.statusCode() == 200) {
            return response;
          }
          failure = response.body();
          if (response.statusCode() != 503 && response.statusCode() != 504) {
            throw new IllegalStateException("a request failed: " + failure);
          }
        } catch (IOException nodeIsDown) {
          failure = nodeIsDown.toString();
        }
        if (System.nanoTime() - started > RETRY_LIMIT.toNanos()) {
          throw new IllegalStateException(
              "a request still fails after " + RETRY_LIMIT.toSeconds() + " s: " + failure);
        }
        retries.incrementAndGet();
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }
}
