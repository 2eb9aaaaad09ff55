package dev.verdigris.bench.chaos;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/// Checks read-your-writes for one round. One thread keeps raising a few counters on one node. A thread
/// for each node reads them with the tokens of earlier writes, also while that node catches up and sync
/// omits the overwritten values.
final class TokenClient {
  static final String TABLE = "counter (round, id, n INTEGER, PRIMARY KEY (round, id))";

  private static final int COUNTERS = 4;
  private static final Duration THINK_TIME = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record Write(String token, int counter, long value) {}

  private final History history;
  private final int round;
  private final List<Write> writes = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final LongAdder reads = new LongAdder();
  private volatile boolean isStopping;

  /// Confined to the writing thread.
  private long lastValue;

  TokenClient(History history, int round) {
    this.history = history;
    this.round = round;
  }

  void start(List<ChaosNode> nodes, Random random) {
    ChaosNode writer = nodes.get(random.nextInt(nodes.size()));
    repeat("token-writer", () -> write(writer));
    for (ChaosNode node : nodes) {
      var choice = new Random(random.nextLong());
      repeat(node.name() + "-token-reader", () -> read(node, choice));
    }
  }

  /// Waits for the current requests, and returns the number of reads that were checked.
  long stop() throws InterruptedException {
    isStopping = true;
    for (Thread thread : threads) {
      thread.join();
    }
    return reads.sum();
  }

  private void repeat(String name, Runnable request) {
    Runnable loop =
        () -> {
          while (!isStopping) {
            try {
              request.run();
            } catch (ClientException _) {
              // The node is down, or has not received the write in time.
            } catch (RuntimeException failure) {
              history.recordViolation(name + " failed: " + failure);
            }
            LockSupport.parkNanos(THINK_TIME.toNanos());
          }
        };
    threads.add(Thread.ofPlatform().daemon().name(name).start(loop));
  }

  /// A request that has timed out can still commit later, so no statement lowers a counter.
  private void write(ChaosNode node) {
    long value = ++lastValue;
    int counter = (int) (value % COUNTERS);
    String token =
        node.client()
            .newSession()
            .transact(
                Statement.of(
                    "INSERT INTO counter VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET n = max(n,"
                        + " excluded.n)",
                    round,
                    counter,
                    value))
            .position();
    if (token != null) {
      writes.add(new Write(token, counter, value));
    }
  }

  private void read(ChaosNode node, Random random) {
    if (writes.isEmpty()) {
      return;
    }
    // Of two writes the later one, since a node that has missed some lacks the recent ones.
    int candidate = random.nextInt(writes.size());
    Write write = writes.get(Math.max(candidate, random.nextInt(writes.size())));
    var session = node.client().newSession();
    session.positions().add(write.token());
    var seen = new long[1];
    session.query(
        Statement.of(
            "SELECT ifnull(max(n), 0) FROM counter WHERE round = ? AND id = ?",
            round,
            write.counter()),
        TIMEOUT,
        row -> seen[0] = Long.parseLong(String.valueOf(row.getFirst())));
    reads.increment();
    if (seen[0] < write.value()) {
      history.recordViolation(
          "%s showed %d to a read with the token of %s".formatted(node.name(), seen[0], write));
    }
  }
}
