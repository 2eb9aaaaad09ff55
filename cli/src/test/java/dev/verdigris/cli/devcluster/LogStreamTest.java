package dev.verdigris.cli.devcluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.Topology;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class LogStreamTest {
  @Test
  void omitsMembershipEventsInLargeCluster() throws Exception {
    String log = "12:00 INFO  Agent: ready\n12:01 INFO  cluster: member up actor=a\n";
    assertThat(streamedOutput(2, log)).contains("node 1 | 12:00", "node 2 | 12:01").hasLineCount(4);
    assertThat(streamedOutput(9, log))
        .contains("node 9 | 12:00")
        .doesNotContain("12:01")
        .hasLineCount(9);
  }

  /// Writes `log` to each node's log file, without starting the nodes, and returns what the stream
  /// prints.
  private static String streamedOutput(int nodes, String log) throws Exception {
    var out = new StringWriter();
    try (var cluster = LocalCluster.open(null, Topology.complete(nodes, Link.DIRECT), null, 1);
        var _ = new LogStream(cluster.nodes(), new PrintWriter(out), false)) {
      for (NodeProcess node : cluster.nodes()) {
        Files.writeString(node.files().log(), log);
      }
    }
    return out.toString();
  }
}
