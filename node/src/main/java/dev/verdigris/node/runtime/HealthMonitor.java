package dev.verdigris.node.runtime;

import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.status.Sampler;
import dev.verdigris.protocol.Identity;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Health;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.database.Store;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/// Detects the problems of an actor that no other part reports: stalls, isolation, parked versions,
/// schema mismatches, an unfinished catch-up and the state of the disk. A poll never waits for the
/// event loop or the database. Thread-safe.
final class HealthMonitor {
  /// The event loop runs only short steps, and peers declare a node down after about this long.
  static final int LOOP_STALL_POLLS = 10;

  /// As long as the default timeout of a transaction, so that the waiting clients are failing.
  static final int WRITER_STALL_POLLS = 30;

  private static final int LIMIT_CHECK_POLLS = 600;
  private static final int ADDRESSES_SHOWN_MAX = 10;
  private static final int TABLES_SHOWN_MAX = 5;

  private static final System.Logger LOG = System.getLogger(HealthMonitor.class.getName());

  private final Store store;
  private final ProblemRegistry problems;
  private final CatchUpStatus catchUp;
  private final Sampler<ProtocolSample> protocol;
  private final Sampler<Long> parked;
  private final Sampler<Boolean> limits = new Sampler<>(this::checkLimits, false);
  private final Sampler<Boolean> schema = new Sampler<>(this::checkSchema, false);
  private volatile long checkedSchemaGeneration = -1;
  private volatile boolean hasParked;
  private long polls;
  private final Instant started = Instant.now();
  private final StallDetector loopStall = new StallDetector();
  private final StallDetector writerStall = new StallDetector();

  /// @param source reads from the event loop, and blocks while that is stalled
  HealthMonitor(
      Store store,
      ProblemRegistry problems,
      CatchUpStatus catchUp,
      Callable<ProtocolSample> source,
      ProtocolSample initial) {
    this.store = store;
    this.problems = problems;
    this.catchUp = catchUp;
    protocol = new Sampler<>(() -> examine(source.call()), initial);
    parked = new Sampler<>(this::countParked, 0L);
    problems.addSource(this::currentProblems);
  }

  /// Starts to poll. The event loop must be running.
  ///
  /// @param onPoll runs first in each poll
  Scheduler.Task start(Scheduler scheduler, Duration period, Runnable onPoll) {
    return scheduler.repeatInline(
        period,
        () -> {
          onPoll.run();
          poll(period);
        });
  }

  /// See [NodeContext#protocolSample].
  ProtocolSample sample() throws InterruptedException {
    return protocol.get();
  }

  private void poll(Duration period) {
    int loopPolls = loopStall.poll(protocol.refresh());
    reportStall(
        ProblemCode.EVENT_LOOP_STALLED,
        loopPolls >= LOOP_STALL_POLLS,
        "the event loop has not responded for "
            + period.multipliedBy(loopPolls).toSeconds()
            + " s");
    int writerPolls = writerStall.poll(store.blockingWriterJob());
    reportStall(
        ProblemCode.WRITER_STALLED,
        writerPolls >= WRITER_STALL_POLLS,
        writerStallMessage(period.multipliedBy(writerPolls)));
    if (polls++ % LIMIT_CHECK_POLLS == 0) {
      var _ = limits.refresh();
    }
    if (store.schemaGeneration() != checkedSchemaGeneration) {
      var _ = schema.refresh();
    }
    DiskSpace space = store.diskSpace();
    report(
        ProblemCode.DISK_NEARLY_FULL,
        space.isNearlyFull(),
        "the disk that stores the database has " + (space.freeBytes() >> 20) + " MiB free");
  }

  private String writerStallMessage(Duration waited) {
    StatementInfo culprit = waited.isZero() ? null : store.statements().writing();
    return "writes have been waiting for "
        + (culprit == null ? "one job of the database writer" : culprit.describe())
        + " for "
        + waited.toSeconds()
        + " s";
  }

