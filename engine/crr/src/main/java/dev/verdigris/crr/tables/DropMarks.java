package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the rows with which `engine/schema` records that DDL has dropped a table or column for good.
/// It uses their clocks, which also exist on a node that does not apply the cluster's schema.
public final class DropMarks {
  private static final String TABLE_KIND = "TABLE DROPPED";
  private static final String COLUMN_KIND = "COLUMN DROPPED";
  private static final String COPY_KIND_PREFIX = "TABLE AFTER RENAME ";
  private static final String COPY_NAME = "copied to";

  private final EngineSql sql;
  private final @Nullable ReplicatedTable schema;

  public DropMarks(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.schema = tables.find(Names.TABLE_PREFIX + "schema", 3);
  }

  /// Returns the identities of the dropped tables.
  public Set<String> tables() {
    return Set.copyOf(select("SELECT %2$s FROM %1$s WHERE %3$s = ?1", TABLE_KIND));
  }

  /// Returns whether a rebuild in place has used a table as its copy, which it does not mark as dropped.
  public boolean isErasedCopy(ReplicatedTable table) {
    String query = "SELECT %2$s FROM %1$s WHERE %3$s = ?1 AND %4$s = ?2";
    return !select(query, COPY_KIND_PREFIX + table.identity(), COPY_NAME).isEmpty();
  }

  /// Returns whether a table has rows that no node has deleted. Those of a dropped table are in
  /// shadow storage.
  public boolean hasLiveRows(ReplicatedTable table) {
    return sql.query(new TableSql(table).selectLiveClocks()).exist();
  }

  /// Returns whether a table has a tombstone from the version that dropped it.
  public boolean hasRowsDeletedByDrop(ReplicatedTable table) {
    List<SqlValue> key =
        List.of(SqlValue.of(table.identity()), SqlValue.of(TABLE_KIND), SqlValue.of(""));
    ClockRow drop = schema == null ? null : ClockRow.find(sql, schema, PackedKey.pack(key));
    return drop != null
        && sql.query(new TableSql(table).selectTombstonesOfVersion(), drop.site(), drop.version())
            .exist();
  }

  /// Returns the identities of a table's dropped columns, except those that the local schema has.
  public List<String> columns(ReplicatedTable table) {
    return select(
            "SELECT %4$s FROM %1$s WHERE %2$s = ?1 AND %3$s = ?2", table.identity(), COLUMN_KIND)
        .stream()
        .filter(identity -> {
          int column = table.columnWithIdentity(identity);
          return column < 0 || !table.hasColumn(column);
        })
        .toList();
  }

  /// @param query a format whose arguments are the clock table and its three key columns
  private List<String> select(String query, Object... parameters) {
    if (schema == null) {
      return List.of();
    }
    Object[] names =
        Stream.concat(Stream.of(schema.clock()), schema.keys().stream())
            .map(Names::quoted)
            .toArray();
    return sql.query(query.formatted(names), parameters).texts();
  }

  /// Returns the clock of a column's mark, or null if it has none or the local schema has the column.
  public @Nullable ClockRow of(ReplicatedTable table, int column) {
    if (schema == null || table.hasColumn(column)) {
      return null;
    }
    List<SqlValue> key =
        List.of(
            SqlValue.of(table.identity()),
            SqlValue.of(COLUMN_KIND),
            SqlValue.of(table.columnIdentity(column)));
    return ClockRow.find(sql, schema, PackedKey.pack(key));
  }
}
