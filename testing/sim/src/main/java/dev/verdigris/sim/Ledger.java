package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.sim.check.Claims;
import dev.verdigris.sim.check.ModelReplica;
import dev.verdigris.sim.check.ReplicaState;
import java.util.List;
import java.util.TreeMap;

/// Every transaction that any node ever committed: what the cluster owes.
final class Ledger {
  private final ModelReplica model = new ModelReplica();
  private final TreeMap<ActorId, ActorVersions> owed = new TreeMap<>();
  private long commits;

  /// A node has committed a transaction of its own.
  ///
  /// @param chunks all of it, read back at once
  void committed(ActorId actor, ActorVersions own, List<Changeset.Full> chunks) {
    commits++;
    owed.put(actor, own);
    chunks.forEach(
        chunk ->
            model.merge(
                new Changeset.Full(
                    chunk.actor(),
                    chunk.version(),
                    chunk.changes().stream()
                        .filter(change -> Tables.areShown(change.table()))
                        .toList(),
                    chunk.seqs(),
                    chunk.lastSeq(),
                    chunk.timestamp())));
  }

  long commits() {
    return commits;
  }

  /// What everyone holds of an actor once everything has arrived everywhere.
  ActorVersions owed(ActorId actor) {
    return owed.getOrDefault(actor, ActorVersions.EMPTY);
  }

  /// @throws dev.verdigris.model.InvariantViolation if the node claims what its rows do not show
  void checkClaims(SimHost host) {
    Claims.checkAlways(holdings(host), model);
  }

  /// @throws dev.verdigris.model.InvariantViolation if anything is missing or wrong at the node
  void checkAtRest(SimHost host) {
    Claims.checkAtRest(holdings(host), model);
  }

  private static ReplicaState holdings(SimHost host) {
    return new ReplicaState(host.toString(), host.books(), host.store.rows());
  }
}
