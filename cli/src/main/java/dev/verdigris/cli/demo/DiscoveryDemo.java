package dev.verdigris.cli.demo;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.cli.discovery.HistoryRow;
import dev.verdigris.cli.discovery.HistoryText;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.ProcessPause;
import dev.verdigris.cli.nodes.ServiceResolver;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.discovery.history.HistoryQuery;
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
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs one HTTP service for each node, lets a service fail, a node restart, and both hang and
/// die, and prints how soon each node's DNS answer changes.
final class DiscoveryDemo implements AutoCloseable {
  private static final String SERVICE = "web";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int HISTORY_COLUMNS_MAX = 98;
  private static final String ROW = "  %-24s%-20s%9s%9s%9s%n";

  /// What a node returned after an event.
  ///
  /// @param nanos the [System#nanoTime] of the first lookup that showed the event
  private record Answer(Set<Integer> ports, long nanos) {}

  private final LocalCluster cluster;
  private final PrintWriter out;
  private final List<WebService> services = new ArrayList<>();
  private @Nullable NodeProcess hungNode;

  private DiscoveryDemo(LocalCluster cluster, PrintWriter out) {
    this.cluster = cluster;
    this.out = out;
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
    out.printf("  %-24s%-20s%27s%n", "", SERVICE + ".service.consul", "DNS changed after");
    out.printf(ROW, "", "leads to", nodes.get(0).name(), nodes.get(1).name(), nodes.get(2).name());
    out.flush();
    for (NodeProcess node : nodes) {
      var service = new WebService(SERVICE + "-" + (services.size() + 1));
      services.add(service);
      register(node, service);
    }
    show(
        "three instances start",
        services,
        () -> services.stream().mapToLong(WebService::firstCheckNanos).max().orElseThrow());

    WebService failing = services.getFirst();
    failing.setHealthy(false);
    show(failing.name() + " fails", without(failing), failing::firstCheckNanos);
    failing.setHealthy(true);
    show(failing.name() + " recovers", services, failing::firstCheckNanos);

    NodeProcess victim = nodes.get(1);
    List<RoutedRequests> requests = restartUnderRequests(victim);

    WebService neighbor = services.get(1);
    hang(victim, neighbor);

    long killed = System.nanoTime();
    victim.kill();
    neighbor.close();
    show(victim.name() + " and " + neighbor.name() + " die", without(neighbor), () -> killed);
    long started = System.nanoTime();
    neighbor.reopen();
    victim.start();
    show("both start again", services, () -> started);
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
        JsonFields.objects(JsonFields.at(page, "entries")).reversed().stream()
            .map(HistoryRow::fromJson)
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
      hungNode = node;
      service.setHung(true);
      show(node.name() + " and " + service.name() + " hang", without(service), () -> stopped);
      continued = System.nanoTime();
      service.setHung(false);
      hungNode = null;
    }
    show("both continue", services, () -> continued);
  }

  /// Stops and starts a node while a client at each other node sends requests, and prints a row.
  private List<RoutedRequests> restartUnderRequests(NodeProcess victim)
      throws IOException, InterruptedException {
    String event = victim.name() + " restarts";
    Set<Integer> ports = ports(services);
    var isDone = new AtomicBoolean();
    var clients = new ArrayList<Future<RoutedRequests>>();
    Answer answer;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (NodeProcess node : cluster.nodes()) {
        if (node != victim) {
          clients.add(threads.submit(() -> RoutedRequests.send(node, SERVICE, ports, isDone::get)));
        }
      }
      try {
        victim.stop();
        victim.start();
        answer = awaitAnswer(victim, ports, event);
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
    cells.addAll(0, List.of(event, call(answer.ports())));
    out.printf(ROW, cells.toArray());
    out.flush();
    return results;
  }

  private static Set<Integer> ports(List<WebService> instances) {
    return instances.stream().map(WebService::port).collect(Collectors.toSet());
  }

  private List<WebService> without(WebService absent) {
    return services.stream().filter(service -> service != absent).toList();
  }

  /// Waits until every running node resolves exactly `expected`, calls the instances and prints a row.
  ///
  /// @param startNanos returns when the event began, once the nodes have reported it
  private void show(String event, List<WebService> expected, LongSupplier startNanos)
      throws IOException, InterruptedException {
    Set<Integer> ports = ports(expected);
    List<NodeProcess> running =
        cluster.nodes().stream().filter(node -> node.isRunning() && node != hungNode).toList();
    var lookups = new ArrayList<Callable<Answer>>();
    running.forEach(node -> lookups.add(() -> awaitAnswer(node, ports, event)));
    List<Answer> answers = Tasks.runAll(lookups);
    var cells = new ArrayList<>(List.of(event, call(answers.getLast().ports())));
    for (NodeProcess node : cluster.nodes()) {
      int index = running.indexOf(node);
      String absence = node == hungNode ? "hung" : "down";
      cells.add(index < 0 ? absence : time(answers.get(index).nanos() - startNanos.getAsLong()));
    }
    out.printf(ROW, cells.toArray());
    out.flush();
  }

  private static Answer awaitAnswer(NodeProcess node, Set<Integer> expected, String event)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try (var resolver = new ServiceResolver(node.dns(), SERVICE)) {
      while (true) {
        var answer = new Answer(resolver.ports(), System.nanoTime());
        if (answer.ports().equals(expected)) {
          return answer;
        }
        node.requireRunning();
        if (answer.nanos() - deadline > 0) {
          throw node.failed(
              "returns the ports %s instead of %s, %s s after the event \"%s\""
                  .formatted(answer.ports(), expected, TIMEOUT.toSeconds(), event));
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  /// Sends a request to each port, and returns the names in the responses, in fixed columns.
  private String call(Set<Integer> ports) throws IOException {
    var names = new HashSet<String>();
    for (int port : ports) {
      names.add(RoutedRequests.get(port));
    }
    return services.stream()
        .map(WebService::name)
        .map(name -> names.contains(name) ? name : " ".repeat(name.length()))
        .collect(Collectors.joining(" "));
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

  private static String time(long nanos) {
    return nanos < 1e9
        ? String.format(Locale.ROOT, "%.0f ms", nanos / 1e6)
        : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
  }

  @Override
  public void close() {
    services.forEach(WebService::close);
  }
}
