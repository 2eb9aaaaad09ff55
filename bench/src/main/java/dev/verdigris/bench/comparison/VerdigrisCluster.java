package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Three nodes of Verdigris, or of a build with a compatible API.
///
/// A row's key combines its group and its number, so each group is a key range.
final class VerdigrisCluster implements Deployment {
  static final String WATCH_THREAD = "watch";

  private static final int ROWS_PER_TRANSACTION = 10_000;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final BuildInfo build;
  private final List<Agent> nodes;
  private final Path spareData;

  private VerdigrisCluster(BuildInfo build, List<Agent> nodes, Path spareData) {
    this.build = build;
    this.nodes = nodes;
    this.spareData = spareData;
  }

  /// @param spareData the database directory of the last agent
  static VerdigrisCluster start(BuildInfo build, Cluster agents, Path spareData)
      throws IOException, InterruptedException {
    agents.start();
    for (Agent node : agents.agents()) {
      node.await("respond", () -> count(client(node), 0) == 0);
    }
    var cluster = new VerdigrisCluster(build, agents.agents(), spareData);
    cluster.fill(0, 1);
    Restart.awaitRows(cluster, 0, 1, PAUSE, START_TIMEOUT);
    return cluster;
  }

  private static VerdigrisClient client(Agent node) {
    return new VerdigrisClient(URI.create("http://127.0.0.1:" + node.own()), null);
  }

  private static long key(int group, int number) {
    return ((long) group << Integer.SIZE) + number;
  }

  @Override
  public String version() {
    return build.version();
  }

  @Override
  public String writeGuarantee() {
    return build.description();
  }

  @Override
  public List<ServerProcess> nodes() {
    return nodes.stream().map(Agent::process).toList();
  }

  @Override
  public Session connect() {
    return new VerdigrisSession(client(nodes.getFirst()));
  }

  private record VerdigrisSession(VerdigrisClient client) implements Session {
    private static Statement insert(int group, int number) {
      return Statement.of("INSERT INTO items VALUES (?, ?)", key(group, number), VALUE);
    }

    @Override
    public void write(int group, int number) {
      client.transact(List.of(insert(group, number)), null);
    }

    @Override
    public void transact(int group, int first, int rows) {
      var statements = new ArrayList<Statement>();
      for (int i = 0; i < rows; i++) {
        statements.add(insert(group, first + i));
      }
      client.transact(statements, null);
    }

    @Override
    public void read(int group, int number) {
      var value = new OneValue();
      client.query(
          Statement.of("SELECT value FROM items WHERE id = ?", key(group, number)), null, value);
      if (!VALUE.equals(value.value)) {
        throw new IllegalStateException("read " + value.value);
      }
    }

    @Override
    public void close() {
      // The client keeps its connection for reuse.
    }
  }

  private static final class OneValue implements RowSink {
    @Nullable Object value;

    @Override
    public void columns(List<String> names) {}

    @Override
    public void row(List<@Nullable Object> values) {
      value = values.getFirst();
    }
  }

  @Override
  public Watch watch(int group, IntConsumer onRow) throws InterruptedException {
    return watch(group, onRow, Thread.ofPlatform().daemon());
  }

  /// A virtual thread is cheaper to wake in large numbers, but gets data from a socket through two
  /// more threads.
  @Override
  public Watch watchAmongMany(int group, IntConsumer onRow) throws InterruptedException {
    return watch(group, onRow, Thread.ofVirtual());
  }

  private Watch watch(int group, IntConsumer onRow, Thread.Builder thread)
      throws InterruptedException {
    Subscription rows =
        client(nodes.get(1))
            .subscribe(
                Statement.of(
                    "SELECT id, value FROM items WHERE id BETWEEN ? AND ?",
                    key(group, 0),
                    key(group, Integer.MAX_VALUE)));
    var started = new CountDownLatch(1);
    thread
        .name(WATCH_THREAD)
        .start(() -> {
          for (LiveEvent event : rows) {
            if (event instanceof LiveEvent.Complete) {
              started.countDown();
            } else if (event instanceof LiveEvent.Change change
                && change.values().getFirst() instanceof Long key) {
              onRow.accept(key.intValue());
            }
          }
        });
    if (!started.await(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw nodes.get(1).process().failed("did not confirm the subscription");
    }
    return rows::close;
  }

  @Override
  public void fill(int group, int rows) {
    VerdigrisClient client = client(nodes.getFirst());
    for (int from = 0; from < rows; from += ROWS_PER_TRANSACTION) {
      client.transact(
          List.of(
              Statement.of(
                  "WITH RECURSIVE n(i) AS (VALUES (?) UNION ALL SELECT i + 1 FROM n WHERE i + 1 <"
                      + " ?) INSERT INTO items SELECT i, ? FROM n",
                  key(group, from),
                  key(group, Math.min(rows, from + ROWS_PER_TRANSACTION)),
                  VALUE)),
          null);
    }
  }

  @Override
  public boolean spareHasRows(int group, int rows) {
    return count(client(nodes.getLast()), group) == rows;
  }

  /// Returns the number of rows of a group on one node, or -1 if the node does not respond.
  private static long count(VerdigrisClient client, int group) {
    var count = new OneValue();
    try {
      client.query(
          Statement.of(
              "SELECT count(*) FROM items WHERE id BETWEEN ? AND ?",
              key(group, 0),
              key(group, Integer.MAX_VALUE)),
          null,
          count);
    } catch (ClientException _) {
      return -1;
    }
    return count.value instanceof Long rows ? rows : -1;
  }

  @Override
  public void replaceSpare() throws IOException {
    TempDirectory.delete(spareData);
    Files.createDirectory(spareData);
    nodes.getLast().process().start();
  }

  @Override
  public void close() {
    // Connections close when the nodes stop.
  }
}
