package dev.verdigris.bench.chaos;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Runs the [SerialWorkload] on the cluster and on the [ReferenceDatabase], on a thread of its own.
/// It moves between the nodes, but no two of its transactions are concurrent.
final class SerialClient {
  /// Each transaction inserts its number. It thus commits at most once, and only on a node that has
  /// all earlier ones.
  static final String STEP_TABLE = "step (n INTEGER PRIMARY KEY, seen INTEGER CHECK (seen = n))";

  private static final Duration THINK_TIME = Duration.ofMillis(200);
  private static final int HANDOVER_POLLS = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(4);

  /// The groups of transactions that run after a round's faults. A fault on the current writer
  /// stalls this client, so a round could otherwise have almost none.
  private static final int FINAL_GROUPS = 20;

  private final List<ChaosNode> nodes;
  private final ReferenceDatabase reference;
  private final History history;
  private final Random random;
  private final SerialWorkload workload;
  private @Nullable Thread thread;
  private volatile boolean isStopping;
  private volatile String lastFailure = "none";
  private ChaosNode writer;
  private long steps;

  SerialClient(List<ChaosNode> nodes, ReferenceDatabase reference, History history, long seed) {
    this.nodes = List.copyOf(nodes);
    this.writer = nodes.getFirst();
    this.reference = reference;
    this.history = history;
    this.random = new Random(seed);
    this.workload = new SerialWorkload(random.nextLong());
  }

  void start() {
    isStopping = false;
    thread = Thread.ofPlatform().daemon().name("serial-client").start(this::run);
  }

  /// Waits for the final groups, and returns the number of transactions in all rounds.
  long stop() throws InterruptedException {
    isStopping = true;
    if (thread != null && !thread.join(STOP_TIMEOUT)) {
      throw new ViolationException("a serial transaction did not commit: " + lastFailure);
    }
    return steps;
  }

  private void run() {
    try {
      int finalGroups = 0;
      while (finalGroups < FINAL_GROUPS) {
        ChaosNode node = nextWriter();
        if (node != null) {
          List<List<String>> transactions = workload.next();
          transactions.forEach(transaction -> commit(node, transaction));
          transactions.stream().flatMap(List::stream).forEach(reference::execute);
          finalGroups += isStopping ? 1 : 0;
        }
      }
    } catch (RuntimeException failure) {
      history.recordViolation("the serial client failed: " + failure);
    }
  }

  /// Returns a node that has all transactions, or null. It waits a little for another node than the
  /// last writer, because a node acts first on the rows that it has written itself.
  private @Nullable ChaosNode nextWriter() {
    var candidates = new ArrayList<>(nodes);
    candidates.remove(writer);
    Collections.shuffle(candidates, random);
    for (int poll = 0; poll < HANDOVER_POLLS; poll++) {
      LockSupport.parkNanos(THINK_TIME.toNanos());
      for (ChaosNode node : candidates) {
        if (hasSteps(node, steps)) {
          writer = node;
          return node;
        }
      }
    }
    return hasSteps(writer, steps) ? writer : null;
  }

  /// Retries on the same node, because a request without a response may have committed there.
  private void commit(ChaosNode node, List<String> transaction) {
    var statements = new ArrayList<Statement>();
    statements.add(Statement.of("INSERT INTO step (n, seen) SELECT ?, count(*) FROM step", steps));
    transaction.forEach(sql -> statements.add(Statement.of(sql)));
    while (!tryCommit(node, statements) && !hasSteps(node, steps + 1)) {
      LockSupport.parkNanos(THINK_TIME.toNanos());
    }
    steps++;
  }

  private boolean tryCommit(ChaosNode node, List<Statement> statements) {
    try {
      node.client().transact(statements, TIMEOUT);
      return true;
    } catch (ClientException failure) {
      lastFailure = node.name() + ": " + failure.getMessage();
      return false;
    }
  }

  private static boolean hasSteps(ChaosNode node, long count) {
    try {
      return node.column("SELECT count(*) FROM step").equals(List.of(Long.toString(count)));
    } catch (ClientException _) {
      return false; // The node is down, or does not have the table yet.
    }
  }
}
