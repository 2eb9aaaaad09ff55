package dev.verdigris.store.database;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.discards.DiscardLog;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.crr.types.DiscardedWrite;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.RowBlame;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Explains the conflicts of a row in sentences, including why queries show something other than
/// the values that were written.
final class ConflictNotes {
  private static final int DISCARDS_MAX = 20;
  private static final int VALUE_LENGTH_MAX = 256;

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicatedTable table;

  ConflictNotes(EngineSql sql, Tables tables, ReplicatedTable table) {
    this.sql = sql;
    this.tables = tables;
    this.table = table;
  }

  /// @param cells the written values of the row
  List<String> of(PackedKey key, List<RowBlame.Cell> cells) {
    var notes = new ArrayList<>(describeViolations(key, cells));
    DiscardLog.read(sql, new RowKey(table.name(), key), DISCARDS_MAX, VALUE_LENGTH_MAX)
        .forEach(write -> notes.add(describe(write)));
    return notes;
  }

  private static String describe(DiscardedWrite write) {
    DiscardedWrite.Write lost = write.lost();
    DiscardedWrite.Write winner = write.winner();
    return "Discarded (id %d): %s, written by actor %s at %s UTC, lost to a concurrent change (%s%s) by actor %s at %s UTC."
        .formatted(
            write.id(),
            write.column() == null
                ? "the row"
                : write.column() + " = " + text(List.of(lost.value())),
            lost.actor(),
            lost.time(),
            write.cause(),
            winner.value().equals(SqlValue.NULL) ? "" : " with " + text(List.of(winner.value())),
            winner.actor(),
            winner.time());
  }

  private List<String> describeViolations(PackedKey key, List<RowBlame.Cell> cells) {
    if (!tables.haveConflicts()) {
      return List.of();
    }
    if (HiddenRows.isMarked(sql, table, key)) {
      var written = new HashMap<String, SqlValue>();
      List<SqlValue> keyValues = Keys.values(key);
      for (int i = 0; i < keyValues.size(); i++) {
        written.put(table.keys().get(i), keyValues.get(i));
      }
      cells.forEach(cell -> written.put(cell.column(), cell.value()));
      return describeHidden(written);
    }
    var conflicts = new Conflicts(sql, tables);
    var notes = new ArrayList<String>();
    for (Conflict.Kind kind : Conflict.Kind.values()) {
      conflicts.of(kind, new RowKey(table.name(), key)).forEach(each -> notes.add(describe(each)));
    }
    return notes;
  }

  private String describe(Conflict conflict) {
    String columns = conflict.columns();
    List<SqlValue> other = Keys.values(conflict.other().key());
    return switch (conflict.kind()) {
      case UNIQUE ->
          "Queries show a placeholder in %s instead of the written value, because this row lost a conflict on UNIQUE (%s) to the row with key %s. Update or delete either row."
              .formatted(placeholderColumn(columns), columns, text(other));
      case EXPRESSION ->
          "Queries show a placeholder in %s instead of the written value, because a generated column or an index expression fails on that value. Update or delete the row."
              .formatted(columns);
      case CHECK ->
          "This row violates the CHECK constraint %s. Update or delete the row."
              .formatted(text(other));
      case REFERENCE ->
          "The foreign key (%s) references the row with key %s of table %s, which was deleted or has not arrived."
              .formatted(columns, text(other), conflict.other().table());
    };
  }

  private String placeholderColumn(String columns) {
    return UniqueKeys.of(sql, table.name()).stream()
        .filter(unique -> Conflicts.columns(unique.columns()).equals(columns))
        .map(UniqueKey::placeholderColumn)
        .findFirst()
        .orElse(columns);
  }

  private List<String> describeHidden(Map<String, SqlValue> written) {
    var notes = new ArrayList<String>();
    notes.add(
        "This row is hidden from queries, because the table can store it neither with the written"
            + " values nor with placeholders. To replace it, insert a row with its key.");
    for (UniqueKey unique : UniqueKeys.of(sql, table.name())) {
      List<SqlValue> owner = findOwner(unique, written);
      if (owner != null) {
        notes.add(
            "The row with key %s has the same value for UNIQUE (%s). If that is the only cause, this row returns when you update or delete that one."
                .formatted(text(owner), Conflicts.columns(unique.columns())));
      }
    }
    return notes;
  }

  /// Returns the key of the visible row that has the same unique values, or null if there is none.
  private @Nullable List<SqlValue> findOwner(UniqueKey unique, Map<String, SqlValue> written) {
    var conditions =
        new ArrayList<>(List.of(Objects.requireNonNullElse(unique.condition(), "true")));
    for (int i = 0; i < unique.columns().size(); i++) {
      conditions.add(
          unique.compared(i, quoted(unique.columns().get(i)))
              + " = "
              + unique.compared(i, "?" + (i + 1)));
    }
    String keys = Names.quotedList(table.keys());
    String query =
        "SELECT %s FROM %s WHERE (%s)"
            .formatted(keys, quoted(table.name()), String.join(") AND (", conditions));
    try (Statement row = sql.connection().prepare(query)) {
      for (int i = 0; i < unique.columns().size(); i++) {
        SqlValues.bind(row, i + 1, written.getOrDefault(unique.columns().get(i), SqlValue.NULL));
      }
      return row.step() ? SqlValues.read(row, 0, row.columnCount()) : null;
    }
  }

  private static String text(List<SqlValue> values) {
    return values.stream()
        .map(value ->
            value instanceof SqlValue.Text(var utf8)
                ? "'" + new String(utf8, StandardCharsets.UTF_8) + "'"
                : value.toString())
        .collect(Collectors.joining(", "));
  }
}
