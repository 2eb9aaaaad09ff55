package dev.verdigris.junit;

import dev.verdigris.node.Member;
import dev.verdigris.node.NodeBuilder;
import dev.verdigris.node.VerdigrisNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// A JUnit extension that runs a cluster of embedded nodes, numbered from 0.
///
/// ```java
/// @RegisterExtension
/// final VerdigrisCluster cluster =
///     VerdigrisCluster.ofSize(3).withSchema("CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)");
/// ```
///
/// In an instance field, each test gets a new cluster. In a static field, all tests of the class
/// share one. When a test begins with a new cluster, all nodes know each other and have the schema.
/// The data is in a temporary directory, which is deleted afterwards. Thread-safe.
public final class VerdigrisCluster
    implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final int size;
  private final List<String> schema = new ArrayList<>();
  private Consumer<NodeBuilder> configuration = _ -> {};
  private volatile Duration timeout = Duration.ofMinutes(1);
  private @Nullable RunningCluster running;

  /// The classes and tests that use the cluster now. The first starts it, and the last closes it.
  private int users;

  private VerdigrisCluster(int size) {
    this.size = size;
  }

  /// Returns an extension for a cluster of `nodes` nodes.
  public static VerdigrisCluster ofSize(int nodes) {
    if (nodes < 1) {
      throw new IllegalArgumentException("a cluster needs at least one node, not " + nodes);
    }
    return new VerdigrisCluster(nodes);
  }

  /// Adds statements, one per string, that run on node 0 and replicate before the tests begin.
  public synchronized VerdigrisCluster withSchema(String... statements) {
    schema.addAll(List.of(statements));
    return this;
  }

  /// Applies `settings` to the builder of every node, for example to add schema files. The
  /// extension sets the addresses itself.
  public synchronized VerdigrisCluster withNodeSettings(Consumer<NodeBuilder> settings) {
    configuration = configuration.andThen(settings);
    return this;
  }

  /// Sets how long the start and [#awaitConvergence] may wait. The default is one minute.
  public VerdigrisCluster withTimeout(Duration limit) {
    timeout = limit;
    return this;
  }

  /// Returns a running node. After [#stop] and [#start], it is a new object.
  ///
  /// @throws IllegalStateException if the node is stopped
  public synchronized VerdigrisNode node(int index) {
    return running().node(index);
  }

  /// Shuts a node down gracefully and keeps its data.
  public synchronized void stop(int index) {
    running().stop(index);
  }

  /// Starts a stopped node with its data and its previous address.
  public synchronized void start(int index) {
    running().start(index);
  }

  /// Cuts the given nodes off from all others. They can still reach each other. Further calls
  /// create further partitions.
  public synchronized void partition(int... indexes) {
    running().partition(indexes);
  }

  /// Ends all partitions.
  public synchronized void heal() {
    running().heal();
  }

  /// Waits until the given nodes, or all running nodes if none is given, have applied the same
  /// transactions and have the same rows.
  ///
  /// @throws AssertionError if that takes longer than the timeout
  public void awaitConvergence(int... indexes) {
    await(() -> {
      var digests = new TreeMap<Integer, String>();
      for (int index :
          indexes.length == 0 ? runningIndexes() : IntStream.of(indexes).boxed().toList()) {
        digests.put(index, node(index).digest());
      }
      return Set.copyOf(digests.values()).size() <= 1
          ? null
          : "the nodes did not converge; their digests are " + digests + partitionHint();
    });
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    acquire();
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    acquire();
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    release();
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    release();
  }

  private synchronized void acquire() throws IOException {
    if (users++ == 0) {
      running = new RunningCluster(size, configuration);
      IntStream.range(0, size).forEach(this::start);
      await(() ->
          IntStream.range(0, size).allMatch(this::seesAllPeers)
              ? null
              : "the nodes did not discover each other");
      schema.forEach(statement -> node(0).execute(statement));
      awaitConvergence();
    }
  }

  /// JUnit calls the "after" callbacks even if [#acquire] failed or never ran.
  private synchronized void release() throws IOException {
    if (users > 0 && --users == 0) {
      try (RunningCluster _ = running) {
        running = null;
      }
    }
  }

  private boolean seesAllPeers(int index) {
    return node(index).members().stream()
            .filter(member -> member.state() == Member.State.ALIVE)
            .count()
        == size - 1;
  }

  private synchronized String partitionHint() {
    return running().isPartitioned() ? "; the cluster is still partitioned, see heal()" : "";
  }

  private synchronized List<Integer> runningIndexes() {
    return running().runningIndexes();
  }

  private RunningCluster running() {
    if (running == null) {
      throw new IllegalStateException(
          "the cluster is not running; annotate its field with @RegisterExtension");
    }
    return running;
  }

  /// Polls until `problemCheck` returns null.
  private void await(Supplier<@Nullable String> problemCheck) {
    long startNanos = System.nanoTime();
    for (String problem = problemCheck.get(); problem != null; problem = problemCheck.get()) {
      if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0) {
        throw new AssertionError("after " + timeout.toMillis() + " ms, " + problem);
      }
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException interrupt) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted while waiting: " + problem, interrupt);
      }
    }
  }
}
