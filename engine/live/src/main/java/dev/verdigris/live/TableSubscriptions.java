package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.store.WriteSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/// The tables whose updates have subscribers: streams for clients, and feeds for this process.
/// Guarded by the lock of the [LiveThread].
final class TableSubscriptions {
  private final Map<String, TableUpdates> tables = new HashMap<>();
  private final Map<String, TableUpdates> view = Collections.unmodifiableMap(tables);
  private final List<KeyFeed> feeds = new ArrayList<>();
  private final JsonBytes json = new JsonBytes();
  private final MemoryAccount bufferedBytes;
  private final ChangePublisher publisher;
  private final Consumer<Runnable> afterCommit;

  /// @param afterCommit runs an action once the events of the current step have been committed
  TableSubscriptions(
      MemoryAccount bufferedBytes, ChangePublisher publisher, Consumer<Runnable> afterCommit) {
    this.bufferedBytes = bufferedBytes;
    this.publisher = publisher;
    this.afterCommit = afterCommit;
  }

  Map<String, TableUpdates> byTable() {
    return view;
  }

  boolean isEmpty() {
    return tables.isEmpty() && feeds.isEmpty();
  }

  /// @throws SubscriptionRejectedException if `snapshot` lacks one of the tables
  KeyFeed follow(Collection<String> names, Runnable wake, Snapshot snapshot) {
    var keyColumns = new HashMap<String, List<String>>();
    names.forEach(table -> keyColumns.put(table, keyColumns(table, snapshot)));
    feeds.add(new KeyFeed(keyColumns, bufferedBytes, wake));
    return feeds.getLast();
  }

  private static List<String> keyColumns(String table, Snapshot snapshot) {
    List<String> keys = snapshot.primaryKeyColumns(table);
    if (keys.isEmpty()) {
      throw new SubscriptionRejectedException(
          SubscriptionRejectedException.Reason.NOT_REPLICATED,
          "table not found in schema: " + table);
    }
    return keys;
  }

  /// Subscribes a new stream to the updates of a table.
  ///
  /// @throws SubscriptionRejectedException if `snapshot` has no such table
  Subscription subscribe(String table, Snapshot snapshot) {
    TableUpdates updates = tables.get(table);
    if (updates == null) {
      updates =
          new TableUpdates(UUID.randomUUID(), table, keyColumns(table, snapshot), bufferedBytes);
      tables.put(table, updates);
    }
    var stream = new TableStream(updates.channel());
    updates.channel().add(stream);
    return new Subscription(updates.id(), null, stream, () -> new byte[0]);
  }

  /// Ends the streams and feeds of each table that was dropped or whose primary key changed.
  void onSchemaChanged(Snapshot snapshot) {
    for (TableUpdates updates : List.copyOf(tables.values())) {
      if (!updates.keys().equals(snapshot.primaryKeyColumns(updates.table()))) {
        end(updates, "a schema change dropped the table or altered its primary key");
      }
    }
    feeds.forEach(feed -> feed.endIfKeysDiffer(snapshot));
  }

  void addKeys(List<WriteSet> committed) {
    feeds.forEach(feed -> feed.add(committed));
  }

  /// Passes the transactions up to number `finished` to the feeds, and their events to the publisher.
  void addEvents(List<WriteSet> writeSets, long finished, Snapshot snapshot) {
    List<WriteSet> transactions =
        writeSets.stream()
            .filter(each -> each.number() <= finished && !each.isRolledBack())
            .toList();
    addKeys(transactions);
    if (tables.isEmpty()) {
      return;
    }
    var committed = new TouchedRows();
    transactions.forEach(committed::add);
    for (TableUpdates updates : List.copyOf(tables.values())) {
      if (committed.overflowedTables().contains(updates.table())) {
        end(updates, "too many rows were written at once to report them individually");
        continue;
      }
      byte[] lines = updates.lines(snapshot, committed.keys(updates.table()), json);
      if (lines != null) {
        publisher.add(updates, lines);
      }
    }
  }

  private void end(TableUpdates updates, String reason) {
    tables.remove(updates.table());
    afterCommit.accept(
        () -> updates.channel().end(EventJson.error(reason + ": read the table again")));
  }

  /// Removes the tables without subscribers, and updates the memory accounting of the others.
  void maintain() {
    feeds.removeIf(KeyFeed::isEnded);
    tables.values().removeIf(updates -> updates.channel().subscriberCount() == 0);
    tables.values().forEach(updates -> updates.channel().updateBufferedBytes());
  }

  /// Ends all streams without an error.
  void close() {
    feeds.forEach(KeyFeed::end);
    tables.values().forEach(updates -> updates.channel().end(null));
  }
}
