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

  /// The size from which events continue in another array. Most parts then fit one write to a client.
  private static final int PART_BYTES = EventStream.BATCH_BYTES - 4096;

  private static final Comparator<RowChange> EVENT_ORDER =
      (one, other) -> {
        int byType =
            Boolean.compare(
                one.type() == EventJson.ChangeType.DELETE,
                other.type() == EventJson.ChangeType.DELETE);
        return byType == 0 ? Long.compare(one.row(), other.row()) : byType;
      };

  private record Batch(EventChannel channel, List<EventChannel.Part> parts, boolean endsBatch) {}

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
    boolean isBulk = differences.size() >= ResultWriter.BATCH_CHANGES;
    if (isBulk) {
      results.beginBulk(query.number());
    }
    var changes = new ArrayList<RowChange>();
    var unwritten = new ArrayList<RowChange>();
    boolean isConsistent = true;
    for (Difference difference : differences) {
      long row = isBulk ? rowInBulk(query, difference) : difference.row();
      RowChange change = resolve(query, difference, row);
      if (change == null) {
        isConsistent = false;
      } else if (isUnpublishedMove(query, difference, change)) {
        query.markUnpublishedMove();
        results.changeRow(query.number(), change);
      } else if (isBulk && (row != 0 || !difference.existedBefore())) {
        unwritten.add(change);
      } else {
        changes.add(change);
        results.changeRow(query.number(), change); // The next lookup of its key must see this.
      }
    }
    if (isBulk) {
      unwritten.sort(EVENT_ORDER);
      results.changeRows(query.number(), unwritten, isLast && query.isOpen());
      changes.addAll(unwritten);
    }
    if (changes.size() > unwritten.size()) {
      changes.sort(EVENT_ORDER);
    }
    boolean endsBatch = isLast && isConsistent;
    if (query.isOpen() && (!changes.isEmpty() || endsBatch && query.isMidBatch())) {
      log(query, changes, endsBatch);
      query.setMidBatch(!endsBatch);
    }
    return isConsistent;
  }

  /// Returns the ID of the changed row if its key determines it, and otherwise 0.
  private long rowInBulk(LiveQuery query, Difference difference) {
    return difference.before() == null
        ? difference.row()
        : results.findUnique(query.number(), difference.key());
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
    unpublished.add(
        new Batch(table.channel(), List.of(new EventChannel.Part(lines, table.nextBatch())), true));
  }

  /// Passes the queued events to the subscribers, once they would survive a process crash.
  void publish() {
    if (!unpublished.isEmpty()) {
      if (!results.isRecoverable()) {
        results.commitChanges();
      }
      boolean isSmall = isSmall();
      for (Batch batch : unpublished) {
        EventChannel.Part first = batch.parts().getFirst();
        if (batch.parts().size() > 1) {
          batch.channel().publishInParts(batch.parts(), batch.endsBatch());
        } else if (isSmall) {
          batch.channel().publishAndSend(first.lines(), first.lastChange(), batch.endsBatch());
        } else {
          batch.channel().publish(first.lines(), first.lastChange(), batch.endsBatch());
        }
      }
      unpublished.clear();
    }
  }

  private boolean isSmall() {
    int sends = 0;
    for (Batch batch : unpublished) {
      sends += batch.channel().subscriberCount();
      if (sends > DIRECT_SENDS_MAX
          || batch.parts().size() > 1
          || batch.parts().getFirst().lines().length > DIRECT_BYTES_MAX) {
        return false;
      }
    }
    return true;
  }

  /// @param knownRow the ID of the changed row; 0 if it is new or must be looked up
  /// @return null if the changed row is not in the stored result
  private @Nullable RowChange resolve(LiveQuery query, Difference difference, long knownRow) {
    long key = difference.key();
    byte[] cells = difference.after();
    if (!difference.existedBefore()) {
      return new RowChange(
          EventJson.ChangeType.INSERT, query.nextRow(), key, Objects.requireNonNull(cells));
    }
    byte[] old = difference.before();
    long row = knownRow == 0 && old != null ? results.find(query.number(), key, old) : knownRow;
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
    results.appendChanges(query, query.lastChange() + 1, changes);
    json.clear();
    var parts = new ArrayList<EventChannel.Part>(1);
    long historyBytes = 0;
    for (RowChange change : changes) {
      if (json.length() >= PART_BYTES) {
        parts.add(new EventChannel.Part(json.toByteArray(), query.lastChange()));
        json.clear();
      }
      historyBytes += ResultTables.changeBytes(change.cells().length);
      EventJson.change(
          json, query, change.type(), change.row(), change.cells(), query.nextChange());
    }
    parts.add(new EventChannel.Part(json.toByteArray(), query.lastChange()));
    history.count(query, historyBytes);
    unpublished.add(new Batch(query.channel(), parts, endsBatch));
    if (json.array().length > RETAINED_BUFFER_BYTES_MAX) {
      json = new JsonBytes();
    }
  }
}
