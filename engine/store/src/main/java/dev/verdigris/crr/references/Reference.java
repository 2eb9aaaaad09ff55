package dev.verdigris.crr.references;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import java.util.List;
import java.util.function.IntFunction;

/// A foreign key of a replicated table, which refers to the primary key of another or of the same.
///
/// @param columns of the child, in the order of the parent's keys
/// @param onDelete what the schema says of a row whose parent is deleted
/// @param sql what is asked about it
record Reference(
    ReplicatedTable child,
    List<String> columns,
    ReplicatedTable parent,
    Action onDelete,
    ReferenceSql sql) {
  Reference(ReplicatedTable child, List<String> columns, ReplicatedTable parent, Action onDelete) {
    this(child, List.copyOf(columns), parent, onDelete, ReferenceSql.of(child, columns, parent));
  }

  /// A statement that does what the schema says with a child whose key is bound, if its parent is
  /// not there.
  ///
  /// @param defaults of the columns, as SQL
  String act(List<String> defaults) {
    String table = Names.quoted(child.name());
    return switch (onDelete) {
      case DELETE -> "DELETE FROM " + table + " WHERE " + sql.isOrphan();
      case SET_NULL -> "UPDATE " + table + " SET " + set(_ -> "NULL");
      case SET_DEFAULT -> "UPDATE " + table + " SET " + set(defaults::get);
      case KEEP -> throw new IllegalStateException("there is nothing to do");
    };
  }

  private String set(IntFunction<String> value) {
    return ReferenceSql.each(
            i -> Names.quoted(columns.get(i)) + " = " + value.apply(i), columns.size(), ", ")
        + " WHERE "
        + sql.isOrphan();
  }

  /// What becomes of a child.
  enum Action {
    /// `RESTRICT` and `NO ACTION`: nothing. A parent that has children cannot be deleted, as
    /// far as a node knows of them.
    KEEP,
    DELETE,
    SET_NULL,
    SET_DEFAULT;

    /// @param said as `pragma foreign_key_list` does
    static Action of(String said) {
      return switch (said) {
        case "CASCADE" -> DELETE;
        case "SET NULL" -> SET_NULL;
        case "SET DEFAULT" -> SET_DEFAULT;
        default -> KEEP;
      };
    }
  }
}