  private void reportStall(ProblemCode code, boolean isStalled, String message) {
    if (report(code, isStalled, message)) {
      LOG.log(
          isStalled ? Level.ERROR : Level.WARNING,
          isStalled
              ? "a thread has stalled; the node is unhealthy problem={0}"
              : "a stalled thread has resumed problem={0}",
          code.code());
    }
  }

  /// Returns whether the problem has just begun or ended.
  private boolean report(ProblemCode code, boolean isPresent, String message) {
    return isPresent ? problems.raise(code, message) : problems.clear(code);
  }

  private ProtocolSample examine(ProtocolSample sample) {
    report(
        ProblemCode.ISOLATED,
        sample.isIsolated(),
        "no other node is reachable, so writes do not replicate and reads may be stale");
    reportOutdated(sample.outdatedMembers());
    // A schema change applies parked versions without notifying the event loop.
    if (sample.mayHaveParked() || hasParked) {
      var _ = parked.refresh();
    }
    return sample;
  }

  private void reportOutdated(List<Identity> members) {
    boolean isPresent = !members.isEmpty();
    String message =
        "members run a Verdigris release before 0.6.0, which cannot share a cluster with this"
            + " one; upgrade them to 0.7.0 first: "
            + members.stream().limit(ADDRESSES_SHOWN_MAX).map(Identity::address).toList();
    if (report(ProblemCode.OUTDATED_PEER, isPresent, message) && isPresent) {
      LOG.log(Level.WARNING, "{0} problem={1}", message, ProblemCode.OUTDATED_PEER.code());
    }
  }

  private boolean checkLimits() {
    List<String> near = store.nearLimits();
    return report(
        ProblemCode.LIMIT_NEAR,
        !near.isEmpty(),
        String.join("; ", near) + "; at the limit, changes from other nodes are parked");
  }

  private boolean checkSchema() {
    long generation = store.schemaGeneration();
    Map<String, String> mismatches = store.schemaMismatches();
    checkedSchemaGeneration = generation;
    String message =
        mismatches.entrySet().stream()
            .limit(TABLES_SHOWN_MAX)
            .map(table -> "table " + table.getKey() + ": " + table.getValue())
            .collect(
                Collectors.joining("; ", "this node's schema does not match the cluster's: ", ""));
    boolean isPresent = !mismatches.isEmpty();
    if (report(ProblemCode.SCHEMA_MISMATCH, isPresent, message) && isPresent) {
      LOG.log(Level.WARNING, "{0} problem={1}", message, ProblemCode.SCHEMA_MISMATCH.code());
    }
    return isPresent;
  }

  private long countParked() {
    long count = store.parkedVersionCount();
    hasParked = count > 0;
    report(
        ProblemCode.CHANGES_REJECTED,
        count >= Store.PARKED_VERSIONS_MAX,
        "this node rejects the transactions that it cannot apply, because it has parked " + count);
    report(
        ProblemCode.PARKED_VERSIONS,
        count > 0,
        "transactions from other nodes are parked because they cannot be applied: " + count);
    return count;
  }

  /// Returns the problems that are cheap enough to determine for each request.
  private List<NodeProblem> currentProblems() {
    var current = new ArrayList<NodeProblem>();
    if (store.health() instanceof Health.Unhealthy(var since, var reason)) {
      current.add(new NodeProblem(ProblemCode.DISK_FAILING, since, reason));
    }
    if (!catchUp.isCaughtUp()) {
      current.add(
          new NodeProblem(
              ProblemCode.NOT_CAUGHT_UP,
              started,
              catchUp.isReady()
                  ? "the node has found no peer to catch up with, and acts on its local data; in a"
                      + " new cluster, start all nodes in gossip.bootstrap or remove the missing"
                      + " ones"
                  : "the node has not caught up with its peers since it started"));
    }
    return current;
  }
}
