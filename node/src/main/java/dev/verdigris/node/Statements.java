package dev.verdigris.node;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Converts between Java values and the parameters and rows of a SQLite statement.
final class Statements {
  private Statements() {}

  /// @param parameters null stands for one NULL, which is what `execute(sql, null)` means
  /// @throws IllegalArgumentException if a parameter has an unsupported type
  static List<SqlValue> toSqlValues(@Nullable Object @Nullable [] parameters) {
    if (parameters == null) {
      return List.of(SqlValue.NULL);
    }
    var values = new ArrayList<SqlValue>(parameters.length);
    for (Object parameter : parameters) {
      values.add(
          switch (parameter) {
            case null -> SqlValue.NULL;
            case Boolean flag -> SqlValue.of(flag ? 1L : 0L);
            case Byte _, Short _, Integer _, Long _ ->
                SqlValue.of(((Number) parameter).longValue());
            case Float _, Double _ -> SqlValue.of(((Number) parameter).doubleValue());
            case String text -> SqlValue.of(text);
            case byte[] bytes -> SqlValue.ofBlob(bytes);
            default ->
                throw new IllegalArgumentException(
                    "parameter "
                        + (values.size() + 1)
                        + " is a "
                        + parameter.getClass().getName()
                        + "; use null, Boolean, Integer, Long, Double, String or byte[]");
          });
    }
    return values;
  }

  static void requireParameterCount(Statement statement, List<SqlValue> values) {
    if (values.size() != statement.parameterCount()) {
      throw new IllegalArgumentException(
          "wrong number of parameters: expected "
              + statement.parameterCount()
              + ", got "
              + values.size());
    }
  }

  static void bind(Statement statement, List<SqlValue> values) {
    requireParameterCount(statement, values);
    for (int i = 0; i < values.size(); i++) {
      SqlValues.bind(statement, i + 1, values.get(i));
    }
  }

  static void forEachRow(Statement statement, Consumer<Row> action) {
    // A cached statement is recompiled at its first step if the schema has changed, so its columns
    // are certain only after that step.
    boolean hasRow = statement.step();
    List<String> columns =
        IntStream.range(0, statement.columnCount()).mapToObj(statement::columnName).toList();
    for (; hasRow; hasRow = statement.step()) {
      @Nullable Object[] values = new Object[columns.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = statement.columnObject(i);
      }
      action.accept(new Row(columns, values));
    }
  }
}
