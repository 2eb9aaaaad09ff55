package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeFailed;
import dev.verdigris.cli.nodes.NodeFiles;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.cli.nodes.Waiting;
import dev.verdigris.client.ClientException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs a cluster for people: says what is where, shows what the nodes log, and reports those that
/// end.
public final class Playground implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(200);

  /// After this long people are told what there is, even if not all nodes see each other.
  private static final Duration JOIN_PATIENCE = Duration.ofSeconds(20);

  private final LocalCluster cluster;
  private final Topology topology;
  private final Screen screen;
  private final LogStream logs;

  /// Where people read, and what they would type.
  ///
  /// @param program what starts this program
  /// @param isColoured whether names of nodes have colours
  public record Screen(PrintWriter out, PrintWriter err, String program, boolean isColoured) {}

  public Playground(LocalCluster cluster, Topology topology, Screen screen) throws IOException {
    this.cluster = cluster;
    this.topology = topology;
    this.screen = screen;
    logs = new LogStream(cluster.nodes(), screen.out(), screen.isColoured());
  }

  /// Returns when this is closed, or when nobody reads what is printed any more.
  ///
  /// @param hasSchema whether there are schema files; else clients make the tables
  /// @throws NodeFailed if a node does not come up, or if none is left
  public void run(boolean hasSchema) throws IOException, InterruptedException {
    try {
      cluster.launch();
    } catch (NodeFailed | IOException failure) {
      if (isClosedSoon()) {
        return;
      }
      throw failure;
    }
    List<List<NodeProcess>> clusters =
        topology.clusters().stream()
            .map(
                names ->
                    cluster.nodes().stream().filter(node -> names.contains(node.name())).toList())
            .toList();
    boolean joined =
        Waiting.until(
            () -> cluster.isClosed() || clusters.stream().allMatch(Playground::haveJoined),
            PAUSE,
            JOIN_PATIENCE);
    if (cluster.isClosed()) {
      return;
    }
    introduce(clusters, joined, hasSchema);
    watch();
  }

  /// Ctrl-C reaches the nodes as soon as us: that they end then is no news.
  private boolean isClosedSoon() throws InterruptedException {
    return Waiting.until(cluster::isClosed, PAUSE, PAUSE);
  }

  private static boolean haveJoined(List<NodeProcess> members) {
    try {
      return members.stream().allMatch(node -> node.peers() >= members.size() - 1);
    } catch (ClientException _) {
      return false; // One has ended, which is reported soon.
    }
  }

  private void introduce(List<List<NodeProcess>> clusters, boolean joined, boolean hasSchema) {
    List<NodeProcess> nodes = cluster.nodes();
    List<NodeProcess> first = clusters.getFirst();
    NodeFiles files = first.getFirst().files();
    int width = nodes.stream().mapToInt(node -> node.name().length()).max().orElse(0);
    var text = new StringBuilder("\n");
    text.append(nodes.size() == 1 ? "A node runs" : nodes.size() + " nodes run")
        .append(joined ? "" : "; not all of them see each other yet")
        .append(". Ctrl-C stops ")
        .append(nodes.size() == 1 ? "it.\n" : "them.\n");
    for (NodeProcess node : nodes) {
      text.append("    ")
          .append(node.name())
          .append(" ".repeat(width - node.name().length()))
          .append("  ")
          .append(node.api())
          .append("  ")
          .append(node.files().folder())
          .append('\n');
    }
    if (clusters.size() > 1) {
      text.append("Nothing joins these, so they are clusters of their own:\n");
      clusters.forEach(
          members ->
              text.append("    ")
                  .append(String.join(" ", members.stream().map(NodeProcess::name).toList()))
                  .append('\n'));
    }
    text.append(
        """
        Each folder has the configuration of its node (%s), its admin socket (%s), log (%s)
        and database (%s). Try:
            %s
            %s cluster members --config %s

        """
            .formatted(
                files.config().getFileName(),
                files.adminSocket().getFileName(),
                files.log().getFileName(),
                files.database().getFileName(),
                SampleStatement.writeAndRead(
                    screen.program(),
                    first.getFirst(),
                    first.getLast(),
                    hasSchema,
                    !topology.isDirect()),
                screen.program(),
                pasted(files.config())));
    screen.out().print(text);
    screen.out().flush();
  }

  /// As a shell takes it.
  private static String pasted(Path file) {
    String path = file.toString();
    return path.matches("[\\w./-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
  }

  /// Reports nodes that end, until none is left.
  private void watch() throws InterruptedException {
    var running = new ArrayList<>(cluster.nodes());
    while (!screen.out().checkError()) {
      List<NodeProcess> ended = running.stream().filter(node -> !node.isRunning()).toList();
      if (isClosedSoon()) {
        return;
      }
      for (NodeProcess node : ended) {
        screen
            .err()
            .println(
                "verdigris: "
                    + node.failed("ended").getMessage()
                    + "\nStart it again with: "
                    + screen.program()
                    + " agent --config "
                    + pasted(node.files().config()));
      }
      running.removeAll(ended);
      if (running.isEmpty()) {
        throw new NodeFailed("no node is left");
      }
    }
  }

  /// Ends all nodes, and prints what they log until then.
  @Override
  public void close() {
    cluster.close();
    logs.close();
  }
}
