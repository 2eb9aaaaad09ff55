package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.ResourceUsage;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;

/// Three real nodes with default settings, of which two write at random moments. They gossip over
/// IPv6 and serve clients over IPv4, so that the kernel counts the two kinds of traffic separately.
final class ThreeNodes implements Testbed {
  static final int SIZE = 3;

  private static final int CLIENTS = 8;
  private static final int CHECKS_PER_CLIENT = 25;

  /// The time in which the nodes finish the work of their start.
  private static final Duration REST = Duration.ofSeconds(5);

  private final List<Agent> nodes;
  private final boolean hasDiscovery;
  private final List<Client> clients = new ArrayList<>();

  private ThreeNodes(List<Agent> nodes, boolean hasDiscovery) {
    this.nodes = nodes;
    this.hasDiscovery = hasDiscovery;
  }

  static ThreeNodes start(ProductSandbox sandbox, List<String> program, boolean hasDiscovery)
      throws IOException, InterruptedException {
    Path schema = Files.writeString(sandbox.directory().resolve("schema.sql"), Machines.SCHEMA);
    IntFunction<Path> directories = i -> sandbox.directory().resolve("node" + i);
    Cluster cluster =
        Cluster.of(
            SIZE,
            i ->
                sandbox.server(
                    "node" + i + ".log",
                    "TERM",
                    Programs.agent(program, directories.apply(i).resolve("config.toml"))));
    for (int i = 0; i < SIZE; i++) {
      Agent node = cluster.agents().get(i);
      Path directory = Files.createDirectory(directories.apply(i));
      String config =
          """
          db = { path = "%1$s/db", schema_paths = ["%2$s"] }
          admin = { path = "%1$s/admin.sock" }
          api = { addr = "127.0.0.1:%3$d" }
          gossip = { addr = "[::1]:%4$d", plaintext = true, bootstrap = [%5$s] }
          """
              .formatted(
                  directory,
                  schema,
                  node.own(),
                  node.gossip(),
                  cluster.peersOf(node).replace("127.0.0.1", "[::1]"));
      String discovery =
          """
          [discovery]
          node_name = "node%d"
          consul_api_addr = "127.0.0.1:%d"
          dns_addr = "127.0.0.1:%d"
          """
              .formatted(i, node.http(), node.dns());
      Files.writeString(
          directory.resolve("config.toml"), hasDiscovery ? config + discovery : config);
    }
    cluster.start();
    var testbed = new ThreeNodes(cluster.agents(), hasDiscovery);
    if (hasDiscovery) {
      cluster.awaitHealthy();
    }
    testbed.fill();
    Thread.sleep(REST);
    return testbed;
  }

  private void fill() throws IOException, InterruptedException {
    awaitArrival();
    for (int first = 0; first < Machines.ROWS; first += Machines.ROWS_PER_FILL) {
      clientOf(nodes.getFirst())
          .transact(
              List.of(Statement.of(Machines.FILL, first, first + Machines.ROWS_PER_FILL)), null);
    }
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new Client("client" + i, nodes.get(i % 2)));
      for (int check = 0; hasDiscovery && check < CHECKS_PER_CLIENT; check++) {
        clients.getLast().register();
      }
    }
    awaitArrival();
  }

  private static VerdigrisClient clientOf(Agent node) {
    return new VerdigrisClient(URI.create("http://127.0.0.1:" + node.own()), null);
  }

  @Override
  public Agent receiver() {
    return nodes.getLast();
  }

  @Override
  public VerdigrisClient client() {
    return clientOf(receiver());
  }

  @Override
  public String rowsQuery() {
    return "SELECT id, state, updated FROM machines WHERE app";
  }

  @Override
  public void run(Load load, Duration duration) throws IOException, InterruptedException {
    long total = load.changesPerSecond() * duration.toSeconds();
    try (var threads = Executors.newFixedThreadPool(CLIENTS)) {
      var runs = new ArrayList<Future<?>>();
      for (Client client : clients) {
        long count = (total + runs.size()) / CLIENTS;
        runs.add(
            threads.submit(() -> {
              client.run(load, count, duration);
              return null;
            }));
      }
      Thread.sleep(duration);
      for (Future<?> run : runs) {
        run.get();
      }
    } catch (ExecutionException failure) {
      throw new IOException("a writer failed: " + failure.getCause(), failure);
    }
  }

  @Override
  public void awaitArrival() throws InterruptedException {
    nodes.forEach(node -> node.process().requireRunning());
    for (Agent writer : nodes.subList(0, 2)) {
      writer.await(
          "get the same rows as the receiver", () -> digest(writer).equals(digest(receiver())));
    }
  }

  private String digest(Agent node) throws IOException {
    var digest = new StringBuilder();
    String checks = " UNION ALL SELECT count(*), sum(status = 'passing') FROM discovery_checks";
    try {
      clientOf(node)
          .query(
              Statement.of(
                  "SELECT count(*), sum(updated) FROM machines" + (hasDiscovery ? checks : "")),
              null,
              digest::append);
    } catch (ClientException failure) {
      throw new IOException(failure);
    }
    return digest.toString();
  }

  /// Returns the average of the nodes. Each packet counts for its sender and its recipient.
  @Override
  public long trafficBytes() throws IOException {
    return 2 * ResourceUsage.counter(Path.of("/proc/net/dev_snmp6/lo"), "Ip6InOctets") / SIZE;
  }

  @Override
  public void close() {}

  /// A client of one of the writing nodes.
  private static final class Client {
    private final String name;
    private final Agent node;
    private int registrations;
    private int statusChanges;

    Client(String name, Agent node) {
      this.name = name;
      this.node = node;
    }

    void run(Load load, long count, Duration duration) throws IOException, InterruptedException {
      var random = ThreadLocalRandom.current();
      VerdigrisClient sql = clientOf(node);
      long start = System.nanoTime();
      for (long due : random.longs(count, 0, duration.toNanos()).sorted().toArray()) {
        Thread.sleep(Duration.ofNanos(start + due - System.nanoTime()));
        int kind = random.nextInt(load.changesPerSecond());
        if (kind < load.rows()) {
          sql.transact(
              List.of(Statement.of(Machines.UPDATE, random.nextInt(Integer.MAX_VALUE))), null);
        } else if (kind < load.rows() + load.registrations()) {
          register();
        } else {
          changeStatus();
        }
      }
    }

    void register() throws IOException {
      int number = registrations++;
      node.register(
          """
          {"ID":"%s-%d","Name":"service%d","Port":%d,"Check":{"TTL":"1h","Status":"passing"}}
          """
              .formatted(name, number, number % CHECKS_PER_CLIENT, 8_000 + number % 1_000));
    }

    /// Lets the checks fail in turn, and then recover in turn.
    private void changeStatus() throws IOException {
      int number = statusChanges++;
      String status = number / CHECKS_PER_CLIENT % 2 == 0 ? "fail" : "pass";
      node.put(
          "/v1/agent/check/%s/service:%s-%d".formatted(status, name, number % CHECKS_PER_CLIENT),
          "");
    }
  }
}
