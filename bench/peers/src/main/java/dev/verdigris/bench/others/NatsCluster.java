package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Deployment;
import dev.verdigris.bench.comparison.Session;
import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.cli.nodes.Polling;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.KeyValue;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.NatsKeyValueWatchSubscription;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A three-node NATS cluster with one bucket, replicated to all nodes and led by the first. Row
/// keys have the form `group.number`.
final class NatsCluster implements Deployment {
  private static final String BUCKET = "items";
  private static final int WRITES_IN_FLIGHT = 2_000;

  /// The NATS default of 1,000 consumers leaves no headroom for the benchmark with 1,000 watchers.
  private static final int WATCHERS_MAX = 100_000;

  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Pattern MESSAGES = Pattern.compile("(?m)^  \"messages\": (\\d+)");

  /// One NATS node.
  ///
  /// @param port the client port
  /// @param monitor the HTTP monitoring port
  record Node(String name, ServerProcess process, Path data, int port, int monitor) {
    /// Connects to this node only, ignoring discovered servers.
    Connection connect() throws IOException, InterruptedException {
      return io.nats.client.Nats.connect(
          Options.builder().server("nats://127.0.0.1:" + port).ignoreDiscoveredServers().build());
    }

    /// Returns the number of rows stored on this node, or -1 if it does not respond.
    long rows() {
      try (InputStream response =
          URI.create("http://127.0.0.1:" + monitor + "/jsz").toURL().openStream()) {
        Matcher messages =
            MESSAGES.matcher(new String(response.readAllBytes(), StandardCharsets.UTF_8));
        return messages.find() ? Long.parseLong(messages.group(1)) : -1;
      } catch (IOException _) {
        return -1;
      }
    }
  }

  private final String version;
  private final List<Node> nodes;

  /// The connection to the first node.
  private final Connection writer;

  /// The connection to the second node.
  private final Connection subscriber;

  private NatsCluster(String version, List<Node> nodes) throws IOException, InterruptedException {
    this.version = version;
    this.nodes = nodes;
    this.writer = nodes.getFirst().connect();
    this.subscriber = nodes.get(1).connect();
    allowWatchers(writer.jetStreamManagement());
  }

  private static void allowWatchers(JetStreamManagement streams) throws IOException {
    try {
      StreamConfiguration usual = streams.getStreamInfo("KV_" + BUCKET).getConfiguration();
      streams.updateStream(StreamConfiguration.builder(usual).maxConsumers(WATCHERS_MAX).build());
    } catch (JetStreamApiException failure) {
      throw new IOException(failure);
    }
  }

  static NatsCluster start(String version, List<Node> nodes)
      throws IOException, InterruptedException {
    for (Node node : nodes) {
      node.process().start();
    }
    var byLeader = new ArrayList<Node>();
    boolean hasLeader =
        Polling.until(
            () -> {
              nodes.forEach(node -> node.process().requireRunning());
              String leader = createBucket(nodes.getFirst());
              byLeader.clear();
              nodes.forEach(
                  node -> byLeader.add(node.name().equals(leader) ? 0 : byLeader.size(), node));
              return !leader.isEmpty();
            },
            PAUSE,
            START_TIMEOUT);
    if (!hasLeader) {
      throw nodes.getFirst().process().failed("did not create the bucket");
    }
    return new NatsCluster(version, List.copyOf(byLeader));
  }

  /// Creates the bucket and returns the name of its leader, or an empty string if the nodes are not
  /// ready.
  @SuppressWarnings("try") // Connection.close() can throw InterruptedException
  private static String createBucket(Node node) {
    try (Connection connection = node.connect()) {
      connection
          .keyValueManagement()
          .create(
              KeyValueConfiguration.builder()
                  .name(BUCKET)
                  .replicas(NODES)
                  .storageType(StorageType.File)
                  .build());
      String leader =
          connection
              .jetStreamManagement()
              .getStreamInfo("KV_" + BUCKET)
              .getClusterInfo()
              .getLeader();
      return leader == null ? "" : leader;
    } catch (IOException | JetStreamApiException _) {
      return "";
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  private static String key(int group, int number) {
    return group + "." + number;
  }

  @Override
  public String version() {
    return version;
  }

  @Override
  public String writeGuarantee() {
    return "acknowledges a write once two of three nodes have it (Raft) and calls fsync every two"
        + " minutes, both by default; any node serves reads. No multi-row transactions."
        + " Clients share a connection";
  }

  @Override
  public List<ServerProcess> nodes() {
    return nodes.stream().map(Node::process).toList();
  }

  @Override
  public Session connect() throws IOException {
    return new NatsSession(writer.keyValue(BUCKET));
  }

  private record NatsSession(KeyValue rows) implements Session {
    private static final byte[] ROW = VALUE.getBytes(StandardCharsets.UTF_8);

    @Override
    public void write(int group, int number) throws IOException {
      try {
        rows.put(key(group, number), ROW);
      } catch (JetStreamApiException failure) {
        throw new IOException(failure);
      }
    }

    @Override
    public void transact(int group, int first, int count) {
      throw new UnsupportedOperationException("NATS has no multi-row transactions");
    }

    @Override
    public void read(int group, int number) throws IOException {
      try {
        KeyValueEntry found = rows.get(key(group, number));
        if (found == null || !VALUE.equals(found.getValueAsString())) {
          throw new IOException("read " + found);
        }
      } catch (JetStreamApiException failure) {
        throw new IOException(failure);
      }
    }

    @Override
    public void close() {
      // All sessions share one connection, which stays open.
    }
  }

  @Override
  public boolean hasTransactions() {
    return false;
  }

  @Override
  public Watch watch(int group, IntConsumer onRow) throws IOException, InterruptedException {
    var watcher =
        new KeyValueWatcher() {
          @Override
          public void watch(KeyValueEntry entry) {
            String key = entry.getKey();
            onRow.accept(Integer.parseInt(key.substring(key.indexOf('.') + 1)));
          }

          @Override
          public void endOfData() {
            // The watch covers updates only, so there is no initial data.
          }
        };
    try {
      NatsKeyValueWatchSubscription watch =
          subscriber
              .keyValue(BUCKET)
              .watch(group + ".*", watcher, KeyValueWatchOption.UPDATES_ONLY);
      return watch::unsubscribe;
    } catch (JetStreamApiException failure) {
      throw new IOException(failure);
    }
  }

  @Override
  public void fill(int group, int rows) throws IOException {
    JetStream stream = writer.jetStream();
    var inFlight = new ArrayDeque<CompletableFuture<PublishAck>>();
    try {
      for (int number = 0; number < rows; number++) {
        inFlight.add(
            stream.publishAsync("$KV." + BUCKET + "." + key(group, number), NatsSession.ROW));
        if (inFlight.size() == WRITES_IN_FLIGHT) {
          inFlight.remove().join();
        }
      }
      inFlight.forEach(CompletableFuture::join);
    } catch (CompletionException failure) {
      throw new IOException(failure);
    }
  }

  /// Compares the total row counts of the spare node and the first node, regardless of the group.
  @Override
  public boolean spareHasRows(int group, int rows) {
    long rowCount = nodes.getLast().rows();
    return rowCount >= rows && rowCount == nodes.getFirst().rows();
  }

  @Override
  public void replaceSpare() throws IOException {
    TempDirectory.delete(nodes.getLast().data());
    nodes.getLast().process().start();
  }

  @Override
  public void close() {
    try {
      writer.close();
      subscriber.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
