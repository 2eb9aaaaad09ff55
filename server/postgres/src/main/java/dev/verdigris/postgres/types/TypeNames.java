package dev.verdigris.postgres.types;

import dev.verdigris.postgres.sql.schema.UserTypes;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Resolves type names in PostgreSQL casts and in SQLite column declarations.
final class TypeNames {
  private static final Pattern LENGTHS = Pattern.compile("\\s*\\([^)]*\\)");
  private static final Pattern WHITESPACE = Pattern.compile("\\s+");

  /// Matches `[]`, `[3]`, `ARRAY` or `ARRAY[3]`, once per dimension.
  private static final Pattern DIMENSIONS =
      Pattern.compile("(?: ?array(?: ?\\[\\d*\\])?| ?\\[ ?\\d* ?\\])+$");

  private static final Map<String, PgType> BY_NAME = new HashMap<>();

  /// The declarations of columns whose values are kept within less than 64 bits.
  private static final Map<String, PgType> NARROW =
      Map.of("PG_INT2", PgType.INT2, "PG_INT4", PgType.INT4, "PG_FLOAT4", PgType.FLOAT4);

  /// The first substring that a declaration contains determines its type, as in SQLite's affinity
  /// rules.
  private static final List<Map.Entry<String, PgType>> AFFINITY_RULES =
      List.of(
          Map.entry("INT", PgType.INT8),
          Map.entry("SERIAL", PgType.INT8),
          Map.entry("VARCHAR", PgType.VARCHAR),
          Map.entry("VARYING", PgType.VARCHAR),
          Map.entry("CHAR", PgType.TEXT),
          Map.entry("CLOB", PgType.TEXT),
          Map.entry("TEXT", PgType.TEXT),
          Map.entry("BLOB", PgType.BYTEA),
          Map.entry("BINARY", PgType.BYTEA),
          Map.entry("REAL", PgType.FLOAT8),
          Map.entry("FLOA", PgType.FLOAT8),
          Map.entry("DOUB", PgType.FLOAT8),
          Map.entry("BOOL", PgType.BOOL),
          Map.entry("TIMESTAMP", PgType.TIMESTAMP),
          Map.entry("DATETIME", PgType.TIMESTAMP),
          Map.entry("NUMERIC", PgType.NUMERIC),
          Map.entry("DECIMAL", PgType.NUMERIC),
          Map.entry("NUMBER", PgType.NUMERIC),
          Map.entry("MONEY", PgType.NUMERIC));

  static {
    for (PgType type : PgType.all()) {
      BY_NAME.put(type.name(), type);
      BY_NAME.put(type.sqlName(), type);
    }
    BY_NAME.put("char", PgType.BPCHAR); // only the quoted "char" is the single-byte type
    BY_NAME.put("int", PgType.INT4);
    BY_NAME.put("decimal", PgType.NUMERIC);
    BY_NAME.put("dec", PgType.NUMERIC);
    BY_NAME.put("float", PgType.FLOAT8);
    BY_NAME.put("time", PgType.TIME);
    BY_NAME.put("timestamp", PgType.TIMESTAMP);
    BY_NAME.put("char varying", PgType.VARCHAR);
    BY_NAME.put("national character", PgType.BPCHAR);
    BY_NAME.put("national character varying", PgType.VARCHAR);
  }

  private TypeNames() {}

  static @Nullable PgType ofName(String typeName) {
    String name =
        WHITESPACE
            .matcher(LENGTHS.matcher(typeName).replaceAll(""))
            .replaceAll(" ")
            .strip()
            .toLowerCase(Locale.ROOT);
    if (name.startsWith("pg_catalog.")) {
      name = name.substring("pg_catalog.".length());
    }
    var dimensions = DIMENSIONS.matcher(name);
    if (dimensions.find()) {
      PgType element = ofElementName(name.substring(0, dimensions.start()));
      return element == null ? null : element.arrayType();
    }
    return ofElementName(name);
  }

  private static @Nullable PgType ofElementName(String name) {
    if (name.startsWith("interval ")) { // such as "interval day to second"
      return PgType.INTERVAL;
    }
    PgType plain = BY_NAME.get(name);
    if (plain != null) {
      return plain;
    }
    boolean quoted = name.length() > 2 && name.startsWith("\"") && name.endsWith("\"");
    return quoted ? BY_NAME.get(name.substring(1, name.length() - 1)) : null;
  }

  /// Returns whether the type is resolved by its PostgreSQL name, because SQLite has no rule for
  /// the name or would misread it. For example, INTERVAL and INT2VECTOR both contain INT.
  private static boolean isResolvedByName(PgType type) {
    return switch (type.wireFormat()) {
      case INT2, INT4, INT8, FLOAT4, FLOAT8 -> false;
      case BOOL,
          OID,
          NUMERIC,
          TEXT,
          BYTEA,
          TIMESTAMP,
          TIMESTAMPTZ,
          DATE,
          TIME,
          TIMETZ,
          INTERVAL,
          UUID,
          JSON,
          JSONB,
          INET,
          MACADDR,
          ARRAY,
          VECTOR ->
          true;
    };
  }

  static PgType ofDeclared(@Nullable String declaration) {
    if (declaration == null || declaration.isBlank()) {
      return PgType.BYTEA;
    }
    String name = declaration.strip().toUpperCase(Locale.ROOT);
    if (UserTypes.ofDeclaration(declaration) != null) {
      return name.endsWith("]") ? Objects.requireNonNull(PgType.TEXT.arrayType()) : PgType.TEXT;
    }
    PgType narrow = NARROW.get(name);
    if (narrow != null) {
      return narrow;
    }
    PgType named = ofName(declaration);
    if (named != null && isResolvedByName(named)) {
      return name.endsWith("]") ? wideArray(named) : named;
    }
    return AFFINITY_RULES.stream()
        .filter(word -> name.contains(word.getKey()))
        .findFirst()
        .map(Map.Entry::getValue)
        .orElse(PgType.TEXT);
  }

  /// Widens the numeric elements of a column declared with `[]` to 64 bits, like other numeric
  /// columns.
  private static PgType wideArray(PgType array) {
    PgType element = array.elementType();
    PgType wide =
        element == null || isResolvedByName(element)
            ? array
            : ofDeclared(element.name()).arrayType();
    return wide == null ? array : wide;
  }
}
