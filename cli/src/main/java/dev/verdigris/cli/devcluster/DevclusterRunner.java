package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeFailedException;
import dev.verdigris.cli.nodes.NodeFiles;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.cli.output.Shell;
import dev.verdigris.client.ClientException;
import dev.verdigris.config.AddressText;
import dev.verdigris.console.ConsoleConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs a development cluster interactively: prints the nodes' addresses, streams their logs and
/// reports nodes that exit.
public final class DevclusterRunner implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /// After this time, the summary is printed even if some nodes have not discovered each other.
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(20);

  private final LocalCluster cluster;
  private final Topology topology;
  private final Console console;
  private final LogStream logs;

  /// The output streams and display settings.
  ///
  /// @param program the command that runs this program, for use in examples
  /// @param isColored whether to color the node names
  public record Console(PrintWriter out, PrintWriter err, String program, boolean isColored) {}

  public DevclusterRunner(LocalCluster cluster, Topology topology, Console console)
      throws IOException {
    this.cluster = cluster;
    this.topology = topology;
    this.console = console;
    logs = new LogStream(cluster.nodes(), console.out(), console.isColored());
  }

  /// Runs until this object or its output is closed.
  ///
  /// @param hasSchema whether there are schema files; otherwise clients create tables with DDL
  /// @throws NodeFailedException if a node fails to start or all nodes have exited
  public void run(boolean hasSchema) throws IOException, InterruptedException {
    try {
      cluster.launch();
    } catch (NodeFailedException | IOException failure) {
      if (awaitClosing()) {
        return;
      }
      throw failure;
    }
    List<List<NodeProcess>> clusters =
        topology.clusters().stream()
            .map(names ->
                cluster.nodes().stream().filter(node -> names.contains(node.name())).toList())
            .toList();
    boolean joined =
        Polling.until(
            () -> cluster.isClosed() || clusters.stream().allMatch(DevclusterRunner::haveJoined),
            POLL_INTERVAL,
            JOIN_TIMEOUT);
    if (cluster.isClosed()) {
      return;
    }
    printSummary(clusters, joined, hasSchema);
    watch();
  }

  /// Waits briefly to see whether the cluster is being closed. Ctrl-C signals the nodes and this
  /// process together, and a node that exits for that reason must not be reported.
  private boolean awaitClosing() throws InterruptedException {
    return Polling.until(cluster::isClosed, POLL_INTERVAL, POLL_INTERVAL);
  }

  private static boolean haveJoined(List<NodeProcess> members) {
    try {
      return members.stream().allMatch(node -> node.peers() >= members.size() - 1);
    } catch (ClientException _) {
      return false; // A node has exited, which is reported later.
    }
  }

  private void printSummary(List<List<NodeProcess>> clusters, boolean joined, boolean hasSchema) {
    List<NodeProcess> nodes = cluster.nodes();
    List<NodeProcess> first = clusters.getFirst();
    NodeFiles files = first.getFirst().files();
    int width = nodes.stream().mapToInt(node -> node.name().length()).max().orElse(0);
    var text = new StringBuilder("\n");
    text.append(nodes.size() == 1 ? "1 node is running" : nodes.size() + " nodes are running")
        .append(joined ? "" : ", but some have not discovered each other yet")
        .append(". Ctrl-C stops ")
        .append(nodes.size() == 1 ? "it.\n" : "them.\n");
    for (NodeProcess node : nodes) {
      text.append("    ")
          .append(node.name())
          .append(" ".repeat(width - node.name().length()))
          .append("  ")
          .append(node.api())
          .append("  ")
          .append(node.files().directory())
          .append('\n');
    }
    if (nodes.getLast().name().endsWith(RegionLayout.GATEWAY) && cluster.hasDiscovery()) {
      text.append("The gateways connect the regions. Show their state with:\n    ")
          .append(console.program() + " bridge status --config ")
          .append(Shell.quote(nodes.getLast().files().config()) + "\n");
    } else if (clusters.size() > 1) {
      text.append("These groups are not linked, so they form separate clusters:\n");
      clusters.forEach(members ->
          text.append("    ")
              .append(String.join(" ", members.stream().map(NodeProcess::name).toList()))
              .append('\n'));
    }
    text.append("The web console is at ")
        .append(first.getFirst().api().resolve(ConsoleConfig.PATH))
        .append(nodes.size() == 1 ? "\n" : " and on every other node.\n");
    text.append(
        """
        Each directory contains the node's configuration (%s), admin socket (%s), log (%s)
        and database (%s). Try:
            %s
            %s members --config %s

        """
            .formatted(
                files.config().getFileName(),
                files.adminSocket().getFileName(),
                files.log().getFileName(),
                files.database().getFileName(),
                SampleStatement.writeAndRead(
                    console.program(),
                    first.getFirst().client(),
                    first.getLast().client(),
                    hasSchema,
                    !topology.isDirect()),
                console.program(),
                Shell.quote(files.config())));
    if (cluster.hasDiscovery()) {
      text.append(discoverySummary(first, width));
    }
    console.out().print(text);
    console.out().flush();
  }

  /// @param linked the nodes of one cluster, for the example
  private String discoverySummary(List<NodeProcess> linked, int width) {
    var text = new StringBuilder("Service discovery is enabled:\n");
    for (NodeProcess node : cluster.nodes()) {
      if (node.name().endsWith(RegionLayout.GATEWAY)) {
        continue; // The global cluster has no services of its own.
      }
      text.append(
          "    %s%s  DNS %s  Consul API %s\n"
              .formatted(
                  node.name(),
                  " ".repeat(width - node.name().length()),
                  AddressText.of(node.dns()),
                  node.consulApi()));
    }
    return text
        + """
        Register a service and look it up:
            %s service register --name web --port 9000 --config %s
            dig @127.0.0.1 -p %s web.service.consul SRV
        """
            .formatted(
                console.program(),
                Shell.quote(linked.getFirst().files().config()),
                linked.getLast().dns().getPort());
  }

  /// Reports nodes that exit, until none is left.
  private void watch() throws InterruptedException {
    var running = new ArrayList<>(cluster.nodes());
    while (!console.out().checkError()) {
      List<NodeProcess> exited = running.stream().filter(node -> !node.isRunning()).toList();
      if (awaitClosing()) {
        return;
      }
      for (NodeProcess node : exited) {
        console
            .err()
            .println(
                "verdigris: "
                    + node.failed("exited").getMessage()
                    + "\nRestart it with: "
                    + console.program()
                    + " agent --config "
                    + Shell.quote(node.files().config()));
      }
      running.removeAll(exited);
      if (running.isEmpty()) {
        throw new NodeFailedException("all nodes have exited");
      }
    }
  }

  /// Stops all nodes and prints their remaining log output.
  @Override
  public void close() {
    cluster.close();
    logs.close();
  }
}
