package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Arguments;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Registers the functions for privileges, object sizes and other PostgreSQL server information.
final class ServerFunctions {
  private static final Pattern WRITE_PRIVILEGE =
      Pattern.compile("INSERT|UPDATE|DELETE|TRUNCATE|TRIGGER|CREATE|TEMP|TEMPORARY");

  private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB");

  /// Sizes from this value upwards are shown in the next larger unit.
  private static final long UNIT_MAX = 10 * 1024;

  private ServerFunctions() {}

  static void add(Functions functions, SessionInfo session) {
    privileges(functions, session);
    sizes(functions);
    functions.add("pg_encoding_to_char", 1, a -> a.longAt(0) == 6 ? "UTF8" : "");
    functions.constant("pg_char_to_encoding", 1, 6);
    functions.constant("getdatabaseencoding", 0, "UTF8");
    functions.constant("pg_relation_is_publishable", 1, 0);
    functions.add(
        "pg_relation_is_updatable",
        2,
        arguments -> {
          Long table =
              functions.number(
                  "SELECT relkind = 'r' FROM pg_catalog.pg_class" + " WHERE oid = ?1",
                  arguments.longAt(0));
          // the bits for insert, update and delete
          return table != null && table != 0 ? 28 : 0;
        });
    functions.constant("pg_tablespace_location", 1, "");
    functions.alwaysNull(List.of("pg_stat_get_numscans"), 1, 1);
    // Only the `sqlite` dialect calls this. A node never generates a key that is already in use.
    functions.add("setval", 2, 3, a -> a.longAt(1));
    functions.add(
        "pg_typeof",
        1,
        a ->
            switch (a.type(0)) {
              case INTEGER -> "bigint";
              case FLOAT -> "double precision";
              case TEXT -> "text";
              case BLOB -> "bytea";
              case NULL -> "unknown";
            });
  }

  private static void privileges(Functions functions, SessionInfo session) {
    for (String objectKind :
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
      // The arguments are an optional user, the object, an optional column, and the privilege.
      functions.add(
          "has_" + objectKind + "_privilege", 2, 4, a -> session.mayWrite() || !requiresWrite(a));
    }
    functions.add("acldefault", 2, a -> defaultAcl(a.textAt(0)));
    functions.add("pg_has_role", 2, 3, _ -> 1);
  }

  /// Returns the privileges of an object that has no ACL of its own.
  ///
  /// @param kind the code of the object type, as `acldefault` takes it
  private static String defaultAcl(@Nullable String kind) {
    String privileges =
        switch (String.valueOf(kind)) {
          case "r" -> "owner=arwdDxt";
          case "s" -> "owner=rwU";
          case "n" -> "owner=UC";
          case "d" -> "=Tc owner=CTc";
          case "f" -> "=X owner=X";
          case "l", "T" -> "=U owner=U";
          case "L" -> "owner=rw";
          case "t" -> "owner=C";
          case "F", "S" -> "owner=U";
          default -> "";
        };
    return privileges
        .replaceAll("\\S+", "\"$0/owner\"")
        .replace("owner", SessionFunctions.OWNER)
        .replace(' ', ',')
        .transform(items -> '[' + items + ']');
  }

  /// Returns whether all listed privileges are write privileges. `SELECT, INSERT` tests for either
  /// one.
  private static boolean requiresWrite(Arguments arguments) {
    String requested = String.valueOf(arguments.textAt(arguments.count() - 1));
    for (String privilege : requested.toUpperCase(Locale.ROOT).split(",")) {
      String name = privilege.replace("WITH GRANT OPTION", "").strip();
      if (!WRITE_PRIVILEGE.matcher(name).matches()) {
        return false;
      }
    }
    return true;
  }

  /// Table sizes are NULL, because computing one would require a full scan.
  private static void sizes(Functions functions) {
    functions.alwaysNull(
        List.of("pg_relation_size", "pg_table_size", "pg_total_relation_size", "pg_indexes_size"),
        1,
        2);
    functions.add("pg_size_pretty", 1, a -> a.isNull(0) ? null : pretty(a.longAt(0)));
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
