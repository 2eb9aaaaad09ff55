package dev.verdigris.crr.references;

import static dev.verdigris.crr.references.ReferenceSql.join;
import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.ReplicatedTable;
import java.util.List;
import java.util.function.IntFunction;

/// A foreign key from any table to a replicated table.
///
/// @param isLocal whether the child table is not replicated
/// @param keys the parent columns that `columns` reference
record Referrer(
    String child,
    boolean isLocal,
    List<String> columns,
    ReplicatedTable parent,
    List<String> keys,
    Reference.Action onDelete,
    boolean hasUpdateAction) {
  Referrer {
    columns = List.copyOf(columns);
    keys = List.copyOf(keys);
  }

  /// Returns a query for whether any row references the parent with the bound key.
  String childExistsSql() {
    return "SELECT EXISTS(SELECT 1 FROM "
        + quoted(parent.name())
        + " p CROSS JOIN "
        + quoted(child)
        + " c WHERE "
        + joinCondition("c.")
        + ")";
  }

  /// Returns a statement that applies the `ON DELETE` action to the children of the parent with the
  /// bound key.
  ///
  /// @param defaults the default values of the columns, as SQL
  String actionSql(List<String> defaults) {
    String where =
        " WHERE EXISTS(SELECT 1 FROM "
            + quoted(parent.name())
            + " p WHERE "
            + joinCondition(quoted(child) + ".")
            + ")";
    IntFunction<String> value =
        onDelete == Reference.Action.SET_DEFAULT ? defaults::get : _ -> "NULL";
    return onDelete == Reference.Action.DELETE
        ? "DELETE FROM " + quoted(child) + where
        : "UPDATE "
            + quoted(child)
            + " SET "
            + join(i -> quoted(columns.get(i)) + " = " + value.apply(i), columns.size(), ", ")
            + where;
  }

  private String joinCondition(String row) {
    return join(
            i -> "p." + quoted(parent.keys().get(i)) + " = ?" + (i + 1),
            parent.keys().size(),
            " AND ")
        + " AND "
        + join(
            i -> "p." + quoted(keys.get(i)) + " = " + row + quoted(columns.get(i)),
            columns.size(),
            " AND ");
  }
}
