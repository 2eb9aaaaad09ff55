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

/// Clients that continuously insert rows into the table `t` and record which were acknowledged. A
/// failed insert is retried on the next node.
final class Writers implements AutoCloseable {
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);
  private static final long THINK_NANOS = 30_000_000;

  private final List<VerdigrisClient> nodes;
  private final AtomicLong nextId;
  private final Set<Long> acknowledged = new ConcurrentSkipListSet<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopping;

  /// Starts one writer thread per node.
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

  /// @return false if the request failed, in which case the row may or may not have been written
  private boolean write(int node, long id) {
    try {
      nodes
          .get(node)
          .transact(
              List.of(Statement.of("INSERT INTO t (id) VALUES (?) ON CONFLICT DO NOTHING", id)),
              WRITE_TIMEOUT);
      return true;
    } catch (ClientException _) {
      return false;
    }
  }

  int count() {
    return acknowledged.size();
  }

  /// Returns the IDs of all rows acknowledged so far.
  Set<Long> acknowledged() {
    return Set.copyOf(acknowledged);
  }

  @Override
  public void close() {
    stopping = true;
    threads.forEach(thread -> {
      try {
        thread.join();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    });
  }
}
