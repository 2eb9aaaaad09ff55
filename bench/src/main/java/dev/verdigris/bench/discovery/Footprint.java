package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Row;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Measures what an agent costs its host at worst, in a small cgroup.
record Footprint(DiscoverySettings settings, ProductSandbox sandbox) {
  private static final long LIMIT_MIB = 192;

  /// The environment variable with the directory of a cgroup that is delegated to the benchmark.
  private static final String CGROUP_PARENT = "VERDIGRIS_BENCH_CGROUP";

  /// Runs a node with a catalog, checks and abusive clients in a cgroup or, if none is delegated,
  /// with the same limit as its setting. Fails if the node exits, or DNS misses or errs in an answer.
  List<Row> confined() throws IOException, InterruptedException {
    Cluster cluster = Products.startVerdigris(sandbox, "confined", 2, 1);
    int instances = 10_000;
    CatalogSize.load(cluster, instances);
    Path cgroup = createCgroup();
    Agent node = confine(cluster.agents().getLast(), cgroup);
    try {
      node.process().start();
      CatalogSize.awaitCatalog(new Cluster(List.of(node)), instances);
      var checked = new Service("checked", instances, 200);
      String check = "\"TCP\":\"127.0.0.1:" + node.own() + "\",\"Interval\":\"10s\"";
      for (int i = 0; i < checked.instances(); i++) {
        node.register(checked.definition(i, check));
      }
      Thread abuser = Thread.ofVirtual().start(() -> abuse(node));
      var lookups = new Lookups(node, CatalogSize.services(instances));
      var rates = new ArrayList<Double>();
      do {
        rates.add(lookups.dns(settings.window()).perSecond());
      } while (abuser.isAlive());
      checked.awaitListedBy(node);
      String how = cgroup == null ? "Limit of 192 MiB, no cgroup" : "Cgroup of 192 MiB";
      var rows = new ArrayList<Row>();
      rows.add(new Row(how + ": DNS queries per second", rates, List.of(), null));
      double peak = node.peakMebibytes();
      rows.add(new Row("  peak resident MiB", List.of(peak), List.of(), null));
      if (cgroup == null) { // A cgroup would reclaim the file pages, and kill for the others.
        rows.add(
            new Row(
                "  without file pages",
                List.of(peak - node.fileMebibytes()),
                List.of(),
                Row.Target.valueAtMost(LIMIT_MIB)));
      }
      return rows;
    } finally {
      node.process().crash();
      cluster.agents().getFirst().process().crash();
      if (cgroup != null) {
        Files.delete(cgroup);
      }
    }
  }

  private Agent confine(Agent unstarted, @Nullable Path cgroup) {
    Path directory = sandbox.directory().resolve("confined1");
    String enter = "echo $$ >\"$0/cgroup.procs\" && exec \"$@\"";
    return cgroup == null
        ? unstarted.withMemoryLimit(sandbox, directory, LIMIT_MIB)
        : unstarted.startedBy(sandbox, directory, List.of("sh", "-c", enter, cgroup.toString()));
  }

  /// Returns a limited child of the cgroup in [#CGROUP_PARENT], or null if that is not set.
  private static @Nullable Path createCgroup() throws IOException {
    String parent = System.getenv(CGROUP_PARENT);
    if (parent == null) {
      return null;
    }
    Path child = Path.of(parent, "verdigris-bench-" + ProcessHandle.current().pid());
    Files.createDirectory(child);
    for (String file : List.of("memory.max", "memory.limit_in_bytes")) {
      if (Files.exists(child.resolve(file))) {
        Files.writeString(child.resolve(file), Long.toString(LIMIT_MIB << 20));
        return child;
      }
    }
    Files.delete(child);
    throw new IOException(CGROUP_PARENT + " must be a cgroup with the memory controller");
  }

  /// Sends each statement as a query, a transaction and a subscription. All need too much memory or time.
  private static void abuse(Agent node) {
    var client = new VerdigrisClient(URI.create("http://127.0.0.1:" + node.own()), null);
    Duration timeout = Duration.ofSeconds(2);
    for (String sql :
        List.of(
            select("zeroblob(8000000 + %d) || name", "discovery_nodes"),
            select("group_concat(printf('%%.999c', 'x'), '%d')", "discovery_services"),
            select("'" + "x".repeat(500_000) + "%d'", "discovery_nodes"),
            select("count(*) + %d", "generate_series(1, 9e18)"))) {
      for (Runnable request :
          List.<Runnable>of(
              () -> client.query(Statement.of(sql), timeout, _ -> {}),
              () -> client.transact(List.of(Statement.of(sql)), timeout),
              () -> client.subscribe(Statement.of(sql)).close())) {
        try {
          request.run();
        } catch (ClientException expected) {
          System.err.println("abusive client: " + expected.getMessage());
        }
      }
    }
  }

  private static String select(String column, String table) {
    return IntStream.range(0, 60)
        .mapToObj(column::formatted)
        .collect(Collectors.joining(", ", "SELECT ", " FROM " + table));
  }
}
