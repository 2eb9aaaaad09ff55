package dev.verdigris.verify;

import dev.verdigris.model.ActorId;
import java.util.List;

/// Makes the local rows at least as recent as those of one peer, for the versions that both have stored.
public final class RepairPass implements VerifyListener {
  private final ActorId self;
  private final VerifyListener findings;
  private boolean hasUnrepairedRow;

  private RepairPass(ActorId self, VerifyListener findings) {
    this.self = self;
    this.findings = findings;
  }

  /// Compares all tables, and returns whether the local replica then lacks no cell that the peer had.
  ///
  /// @param replicas must have no other peer. A witness's newer cell could postpone a row's repair
  /// @param findings receives the differences
  public static boolean run(ReplicaAccess replicas, VerifyOptions options, VerifyListener findings)
      throws InterruptedException {
    var pass = new RepairPass(replicas.self(), findings);
    var verification = new Verification(replicas, replicas.peers(), options, pass);
    List<TableRef> tables = verification.listTables();
    if (!awaitVersions(replicas, tables)) {
      return false;
    }
    for (TableRef table : tables) {
      verification.compare(table);
    }
    return !pass.hasUnrepairedRow
        && verification.unreadableTables().isEmpty()
        && verification.statuses().containsValue(PeerStatus.COMPARED)
        && awaitVersions(replicas, tables);
  }

  /// The comparison skips the cells of versions in flight.
  private static boolean awaitVersions(ReplicaAccess replicas, List<TableRef> tables)
      throws InterruptedException {
    return tables.isEmpty() || VersionBarrier.await(replicas, tables.getFirst()).isEmpty();
  }

  /// An undecided row is damaged, not outdated, and is left to a comparison with witnesses.
  @Override
  public void onDifference(Difference difference) {
    if (difference.node().equals(self) && difference.outcome() != Difference.Outcome.UNDECIDED) {
      hasUnrepairedRow |= difference.outcome() != Difference.Outcome.REPAIRED;
      findings.onDifference(difference);
    }
  }
}
