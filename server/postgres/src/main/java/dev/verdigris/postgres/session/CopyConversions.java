package dev.verdigris.postgres.session;

import dev.verdigris.postgres.copy.CopyColumn;
import dev.verdigris.postgres.copy.CopyOptions;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.Assignments;
import dev.verdigris.postgres.functions.InputFormats;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.types.ValueReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Converts the values of `COPY FROM` as `INSERT` does in the `postgres` dialect.
final class CopyConversions {
  /// The types whose stored form results from parsing alone.
  private static final Set<Kind> PARSED =
      EnumSet.of(
          Kind.DYNAMIC,
          Kind.BOOL,
          Kind.INT2,
          Kind.INT4,
          Kind.INT8,
          Kind.FLOAT8,
          Kind.TEXT,
          Kind.BYTEA,
          Kind.DATE,
          Kind.UUID);

  private final List<CopyColumn> columns;

  /// The conversions, by column index.
  private final Map<Integer, UnaryOperator<Value>> conversions = new LinkedHashMap<>();

  /// @param declared the columns of the table, which include all of `copied`
  CopyConversions(
      List<CopyColumn> copied,
      List<Schema.Column> declared,
      Schema schema,
      Variables variables,
      CopyOptions options) {
    columns = new ArrayList<>(copied);
    boolean isBinary = options.format() == CopyOptions.Format.BINARY;
    for (int i = 0; i < copied.size() && variables.dialect() == Dialect.POSTGRES; i++) {
      String name = copied.get(i).name();
      Schema.Column column =
          declared.stream()
              .filter(each -> each.name().equalsIgnoreCase(name))
              .findFirst()
              .orElseThrow();
      SqlType type = ColumnTypes.of(column.type(), schema);
      if (!PARSED.contains(type.kind())) {
        SqlType from = isBinary ? ColumnTypes.of(column.type(), Schema.EMPTY).base() : SqlType.TEXT;
        UnaryOperator<Value> assignment = Assignments.of(from, type, variables.timeZone());
        PgType sent = copied.get(i).type();
        if (isBinary && sent.elementType() != null) {
          conversions.put(i, value -> assignment.apply(array(value, sent)));
          columns.set(i, new CopyColumn(name, PgType.BYTEA));
        } else {
          conversions.put(i, assignment);
          columns.set(i, isBinary ? copied.get(i) : new CopyColumn(name, PgType.TEXT));
        }
      }
    }
  }

  /// Reads a binary array, whose bounds the stored form would lose.
  private static Value array(Value sent, PgType type) {
    if (!(sent instanceof Value.Blob(byte[] bytes))) {
      return sent;
    }
    Value array = ValueReader.read(type, bytes, 0, bytes.length, true);
    InputFormats.requireDefaultBounds(ByteBuffer.wrap(bytes));
    return array;
  }

  /// Returns the types as which the data must be read.
  List<CopyColumn> columns() {
    return columns;
  }

  /// @param where the row's position in the data, for error messages
  List<Value> apply(List<Value> row, String where) {
    if (conversions.isEmpty()) {
      return row;
    }
    var stored = new ArrayList<>(row);
    conversions.forEach((column, conversion) -> {
      try {
        stored.set(column, conversion.apply(row.get(column)));
      } catch (InvalidValueException bad) {
        throw SqlStates.of(bad).withContext(where + ", column " + columns.get(column).name());
      }
    });
    return stored;
  }
}
