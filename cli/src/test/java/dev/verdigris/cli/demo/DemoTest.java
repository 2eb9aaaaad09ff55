package dev.verdigris.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.input.Inputs;
import dev.verdigris.cli.input.Table;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the complete demo with real processes and a small workload.
@Tag("long")
class DemoTest {
  @TempDir private Path directory;

  @Test
  void dnsFollowsFailuresAndNodesConvergeAfterKill()
      throws IOException, TlsException, InterruptedException {
    Path input =
        Files.writeString(
            directory.resolve("input.csv"),
            """
            name,note
            a,1
            b,"2, quoted"
            c,3
            """);
    List<Table> tables = List.of(Inputs.read(input));
    var out = new StringWriter();
    Path data;
    try (var cluster = LocalCluster.prepare(Demo.NODES, Demo.schema(tables), false)) {
      data = cluster.directory();
      var progress = new Progress(new PrintWriter(new StringWriter()), false);
      var demo = new Demo(cluster, tables, new Demo.Size(15, 10, 5), progress);
      assertThat(demo.run(System.nanoTime(), new PrintWriter(out))).isTrue();
      assertThat(cluster.nodes()).allMatch(node -> node.isRunning());
    }
    assertThat(out.toString())
        .contains("All nodes converged.", "node 2 killed", "10,000 of them in one transaction");
    assertThat(out.toString())
        .containsPattern("live on node 3 +[0-9,]+ changes, then node 1: \\d+, node 2: \\d+,");
    String time = " +[0-9.]+ m?s";
    assertThat(out.toString())
        .containsPattern("three instances start +web-1 web-2 web-3" + time.repeat(3))
        .containsPattern("web-1 fails +web-2 web-3" + time.repeat(3))
        .containsPattern("web-1 recovers +web-1 web-2 web-3" + time.repeat(3))
        .containsPattern("node 2 restarts +web-1 web-2 web-3 +never +down +never")
        .containsPattern("node 2 and web-2 hang +web-1 +web-3" + time + " +hung" + time)
        .containsPattern("both continue +web-1 web-2 web-3" + time.repeat(3))
        .containsPattern("node 2 and web-2 die +web-1 +web-3" + time + " +down" + time)
        .containsPattern("both start again +web-1 web-2 web-3" + time.repeat(3))
        .containsPattern("left +web on \\S+ check service:web is critical")
        .containsPattern("DNS routed [0-9,]{2,} requests, and 0 failed")
        .containsPattern("six rows are inserted +m1 m2 m3 m4 m5 m6" + time.repeat(3))
        .containsPattern("node 2, m3 and m4 die +m1 m2 +m5 m6" + time + " +down" + time)
        .containsPattern("all three start again +m1 m2 m3 m4 m5 m6" + time.repeat(3))
        .contains("the table still had 6 rows")
        .containsSubsequence("Service discovery", "Routing", "Replication", "All nodes converged.");
    assertThat(data).doesNotExist();
  }
}
