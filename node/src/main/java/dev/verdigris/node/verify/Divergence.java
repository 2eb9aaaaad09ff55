package dev.verdigris.node.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.types.LocalNames;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.PackedKey;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ContentVerification;
import dev.verdigris.store.StoreException;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.TableRef;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The local rows that are, or may be, wrong. The node has the `divergence` problem while there is
/// one. Thread-safe.
final class Divergence {
  /// Further rows are not listed. A later pass finds them again once there is room.
  static final int ROWS_MAX = 1_000;

  private record Row(String table, PackedKey key) {
    static Row of(Difference difference) {
      return new Row(difference.table().name(), difference.key());
    }
  }

  private static final System.Logger LOG = System.getLogger(ReplicaVerifier.class.getName());

  private final ContentVerification store;
  private final ProblemRegistry problems;
  private final Map<Row, RowReport> open = new ConcurrentHashMap<>();
  private final ReentrantLock saveLock = new ReentrantLock();
  private boolean isSaved = true; // guarded by this, as are the changes to `open`

  /// Loads the rows that were listed when the node stopped.
  Divergence(ContentVerification store, ProblemRegistry problems) {
    this.store = store;
    this.problems = problems;
    List<Difference> saved = store.loadDivergence();
    if (!saved.isEmpty()) {
      SortedMap<TableRef, LocalNames> names = store.localNames();
      saved.forEach(difference -> add(RowReport.of(difference, names)));
      isSaved = true;
    }
  }

  /// Lists a row, or updates its entry.
  ///
  /// @return whether the row is new in the list
  synchronized boolean add(RowReport report) {
    Row row = Row.of(report.difference());
    RowReport before = open.get(row);
    if (report.equals(before) || before == null && open.size() >= ROWS_MAX) {
      return false;
    }
    open.put(row, report);
    publish();
    return before == null;
  }

  synchronized void remove(TableRef table, PackedKey key) {
    if (open.remove(new Row(table.name(), key)) != null) {
      publish();
    }
  }

  private void publish() {
    isSaved = false;
    if (!open.isEmpty()) {
      problems.raise(
          ProblemCode.DIVERGENCE,
          (open.size() == 1
                  ? "1 row differs"
                  : open.size() + (open.size() == ROWS_MAX ? " or more" : "") + " rows differ")
              + " from a peer without repair ("
              + open.values().iterator().next().fields()
              + "); run `verdigris cluster verify`");
    } else if (problems.clear(ProblemCode.DIVERGENCE)) {
      LOG.log(Level.INFO, "divergence resolved; no row is known to differ from a peer");
    }
  }

  List<Difference> list() {
    return open.values().stream().map(RowReport::difference).toList();
  }

  int size() {
    return open.size();
  }

  @Nullable Difference find(TableRef table, PackedKey key) {
    RowReport listed = open.get(new Row(table.name(), key));
    return listed == null ? null : listed.difference();
  }

  /// Returns whether a changeset has a listed row in a version that had written it when it was
  /// listed. A later write, such as the operator's correction, is not in doubt.
  boolean isAffected(Changeset changeset) {
    if (open.isEmpty() || !(changeset instanceof Changeset.Full full)) {
      return false;
    }
    var stamp = new Stamp(full.actor(), full.version());
    return full.changes().stream()
        .map(change -> open.get(new Row(change.table(), change.key())))
        .anyMatch(listed -> listed != null && listed.difference().stamps().contains(stamp));
  }

  /// Stores the list if it has changed. After a failure, the next call tries again.
  void save() {
    saveLock.lock();
    try {
      synchronized (this) {
        if (isSaved) {
          return;
        }
        isSaved = true;
      }
      store.saveDivergence(list());
    } catch (StoreException | SqliteException failure) {
      LOG.log(
          Level.DEBUG, "cannot save the list of differing rows reason={0}", failure.getMessage());
      synchronized (this) {
        isSaved = false;
      }
    } finally {
      saveLock.unlock();
    }
  }
}
