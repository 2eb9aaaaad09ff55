package dev.verdigris.consul;

import dev.verdigris.client.Statement;
import dev.verdigris.consul.Table.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Computes the statements that make this node's rows in one table match Consul. For each entry, it
/// retains only what is needed to detect a change.
final class TableReconciler {
  /// The state of an entry when its row was last known to be correct.
  private record EntryState(long fingerprint, String name) {
    static EntryState of(Entry entry) {
      return new EntryState(entry.fingerprint(), entry.name());
    }
  }

  /// The statements to execute, and the known state after they commit.
  ///
  /// @param upserts the number of statements that write a row; the rest are deletes
  record Changes(List<Statement> statements, int upserts, Map<String, EntryState> nextState) {
    /// Formats the counts for the log.
    @Override
    public String toString() {
      return "+" + upserts + "-" + (statements.size() - upserts);
    }
  }

  private final Table table;
  private final String node;
  private Map<String, EntryState> known = Map.of();

  TableReconciler(Table table, String node) {
    this.table = table;
    this.node = node;
  }

  /// Computes the changes relative to the last committed state.
  Changes diff(Listing<?> listing, long nowMillis) {
    var changed = new ArrayList<Entry>();
    var nextState = new HashMap<String, EntryState>();
    for (Entry entry : listing.entries().values()) {
      EntryState current = EntryState.of(entry);
      nextState.put(entry.id(), current);
      if (!current.equals(known.get(entry.id()))) {
        changed.add(entry);
      }
    }
    return changes(changed, known.keySet(), listing, nextState, nowMillis);
  }

  /// Like [#diff], but for a subset of the entries. Other entries are not affected.
  Changes diffSubset(Collection<? extends Entry> subset, long nowMillis) {
    var statements = new ArrayList<Statement>();
    var nextState = new HashMap<>(known);
    for (Entry entry : subset) {
      EntryState current = EntryState.of(entry);
      if (!current.equals(nextState.put(entry.id(), current))) {
        statements.add(table.upsert(node, entry, nowMillis));
      }
    }
    return new Changes(statements, statements.size(), nextState);
  }

  /// Computes the changes relative to the stored rows, regardless of who wrote them.
  Changes diffAgainstRows(Map<String, Row> rows, Listing<?> listing, long nowMillis) {
    var changed = new ArrayList<Entry>();
    var nextState = new HashMap<String, EntryState>();
    for (Entry entry : listing.entries().values()) {
      nextState.put(entry.id(), EntryState.of(entry));
      Row row = rows.get(entry.id());
      if (row == null || row.isManaged() && !row.values().equals(entry.values())) {
        changed.add(entry);
      }
    }
    List<String> managedIds =
        rows.entrySet().stream()
            .filter(row -> row.getValue().isManaged())
            .map(Map.Entry::getKey)
            .toList();
    return changes(changed, Set.copyOf(managedIds), listing, nextState, nowMillis);
  }

  /// Builds the statements. The row of an entry that still exists in Consul but is malformed is
  /// left unchanged.
  private Changes changes(
      List<Entry> changed,
      Set<String> existingIds,
      Listing<?> listing,
      Map<String, EntryState> nextState,
      long nowMillis) {
    var statements = new ArrayList<Statement>();
    changed.forEach(entry -> statements.add(table.upsert(node, entry, nowMillis)));
    Set<String> ids = listing.ids();
    existingIds.stream()
        .filter(id -> !ids.contains(id))
        .sorted()
        .forEach(id -> statements.add(table.delete(node, id)));
    listing
        .malformed()
        .keySet()
        .forEach(id -> {
          EntryState before = known.get(id);
          if (before != null) {
            nextState.put(id, before);
          }
        });
    return new Changes(statements, changed.size(), nextState);
  }

  /// Must be called once the changes are durable.
  void markCommitted(Changes changes) {
    known = changes.nextState();
  }
}
