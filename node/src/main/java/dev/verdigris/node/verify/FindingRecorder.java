package dev.verdigris.node.verify;

import dev.verdigris.crr.types.LocalNames;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyListener;
import java.lang.System.Logger.Level;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Records what one run finds about the local replica: it logs each difference and keeps the
/// [Divergence] list up to date. Confined to the thread of the run.
class FindingRecorder implements VerifyListener {
  /// The most rows that one run logs. The metrics and `cluster verify` count all.
  private static final int LOGGED_MAX = 100;

  private static final System.Logger LOG = System.getLogger(ReplicaVerifier.class.getName());

  private final LocalReplica local;
  private @Nullable SortedMap<TableRef, LocalNames> names;
  private int logged;

  FindingRecorder(LocalReplica local) {
    this.local = local;
  }

  final SortedMap<TableRef, LocalNames> names() {
    if (names == null) {
      names = local.store().localNames();
    }
    return names;
  }

  @Override
  public void onDifference(Difference difference) {
    RowReport report = RowReport.of(difference, names());
    boolean isLocal = difference.node().equals(local.actor());
    if (difference.outcome() == Difference.Outcome.REPAIRED) {
      log(
          Level.WARNING,
          "repaired a row that differed from its peers node=" + difference.node(),
          report);
    } else if (isLocal && local.divergence().add(report)) {
      log(
          Level.ERROR,
          "a row differs from a peer and was not repaired; run `verdigris cluster verify` outcome="
              + report.outcome(),
          report);
    }
  }

  private void log(Level level, String message, RowReport report) {
    if (logged++ < LOGGED_MAX) {
      LOG.log(level, "{0} {1}", message, report.fields());
    }
  }

  /// Agreement with another peer proves nothing, since that peer may have copied this node's row.
  @Override
  public void onLocalRowCorrect(TableRef table, PackedKey key, ActorId peer) {
    Difference listed = local.divergence().find(table, key);
    if (listed != null && listed.peer().equals(peer)) {
      local.divergence().remove(table, key);
    }
  }

  @Override
  public void onRangeCompared(TableRef table, long rows) throws InterruptedException {
    local.countCompared(rows);
    local.divergence().save();
  }
}
