package dev.verdigris.crr.tables;

import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The columns of a table as SQLite reports them.
///
/// @param keys the primary key columns, in key order
/// @param normalizations the normalization of each key column
/// @param columns the columns that have cells, in table order: writable non-key columns and
///     normalized key columns
/// @param storages how each column stores values, by name, including key columns
/// @param untypedKeys see [Tables#untypedKeys]
public record TableColumns(
    List<String> keys,
    List<KeyNormalization> normalizations,
    List<String> columns,
    Map<String, Storage> storages,
    long untypedKeys) {
  public TableColumns {
    keys = List.copyOf(keys);
    normalizations = List.copyOf(normalizations);
    columns = List.copyOf(columns);
    storages = Map.copyOf(storages);
  }

  public static TableColumns of(EngineSql sql, String table) {
    String definition = sql.definitionOf(table);
    return of(sql, table, definition == null ? "" : definition);
  }

  /// @param definition the table's `CREATE TABLE` statement
  static TableColumns of(EngineSql sql, String table, String definition) {
    boolean isStrict =
        Names.lowerAscii(definition).contains("strict")
            && Sql.parse(definition) instanceof CreateTable create
            && create.strict();
    Statement rows =
        sql.get(
            "SELECT name, pk, hidden, type, \"notnull\" FROM pragma_table_xinfo(?1, 'main') "
                + "ORDER BY cid");
    Map<String, KeyNormalization> normalizationByColumn = normalizations(sql, table);
    Map<Long, String> keys = new TreeMap<>();
    var columns = new ArrayList<String>();
    var storages = new HashMap<String, Storage>();
    long untypedKeys = 0;
    rows.bindText(1, table);
    while (rows.step()) {
      String name = rows.requireText(0);
      String type = rows.requireText(3);
      long key = rows.columnLong(1);
      if (key > 0) {
        keys.put(key, name);
        untypedKeys |= key < Long.SIZE && !isReal(type) ? 1L << key - 1 : 0;
      }
      boolean isRequired = key == 0 && rows.columnLong(4) != 0;
      storages.put(
          name,
          isStrict
              ? Storage.ofStrict(type, isRequired)
              : new Storage(Affinity.of(type, false), isRequired));
      boolean isNormalized =
          normalizationByColumn.getOrDefault(name, KeyNormalization.EXACT)
              != KeyNormalization.EXACT;
      boolean isGenerated = rows.columnLong(2) != 0; // 2: virtual, 3: stored
      if (isNormalized || key == 0 && !isGenerated) {
        columns.add(name);
      }
    }
    rows.reset();
    List<KeyNormalization> normalizations =
        keys.values().stream()
            .map(key -> normalizationByColumn.getOrDefault(key, KeyNormalization.EXACT))
            .toList();
    return new TableColumns(
        List.copyOf(keys.values()), normalizations, columns, storages, untypedKeys);
  }

  private static boolean isReal(String type) {
    String upper = type.toUpperCase(Locale.ROOT);
    return upper.contains("REAL") || upper.contains("FLOA") || upper.contains("DOUB");
  }

  public List<Affinity> keyAffinities() {
    return keys.stream().map(this::affinity).toList();
  }

  public Affinity affinity(String column) {
    return storage(column).affinity();
  }

  /// Returns how a column stores values, or [Storage#PLAIN] if there is no such column.
  public Storage storage(String column) {
    return storages.getOrDefault(column, Storage.PLAIN);
  }

  /// Returns a new list of the key columns followed by the other columns.
  public List<String> all() {
    var all = new LinkedHashSet<>(keys);
    all.addAll(columns);
    return new ArrayList<>(all);
  }

  /// Returns the normalizations of the indexed key columns. A rowid key has no index and no text
  /// values.
  private static Map<String, KeyNormalization> normalizations(EngineSql sql, String table) {
    Statement rows =
        sql.get(
            "SELECT c.name, c.coll FROM pragma_index_list(?1, 'main') i, "
                + "pragma_index_xinfo(i.name, 'main') c WHERE i.origin = 'pk' AND c.key");
    var normalizations = new HashMap<String, KeyNormalization>();
    rows.bindText(1, table);
    while (rows.step()) {
      normalizations.put(rows.requireText(0), KeyNormalization.forCollation(rows.requireText(1)));
    }
    rows.reset();
    return normalizations;
  }
}
