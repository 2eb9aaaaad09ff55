package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.ValueType;
import java.util.List;

/// Registers the functions that return object definitions, such as `pg_get_indexdef`.
final class DefinitionFunctions {
  private static final String DEFINITION =
      "SELECT definition ->> ?3 FROM pg_catalog.__vg_definition WHERE oid = ?1 AND part = ?2";

  private DefinitionFunctions() {}

  static void add(Functions functions, SearchPath path) {
    functions.add(
        "format_type",
        2,
        a ->
            a.isNull(0)
                ? null
                : typeName(functions, path, a.longAt(0), a.isNull(1) ? -1 : (int) a.longAt(1)));
    functions.add(
        "pg_get_indexdef",
        1,
        3,
        a ->
            functions.text(
                DEFINITION, a.longAt(0), a.count() == 1 ? 0 : a.longAt(1), style(path, a, 2)));
    for (String name : List.of("pg_get_constraintdef", "pg_get_triggerdef")) {
      functions.add(name, 1, 2, a -> functions.text(DEFINITION, a.longAt(0), 0, style(path, a, 1)));
    }
    functions.add(
        "pg_get_viewdef",
        1,
        2,
        arguments -> {
          Long view =
              arguments.type(0) == ValueType.TEXT
                  ? functions.number("SELECT regclassin(?1)", arguments.textAt(0))
                  : Long.valueOf(arguments.longAt(0));
          return functions.text(DEFINITION, view, 0, style(path, arguments, 1));
        });
    functions.add(
        "pg_get_expr",
        2,
        3,
        a ->
            functions.text(
                "SELECT iif(json_valid(?1), ?1 ->> ?2, ?1)", a.textAt(0), style(path, a, 2)));
    addFunctionSignatures(functions);
    functions.alwaysNull(
        List.of(
            "pg_get_partkeydef",
            "pg_get_functiondef",
            "pg_get_statisticsobjdef",
            "pg_get_statisticsobjdef_columns",
            "pg_get_partition_constraintdef"),
        1,
        1);
    functions.alwaysNull(List.of("pg_get_ruledef", "obj_description"), 1, 2);
    functions.alwaysNull(List.of("col_description", "shobj_description"), 2, 2);
    addSequenceFunctions(functions);
  }

  /// Formats a built-in or user-defined type as `format_type` does.
  @SuppressWarnings("EnumOrdinal") // only passed between SQL functions of this process
  static String typeName(Functions functions, SearchPath path, long oid, int modifier) {
    String userType =
        oid < Oids.FIRST ? null : functions.text(DEFINITION, oid, 0, path.style(false).ordinal());
    return userType == null ? Types.format(oid, modifier) : userType;
  }

  /// @param prettyArgument the position of the optional argument that selects the pretty style
  @SuppressWarnings("EnumOrdinal") // only passed between SQL functions of this process
  private static int style(SearchPath path, Arguments arguments, int prettyArgument) {
    return path.style(arguments.count() > prettyArgument && arguments.longAt(prettyArgument) != 0)
        .ordinal();
  }

  private static void addSequenceFunctions(Functions functions) {
    functions.add(
        "pg_get_serial_sequence",
        2,
        a ->
            functions.text(
                """
                SELECT pg_quote_ident(nspname) || '.' || pg_quote_ident(relname)
                FROM pg_catalog.pg_depend JOIN pg_catalog.pg_class c ON c.oid = objid
                JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
                JOIN pg_catalog.pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
                WHERE refobjid = to_regclass(?1) AND attname = ?2 AND relkind = 'S'\
                """,
                a.textAt(0),
                a.textAt(1)));
    // The definition of a sequence is a query for the largest value that is in use.
    functions.add(
        "pg_sequence_last_value",
        1,
        arguments -> {
          String query =
              functions.text(
                  """
                  SELECT definition ->> 0 FROM pg_catalog.__vg_definition
                  JOIN pg_catalog.pg_sequence ON seqrelid = oid WHERE oid = to_regclass(?1)\
                  """,
                  arguments.textAt(0));
          Long last = query == null ? null : functions.number(query);
          return last != null && last > 0 ? last : null;
        });
  }

  private static void addFunctionSignatures(Functions functions) {
    functions.add(
        "pg_get_function_result",
        1,
        a ->
            functions.text(
                "SELECT iif(proretset, 'SETOF ', '')"
                    + " || format_type(prorettype, NULL) FROM pg_catalog.pg_proc"
                    + " WHERE oid = ?1",
                a.longAt(0)));
    for (String name : List.of("pg_get_function_arguments", "pg_get_function_identity_arguments")) {
      functions.add(
          name,
          1,
          a ->
              functions.text(
                  "SELECT coalesce(group_concat(format_type(a.value, NULL), ', '), '')"
                      + " FROM pg_catalog.pg_proc, json_each(proargtypes) a WHERE oid = ?1",
                  a.longAt(0)));
    }
  }
}
