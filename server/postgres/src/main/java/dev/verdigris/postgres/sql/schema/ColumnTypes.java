package dev.verdigris.postgres.sql.schema;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.GeneratedDefault;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Maps column declarations and type names to the types of the `postgres` dialect.
public final class ColumnTypes {
  /// The prefix of `pg_int2`, `pg_int4` and `pg_float4`. SQLite's own integer and real columns have
  /// 64 bits, whatever their declaration.
  private static final String NARROW = "pg_";

  private static final Set<Kind> NARROW_KINDS = EnumSet.of(Kind.INT2, Kind.INT4, Kind.FLOAT4);

  /// Types that are stored and returned unchanged.
  private static final Set<String> OPAQUE = Set.of("", "any", "string", "number", "xml", "oid");

  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "(?:point|line|lseg|box|path|polygon|circle|ts(?:vector|query)|\\w+range|money|bit|varbit|bit"
              + " varying|hstore|citext|ltree|vector|geometry|macaddr8)(?:\\W.*)?");

  /// The names of SQLite's documentation for types that PostgreSQL lacks.
  private static final Pattern SQLITE_ONLY =
      Pattern.compile(
          "(?:(?:tiny|medium|unsigned big )int|\\w*int(?:eger)?"
              + " unsigned|n?(?:var)?char|(?:varying|native)"
              + " character|\\w*(?:text|[bc]lob)|(?:var)?binary|double|datetime|interval \\w[\\w"
              + " ]*|_\\w+)\\s*(?:[(\\[].*)?");

  private ColumnTypes() {}

  /// Returns a column's declared type, including what its markers say about it.
  public static String declaration(ColumnDefinition column) {
    return GeneratedDefault.isInt4Key(column) ? NARROW + "int4" : column.type();
  }

  /// Returns the declaration under which a new column of the `postgres` dialect is stored.
  ///
  /// @throws UnsupportedSqlException if there is no such type
  public static String stored(String written, Schema schema) {
    SqlType type = named(written, schema);
    if (type != null) {
      SqlType element = type.scalar();
      return element.is(Kind.ENUM) || NARROW_KINDS.contains(element.kind())
          ? stored(type)
          : written;
    }
    String name = written.toLowerCase(Locale.ROOT);
    if (UNSUPPORTED.matcher(name).matches()) {
      throw new UnsupportedSqlException(
          "the type " + written + " is not supported; use text, jsonb or numeric");
    }
    if (!OPAQUE.contains(name)
        && !SQLITE_ONLY.matcher(name).matches()
        && narrow(name) == null
        && UserTypes.ofDeclaration(written) == null) {
      throw new UnsupportedSqlException(
          "42704", "type \"" + written.replace("\"", "") + "\" does not exist");
    }
    return written;
  }

  /// Returns a declaration for which [#of] returns this type.
  public static String stored(SqlType type) {
    if (type.is(Kind.ARRAY)) {
      SqlType element = type.requireElement();
      return NARROW_KINDS.contains(element.kind()) ? '_' + element.name() : stored(element) + "[]";
    }
    return type.is(Kind.ENUM)
        ? UserTypes.declaration(type.name())
        : NARROW_KINDS.contains(type.kind()) ? NARROW + type.name() : type.toString();
  }

  /// Returns the type for a declaration such as `pg_int4` or `_int4`, or null for any other.
  private static @Nullable SqlType narrow(String declaration) {
    for (Kind kind : NARROW_KINDS) {
      SqlType type = SqlType.of(kind);
      if (declaration.equalsIgnoreCase(NARROW + type.name())) {
        return type;
      }
      if (declaration.equalsIgnoreCase('_' + type.name())) {
        return type.array();
      }
    }
    return null;
  }

  /// Returns the type of a column.
  ///
  /// @param declaration the declared type as SQLite stores it; empty if there is none
  public static SqlType of(String declaration, Schema schema) {
    SqlType named = SqlType.parse(declaration);
    if (named != null) {
      return widened(named);
    }
    SqlType narrow = narrow(declaration);
    if (narrow != null) {
      return narrow;
    }
    String enumName = UserTypes.ofDeclaration(declaration);
    if (enumName != null) { // it is text if another node has dropped the type
      SqlType type = Objects.requireNonNullElse(UserTypes.find(enumName, schema), SqlType.TEXT);
      return declaration.endsWith("]") ? type.array() : type;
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
  public static @Nullable SqlType named(String written, Schema schema) {
    SqlType builtIn = SqlType.parse(written);
    if (builtIn != null) {
      return builtIn;
    }
    SqlType type = UserTypes.find(written.replace("[]", "").replace("\"", ""), schema);
    return type != null && written.endsWith("]") ? type.array() : type;
  }

  /// SQLite's integer and real columns have 64 bits, whatever their declaration.
  private static SqlType widened(SqlType type) {
    if (type.is(Kind.ARRAY)) {
      return widened(type.requireElement()).array();
    }
    return type.isInteger() ? SqlType.INT8 : type.isFloat() ? SqlType.FLOAT8 : type;
  }
}
