package dev.verdigris.bench.comparison;

import dev.verdigris.cli.nodes.Waiting;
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

/// Three nodes of ours.
///
/// The key of a row is its group and its number in one, so that a group is a range of keys.
final class OurCluster implements Cluster {
  private static final int ROWS_PER_TRANSACTION = 10_000;
  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(20);

  /// @param port of its API
  /// @param data the folder of its database
  record Node(ServerProcess process, int port, Path data) {
    VerdigrisClient client() {
      return new VerdigrisClient(URI.create("http://127.0.0.1:" + port), null);
    }
  }

  private final List<Node> nodes;

  private OurCluster(List<Node> nodes) {
    this.nodes = nodes;
  }

  static OurCluster start(List<Node> nodes) throws IOException, InterruptedException {
    var cluster = new OurCluster(List.copyOf(nodes));
    for (Node node : nodes) {
      Files.createDirectory(node.data());
      node.process().start();
    }
    boolean answers =
        Waiting.until(
            () ->
                nodes.stream()
                    .allMatch(
                        node -> {
                          node.process().requireRunning();
                          return count(node.client(), 0) == 0;
                        }),
            PAUSE,
            START_MAX);
    if (!answers) {
      throw nodes.getFirst().process().failed("does not answer");
    }
    cluster.fill(0, 1);
    Restart.awaitRows(cluster, 0, 1, PAUSE, START_MAX);
    return cluster;
  }

  private static long key(int group, int number) {
    return ((long) group << Integer.SIZE) + number;
  }

  @Override
  public String version() {
    String version = OurCluster.class.getPackage().getImplementationVersion();
    return version == null ? "from sources" : version;
  }

  @Override
  public String promise() {
    return "answers when the node has committed; the others follow. SQLite's synchronous ="
        + " NORMAL does not wait for the disk. Nodes talk over TLS";
  }

  @Override
  public List<ServerProcess> nodes() {
    return nodes.stream().map(Node::process).toList();
  }

  @Override
  public Session connect() {
    return new OurSession(nodes.getFirst().client());
  }

  private record OurSession(VerdigrisClient client) implements Session {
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
      // The client keeps its connection for others.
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
  public Watch watch(int group, IntConsumer told) throws InterruptedException {
    Subscription rows =
        nodes
            .get(1)
            .client()
            .subscribe(
                Statement.of(
                    "SELECT id, value FROM items WHERE id BETWEEN ? AND ?",
                    key(group, 0),
                    key(group, Integer.MAX_VALUE)));
    var begun = new CountDownLatch(1);
    Thread.ofVirtual()
        .name("watch")
        .start(
            () -> {
              for (LiveEvent event : rows) {
                if (event instanceof LiveEvent.Complete) {
                  begun.countDown();
                } else if (event instanceof LiveEvent.Change change
                    && change.values().getFirst() instanceof Long key) {
                  told.accept(key.intValue());
                }
              }
            });
    if (!begun.await(START_MAX.toSeconds(), TimeUnit.SECONDS)) {
      throw nodes.get(1).process().failed("does not begin to tell of rows");
    }
    return rows::close;
  }

  @Override
  public void fill(int group, int rows) {
    VerdigrisClient client = nodes.getFirst().client();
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
  public boolean isHeldBySpare(int group, int rows) {
    return count(nodes.getLast().client(), group) == rows;
  }

  /// Of a group at one node; -1 if it does not answer.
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
    Node spare = nodes.getLast();
    ProductSandbox.delete(spare.data());
    Files.createDirectory(spare.data());
    spare.process().start();
  }

  @Override
  public void close() {
    // Connections end with the nodes.
  }
}
