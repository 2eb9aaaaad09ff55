package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Names for numbers and numbers for names, as `'users'::regclass` has them, and whether something
/// is found without its schema.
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

  private NameFunctions(Functions functions) {
    this.functions = functions;
  }

  static void add(Functions functions) {
    var names = new NameFunctions(functions);
    names.numbers("regclass", "relation", name -> names.inSchema(TABLE, name));
    names.numbers("regproc", "function", name -> names.inSchema(FUNCTION, name));
    names.numbers("regtype", "type", Types::oid);
    names.numbers(
        "regnamespace",
        "schema",
        name ->
            functions.number(
                "SELECT oid FROM pg_catalog.pg_namespace WHERE nspname = ?1",
                parts(name).getLast()));
    names.numbers(
        "regrole",
        "role",
        name ->
            functions.number(
                "SELECT oid FROM pg_catalog.pg_authid WHERE rolname = ?1", parts(name).getLast()));
    names.texts();
    names.visibility();
  }

  private interface Numbers {
    /// @return null if there is none of this name
    @Nullable Long of(String name);
  }

  /// Adds `to_regclass`, which gives NULL for what is not there, and `regclassin`, which fails.
  private void numbers(String type, String thing, Numbers numbers) {
    functions.add("to_" + type, 1, number(numbers, null));
    functions.add(type + "in", 1, number(numbers, thing));
  }

  /// @param missing what to say that there is none of; null to say nothing
  private static ScalarFunction number(Numbers numbers, @Nullable String missing) {
    return (arguments, result) -> {
      String name = arguments.textAt(0);
      if (name == null) {
        return;
      }
      Long number = isNumber(arguments, name) ? Long.valueOf(name) : numbers.of(name);
      if (number != null) {
        result.setLong(number);
      } else if (missing != null) {
        result.setError(missing + " \"" + name + "\" does not exist");
      }
    };
  }

  private static boolean isNumber(Arguments arguments, String name) {
    return arguments.type(0) == ValueType.INTEGER
        || !name.isEmpty()
            && name.length() < 19
            && name.chars().allMatch(c -> c >= '0' && c <= '9');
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

  /// A name with those before it: `public."Order"` are `public` and `Order`.
  static List<String> parts(String written) {
    var parts = new ArrayList<String>();
    var part = new StringBuilder();
    boolean quoted = false;
    for (int i = 0; i < written.length(); i++) {
      char c = written.charAt(i);
      if (c == '"' && quoted && i + 1 < written.length() && written.charAt(i + 1) == '"') {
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

  /// What clients see of a number that stands for a name.
  private void texts() {
    text(
        "regclassout",
        "SELECT relname, iif(relnamespace IN (11, 2200), NULL, nspname)"
            + " FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n"
            + " ON n.oid = relnamespace WHERE c.oid = ?1");
    text("regprocout", "SELECT proname, NULL FROM pg_catalog.pg_proc WHERE oid = ?1");
    text("regnamespaceout", "SELECT nspname, NULL FROM pg_catalog.pg_namespace WHERE oid = ?1");
    text("regroleout", "SELECT rolname, NULL FROM pg_catalog.pg_authid WHERE oid = ?1");
    functions.add(
        "regtypeout",
        1,
        (arguments, result) -> {
          if (!arguments.isNull(0)) {
            result.setText(Types.format(arguments.longAt(0), -1));
          }
        });
  }

  /// @param sql gives a name, and the schema if it needs one
  private void text(String function, String sql) {
    functions.add(
        function,
        1,
        (arguments, result) -> {
          if (arguments.isNull(0)) {
            return;
          }
          long number = arguments.longAt(0);
          try (Statement row = functions.connection().cached(sql)) {
            if (row.bindLong(1, number).step()) {
              String schema = row.columnText(1);
              result.setText(
                  (schema == null ? "" : Identifiers.quoted(schema) + '.')
                      + Identifiers.quoted(String.valueOf(row.columnText(0))));
            } else {
              result.setText(number == 0 ? "-" : Long.toString(number));
            }
          }
        });
  }

  private void visibility() {
    functions.add(
        "pg_table_is_visible",
        1,
        (arguments, result) -> {
          Long visible =
              functions.number(
                  "SELECT relnamespace IN (11, 2200)" + " FROM pg_catalog.pg_class WHERE oid = ?1",
                  arguments.longAt(0));
          if (visible != null) {
            result.setLong(visible);
          }
        });
    // All there are stand in pg_catalog, which is always looked through.
    for (String thing :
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
      functions.constant("pg_" + thing + "_is_visible", 1, 1);
    }
  }
}
