package dev.verdigris.sql.postgres;

import dev.verdigris.sql.postgres.SqlType.Kind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Maps column declarations and type names to the types of the `postgres` dialect.
public final class ColumnTypes {
  private ColumnTypes() {}

  /// Returns the type of a column.
  ///
  /// @param declaration the declared type as SQLite stores it; empty if there is none
  public static SqlType of(String declaration, @Nullable Schema schema) {
    SqlType named = named(declaration, schema);
    if (named != null) {
      return widened(named);
    }
    String name = declaration.toLowerCase(Locale.ROOT);
    if (name.startsWith("_")) {
      return of(name.substring(1), schema).array();
    }
    if (name.contains("int") || name.contains("serial")) {
      return SqlType.INT8;
    }
    if (name.contains("char") || name.contains("clob") || name.contains("text")) {
      return SqlType.TEXT;
    }
    if (name.contains("blob") || name.contains("binary")) {
      return SqlType.BYTEA;
    }
    if (name.contains("real") || name.contains("floa") || name.contains("doub")) {
      return SqlType.FLOAT8;
    }
    return name.contains("datetime") ? SqlType.TIMESTAMP : SqlType.DYNAMIC;
  }

  /// Returns the type that a cast specifies, or null if there is no such type.
  static @Nullable SqlType named(String written, @Nullable Schema schema) {
    return SqlType.parse(written);
  }

  /// SQLite's integer and real columns have 64 bits, whatever their declaration.
  private static SqlType widened(SqlType type) {
    if (type.is(Kind.ARRAY)) {
      return widened(type.requireElement()).array();
    }
    return type.isInteger() ? SqlType.INT8 : type.isFloat() ? SqlType.FLOAT8 : type;
  }
}
