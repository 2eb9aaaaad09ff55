package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.sim.check.ModelReplica;
import dev.verdigris.sim.check.ReplicaCheck;
import dev.verdigris.sim.check.ReplicaState;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// Records every transaction committed on any node, which defines the expected converged state.
final class CommitLedger {
  private final ModelReplica model = new ModelReplica();
  private final TreeMap<ActorId, ActorVersions> expected = new TreeMap<>();
  private final TreeSet<ActorId> forked = new TreeSet<>();
  private long commits;
  private boolean isDamaged;

  /// Records a local commit.
  ///
  /// @param chunks the complete transaction, read back immediately after the commit
  void committed(ActorId actor, ActorVersions own, List<Changeset.Full> chunks) {
    commits++;
    expected.put(actor, own);
    chunks.forEach(chunk ->
        model.merge(
            new Changeset.Full(
                chunk.actor(),
                chunk.version(),
                chunk.changes().stream()
                    .filter(change -> ComparedRows.isCompared(change.table()))
                    .toList(),
                chunk.seqs(),
                chunk.lastSeq(),
                chunk.timestamp())));
  }

  /// Records that a second copy of an actor's database is in use.
  void forked(ActorId actor) {
    forked.add(actor);
  }

  boolean isForked(ActorId actor) {
    return forked.contains(actor);
  }

  boolean hasForks() {
    return !forked.isEmpty();
  }

  long commits() {
    return commits;
  }

  /// Returns the versions of an actor that every node must have after convergence.
  ActorVersions expected(ActorId actor) {
    return expected.getOrDefault(actor, ActorVersions.EMPTY);
  }

  /// Checks a node's rows against its version vector.
  ///
  /// @throws dev.verdigris.model.InvariantViolationError if they contradict each other
  void checkInvariants(SimHost host) {
    if (!isDamaged) {
      ReplicaCheck.checkAlways(replicaState(host), model);
    }
  }

  /// Suspends [#checkInvariants] while rows that a fault has altered await their repair.
  void setDamaged(boolean damaged) {
    isDamaged = damaged;
  }

  /// Checks a node after convergence.
  ///
  /// @throws dev.verdigris.model.InvariantViolationError if any data is missing or wrong
  void checkConverged(SimHost host) {
    ReplicaCheck.checkConverged(replicaState(host), model);
  }

  private ReplicaState replicaState(SimHost host) {
    return new ReplicaState(
        host.toString(), host.versionVector(), FaultyStore.of(host).rows(), forked);
  }
}
