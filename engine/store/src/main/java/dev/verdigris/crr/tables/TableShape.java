package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The columns of a table as SQLite knows them.
///
/// @param keys of the primary key, in its order
/// @param forms per key column
/// @param columns those that have cells, in the table's order: all others that can be written, and
///     of the key those whose spelling the form of the key leaves open
/// @param storages by name, those of the key too
/// @param untypedKeys see [Tables#untypedKeys]
public record TableShape(
    List<String> keys,
    List<KeyNormalization> forms,
    List<String> columns,
    Map<String, Storage> storages,
    long untypedKeys) {
  public TableShape {
    keys = List.copyOf(keys);
    forms = List.copyOf(forms);
    columns = List.copyOf(columns);
    storages = Map.copyOf(storages);
  }

  public static TableShape of(EngineSql sql, String table) {
    Statement rows =
        sql.get(
            "SELECT name, pk, hidden, type, \"notnull\" FROM pragma_table_xinfo(?1, 'main') "
                + "ORDER BY cid");
    Map<String, KeyNormalization> formOf = forms(sql, table);
    Map<Long, String> keys = new TreeMap<>();
    var columns = new ArrayList<String>();
    var storages = new HashMap<String, Storage>();
    long untypedKeys = 0;
    rows.bindText(1, table);
    while (rows.step()) {
      String name = Objects.requireNonNull(rows.columnText(0));
      String type = Objects.requireNonNull(rows.columnText(3));
      long key = rows.columnLong(1);
      if (key > 0) {
        keys.put(key, name);
        untypedKeys |= key < Long.SIZE && !isReal(type) ? 1L << key - 1 : 0;
      }
      storages.put(
          name, new Storage(affinity(sql, table, type), key == 0 && rows.columnLong(4) != 0));
      boolean isSpelled =
          formOf.getOrDefault(name, KeyNormalization.EXACT) != KeyNormalization.EXACT;
      boolean isGenerated = rows.columnLong(2) != 0; // 2 and 3: hidden
      if (isSpelled || key == 0 && !isGenerated) {
        columns.add(name);
      }
    }
    rows.reset();
    List<KeyNormalization> forms =
        keys.values().stream()
            .map(key -> formOf.getOrDefault(key, KeyNormalization.EXACT))
            .toList();
    return new TableShape(List.copyOf(keys.values()), forms, columns, storages, untypedKeys);
  }

  private static boolean isReal(String type) {
    String upper = type.toUpperCase(Locale.ROOT);
    return upper.contains("REAL") || upper.contains("FLOA") || upper.contains("DOUB");
  }

  /// SQLite is asked whether the table is STRICT only where that matters.
  private static Affinity affinity(EngineSql sql, String table, String type) {
    if (!type.equalsIgnoreCase("ANY")) {
      return Affinity.of(type, false);
    }
    Statement row = sql.get("SELECT strict FROM pragma_table_list(?1) WHERE schema = 'main'");
    boolean strict = row.bindText(1, table).step() && row.columnLong(0) != 0;
    row.reset();
    return Affinity.of(type, strict);
  }

  public List<Affinity> keyAffinities() {
    return keys.stream().map(this::affinity).toList();
  }

  public Affinity affinity(String column) {
    return storage(column).affinity();
  }

  /// What a column does to values; nothing if there is none of that name.
  public Storage storage(String column) {
    return storages.getOrDefault(column, Storage.PLAIN);
  }

  /// A new list of the key columns and, after them, those beside the key.
  public List<String> all() {
    var all = new LinkedHashSet<>(keys);
    all.addAll(columns);
    return new ArrayList<>(all);
  }

  /// Of the key columns that have an index. A key that is the row's number has none, nor texts.
  private static Map<String, KeyNormalization> forms(EngineSql sql, String table) {
    Statement rows =
        sql.get(
            "SELECT c.name, c.coll FROM pragma_index_list(?1, 'main') i, "
                + "pragma_index_xinfo(i.name, 'main') c WHERE i.origin = 'pk' AND c.key");
    var forms = new HashMap<String, KeyNormalization>();
    rows.bindText(1, table);
    while (rows.step()) {
      forms.put(
          Objects.requireNonNull(rows.columnText(0)),
          KeyNormalization.under(Objects.requireNonNull(rows.columnText(1))));
    }
    rows.reset();
    return forms;
  }
}
