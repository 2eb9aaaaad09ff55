package dev.verdigris.postgres.catalog;

import java.util.List;

/// Registers the functions that return object definitions, such as `pg_get_indexdef`.
final class DefinitionFunctions {
  private static final String DEFINITION =
      "SELECT definition FROM pg_catalog.__vg_definition WHERE oid = ?1 AND part = ?2";

  private DefinitionFunctions() {}

  static void add(Functions functions) {
    functions.add(
        "format_type",
        2,
        (arguments, result) -> {
          if (!arguments.isNull(0)) {
            result.setText(
                Types.format(
                    arguments.longAt(0), arguments.isNull(1) ? -1 : (int) arguments.longAt(1)));
          }
        });
    functions.add(
        "pg_get_indexdef",
        1,
        3,
        (arguments, result) ->
            result.setText(
                functions.text(
                    DEFINITION,
                    arguments.longAt(0),
                    arguments.count() == 1 ? 0 : arguments.longAt(1))));
    for (String name : List.of("pg_get_constraintdef", "pg_get_viewdef", "pg_get_triggerdef")) {
      functions.add(
          name,
          1,
          2,
          (arguments, result) ->
              result.setText(functions.text(DEFINITION, arguments.longAt(0), 0)));
    }
    // The catalogs already store expressions as SQL text.
    functions.add("pg_get_expr", 2, 3, (arguments, result) -> result.setArgument(arguments, 0));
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
    // A table that generates keys acts as its own sequence.
    functions.add(
        "pg_get_serial_sequence",
        2,
        (arguments, result) ->
            result.setText(
                functions.text(
                    "SELECT 'public.' || regclassout(attrelid)"
                        + " FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass(?1)"
                        + " AND attname = ?2 AND attidentity <> ''",
                    arguments.textAt(0),
                    arguments.textAt(1))));
  }

  private static void addFunctionSignatures(Functions functions) {
    functions.add(
        "pg_get_function_result",
        1,
        (arguments, result) ->
            result.setText(
                functions.text(
                    "SELECT iif(proretset, 'SETOF ', '')"
                        + " || format_type(prorettype, NULL) FROM pg_catalog.pg_proc"
                        + " WHERE oid = ?1",
                    arguments.longAt(0))));
    for (String name : List.of("pg_get_function_arguments", "pg_get_function_identity_arguments")) {
      functions.add(
          name,
          1,
          (arguments, result) ->
              result.setText(
                  functions.text(
                      "SELECT coalesce(group_concat(format_type(a.value, NULL), ', '), '')"
                          + " FROM pg_catalog.pg_proc, json_each(proargtypes) a WHERE oid = ?1",
                      arguments.longAt(0))));
    }
  }
}
