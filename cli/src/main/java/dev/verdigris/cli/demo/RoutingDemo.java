package dev.verdigris.cli.demo;

import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.client.Statement;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Lets each node write its machines into a table, kills a node together with its machines, and
/// prints how soon each node's routes change.
///
/// The routes come from `discovery.sql_services`, which probes the machines' ports. The view
/// `verdigris_hosts` would keep the host routable, because on loopback its kernel still answers.
final class RoutingDemo implements AutoCloseable {
  static final String SCHEMA =
      """
      CREATE TABLE machines (
          host TEXT NOT NULL,
          id TEXT NOT NULL,
          app TEXT NOT NULL,
          address TEXT NOT NULL,
          port INTEGER NOT NULL,
          PRIMARY KEY (host, id)
      );
      """;

  private static final String QUERY =
      "SELECT app AS service, id, host AS node, address, port FROM machines";

  /// The addition to each node's configuration.
  static final String CONFIG =
      """

      [[discovery.sql_services]]
      name = "machines"
      query = "%s"
      """
          .formatted(QUERY);

  private static final String APP = "shop";
  private static final int MACHINES_PER_NODE = 2;

  private final List<NodeProcess> nodes;
  private final PrintWriter out;
  private final List<WebService> machines = new ArrayList<>();
  private final AnswerTable table;

  private RoutingDemo(LocalCluster cluster, PrintWriter out) {
    nodes = cluster.nodes();
    this.out = out;
    table = new AnswerTable(cluster, out, APP, machines);
  }

  /// Runs on a started cluster with [#SCHEMA] and [#CONFIG], and leaves all nodes running.
  static void run(LocalCluster cluster, PrintWriter out) throws IOException, InterruptedException {
    try (var demo = new RoutingDemo(cluster, out)) {
      demo.run();
    }
  }

  private void run() throws IOException, InterruptedException {
    out.print(
        """

        Routing by your own tables: each node writes its two machines into a table, and serves the
        rows of this query in discovery.sql_services:

          %s

        """
            .formatted(QUERY));
    table.printHeader();
    for (int i = 1; i <= nodes.size() * MACHINES_PER_NODE; i++) {
      machines.add(new WebService("m" + i));
    }
    long inserted = System.nanoTime();
    nodes.forEach(this::insertMachines);
    table.show("six rows are inserted", machines, () -> inserted);

    NodeProcess victim = nodes.get(1);
    List<WebService> dying = machinesOf(victim);
    List<WebService> surviving = machines.stream().filter(each -> !dying.contains(each)).toList();
    long killed = System.nanoTime();
    victim.kill();
    dying.forEach(WebService::close);
    table.show(victim.name() + ", m3 and m4 die", surviving, () -> killed);
    Object rowsDuringOutage = countRows(nodes.getFirst());

    long started = System.nanoTime();
    for (WebService machine : dying) {
      machine.reopen();
    }
    victim.start();
    table.show("all three start again", machines, () -> started);
    out.printf(
        "%n  While %s was dead, the table still had %s rows. Its peers found the ports closed.%n",
        victim.name(), rowsDuringOutage);
    out.flush();
    victim.awaitReady();
    victim.client().transact(List.of(Statement.of("DELETE FROM machines")), null);
  }

  private void insertMachines(NodeProcess node) {
    String sql = "INSERT INTO machines VALUES (?, ?, ?, '127.0.0.1', ?)";
    List<Statement> inserts =
        machinesOf(node).stream()
            .map(each -> Statement.of(sql, node.catalogName(), each.name(), APP, each.port()))
            .toList();
    node.client().transact(inserts, null);
  }

  private List<WebService> machinesOf(NodeProcess node) {
    int first = nodes.indexOf(node) * MACHINES_PER_NODE;
    return machines.subList(first, first + MACHINES_PER_NODE);
  }

  private static Object countRows(NodeProcess node) {
    var counts = new ArrayList<Object>();
    node.client()
        .query(
            Statement.of("SELECT count(*) FROM machines"),
            null,
            row -> counts.add(Objects.requireNonNull(row.getFirst())));
    return counts.getFirst();
  }

  @Override
  public void close() {
    machines.forEach(WebService::close);
  }
}
