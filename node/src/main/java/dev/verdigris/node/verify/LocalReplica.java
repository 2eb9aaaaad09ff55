package dev.verdigris.node.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.PackedKey;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ContentVerification;
import dev.verdigris.store.StoreException;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/// Performs verification requests on this node's database, for local runs and for peers alike.
/// Thread-safe.
final class LocalReplica {
  /// The most rows that peers may have queued for a recheck. Further ones wait for the next pass.
  private static final int HINTS_MAX = 4_096;

  private static final VerifyResponse BUSY =
      new VerifyResponse.Failed(
          VerifyResponse.Cause.REJECTED,
          "a node with little memory is transferring large rows; try again later");

  private static final System.Logger LOG = System.getLogger(ReplicaVerifier.class.getName());

  private final ActorId actor;
  private final ContentVerification store;
  private final ProblemRegistry problems;
  private final LargeRowLimits largeRows;
  private final Divergence divergence;
  private final Map<TableRef, Set<PackedKey>> hints = new TreeMap<>(); // guarded by this
  private final AtomicLong rowsCompared = new AtomicLong();
  private final AtomicLong rowsRepaired = new AtomicLong();

  LocalReplica(
      ActorId actor,
      ContentVerification store,
      ProblemRegistry problems,
      LargeRowLimits largeRows) {
    this.actor = actor;
    this.store = store;
    this.problems = problems;
    this.largeRows = largeRows;
    divergence = new Divergence(store, problems);
  }

  /// Like [#perform], and logs repairs. The peer logs the individual rows.
  VerifyResponse performForPeer(VerifyRequest request) {
    VerifyResponse response = perform(request);
    if (response instanceof VerifyResponse.Repaired(var results)
        && results.contains(VerifyResponse.RepairResult.WRITTEN)) {
      LOG.log(
          Level.WARNING,
          "repaired rows for `verdigris cluster verify --repair` on a peer rows={0}",
          Collections.frequency(results, VerifyResponse.RepairResult.WRITTEN));
    }
    return response;
  }

  VerifyResponse perform(VerifyRequest request) {
    if (request instanceof VerifyRequest.Recheck(var table, var keys)) {
      addHints(table, keys);
      return new VerifyResponse.Accepted();
    }
    if (request instanceof VerifyRequest.Fetch && largeRows.isBusy()) {
      return BUSY;
    }
    if (request instanceof VerifyRequest.FindAbsent && problems.has(ProblemCode.CORRUPT_DATABASE)) {
      return new VerifyResponse.Failed(
          VerifyResponse.Cause.REJECTED, "the peer's database is corrupt, and may have lost rows");
    }
    try {
      VerifyResponse response = store.verify(request);
      if (request instanceof VerifyRequest.Repair repair
          && response instanceof VerifyResponse.Repaired(var results)) {
        for (int i = 0; i < results.size(); i++) {
          if (results.get(i) == VerifyResponse.RepairResult.WRITTEN) {
            rowsRepaired.incrementAndGet();
            divergence.remove(repair.table(), repair.repairs().get(i).target().key());
          }
        }
      }
      return response;
    } catch (StoreException | SqliteException | InvariantViolationError failure) {
      return new VerifyResponse.Failed(VerifyResponse.Cause.ERROR, FailureReason.of(failure));
    }
  }

  private synchronized void addHints(TableRef table, List<PackedKey> keys) {
    if (!keys.isEmpty() && hints.values().stream().mapToInt(Set::size).sum() < HINTS_MAX) {
      hints.computeIfAbsent(table, _ -> new TreeSet<>()).addAll(keys);
    }
  }

  /// Returns and clears the rows that peers have asked this node to recheck.
  synchronized Map<TableRef, Set<PackedKey>> takeHints() {
    var taken = new TreeMap<>(hints);
    hints.clear();
    return taken;
  }

  boolean isKnownToBeBad() {
    return problems.has(ProblemCode.DIVERGENCE) || problems.has(ProblemCode.CORRUPT_DATABASE);
  }

  ActorId actor() {
    return actor;
  }

  ContentVerification store() {
    return store;
  }

  Divergence divergence() {
    return divergence;
  }

  void countCompared(long rows) {
    rowsCompared.addAndGet(rows);
  }

  long rowsCompared() {
    return rowsCompared.get();
  }

  long rowsRepaired() {
    return rowsRepaired.get();
  }
}
