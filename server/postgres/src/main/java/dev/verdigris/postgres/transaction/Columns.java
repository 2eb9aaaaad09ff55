package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.pipeline.RowChecks;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Derives the PostgreSQL names and types of a compiled statement's result columns.
public final class Columns {
  private Columns() {}

  /// @param outputs the names and type hints derived from the SQL text; may be empty
  /// @param isAtRow whether the statement is positioned on its first row, whose values then supply
  ///     the types that are otherwise unknown
  public static List<Column> of(
      Statement statement, List<Output> outputs, SessionSchema tables, boolean isAtRow) {
    int count = statement.columnCount();
    if (count > outputs.size() && RowChecks.COLUMN.equals(statement.columnName(count - 1))) {
      count--;
    }
    var columns = new ArrayList<Column>(count);
    for (int i = 0; i < count; i++) {
      Output output = output(outputs, i, count);
      String name =
          output == null || output.name() == null ? statement.columnName(i) : output.name();
      PgType type = type(statement, i, output, tables);
      if (type == null) {
        type = isAtRow ? ofValue(statement.columnType(i)) : PgType.TEXT;
      }
      String declaration = statement.columnDeclaredType(i);
      if (declaration == null
          && output != null
          && output.type() instanceof TypeHint.Named(String computed)) {
        declaration = computed; // has the modifier, such as the scale of a numeric column
      }
      columns.add(Column.of(name, type, declaration));
    }
    return columns;
  }

  /// Gives each column that consists of a bare parameter the type of that parameter.
  public static List<Column> withParameters(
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

  /// Returns whether the type of some column can only be determined from a value.
  public static boolean needValues(
      Statement statement, List<Output> outputs, SessionSchema tables) {
    int count = statement.columnCount();
    for (int i = 0; i < count; i++) {
      if (type(statement, i, output(outputs, i, count), tables) == null) {
        return true;
      }
    }
    return false;
  }

  private static @Nullable PgType type(
      Statement statement, int column, @Nullable Output output, SessionSchema tables) {
    String declared = statement.columnDeclaredType(column);
    if (declared != null) {
      // The declared type of a generated key does not tell its width.
      PgType key =
          declared.equals("INTEGER")
              ? tables.type(
                  new TypeHint.OfColumn(
                      String.valueOf(statement.columnTable(column)),
                      String.valueOf(statement.columnOrigin(column))))
              : null;
      return key == PgType.INT4 ? key : Catalogs.typeOf(statement.columnDatabase(column), declared);
    }
    PgType hinted = output == null ? null : tables.type(output.type());
    // The columns of pragma functions have no declared type, but do not hold blobs.
    return hinted != null
            || statement.columnOrigin(column) == null
            || String.valueOf(statement.columnTable(column)).startsWith("pragma_")
        ? hinted
        : PgType.ofDeclared(null);
  }

  /// Returns the select-list item that produces a column. A `*` expands to any number of columns,
  /// so the result is null for columns from the first `*` through the last.
  private static @Nullable Output output(List<Output> outputs, int column, int count) {
    int first = firstStar(outputs);
    if (column < first) {
      return column < outputs.size() ? outputs.get(column) : null;
    }
    int fromEnd = count - column;
    int last = outputs.size() - fromEnd;
    boolean isAfterLastStar =
        last >= 0 && outputs.subList(last, outputs.size()).stream().noneMatch(Columns::isStar);
    return isAfterLastStar ? outputs.get(last) : null;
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
