package dev.verdigris.crr.references;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import java.util.List;
import java.util.function.IntFunction;

/// A foreign key from a replicated table to the primary key of a replicated table, possibly itself.
///
/// @param columns the child's columns, in the order of the parent's key
/// @param parentKey the referenced columns
/// @param onDelete the action for a row whose parent is deleted
/// @param sql the queries for this foreign key
record Reference(
    ReplicatedTable child,
    List<String> columns,
    ReplicatedTable parent,
    ParentKey parentKey,
    Action onDelete,
    ReferenceSql sql) {
  Reference(
      ReplicatedTable child,
      List<String> columns,
      ReplicatedTable parent,
      ParentKey parentKey,
      Action onDelete) {
    this(
        child,
        List.copyOf(columns),
        parent,
        parentKey,
        onDelete,
        ReferenceSql.of(child, columns, parent, parentKey));
  }

  /// Returns a statement that applies the action to the child with the bound key if its parent is
  /// missing.
  ///
  /// @param defaults the default values of the columns, as SQL
  String actionSql(List<String> defaults) {
    String table = Names.quoted(child.name());
    return switch (onDelete) {
      case DELETE -> "DELETE FROM " + table + " WHERE " + sql.isOrphan();
      case SET_NULL -> "UPDATE " + table + " SET " + setClause(_ -> "NULL");
      case SET_DEFAULT -> "UPDATE " + table + " SET " + setClause(defaults::get);
      case KEEP -> throw new IllegalStateException("the foreign key has no ON DELETE action");
    };
  }

  private String setClause(IntFunction<String> value) {
    return ReferenceSql.join(
            i -> Names.quoted(columns.get(i)) + " = " + value.apply(i), columns.size(), ", ")
        + " WHERE "
        + sql.isOrphan();
  }

  /// An `ON DELETE` action.
  enum Action {
    /// `RESTRICT` or `NO ACTION`: the child is unchanged. A node cannot delete a parent while it
    /// knows of children.
    KEEP,
    DELETE,
    SET_NULL,
    SET_DEFAULT;

    String keywords() {
      return switch (this) {
        case KEEP -> "NO ACTION";
        case DELETE -> "CASCADE";
        case SET_NULL -> "SET NULL";
        case SET_DEFAULT -> "SET DEFAULT";
      };
    }

    /// Parses an action as reported by `pragma foreign_key_list`.
    static Action of(String action) {
      return switch (action) {
        case "CASCADE" -> DELETE;
        case "SET NULL" -> SET_NULL;
        case "SET DEFAULT" -> SET_DEFAULT;
        default -> KEEP;
      };
    }
  }
}
