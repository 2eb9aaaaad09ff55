package dev.verdigris.bridge;

import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.Statement;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.discovery.bridge.RowLayout;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The table that a bridge writes. Its primary key identifies the rows of the query. The statements
/// of an upward bridge touch only the rows of its own region.
final class TargetTable {
  private final String table;
  private final List<String> columns;
  private final RowLayout layout;
  private final @Nullable String region;

  /// @param names the columns of the query
  /// @throws IllegalStateException if they do not fit the table
  TargetTable(Query query, String region, List<String> names, Cluster target) {
    this.table = query.table();
    this.columns = names.stream().map(Name::folded).toList();
    this.region = query.isUp() ? region : null;
    List<Integer> health =
        query.health().stream().map(name -> columns.indexOf(Name.folded(name))).toList();
    var declared = new HashMap<String, String>();
    var keyNames = new ArrayList<String>();
    String sql = "SELECT lower(name), upper(type), pk FROM pragma_table_info(?)";
    for (Row column : target.query(Statement.of(sql, table))) {
      declared.put(column.text(0), column.text(1));
      if (column.number(2) > 0) {
        keyNames.add(column.text(0));
      }
    }
    require(!keyNames.isEmpty(), "must exist in the target cluster, with a primary key");
    require(!query.isUp() || keyNames.remove("region"), "needs the column region in its key");
    require(
        !query.isUp() || !columns.contains("region"), "gets region from the bridge, not the query");
    require(columns.containsAll(keyNames), "needs its key " + keyNames + " from the query");
    require(declared.keySet().containsAll(columns), "needs the query's columns " + columns);
    require(Set.copyOf(columns).size() == columns.size(), "gets a column twice: " + columns);
    require(!health.contains(-1), "needs the health_columns " + query.health() + " from the query");
    this.layout =
        new RowLayout(
            columns,
            keyNames.stream().map(columns::indexOf).toList(),
            health,
            columns.stream().map(name -> declared.getOrDefault(name, "")).toList());
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalStateException("the table " + table + " " + problem);
    }
  }

  RowLayout layout() {
    return layout;
  }

  Statement select() {
    return statement("SELECT " + list("", ", ") + " FROM %s WHERE " + scope(), List.of());
  }

  /// Returns a statement that changes nothing if the row is no longer `from`.
  Statement write(Row from, Row to) {
    var values = new ArrayList<>(to.parameters());
    if (from.exists()) {
      var assignments = new StringJoiner(", ", "UPDATE %s SET ", "");
      values.clear();
      for (int i = 0; i < to.values().size(); i++) {
        if (!Objects.equals(from.values().get(i), to.values().get(i))) {
          assignments.add(quote(columns.get(i)).replace("%", "%%") + " = ?");
          values.add(to.parameters().get(i));
        }
      }
      values.addAll(from.parameters());
      String where = " WHERE " + list(" IS ?", " AND ") + " AND " + scope();
      return statement((to.exists() ? assignments.toString() : "DELETE FROM %s") + where, values);
    }
    String names = list("", ", ") + (region == null ? "" : ", region");
    String marks = "?" + ", ?".repeat(columns.size() - (region == null ? 1 : 0));
    return statement(
        "INSERT INTO %s (" + names + ") VALUES (" + marks + ") ON CONFLICT DO NOTHING", values);
  }

  private String scope() {
    return region == null ? "true" : "region = ?";
  }

  private String list(String suffix, String separator) {
    return columns.stream()
        .map(name -> quote(name).replace("%", "%%") + suffix)
        .collect(Collectors.joining(separator));
  }

  private Statement statement(String template, List<@Nullable Object> values) {
    var all = new ArrayList<>(values);
    if (region != null) {
      all.add(region);
    }
    return new Statement(template.formatted(quote(table)), all);
  }

  /// SQLite would take an unknown name in double quotes as a string.
  private static String quote(String name) {
    return new Name(name, Name.Quotes.BACKTICK, Span.SYNTHETIC).sql();
  }
}
