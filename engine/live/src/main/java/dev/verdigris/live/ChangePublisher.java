package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Applies differences to the stored results, assigns change IDs, and publishes the changes.
/// Guarded by the engine's lock.
final class ChangePublisher {
  /// The largest serialization buffer that is retained for reuse.
  private static final int RETAINED_BUFFER_BYTES_MAX = 1 << 20;

  /// The most socket writes that the publishing thread performs itself. More are left to the
  /// subscribers' threads, which run in parallel.
  static final int DIRECT_SENDS_MAX = 4;

  /// The limit on the events of each of those writes.
  private static final int DIRECT_BYTES_MAX = 16 << 10;

  private static final Comparator<RowChange> EVENT_ORDER =
      Comparator.comparing((RowChange change) -> change.type() == EventJson.ChangeType.DELETE)
          .thenComparingLong(RowChange::row);

  private record Batch(EventChannel channel, byte[] lines, long lastChange, boolean endsBatch) {}

  private final ResultWriter results;
  private final ChangeHistory history;
  private final List<Batch> unpublished = new ArrayList<>();
  private JsonBytes json = new JsonBytes();

  ChangePublisher(ResultWriter results, ChangeHistory history) {
    this.results = results;
    this.history = history;
  }

  /// Stores the changes to a result and queues them for [#publish]. Inserts and updates come before
  /// deletes, and each group is ordered by row ID.
  ///
  /// @param isLast whether the differences complete a transaction
  /// @return false if a changed row was missing from the stored result, which is then inconsistent
  ///     and needs a full re-evaluation
  boolean add(LiveQuery query, List<Difference> differences, boolean isLast) {
    var changes = new ArrayList<RowChange>(differences.size());
    boolean isConsistent = true;
    for (Difference difference : differences) {
      RowChange change = resolve(query, difference);
      if (change == null) {
        isConsistent = false;
        continue;
      }
      if (isUnpublishedMove(query, difference, change)) {
        query.markUnpublishedMove();
      } else {
        changes.add(change);
      }
      results.changeRow(query.number(), change);
    }
    boolean endsBatch = isLast && isConsistent;
    if (query.isOpen() && (!changes.isEmpty() || endsBatch && query.isMidBatch())) {
      log(query, changes, endsBatch);
      query.setMidBatch(!endsBatch);
    }
    return isConsistent;
  }

  /// Returns whether only the sort key of a row changes, and the subscribers do not receive it.
  private boolean isUnpublishedMove(LiveQuery query, Difference difference, RowChange change) {
    if (change.type() != EventJson.ChangeType.UPDATE
        || query.publishesSortKeys()
        || !SortKeys.hasKey(change.cells())) {
      return false;
    }
    byte[] before = difference.before();
    byte[] old = before == null ? results.cells(query.number(), change.row()) : before;
    return old != null && SortKeys.haveEqualCells(old, change.cells());
  }

  /// Queues the events of a table, which are not stored.
  void add(TableUpdates table, byte[] lines) {
    unpublished.add(new Batch(table.channel(), lines, table.nextBatch(), true));
  }

  /// Passes the queued events to the subscribers, once they would survive a process crash.
  void publish() {
    if (!unpublished.isEmpty()) {
      if (!results.isRecoverable()) {
        results.commit();
      }
      boolean isSmall = isSmall();
      for (Batch batch : unpublished) {
        if (isSmall) {
          batch.channel().publishAndSend(batch.lines(), batch.lastChange(), batch.endsBatch());
        } else {
          batch.channel().publish(batch.lines(), batch.lastChange(), batch.endsBatch());
        }
      }
      unpublished.clear();
    }
  }

  private boolean isSmall() {
    int sends = 0;
    for (Batch batch : unpublished) {
      sends += batch.channel().subscriberCount();
      if (sends > DIRECT_SENDS_MAX || batch.lines().length > DIRECT_BYTES_MAX) {
        return false;
      }
    }
    return true;
  }

  /// @return null if the changed row is not in the stored result
  private @Nullable RowChange resolve(LiveQuery query, Difference difference) {
    long key = difference.key();
    byte[] cells = difference.after();
    if (!difference.existedBefore()) {
      return new RowChange(
          EventJson.ChangeType.INSERT, query.nextRow(), key, Objects.requireNonNull(cells));
    }
    byte[] old = difference.before();
    long row = old == null ? difference.row() : results.find(query.number(), key, old);
    if (row == 0) {
      return null;
    }
    if (cells != null) {
      return new RowChange(EventJson.ChangeType.UPDATE, row, key, cells);
    }
    byte[] last = old == null ? results.cells(query.number(), row) : old;
    if (last == null) {
      return null;
    }
    query.countRows(-1);
    return new RowChange(EventJson.ChangeType.DELETE, row, key, last);
  }

  private void log(LiveQuery query, List<RowChange> changes, boolean endsBatch) {
    changes.sort(EVENT_ORDER);
    json.clear();
    for (RowChange change : changes) {
      long id = query.nextChange();
      results.appendChange(query, id, change);
      history.count(query, ResultTables.changeBytes(change.cells().length));
      EventJson.change(json, query, change.type(), change.row(), change.cells(), id);
    }
    unpublished.add(new Batch(query.channel(), json.toByteArray(), query.lastChange(), endsBatch));
    if (json.array().length > RETAINED_BUFFER_BYTES_MAX) {
      json = new JsonBytes();
    }
  }
}
