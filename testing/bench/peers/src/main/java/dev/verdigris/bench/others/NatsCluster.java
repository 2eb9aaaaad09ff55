package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Cluster;
import dev.verdigris.bench.comparison.ServerProcess;
import dev.verdigris.bench.comparison.Session;
import dev.verdigris.bench.comparison.Site;
import dev.verdigris.cli.nodes.Waiting;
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

/// Three nodes of NATS with a bucket that all of them keep; the first leads it. A row's key is
/// `group.number`.
final class NatsCluster implements Cluster {
  private static final String BUCKET = "items";
  private static final int WRITES_UNDER_WAY = 2_000;

  /// NATS allows 1,000 unless told, which leaves the work with 1,000 none to spare.
  private static final int WATCHERS_MAX = 100_000;

  private static final Duration START_MAX = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Pattern MESSAGES = Pattern.compile("(?m)^  \"messages\": (\\d+)");

  /// @param port for clients
  /// @param monitor for HTTP
  record Node(String name, ServerProcess process, Path data, int port, int monitor) {
    /// Stays with this node.
    Connection connect() throws IOException, InterruptedException {
      return io.nats.client.Nats.connect(
          Options.builder().server("nats://127.0.0.1:" + port).ignoreDiscoveredServers().build());
    }

    /// How many rows it holds itself; -1 if it does not answer.
    long rows() {
      try (InputStream answer =
          URI.create("http://127.0.0.1:" + monitor + "/jsz").toURL().openStream()) {
        Matcher messages =
            MESSAGES.matcher(new String(answer.readAllBytes(), StandardCharsets.UTF_8));
        return messages.find() ? Long.parseLong(messages.group(1)) : -1;
      } catch (IOException _) {
        return -1;
      }
    }
  }

  private final String version;
  private final List<Node> nodes;

  /// To the first node.
  private final Connection writer;

  /// To the second.
  private final Connection follower;

  private NatsCluster(String version, List<Node> nodes) throws IOException, InterruptedException {
    this.version = version;
    this.nodes = nodes;
    this.writer = nodes.getFirst().connect();
    this.follower = nodes.get(1).connect();
    allowWatchers(writer.jetStreamManagement());
  }

  private static void allowWatchers(JetStreamManagement streams) throws IOException {
    try {
      StreamConfiguration usual = streams.getStreamInfo("KV_" + BUCKET).getConfiguration();
      streams.updateStream(StreamConfiguration.builder(usual).maxConsumers(WATCHERS_MAX).build());
    } catch (JetStreamApiException refusal) {
      throw new IOException(refusal);
    }
  }

  static NatsCluster start(String version, List<Node> nodes)
      throws IOException, InterruptedException {
    for (Node node : nodes) {
      node.process().start();
    }
    var byLeader = new ArrayList<Node>();
    boolean isLed =
        Waiting.until(
            () -> {
              nodes.forEach(node -> node.process().requireRunning());
              String leader = makeBucket(nodes.getFirst());
              byLeader.clear();
              nodes.forEach(
                  node -> byLeader.add(node.name().equals(leader) ? 0 : byLeader.size(), node));
              return !leader.isEmpty();
            },
            PAUSE,
            START_MAX);
    if (!isLed) {
      throw nodes.getFirst().process().failed("makes no bucket");
    }
    return new NatsCluster(version, List.copyOf(byLeader));
  }

  /// @return the node that leads it; empty if the nodes are not ready
  @SuppressWarnings("try") // to close a connection is to wait
  private static String makeBucket(Node node) {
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
  public String promise() {
    return "answers when two of three nodes have it (Raft), and syncs the disk every two"
        + " minutes, both by default; any of them answers reads. No transactions of several"
        + " rows. Clients share a connection";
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
      } catch (JetStreamApiException refusal) {
        throw new IOException(refusal);
      }
    }

    @Override
    public void transact(int group, int first, int count) {
      throw new UnsupportedOperationException("there is no such thing");
    }

    @Override
    public void read(int group, int number) throws IOException {
      try {
        KeyValueEntry found = rows.get(key(group, number));
        if (found == null || !VALUE.equals(found.getValueAsString())) {
          throw new IOException("read " + found);
        }
      } catch (JetStreamApiException refusal) {
        throw new IOException(refusal);
      }
    }

    @Override
    public void close() {
      // The connection is that of all.
    }
  }

  @Override
  public boolean hasTransactions() {
    return false;
  }

  @Override
  public Watch watch(int group, IntConsumer told) throws IOException, InterruptedException {
    var watcher =
        new KeyValueWatcher() {
          @Override
          public void watch(KeyValueEntry entry) {
            String key = entry.getKey();
            told.accept(Integer.parseInt(key.substring(key.indexOf('.') + 1)));
          }

          @Override
          public void endOfData() {
            // There is none yet.
          }
        };
    try {
      NatsKeyValueWatchSubscription watch =
          follower.keyValue(BUCKET).watch(group + ".*", watcher, KeyValueWatchOption.UPDATES_ONLY);
      return watch::unsubscribe;
    } catch (JetStreamApiException refusal) {
      throw new IOException(refusal);
    }
  }

  @Override
  public void fill(int group, int rows) throws IOException {
    JetStream stream = writer.jetStream();
    var underWay = new ArrayDeque<CompletableFuture<PublishAck>>();
    try {
      for (int number = 0; number < rows; number++) {
        underWay.add(
            stream.publishAsync("$KV." + BUCKET + "." + key(group, number), NatsSession.ROW));
        if (underWay.size() == WRITES_UNDER_WAY) {
          underWay.remove().join();
        }
      }
      underWay.forEach(CompletableFuture::join);
    } catch (CompletionException failure) {
      throw new IOException(failure);
    }
  }

  /// The group does not matter: a node holds all rows that the first one does, or not.
  @Override
  public boolean isHeldBySpare(int group, int rows) {
    long held = nodes.getLast().rows();
    return held >= rows && held == nodes.getFirst().rows();
  }

  @Override
  public void replaceSpare() throws IOException {
    Site.delete(nodes.getLast().data());
    nodes.getLast().process().start();
  }

  @Override
  public void close() {
    try {
      writer.close();
      follower.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
