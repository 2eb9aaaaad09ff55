package dev.verdigris.cli.demo;

import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.ServiceResolver;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints a row for each event: the instances that a service's DNS name then leads to, and how soon
/// each node's answer changed.
final class AnswerTable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String ROW = "  %-24s%-20s%9s%9s%9s%n";

  private final LocalCluster cluster;
  private final PrintWriter out;
  private final String service;
  private final List<WebService> instances;
  private @Nullable NodeProcess hungNode;

  /// @param instances all instances of the service, which the caller may add before the first row
  AnswerTable(LocalCluster cluster, PrintWriter out, String service, List<WebService> instances) {
    this.cluster = cluster;
    this.out = out;
    this.service = service;
    this.instances = instances;
  }

  void printHeader() {
    List<NodeProcess> nodes = cluster.nodes();
    out.printf("  %-24s%-20s%27s%n", "", service + ".service.consul", "DNS changed after");
    out.printf(ROW, "", "leads to", nodes.get(0).name(), nodes.get(1).name(), nodes.get(2).name());
    out.flush();
  }

  /// Sets the node that runs but cannot answer, if any.
  void setHungNode(@Nullable NodeProcess node) {
    hungNode = node;
  }

  /// Waits until every running node resolves exactly `expected`, and prints a row.
  ///
  /// @param startNanos returns when the event began, once the nodes have reported it
  void show(String event, List<WebService> expected, LongSupplier startNanos)
      throws IOException, InterruptedException {
    Set<Integer> ports = WebService.ports(expected);
    List<NodeProcess> running =
        cluster.nodes().stream().filter(node -> node.isRunning() && node != hungNode).toList();
    var lookups = new ArrayList<Callable<Long>>();
    running.forEach(node -> lookups.add(() -> awaitAnswer(node, ports, event)));
    List<Long> answered = Tasks.runAll(lookups);
    var cells = new ArrayList<String>();
    for (NodeProcess node : cluster.nodes()) {
      int index = running.indexOf(node);
      String absence = node == hungNode ? "hung" : "down";
      cells.add(index < 0 ? absence : time(answered.get(index) - startNanos.getAsLong()));
    }
    printRow(event, ports, cells);
  }

  /// Returns the [System#nanoTime] of the first lookup in which a node returns exactly these ports.
  long awaitAnswer(NodeProcess node, Set<Integer> expected, String event)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    var resolver = new ServiceResolver(node.dns(), service);
    while (true) {
      Set<Integer> ports = resolver.ports();
      long now = System.nanoTime();
      if (ports.equals(expected)) {
        return now;
      }
      node.requireRunning();
      if (now - deadline > 0) {
        throw node.failed(
            "returns the ports %s instead of %s, %s s after the event \"%s\""
                .formatted(ports, expected, TIMEOUT.toSeconds(), event));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /// Calls the instances on `ports`, and prints their names and a cell for each node.
  void printRow(String event, Set<Integer> ports, List<String> nodeCells) throws IOException {
    var cells = new ArrayList<>(List.of(event, call(ports)));
    cells.addAll(nodeCells);
    out.printf(ROW, cells.toArray());
    out.flush();
  }

  /// Sends a request to each port, and returns the names in the responses, in fixed columns.
  private String call(Set<Integer> ports) throws IOException {
    var names = new HashSet<String>();
    for (int port : ports) {
      names.add(RoutedRequests.get(port));
    }
    return instances.stream()
        .map(WebService::name)
        .map(name -> names.contains(name) ? name : " ".repeat(name.length()))
        .collect(Collectors.joining(" "));
  }

  private static String time(long nanos) {
    return nanos < 1e9
        ? String.format(Locale.ROOT, "%.0f ms", nanos / 1e6)
        : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
  }
}
