package dev.verdigris.crr.references;

import static dev.verdigris.crr.references.ReferenceSql.each;
import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.ReplicatedTable;
import java.util.List;
import java.util.function.IntFunction;

/// A foreign key of any table, which refers to a replicated one.
///
/// @param isPlain whether the child is not replicated
/// @param keys the columns of the parent to which `columns` refer
record Referrer(
    String child,
    boolean isPlain,
    List<String> columns,
    ReplicatedTable parent,
    List<String> keys,
    Reference.Action onDelete) {
  Referrer {
    columns = List.copyOf(columns);
    keys = List.copyOf(keys);
  }

  /// Whether a row refers to the parent whose key is bound.
  String exists() {
    return "SELECT EXISTS(SELECT 1 FROM "
        + quoted(parent.name())
        + " p CROSS JOIN "
        + quoted(child)
        + " c WHERE "
        + refers("c.")
        + ")";
  }

  /// Does to the rows that refer to the parent whose key is bound what is said for its deletion.
  ///
  /// @param defaults of the columns, as SQL
  String act(List<String> defaults) {
    String where =
        " WHERE EXISTS(SELECT 1 FROM "
            + quoted(parent.name())
            + " p WHERE "
            + refers(quoted(child) + ".")
            + ")";
    IntFunction<String> value =
        onDelete == Reference.Action.SET_DEFAULT ? defaults::get : _ -> "NULL";
    return onDelete == Reference.Action.DELETE
        ? "DELETE FROM " + quoted(child) + where
        : "UPDATE "
            + quoted(child)
            + " SET "
            + each(i -> quoted(columns.get(i)) + " = " + value.apply(i), columns.size(), ", ")
            + where;
  }

  private String refers(String row) {
    return each(
            i -> "p." + quoted(parent.keys().get(i)) + " = ?" + (i + 1),
            parent.keys().size(),
            " AND ")
        + " AND "
        + each(
            i -> "p." + quoted(keys.get(i)) + " = " + row + quoted(columns.get(i)),
            columns.size(),
            " AND ");
  }
}
