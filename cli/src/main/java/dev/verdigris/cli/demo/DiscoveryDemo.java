package dev.verdigris.cli.demo;

import dev.verdigris.cli.discovery.HistoryRow;
import dev.verdigris.cli.discovery.HistoryText;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.ProcessPause;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.discovery.historyservice.HistoryReply;
import dev.verdigris.discovery.historyservice.HistoryRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs one HTTP service for each node, lets a service fail, a node restart, and both hang and
/// die, and prints how soon each node's DNS answer changes.
final class DiscoveryDemo implements AutoCloseable {
  private static final String SERVICE = "web";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int HISTORY_COLUMNS_MAX = 98;

  private final LocalCluster cluster;
  private final PrintWriter out;
  private final List<WebService> services = new ArrayList<>();
  private final AnswerTable table;

  private DiscoveryDemo(LocalCluster cluster, PrintWriter out) {
    this.cluster = cluster;
    this.out = out;
    table = new AnswerTable(cluster, out, SERVICE, services);
  }

  /// Runs on a started cluster with service discovery, and leaves all nodes running.
  static void run(LocalCluster cluster, PrintWriter out) throws IOException, InterruptedException {
    try (var demo = new DiscoveryDemo(cluster, out)) {
      demo.run();
    }
  }

  private void run() throws IOException, InterruptedException {
    List<NodeProcess> nodes = cluster.nodes();
    out.println("\nService discovery: each node checks one HTTP service every second.\n");
    table.printHeader();
    for (NodeProcess node : nodes) {
      var service = new WebService(SERVICE + "-" + (services.size() + 1));
      services.add(service);
      register(node, service);
    }
    table.show(
        "three instances start",
        services,
        () -> services.stream().mapToLong(WebService::firstCheckNanos).max().orElseThrow());

    WebService failing = services.getFirst();
    failing.setHealthy(false);
    table.show(failing.name() + " fails", without(failing), failing::firstCheckNanos);
    failing.setHealthy(true);
    table.show(failing.name() + " recovers", services, failing::firstCheckNanos);

    NodeProcess victim = nodes.get(1);
    List<RoutedRequests> requests = restartUnderRequests(victim);

    WebService neighbor = services.get(1);
    hang(victim, neighbor);

    long killed = System.nanoTime();
    victim.kill();
    neighbor.close();
    table.show(victim.name() + " and " + neighbor.name() + " die", without(neighbor), () -> killed);
    long started = System.nanoTime();
    neighbor.reopen();
    victim.start();
    table.show("both start again", services, () -> started);
    out.printf(
        Locale.ROOT,
        "%n  While %s restarted, DNS routed %,d requests, and %,d failed.%n",
        victim.name(),
        requests.stream().mapToInt(RoutedRequests::sent).sum(),
        requests.stream().mapToInt(RoutedRequests::failed).sum());
    out.println("  Times count from the health check, the signal or the start of the process.");
    printHistory(nodes.getLast());
    victim.awaitReady();
    for (NodeProcess node : nodes) {
      put(node, "deregister/" + SERVICE, "");
    }
  }

  /// Prints the changes since the first failure.
  private void printHistory(NodeProcess node) {
    Object page = node.sendAdminRequest(new HistoryRequest(HistoryQuery.of(SERVICE))).getFirst();
    List<HistoryRow> entries =
        HistoryReply.fromJson(page).entries().reversed().stream()
            .map(HistoryRow::of)
            .dropWhile(each -> !each.change().equals("left"))
            .toList();
    out.printf("%n  Afterwards, `verdigris service history` on %s shows:%n%n", node.name());
    for (String line : HistoryText.lines(entries, false)) {
      String withoutDate = line.substring(line.indexOf('T') + 1);
      out.println("  " + TerminalText.truncate(withoutDate, HISTORY_COLUMNS_MAX));
    }
    out.flush();
  }

  /// Stops a node and its service without closing their ports, continues both, and prints two rows.
  private void hang(NodeProcess node, WebService service) throws IOException, InterruptedException {
    long stopped = System.nanoTime();
    long continued;
    try (var _ = ProcessPause.of(node)) {
      table.setHungNode(node);
      service.setHung(true);
      table.show(node.name() + " and " + service.name() + " hang", without(service), () -> stopped);
      continued = System.nanoTime();
      service.setHung(false);
      table.setHungNode(null);
    }
    table.show("both continue", services, () -> continued);
  }

  /// Stops and starts a node while a client at each other node sends requests, and prints a row.
  private List<RoutedRequests> restartUnderRequests(NodeProcess victim)
      throws IOException, InterruptedException {
    String event = victim.name() + " restarts";
    Set<Integer> ports = WebService.ports(services);
    var isDone = new AtomicBoolean();
    var clients = new ArrayList<Future<RoutedRequests>>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (NodeProcess node : cluster.nodes()) {
        if (node != victim) {
          clients.add(threads.submit(() -> RoutedRequests.send(node, SERVICE, ports, isDone::get)));
        }
      }
      try {
        victim.stop();
        victim.start();
        table.awaitAnswer(victim, ports, event);
        victim.awaitReady();
      } finally {
        isDone.set(true);
      }
    }
    var results = new ArrayList<RoutedRequests>();
    var cells = new ArrayList<String>();
    for (Future<RoutedRequests> client : clients) {
      results.add(Tasks.result(client));
      cells.add(results.getLast().hasChanged() ? "changed" : "never");
    }
    cells.add(cluster.nodes().indexOf(victim), "down");
    table.printRow(event, ports, cells);
    return results;
  }

  private List<WebService> without(WebService absent) {
    return services.stream().filter(service -> service != absent).toList();
  }

  private void register(NodeProcess node, WebService service) throws IOException {
    put(
        node,
        "register",
        """
        {"Name": "%1$s", "Port": %2$s,
         "Check": {"HTTP": "http://127.0.0.1:%2$s/health", "Interval": "1s"}}
        """
            .formatted(SERVICE, service.port()));
  }

  private void put(NodeProcess node, String action, String body) throws IOException {
    HttpURLConnection request = open(node.consulApi().resolve("/v1/agent/service/" + action));
    request.setRequestMethod("PUT");
    request.setRequestProperty("X-Consul-Token", cluster.token());
    request.setDoOutput(true);
    try (OutputStream stream = request.getOutputStream()) {
      stream.write(body.getBytes(StandardCharsets.UTF_8));
    }
    int status = request.getResponseCode();
    request.disconnect();
    if (status != HttpURLConnection.HTTP_OK) {
      throw node.failed("rejected " + request.getURL().getPath() + " with status " + status);
    }
  }

  private static HttpURLConnection open(URI uri) throws IOException {
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout((int) TIMEOUT.toMillis());
    return connection;
  }

  @Override
  public void close() {
    services.forEach(WebService::close);
  }
}
