package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Row;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Measures how long a stale node with a million rows takes to return, beside a snapshot join of the same
/// node. Its peer has deleted 1 % of the rows, and has collected their tombstones.
final class StaleReturn {
  private static final int ROWS = 1_000_000;
  private static final int ROWS_PER_TRANSACTION = 10_000;
  private static final long LIMIT_MIB = 256;
  private static final Duration LOOKUP_PAUSE = Duration.ofMillis(20);
  private static final Service OWN_SERVICE = new Service("own", 0, 1);

  private final ProductSandbox sandbox;
  private final Agent peer;
  private final Agent node;
  private final int rows;

  /// @param unansweredSeconds for how long the node's DNS server did not return its own instance
  private record Result(double seconds, double unansweredSeconds, double anonymousMebibytes) {}

  private StaleReturn(ProductSandbox sandbox, Cluster cluster, int rows) {
    this.sandbox = sandbox;
    this.rows = rows;
    peer = cluster.agents().getFirst();
    node = cluster.agents().getLast().withMemoryLimit(sandbox, directory(1), LIMIT_MIB);
  }

  static List<Row> measure(DiscoverySettings settings, ProductSandbox sandbox)
      throws IOException, InterruptedException {
    var bench =
        new StaleReturn(
            sandbox, Products.startVerdigris(sandbox, "stale", 2, 1), settings.scaled(ROWS));
    var joins = new ArrayList<Result>();
    var resumed = new ArrayList<Result>();
    var restarted = new ArrayList<Result>();
    try {
      bench.fill();
      for (int round = 0; round < settings.rounds(); round++) {
        joins.add(bench.join());
        resumed.add(bench.returnAfterPause(2 * round));
        restarted.add(bench.returnAfterRestart(2 * round + 1));
      }
    } finally {
      bench.peer.process().crash();
      bench.node.process().crash();
    }
    return Stream.concat(
            rows("A paused stale node returns", resumed, joins).stream(),
            rows("A stopped stale node returns", restarted, joins).stream())
        .toList();
  }

  private static List<Row> rows(String name, List<Result> returns, List<Result> joins) {
    var turns = new Turns<>(returns, joins);
    return List.of(
        turns.row(name + ", s", Result::seconds, Row.Target.ratioAtMost(3)),
        turns.row("  without DNS answers, s", Result::unansweredSeconds, null),
        turns.row(
            "  peak MiB without file pages",
            Result::anonymousMebibytes,
            Row.Target.valueAtMost(LIMIT_MIB)));
  }

  private void fill() throws IOException, InterruptedException {
    peer.process().stop();
    for (Path config : List.of(config(0), config(1))) {
      Files.writeString(config, "db.ddl = \"cluster\"\n" + Files.readString(config));
    }
    startPeer();
    write(peer, "CREATE TABLE item (id INTEGER PRIMARY KEY NOT NULL, name TEXT, port INTEGER)");
    for (int first = 1; first <= rows; first += ROWS_PER_TRANSACTION) {
      write(
          peer,
          "INSERT INTO item SELECT value, hex(randomblob(16)), value FROM generate_series(%d, %d)"
              .formatted(first, Math.min(rows, first + ROWS_PER_TRANSACTION - 1)));
    }
  }

  private Result join() throws IOException, InterruptedException {
    node.process().stop();
    try (Stream<Path> files = Files.list(directory(1))) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("db(-wal|-shm)?")) {
          Files.delete(file);
        }
      }
    }
    long expected = count(peer, "true");
    long started = System.nanoTime();
    node.process().start();
    node.await("join", () -> count(node, "true") == expected);
    double seconds = (System.nanoTime() - started) / 1e9;
    node.await("accept a registration", this::register);
    // A node that joins has no catalog to answer from.
    return new Result(seconds, seconds, node.peakMebibytes() - node.fileMebibytes());
  }

  private boolean register() throws IOException {
    node.register(OWN_SERVICE.definition(0));
    return OWN_SERVICE.isListedIn(peer.get(OWN_SERVICE.healthPath()));
  }

  /// The node keeps its process, as it does behind a network partition.
  private Result returnAfterPause(int number) throws IOException, InterruptedException {
    writeWhilePeerIsDown(number);
    signal("STOP");
    deleteAndCollect(number);
    return timeReturn(number, () -> signal("CONT"));
  }

  private Result returnAfterRestart(int number) throws IOException, InterruptedException {
    writeWhilePeerIsDown(number);
    node.process().stop();
    deleteAndCollect(number);
    return timeReturn(number, node.process()::start);
  }

  private void writeWhilePeerIsDown(int number) throws InterruptedException {
    peer.process().stop();
    write(node, "INSERT INTO item (id) VALUES (" + offlineKey(number) + ")");
  }

  private static int offlineKey(int number) {
    return -1 - number;
  }

  /// Edits the stopped peer's database, because a running node keeps tombstones for at least a day.
  private void deleteAndCollect(int number) throws IOException, InterruptedException {
    try (Replica replica =
        Replica.open(
            ReplicaConfig.file(directory(0).resolve("db"), null),
            new HybridClock(() -> System.currentTimeMillis() * 1_000_000))) {
      replica.transact(
          session -> session.execute("DELETE FROM item WHERE id > 0 AND id % 100 = " + number));
      for (int scan = 0; scan < 2; scan++) { // the first scan only stores the marks
        replica.reap(_ -> new Reaper.Rule(Long.MAX_VALUE, null));
      }
    }
    peer.process().start();
    peer.await("start", () -> count(peer, "id = 1") >= 0);
  }

  private interface Action {
    void run() throws IOException, InterruptedException;
  }

  /// The return ends when the peer has the node's offline write, and the node has no deleted row.
  private Result timeReturn(int number, Action comeBack) throws IOException, InterruptedException {
    var lookups = new LookupGaps(node.dns(), OWN_SERVICE, LOOKUP_PAUSE);
    long started = System.nanoTime();
    double seconds;
    try (lookups) {
      comeBack.run();
      lookups.start();
      peer.await("receive the offline write", () -> count(peer, "id = " + offlineKey(number)) == 1);
      node.await("remove the deleted rows", () -> count(node, "true") == count(peer, "true"));
      seconds = (System.nanoTime() - started) / 1e9;
      node.await("answer again", lookups::isAnswering);
    }
    return new Result(seconds, lookups.seconds(), node.peakMebibytes() - node.fileMebibytes());
  }

  private void startPeer() throws IOException, InterruptedException {
    peer.process().start();
    new Cluster(List.of(peer)).awaitHealthy();
  }

  private void signal(String name) throws IOException, InterruptedException {
    sandbox.run(
        new ProcessBuilder("kill", "-s", name, Long.toString(node.process().handle().pid())));
  }

  private Path directory(int number) {
    return sandbox.directory().resolve("stale" + number);
  }

  private Path config(int number) {
    return directory(number).resolve("config.toml");
  }

  private static void write(Agent agent, String sql) {
    client(agent).transact(List.of(Statement.of(sql)), null);
  }

  private static long count(Agent agent, String condition) throws IOException {
    var count = new long[1];
    try {
      client(agent)
          .query(
              Statement.of("SELECT count(*) FROM item WHERE " + condition),
              null,
              row -> count[0] = (Long) Objects.requireNonNull(row.getFirst()));
    } catch (ClientException failure) {
      throw new IOException(failure);
    }
    return count[0];
  }

  private static VerdigrisClient client(Agent agent) {
    return new VerdigrisClient(URI.create("http://127.0.0.1:" + agent.own()), null);
  }
}
