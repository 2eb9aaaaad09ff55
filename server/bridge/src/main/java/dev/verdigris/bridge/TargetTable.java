package dev.verdigris.bridge;

import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.Statement;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The table that a bridge writes. Its primary key identifies the rows of the query. The statements
/// of an upward bridge touch only the rows of its own region.
final class TargetTable {
  private final String table;
  private final List<String> columns;
  private final List<Integer> key = new ArrayList<>();
  private final List<Integer> health;
  private final List<String> types;
  private final @Nullable String region;

  /// @param names the columns of the query
  /// @throws IllegalStateException if they do not fit the table
  TargetTable(Query query, String region, List<String> names, Cluster target) {
    this.table = query.table();
    this.columns = names.stream().map(Name::folded).toList();
    this.region = query.isUp() ? region : null;
    this.health = query.health().stream().map(name -> columns.indexOf(Name.folded(name))).toList();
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
    keyNames.forEach(name -> key.add(columns.indexOf(name)));
    this.types = columns.stream().map(name -> declared.getOrDefault(name, "")).toList();
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalStateException("the table " + table + " " + problem);
    }
  }

  List<String> columns() {
    return columns;
  }

  Row keyOf(Row row) {
    return Row.of(key.stream().<@Nullable Object>map(row.values()::get).toList());
  }

  boolean changesHealth(Row from, Row to) {
    return from.exists()
        && to.exists()
        && health.stream().anyMatch(i -> !Objects.equals(from.values().get(i), to.values().get(i)));
  }

  /// Converts numbers as the columns' affinities would, so that the row equals its stored copy.
  Row normalize(Row row) {
    var values = new ArrayList<>(row.values());
    for (int i = 0; i < values.size(); i++) {
      String type = types.get(i);
      if (!(values.get(i) instanceof Number number) || type.matches("|ANY|.*BLOB.*")) {
        continue;
      }
      if (!type.contains("INT") && type.matches(".*(CHAR|CLOB|TEXT).*")) {
        values.set(i, number.toString());
      } else if (!type.contains("INT") && type.matches(".*(REAL|FLOA|DOUB).*")) {
        values.set(i, number.doubleValue());
      } else if (number.doubleValue() == (double) number.longValue()) {
        values.set(i, number.longValue());
      }
    }
    return new Row(values);
  }

  Statement select() {
    return statement("SELECT " + list("", ", ") + " FROM %s WHERE " + scope(), List.of());
  }

  /// Returns a statement that changes nothing if the row is no longer `from`.
  Statement write(Row from, Row to) {
    var values = new ArrayList<>(to.parameters());
    values.addAll(from.parameters());
    String where = " WHERE " + list(" IS ?", " AND ") + " AND " + scope();
    if (from.exists()) {
      String update = "UPDATE %s SET " + list(" = ?", ", ");
      return statement((to.exists() ? update : "DELETE FROM %s") + where, values);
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
