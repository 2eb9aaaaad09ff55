package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// A table of the schema files, with the query by which clients read it and the history of its writes.
final class TrackedTable {
  private final String key;
  private final String suffix;
  private final SortedMap<String, String> expressions;
  private final TableHistory history;

  /// @param key the SQL of a row's key. The rules find the row's entries in `verdigris_discarded_writes`
  ///     only if it is spelled as there
  /// @param expressions the SQL by column. It returns NULL for a default, which a row shows if only some of
  ///     its cells have arrived
  /// @param suffix follows the `FROM` clause
  TrackedTable(String name, String key, Map<String, String> expressions, String suffix) {
    this.key = key;
    this.suffix = suffix;
    this.expressions = new TreeMap<>(expressions);
    history = new TableHistory(name, List.copyOf(this.expressions.keySet()));
  }

  TrackedTable(String name, String key, Map<String, String> expressions) {
    this(name, key, expressions, "");
  }

  TableHistory history() {
    return history;
  }

  /// Returns the columns that a node's schema has.
  List<String> columnsOn(Endpoint node) {
    List<String> stored = node.texts("SELECT name FROM pragma_table_info('" + history.name + "')");
    return expressions.keySet().stream().filter(stored::contains).toList();
  }

  Rows read(Endpoint node) {
    return read(node, columnsOn(node));
  }

  private Rows read(Endpoint node, List<String> columns) {
    if (columns.isEmpty()) {
      return Rows.none();
    }
    String values = String.join(", ", columns.stream().map(expressions::get).toList());
    return Rows.read(
        node, "SELECT %s, %s FROM %s%s".formatted(key, values, history.name, suffix), columns);
  }

  Optional<String> findContradiction(
      Endpoint node, Predicate<Write> required, DiscardedWrites discarded) {
    List<String> columns = columnsOn(node);
    return history.findContradiction(
        read(node, columns), columns, cell -> required.test(cell.write()), discarded);
  }
}
