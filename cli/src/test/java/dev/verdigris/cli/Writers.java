package dev.verdigris.cli;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Programs that write row after row into a table `t (id, ...)`, each into the next node that takes
/// it, and keep what was acknowledged.
final class Writers implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final long THINK_NANOS = 30_000_000;

  private final List<VerdigrisClient> nodes;
  private final AtomicLong nextId;
  private final Set<Long> acknowledged = new ConcurrentSkipListSet<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopping;

  /// One for each node.
  Writers(List<VerdigrisClient> nodes, AtomicLong nextId) {
    this.nodes = nodes;
    this.nextId = nextId;
    for (int first = 0; first < nodes.size(); first++) {
      int node = first;
      threads.add(Thread.ofPlatform().name("writer-" + first).start(() -> run(node)));
    }
  }

  private void run(int first) {
    int node = first;
    while (!stopping) {
      long id = nextId.getAndIncrement();
      while (!write(node, id)) {
        node = (node + 1) % nodes.size();
      }
      acknowledged.add(id);
      LockSupport.parkNanos(THINK_NANOS);
    }
  }

  /// @return false if the node stops or starts: whether the row is in is not known
  private boolean write(int node, long id) {
    try {
      nodes
          .get(node)
          .transact(
              List.of(Statement.of("INSERT INTO t (id) VALUES (?) ON CONFLICT DO NOTHING", id)),
              PATIENCE);
      return true;
    } catch (ClientException _) {
      return false;
    }
  }

  int count() {
    return acknowledged.size();
  }

  /// All that was acknowledged until now.
  Set<Long> acknowledged() {
    return Set.copyOf(acknowledged);
  }

  @Override
  public void close() {
    stopping = true;
    threads.forEach(
        thread -> {
          try {
            thread.join();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
  }
}
