package dev.verdigris.crr.references;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The references between replicated tables, as the schema has them now.
public final class References {
  /// Columns of the key that is referred to.
  public static final int COLUMNS_MAX = KeyTable.KEY_COLUMNS_MAX;

  private final EngineSql sql;
  private final Tables tables;
  private @Nullable Known known;

  /// @param between those of replicated tables
  /// @param byChild the same
  /// @param byParent the same
  /// @param referrers those of all tables to replicated ones
  private record Known(
      List<Reference> between,
      Map<String, List<Reference>> byChild,
      Map<String, List<Reference>> byParent,
      List<Referrer> referrers) {}

  public References(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  /// Has them read again, as the schema has changed.
  public void forget() {
    known = null;
  }

  /// Whether no replicated table refers to any.
  public boolean isEmpty() {
    return all().isEmpty();
  }

  List<Reference> all() {
    return known().between();
  }

  List<Reference> ofChild(String table) {
    return known().byChild().getOrDefault(table, List.of());
  }

  List<Reference> ofParent(String table) {
    return known().byParent().getOrDefault(table, List.of());
  }

  /// Shows all rows that refer to one that is not there; one that does so twice comes twice.
  public void forEachOrphan(Consumer<RowKey> action) {
    for (Reference reference : all()) {
      ReplicatedTable child = reference.child();
      Statement rows = sql.get(reference.sql().selectAllMissing());
      while (rows.step()) {
        var key = new ArrayList<SqlValue>();
        for (int i = 0; i < child.keys().size(); i++) {
          key.add(SqlValues.read(rows, i));
        }
        action.accept(new RowKey(child.name(), child.nameOf(key)));
      }
      rows.reset();
    }
  }

  /// What refers to a table, plain ones too.
  List<Referrer> referrers(ReplicatedTable parent) {
    return known().referrers().stream()
        .filter(referrer -> referrer.parent().name().equals(parent.name()))
        .toList();
  }

  /// The defaults of columns, as SQL.
  List<String> defaults(String table, List<String> columns) {
    return columns.stream()
        .map(
            column -> {
              Statement row =
                  sql.get(
                      "SELECT ifnull(dflt_value, 'NULL') FROM "
                          + "pragma_table_info(?1, 'main') WHERE name = ?2 COLLATE NOCASE");
              row.bindText(1, table).bindText(2, column).step();
              String value = Objects.requireNonNull(row.columnText(0));
              row.reset();
              return value;
            })
        .toList();
  }

  private Known known() {
    Known found = known;
    if (found == null) {
      found = read();
      known = found;
    }
    return found;
  }

  private Known read() {
    var referrers = new ArrayList<Referrer>();
    Statement rows =
        sql.get(
            "SELECT t.name, f.\"table\", f.seq, f.\"from\", f.\"to\", "
                + "f.on_delete FROM sqlite_schema t, pragma_foreign_key_list(t.name, 'main') f "
                + "WHERE t.type = 'table' AND t.sql LIKE '%REFERENCES%' "
                + "ORDER BY t.name, f.id, f.seq DESC");
    var columns = new ArrayList<String>();
    var keys = new ArrayList<@Nullable String>();
    while (rows.step()) {
      columns.addFirst(Objects.requireNonNull(rows.columnText(3)));
      keys.addFirst(rows.columnText(4));
      if (rows.columnLong(2) == 0) {
        String child = Objects.requireNonNull(rows.columnText(0));
        ReplicatedTable parent = named(Objects.requireNonNull(rows.columnText(1)));
        List<String> named = keys.stream().filter(Objects::nonNull).toList();
        if (parent != null) {
          referrers.add(
              new Referrer(
                  child,
                  tables.find(child) == null,
                  columns,
                  parent,
                  named.isEmpty() ? parent.keys() : named,
                  Reference.Action.of(Objects.requireNonNull(rows.columnText(5)))));
        }
        columns.clear();
        keys.clear();
      }
    }
    rows.reset();
    List<Reference> between =
        referrers.stream().filter(referrer -> !referrer.isPlain()).map(this::inOrder).toList();
    return new Known(
        between,
        between.stream().collect(Collectors.groupingBy(known -> known.child().name())),
        between.stream().collect(Collectors.groupingBy(known -> known.parent().name())),
        List.copyOf(referrers));
  }

  private @Nullable ReplicatedTable named(String name) {
    return tables.present().stream()
        .filter(table -> Names.lowerAscii(table.name()).equals(Names.lowerAscii(name)))
        .findFirst()
        .orElse(null);
  }

  private Reference inOrder(Referrer referrer) {
    List<String> said = referrer.keys().stream().map(Names::lowerAscii).toList();
    return new Reference(
        Objects.requireNonNull(tables.find(referrer.child())),
        referrer.parent().keys().stream()
            .map(key -> referrer.columns().get(said.indexOf(Names.lowerAscii(key))))
            .toList(),
        referrer.parent(),
        referrer.onDelete());
  }
}
