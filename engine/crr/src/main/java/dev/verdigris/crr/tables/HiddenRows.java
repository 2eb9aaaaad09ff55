package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.model.PackedKey;

/// Marks the live rows that their table cannot store, because a generated column or an index
/// expression fails even with [placeholders][InputPlaceholders]. Such a row has a clock and all its
/// values in shadow storage, so it is merged, served and verified like any other.
///
/// The mark is an entry in shadow storage, and is deleted with the row's other entries. Only a
/// table with altered columns has hidden rows.
public final class HiddenRows {
  /// The column ID of the mark.
  public static final int MARK = -1;

  /// The result of [#presence] for a row that the table has.
  public static final int VISIBLE = 1;

  /// The result of [#presence] for a hidden row.
  public static final int HIDDEN = 2;

  private HiddenRows() {}

  public static void mark(EngineSql sql, ReplicatedTable table, PackedKey key) {
    KeyBinder.bind(sql.get(new MergeSql(table).putShadowValue()), key)
        .bindLong(key.valueCount() + 1, MARK)
        .bindNull(key.valueCount() + 2)
        .run();
  }

  public static boolean isMarked(EngineSql sql, ReplicatedTable table, PackedKey key) {
    String query = "SELECT 1 FROM __vg_attic WHERE tbl = ?1 AND key = ?2 AND col = " + MARK;
    return sql.query(query, table.id(), key.bytes()).exist();
  }

  /// Returns the SQL condition that the row with a packed key is marked.
  static String isMarkedSql(ReplicatedTable table, String packedKey) {
    return "EXISTS(SELECT 1 FROM __vg_attic m WHERE m.tbl = "
        + table.id()
        + " AND m.key = "
        + packedKey
        + " AND m.col = "
        + MARK
        + ")";
  }

  /// Returns the SQL condition that a row of the table, whose alias is `t`, is marked.
  public static String isMarkedSql(ReplicatedTable table) {
    return isMarkedSql(
        table,
        "vg_pack("
            + TableSql.list(table.keys(), key -> table.normalizedKeySql(key, "t." + quoted(key)))
            + ")");
  }

  /// Returns an expression for a column of the hidden row of a clock, whose alias is `c`.
  ///
  /// @param fallback applies if the cell was never written, or is NULL and `target` requires a value
  public static String valueSql(
      ReplicatedTable table, String column, ImplicitDefault fallback, Storage target) {
    String key = "vg_pack(" + TableSql.list(table.keys(), name -> "c." + quoted(name)) + ")";
    int id = table.columns().indexOf(column);
    if (id < 0) {
      return table.keys().contains(column) ? "c." + quoted(column) : fallback.value();
    }
    return TableSql.shadowValueOr(
        fallback.value(),
        "tbl = "
            + table.id()
            + " AND key = "
            + key
            + " AND col = "
            + id
            + (target.isRequired() ? " AND value IS NOT NULL" : ""));
  }

  /// Returns an expression that is [#VISIBLE], [#HIDDEN] or 0 for a clock, whose alias is `c`.
  ///
  /// @param exists the condition that the table has the row
  public static String presence(ReplicatedTable table, String exists) {
    if (!table.hasAltered()) {
      return exists;
    }
    String key = "vg_pack(" + TableSql.list(table.keys(), name -> "c." + quoted(name)) + ")";
    return "CASE WHEN %s THEN %d WHEN %s THEN %d ELSE 0 END"
        .formatted(exists, VISIBLE, isMarkedSql(table, key), HIDDEN);
  }
}
