package dev.verdigris.postgres.catalog;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Looks up the types in `pg_type` by OID and by name.
final class Types {
  /// The SQL names of types whose `pg_type` name differs.
  private static final Map<String, String> SQL_NAMES =
      Map.ofEntries(
          Map.entry("bool", "boolean"),
          Map.entry("char", "\"char\""),
          Map.entry("int2", "smallint"),
          Map.entry("int4", "integer"),
          Map.entry("int8", "bigint"),
          Map.entry("float4", "real"),
          Map.entry("float8", "double precision"),
          Map.entry("bpchar", "character"),
          Map.entry("varchar", "character varying"),
          Map.entry("time", "time without time zone"),
          Map.entry("timetz", "time with time zone"),
          Map.entry("timestamp", "timestamp without time zone"),
          Map.entry("timestamptz", "timestamp with time zone"),
          Map.entry("any", "\"any\""));

  private static final Map<Long, String> NAMES = new HashMap<>();
  private static final Map<String, Long> OIDS = new HashMap<>();

  static {
    for (@Nullable String[] row : StaticCatalogData.INSTANCE.relation("pg_type").rows()) {
      Long oid = Long.valueOf(Objects.requireNonNull(row[0]));
      String name = Objects.requireNonNull(row[1]);
      NAMES.put(oid, name);
      OIDS.put(name, oid);
    }
    SQL_NAMES.forEach((name, sqlName) -> OIDS.put(sqlName, OIDS.get(name)));
    OIDS.put("int", OIDS.get("int4"));
    OIDS.put("decimal", OIDS.get("numeric"));
  }

  private Types() {}

  /// Returns the OIDs of all types.
  static Set<Long> all() {
    return NAMES.keySet();
  }

  /// Formats a type as `format_type` does: `character varying(20)`, `bigint[]`.
  ///
  /// @param modifier the type modifier, as in [ColumnType]
  static String format(long oid, int modifier) {
    String name = NAMES.get(oid);
    if (name == null) {
      return oid == 0 ? "-" : "???";
    }
    boolean array = name.startsWith("_");
    String element = array ? name.substring(1) : name;
    String sqlName = SQL_NAMES.getOrDefault(element, element);
    return (modifier < 0 ? sqlName : modified(element, sqlName, modifier)) + (array ? "[]" : "");
  }

  private static String modified(String name, String sqlName, int modifier) {
    return switch (name) {
      case "bpchar", "varchar" -> sqlName + '(' + (modifier - ColumnType.HEADER) + ')';
      case "numeric" -> {
        int precisionAndScale = modifier - ColumnType.HEADER;
        yield sqlName + '(' + (precisionAndScale >> 16) + ',' + (precisionAndScale & 0xFFFF) + ')';
      }
      case "time", "timetz", "timestamp", "timestamptz" -> {
        int space = sqlName.indexOf(' ');
        yield sqlName.substring(0, space) + '(' + modifier + ')' + sqlName.substring(space);
      }
      default -> sqlName;
    };
  }

  /// @param name the `pg_type` name or SQL name, optionally with a schema, and with `[]` for an
  ///     array
  /// @return null if there is no such type
  static @Nullable Long oid(String name) {
    String plain = name.strip().toLowerCase(Locale.ROOT);
    if (plain.startsWith("pg_catalog.")) {
      plain = plain.substring("pg_catalog.".length());
    }
    if (plain.endsWith("[]")) {
      Long element = oid(plain.substring(0, plain.length() - 2));
      return element == null ? null : OIDS.get('_' + NAMES.get(element));
    }
    int length = plain.indexOf('(');
    if (length > 0) {
      int end = plain.indexOf(')', length);
      plain =
          plain.substring(0, length).stripTrailing() + (end < 0 ? "" : plain.substring(end + 1));
    }
    boolean quoted = plain.length() > 2 && plain.startsWith("\"") && plain.endsWith("\"");
    if (plain.equals("char")) {
      return OIDS.get("bpchar"); // only the quoted "char" is the single-byte type
    }
    return OIDS.get(quoted ? plain.substring(1, plain.length() - 1) : plain);
  }
}
