package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Registers the functions that convert between object names and OIDs, as in `'users'::regclass`,
/// and those that test whether an object is visible without its schema name.
final class NameFunctions {
  private static final String TABLE =
      "SELECT oid FROM pg_catalog.pg_class"
          + " WHERE relname = ?2 COLLATE NOCASE AND "
          + inSchema("relnamespace")
          + " ORDER BY relname = ?2 DESC, relnamespace DESC LIMIT 1";
  private static final String FUNCTION =
      "SELECT oid FROM pg_catalog.pg_proc"
          + " WHERE proname = ?2 AND "
          + inSchema("pronamespace")
          + " ORDER BY oid LIMIT 1";

  private final Functions functions;

  private final SearchPath path;

  private NameFunctions(Functions functions, SearchPath path) {
    this.path = path;
    this.functions = functions;
  }

  static void add(Functions functions, SearchPath path) {
    var names = new NameFunctions(functions, path);
    names.addInputFunctions("regclass", "relation", name -> names.inSchema(TABLE, name));
    names.addInputFunctions("regproc", "function", name -> names.inSchema(FUNCTION, name));
    names.addInputFunctions(
        "regprocedure", "function", name -> names.inSchema(FUNCTION, name.split("\\(", 2)[0]));
    names.addInputFunctions("regtype", "type", names::type);
    names.addInputFunctions(
        "regnamespace",
        "schema",
        name ->
            functions.number(
                "SELECT oid FROM pg_catalog.pg_namespace WHERE nspname = ?1",
                parts(name).getLast()));
    names.addInputFunctions(
        "regrole",
        "role",
        name ->
            functions.number(
                "SELECT oid FROM pg_catalog.pg_authid WHERE rolname = ?1", parts(name).getLast()));
    names.addOutputFunctions();
    names.addVisibilityFunctions();
  }

  private interface OidResolver {
    /// @return null if no object has this name
    @Nullable Long of(String name);
  }

  /// Registers a pair such as `to_regclass`, which returns NULL for an unknown name, and
  /// `regclassin`, which fails.
  private void addInputFunctions(String type, String objectKind, OidResolver resolver) {
    functions.add("to_" + type, 1, 1, inputFunction(resolver, null));
    functions.add(type + "in", 1, 1, inputFunction(resolver, objectKind));
  }

  /// @param objectKind the kind of object to mention in the error for an unknown name; null to
  ///     return NULL instead
  private static ScalarFunction inputFunction(OidResolver resolver, @Nullable String objectKind) {
    return (arguments, result) -> {
      String name = arguments.textAt(0);
      if (name == null) {
        return;
      }
      Long oid = isNumber(arguments, name) ? Long.valueOf(name) : resolver.of(name);
      if (oid != null) {
        result.setLong(oid);
      } else if (objectKind != null) {
        result.setError(objectKind + " \"" + name + "\" does not exist");
      }
    };
  }

  private static boolean isNumber(Arguments arguments, String name) {
    return arguments.type(0) == ValueType.INTEGER
        || !name.isEmpty()
            && name.length() < 19
            && name.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  private @Nullable Long type(String name) {
    Long builtIn = Types.oid(name.replace("\"pg_catalog\".", ""));
    if (builtIn != null) {
      return builtIn;
    }
    boolean isArray = name.endsWith("[]");
    return inSchema(
        "SELECT %s FROM pg_catalog.pg_type WHERE typname = ?2 AND %s"
            .formatted(isArray ? "typarray" : "oid", inSchema("typnamespace")),
        isArray ? name.substring(0, name.length() - 2) : name);
  }

  private @Nullable Long inSchema(String sql, String name) {
    List<String> parts = parts(name);
    return functions.number(
        sql, parts.size() > 1 ? parts.get(parts.size() - 2) : null, parts.getLast());
  }

  private static String inSchema(String column) {
    return "iif(?1 IS NULL, "
        + column
        + " IN (11, 2200), "
        + column
        + " = (SELECT oid FROM pg_catalog.pg_namespace WHERE nspname = ?1))";
  }

  /// Splits a qualified name: `public."Order"` gives `public` and `Order`.
  static List<String> parts(String qualifiedName) {
    var parts = new ArrayList<String>();
    var part = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < qualifiedName.length(); i++) {
      char c = qualifiedName.charAt(i);
      if (c == '"'
          && quoted
          && i + 1 < qualifiedName.length()
          && qualifiedName.charAt(i + 1) == '"') {
        part.append(c);
        i++;
      } else if (c == '"') {
        quoted = !quoted;
      } else if (c == '.' && !quoted) {
        parts.add(part.toString());
        part.setLength(0);
      } else if (quoted || !Character.isWhitespace(c)) {
        part.append(quoted ? c : Character.toLowerCase(c));
      }
    }
    parts.add(part.toString());
    return parts;
  }

  /// Registers the output functions that show an OID as a name.
  private void addOutputFunctions() {
    addOutputFunction(
        "regclassout",
        "SELECT relname, nullif(nspname, 'pg_catalog')"
            + " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n"
            + " ON n.oid = relnamespace WHERE c.oid = ?1");
    addOutputFunction(
        "regprocedureout", "SELECT proname, NULL FROM pg_catalog.pg_proc WHERE oid = ?1");
    addOutputFunction("regprocout", "SELECT proname, NULL FROM pg_catalog.pg_proc WHERE oid = ?1");
    addOutputFunction(
        "regnamespaceout", "SELECT nspname, NULL FROM pg_catalog.pg_namespace WHERE oid = ?1");
    addOutputFunction(
        "regroleout", "SELECT rolname, NULL FROM pg_catalog.pg_authid WHERE oid = ?1");
    functions.add(
        "regtypeout",
        1,
        a -> a.isNull(0) ? null : DefinitionFunctions.typeName(functions, path, a.longAt(0), -1));
  }

  /// @param sql a query that returns the name, and the schema if the name must be qualified
  private void addOutputFunction(String function, String sql) {
    functions.add(function, 1, a -> a.isNull(0) ? null : name(sql, a.longAt(0)));
  }

  private String name(String sql, long oid) {
    try (Statement row = functions.connection().cached(sql)) {
      if (!row.bindLong(1, oid).step()) {
        return oid == 0 ? "-" : Long.toString(oid);
      }
      String schema = row.columnText(1);
      String name = String.valueOf(row.columnText(0));
      return schema == null
          ? Identifiers.quoted(name)
          : path.style(false).name(new ObjectName(schema, name));
    }
  }

  private void addVisibilityFunctions() {
    functions.add(
        "pg_table_is_visible",
        1,
        a ->
            functions.number(
                "SELECT relnamespace IN (11, 2200) FROM pg_catalog.pg_class WHERE oid = ?1",
                a.longAt(0)));
    // All objects of these kinds are in pg_catalog, which is always on the search path.
    for (String objectKind :
        List.of(
            "type",
            "function",
            "operator",
            "opclass",
            "opfamily",
            "collation",
            "conversion",
            "statistics_obj",
            "ts_config",
            "ts_dict",
            "ts_parser",
            "ts_template")) {
      functions.constant("pg_" + objectKind + "_is_visible", 1, 1);
    }
  }
}
