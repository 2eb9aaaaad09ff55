package dev.verdigris.crr.types;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Transfers values between statements and [SqlValue] without changing any byte.
public final class SqlValues {
  private SqlValues() {}

  /// Binds a value and returns the statement.
  public static Statement bind(Statement statement, int parameter, SqlValue value) {
    return switch (value) {
      case SqlValue.Null _ -> statement.bindNull(parameter);
      case SqlValue.Int(var number) -> statement.bindLong(parameter, number);
      case SqlValue.Real(var number) -> statement.bindDouble(parameter, number);
      case SqlValue.Text(var utf8) -> statement.bindTextUtf8(parameter, utf8);
      case SqlValue.Blob(var bytes) -> statement.bindBlob(parameter, bytes);
    };
  }

  /// Binds values to consecutive parameters and returns the statement.
  public static Statement bind(Statement statement, int first, List<SqlValue> values) {
    for (int i = 0; i < values.size(); i++) {
      bind(statement, first + i, values.get(i));
    }
    return statement;
  }

  /// Reads consecutive columns.
  public static List<SqlValue> read(Statement row, int first, int count) {
    var values = new ArrayList<SqlValue>(count);
    for (int i = 0; i < count; i++) {
      values.add(read(row, first + i));
    }
    return values;
  }

  public static SqlValue read(Statement row, int column) {
    return switch (row.columnType(column)) {
      case NULL -> SqlValue.NULL;
      case INTEGER -> SqlValue.of(row.columnLong(column));
      case FLOAT -> SqlValue.of(row.columnDouble(column));
      case TEXT -> new SqlValue.Text(Objects.requireNonNull(row.columnTextUtf8(column)));
      case BLOB -> new SqlValue.Blob(row.requireBlob(column));
    };
  }
}
