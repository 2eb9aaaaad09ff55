package dev.verdigris.postgres.sql.translator;

import static dev.verdigris.sql.Expression.call;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates set-returning functions such as `unnest`.
///
/// Each becomes an array-valued expression in SQLite. One table-valued function then expands any
/// number of arrays into as many rows as the longest has elements: `pg_rows(a, b)` has the columns
/// `pg_0` and `pg_1`, and the 1-based row number `pg_n`.
///
/// An instance collects the set-returning functions of one select list.
public final class SetReturningFunctions {
  public static final String FUNCTION = "pg_rows";

  private static final Name ALIAS = Name.of("pg_sets");

  private final Types types;
  private final List<Expression> arrays = new ArrayList<>();

  public SetReturningFunctions(Types types) {
    this.types = types;
  }

  /// Returns an array of the rows that a function returns, or null if it is not set-returning.
  ///
  /// @param arguments the translated arguments
  public static @Nullable Expression array(
      String function, List<Expression> arguments, Types types) {
    if (arguments.isEmpty()) {
      return null;
    }
    Expression first = arguments.getFirst();
    Expression[] all = arguments.toArray(Expression[]::new);
    return switch (function) {
      case "unnest", "corro_unnest" -> first;
      case "json_array_elements_text", "jsonb_array_elements_text" ->
          types.record(call("json", first), arrayOf(Types.TEXT));
      case "json_array_elements", "jsonb_array_elements" ->
          types.record(
              call("pg_json_elements", first),
              arrayOf(function.startsWith("jsonb") ? Types.JSONB : Types.JSON));
      case "generate_series" -> {
        TypeHint type = types.unify(arguments.subList(0, Math.min(2, arguments.size())));
        yield types.record(call("pg_series", all), new TypeHint.ArrayOf(type));
      }
      case "generate_subscripts" ->
          types.record(
              call("pg_subscripts", first, Literal.integer(types.isVector(first) ? 0 : 1)),
              arrayOf(Types.INT4));
      case "_pg_expandarray" -> types.record(call("pg_expand_array", first), arrayOf(Types.JSON));
      case "regexp_split_to_table" ->
          types.record(call("pg_regexp_split", all), arrayOf(Types.TEXT));
      case "string_to_table" -> types.record(call("pg_string_to_array", all), arrayOf(Types.TEXT));
      case "regexp_matches" ->
          types.record(call("pg_regexp_matches", all), arrayOf(arrayOf(Types.TEXT)));
      case "json_object_keys", "jsonb_object_keys" ->
          types.record(call("pg_json_keys", first), arrayOf(Types.TEXT));
      // Partitioned tables are not supported, so the result is always empty.
      case "pg_partition_ancestors" -> types.record(Literal.text("[]"), arrayOf(Types.TEXT));
      default -> null;
    };
  }

  private static TypeHint arrayOf(TypeHint element) {
    return new TypeHint.ArrayOf(element);
  }

  /// Adds an array to expand.
  ///
  /// @return the column that replaces the function call in the select list
  public Expression add(Expression array) {
    arrays.add(array);
    return types.record(column(ALIAS, arrays.size() - 1), CatalogColumns.element(array, types));
  }

  public boolean isEmpty() {
    return arrays.isEmpty();
  }

  public static Column column(@Nullable Name table, int index) {
    return new Column(null, table, Name.of("pg_" + index));
  }

  /// Returns the source that expands arrays side by side.
  public static Source rows(List<Expression> arrays, @Nullable Name alias) {
    return new Source.Function(null, Name.of(FUNCTION), arrays, alias, Span.SYNTHETIC);
  }

  /// Returns the query for the elements of an array.
  public static Select elements(Expression array) {
    return Select.of(column(null, 0), rows(List.of(array), null));
  }

  /// Returns the `FROM` clause joined with the rows of all added arrays.
  public From joined(@Nullable From from) {
    Source rows = rows(arrays, ALIAS);
    if (from == null) {
      return new From(rows);
    }
    var joins = new ArrayList<>(from.joins());
    joins.add(new Join(Join.Kind.INNER, rows, null));
    return from.withJoins(joins);
  }
}
