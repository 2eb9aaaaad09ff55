package dev.verdigris.postgres;

import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand.Output;
import dev.verdigris.sql.postgres.PostgresCommand.TypeHint;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns of a compiled statement: their names as PostgreSQL gives them, and their types.
final class Columns {
  private Columns() {}

  /// @param outputs what the statement's text tells; may be empty
  /// @param row whether the statement stands on its first row, whose values tell what nothing
  ///     else does
  static List<Column> of(
      Statement statement, List<Output> outputs, KnownTables tables, boolean row) {
    int count = statement.columnCount();
    var columns = new ArrayList<Column>(count);
    for (int i = 0; i < count; i++) {
      Output output = output(outputs, i, count);
      String name =
          output == null || output.name() == null ? statement.columnName(i) : output.name();
      PgType type = type(statement, i, output, tables);
      if (type == null) {
        type = row ? ofValue(statement.columnType(i)) : PgType.TEXT;
      }
      columns.add(Column.of(name, type, statement.columnDeclaredType(i)));
    }
    return columns;
  }

  /// Columns that are a parameter and nothing else are of its type.
  static List<Column> withParameters(
      List<Column> columns, List<Output> outputs, List<PgType> parameters) {
    if (columns.size() != outputs.size()) {
      return columns;
    }
    var typed = new ArrayList<>(columns);
    for (int i = 0; i < columns.size(); i++) {
      if (outputs.get(i).type() instanceof TypeHint.OfParameter(int number)) {
        typed.set(i, new Column(columns.get(i).name(), parameters.get(number - 1)));
      }
    }
    return typed;
  }

  /// Whether nothing but a value can tell the type of some column.
  static boolean needValues(Statement statement, List<Output> outputs, KnownTables tables) {
    int count = statement.columnCount();
    for (int i = 0; i < count; i++) {
      if (type(statement, i, output(outputs, i, count), tables) == null) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable PgType type(
      Statement statement, int column, @Nullable Output output, KnownTables tables) {
    String declared = statement.columnDeclaredType(column);
    if (declared != null) {
      return Catalogs.typeOf(statement.columnDatabase(column), declared);
    }
    PgType hinted = output == null ? null : tables.type(output.type());
    return hinted != null || statement.columnOrigin(column) == null
        ? hinted
        : PgType.ofDeclared(null);
  }

  /// What is written in the place of a column. A `*` stands for any number of them; between two
  /// it cannot be told.
  private static @Nullable Output output(List<Output> outputs, int column, int count) {
    int first = firstStar(outputs);
    if (column < first) {
      return column < outputs.size() ? outputs.get(column) : null;
    }
    int fromEnd = count - column;
    int last = outputs.size() - fromEnd;
    boolean isBehind =
        last >= 0 && outputs.subList(last, outputs.size()).stream().noneMatch(Columns::isStar);
    return isBehind ? outputs.get(last) : null;
  }

  private static int firstStar(List<Output> outputs) {
    for (int i = 0; i < outputs.size(); i++) {
      if (isStar(outputs.get(i))) {
        return i;
      }
    }
    return Integer.MAX_VALUE;
  }

  private static boolean isStar(Output output) {
    return output.name() == null;
  }

  private static PgType ofValue(ValueType value) {
    return switch (value) {
      case INTEGER -> PgType.INT8;
      case FLOAT -> PgType.FLOAT8;
      case BLOB -> PgType.BYTEA;
      case TEXT, NULL -> PgType.TEXT;
    };
  }
}
