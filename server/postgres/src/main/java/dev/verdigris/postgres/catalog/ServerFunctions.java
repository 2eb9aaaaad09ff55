package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Arguments;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Functions about privileges, sizes and what else a server of PostgreSQL has.
final class ServerFunctions {
  private static final Pattern CHANGE =
      Pattern.compile("INSERT|UPDATE|DELETE|TRUNCATE|TRIGGER|CREATE|TEMP|TEMPORARY");

  private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB");

  /// A size is told in the next unit from here on.
  private static final long UNIT_MAX = 10 * 1024;

  private ServerFunctions() {}

  static void add(Functions functions, SessionFacts facts) {
    privileges(functions, facts);
    sizes(functions);
    functions.add(
        "pg_encoding_to_char",
        1,
        (arguments, result) -> result.setText(arguments.longAt(0) == 6 ? "UTF8" : ""));
    functions.constant("pg_char_to_encoding", 1, 6);
    functions.constant("getdatabaseencoding", 0, "UTF8");
    functions.constant("pg_relation_is_publishable", 1, 0);
    functions.add(
        "pg_relation_is_updatable",
        2,
        (arguments, result) -> {
          Long table =
              functions.number(
                  "SELECT relkind = 'r' FROM pg_catalog.pg_class" + " WHERE oid = ?1",
                  arguments.longAt(0));
          result.setLong(table != null && table != 0 ? 28 : 0); // insert, update and delete
        });
    functions.constant("pg_tablespace_location", 1, "");
    functions.nothing(List.of("pg_stat_get_numscans"), 1, 1);
    // Nodes pick no key that a row has, so none has to be told where to go on.
    functions.add("setval", 2, 3, (arguments, result) -> result.setLong(arguments.longAt(1)));
    functions.add(
        "pg_typeof",
        1,
        (arguments, result) ->
            result.setText(
                switch (arguments.type(0)) {
                  case INTEGER -> "bigint";
                  case FLOAT -> "double precision";
                  case TEXT -> "text";
                  case BLOB -> "bytea";
                  case NULL -> "unknown";
                }));
  }

  private static void privileges(Functions functions, SessionFacts facts) {
    for (String thing :
        List.of(
            "any_column",
            "column",
            "database",
            "foreign_data_wrapper",
            "function",
            "language",
            "schema",
            "sequence",
            "server",
            "table",
            "tablespace",
            "type")) {
      // Perhaps a user in front, then a thing, in a table perhaps, and the privilege.
      functions.add(
          "has_" + thing + "_privilege",
          2,
          4,
          (arguments, result) -> result.setLong(facts.mayWrite() || !isChange(arguments) ? 1 : 0));
    }
    functions.add("pg_has_role", 2, 3, (_, result) -> result.setLong(1));
  }

  /// Whether all that is asked for would change something: `SELECT, INSERT` asks for either.
  private static boolean isChange(Arguments arguments) {
    String asked = String.valueOf(arguments.textAt(arguments.count() - 1));
    for (String privilege : asked.toUpperCase(Locale.ROOT).split(",")) {
      String name = privilege.replace("WITH GRANT OPTION", "").strip();
      if (!CHANGE.matcher(name).matches()) {
        return false;
      }
    }
    return true;
  }

  /// How large a table is would take reading all of it to tell.
  private static void sizes(Functions functions) {
    functions.nothing(
        List.of("pg_relation_size", "pg_table_size", "pg_total_relation_size", "pg_indexes_size"),
        1,
        2);
    functions.add(
        "pg_size_pretty",
        1,
        (arguments, result) -> {
          if (!arguments.isNull(0)) {
            result.setText(pretty(arguments.longAt(0)));
          }
        });
  }

  private static String pretty(long bytes) {
    long size = bytes;
    int unit = 0;
    while (Math.abs(size) >= UNIT_MAX && unit < UNITS.size() - 1) {
      size = Math.round(size / 1024.0);
      unit++;
    }
    return size + " " + UNITS.get(unit);
  }
}
