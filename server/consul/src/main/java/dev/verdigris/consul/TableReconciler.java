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
  private record Known(long fingerprint, String name) {
    static Known of(Entry entry) {
      return new Known(entry.fingerprint(), entry.name());
    }
  }

  /// The statements to execute, and the known state after they commit.
  ///
  /// @param upserts the number of statements that write a row; the rest are deletes
  record Changes(List<Statement> statements, int upserts, Map<String, Known> then) {
    /// Formats the counts for the log.
    @Override
    public String toString() {
      return "+" + upserts + "-" + (statements.size() - upserts);
    }
  }

  private final Table table;
  private final String node;
  private Map<String, Known> known = Map.of();

  TableReconciler(Table table, String node) {
    this.table = table;
    this.node = node;
  }

  /// Computes the changes relative to the last committed state.
  Changes since(Listing<?> listing, long nowMillis) {
    var changed = new ArrayList<Entry>();
    var then = new HashMap<String, Known>();
    for (Entry entry : listing.entries().values()) {
      Known now = Known.of(entry);
      then.put(entry.id(), now);
      if (!now.equals(known.get(entry.id()))) {
        changed.add(entry);
      }
    }
    return changes(changed, known.keySet(), listing, then, nowMillis);
  }

  /// Like [#diff], but for a subset of the entries. Other entries are not affected.
  Changes someSince(Collection<? extends Entry> some, long nowMillis) {
    var statements = new ArrayList<Statement>();
    var then = new HashMap<>(known);
    for (Entry entry : some) {
      Known now = Known.of(entry);
      if (!now.equals(then.put(entry.id(), now))) {
        statements.add(table.upsert(node, entry, nowMillis));
      }
    }
    return new Changes(statements, statements.size(), then);
  }

  /// Computes the changes relative to the stored rows, regardless of who wrote them.
  Changes against(Map<String, Row> rows, Listing<?> listing, long nowMillis) {
    var changed = new ArrayList<Entry>();
    var then = new HashMap<String, Known>();
    for (Entry entry : listing.entries().values()) {
      then.put(entry.id(), Known.of(entry));
      Row row = rows.get(entry.id());
      if (row == null || row.isOurs() && !row.values().equals(entry.values())) {
        changed.add(entry);
      }
    }
    List<String> ours =
        rows.entrySet().stream()
            .filter(row -> row.getValue().isOurs())
            .map(Map.Entry::getKey)
            .toList();
    return changes(changed, Set.copyOf(ours), listing, then, nowMillis);
  }

  /// Builds the statements. The row of an entry that still exists in Consul but is malformed is
  /// left unchanged.
  private Changes changes(
      List<Entry> changed,
      Set<String> held,
      Listing<?> listing,
      Map<String, Known> then,
      long nowMillis) {
    var statements = new ArrayList<Statement>();
    changed.forEach(entry -> statements.add(table.upsert(node, entry, nowMillis)));
    Set<String> ids = listing.ids();
    held.stream()
        .filter(id -> !ids.contains(id))
        .sorted()
        .forEach(id -> statements.add(table.delete(node, id)));
    listing
        .malformed()
        .keySet()
        .forEach(
            id -> {
              Known before = known.get(id);
              if (before != null) {
                then.put(id, before);
              }
            });
    return new Changes(statements, changed.size(), then);
  }

  /// Must be called once the changes are durable.
  void written(Changes changes) {
    known = changes.then();
  }
}
