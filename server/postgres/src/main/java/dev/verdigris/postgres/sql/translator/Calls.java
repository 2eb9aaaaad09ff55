package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates calls of functions that SQLite lacks or names differently.
final class Calls {
  private final Translator translator;
  private final Types types;

  Calls(Translator translator) {
    this.translator = translator;
    this.types = translator.types;
  }

  /// @param name the lowercase function name
  /// @param call the call, with its arguments already translated
  Expression call(String name, Expression.Call call) {
    Expression special = call.arguments().isEmpty() ? null : specialForm(name, call);
    if (special != null) {
      translator.markChanged();
      return special;
    }
    KnownFunction known = KnownFunction.of(name);
    if (known == null) {
      return name.equals("sum") ? types.record(call, sumType(call)) : call;
    }
    if (known.usesCatalogs()) {
      translator.markUsesCatalogs();
    }
    TypeHint type = expectArguments(call.arguments(), known);
    if (known.sql() == null) {
      return types.record(call, type);
    }
    translator.markChanged();
    return types.record(renamed(call, known.sql(), call.arguments()), type);
  }

  private TypeHint sumType(Expression.Call call) {
    if (call.arguments().isEmpty()) {
      return TypeHint.UNKNOWN;
    }
    TypeHint type = types.of(call.arguments().getFirst());
    return types.isInteger(type)
        ? Types.INT8
        : types.name(type).isEmpty() ? TypeHint.UNKNOWN : Types.FLOAT8;
  }

  private static Expression.Call renamed(
      Expression.Call call, String name, List<Expression> arguments) {
    return new Expression.Call(
        Name.of(name),
        call.star(),
        call.distinct(),
        arguments,
        call.orderBy(),
        call.filter(),
        call.over(),
        call.span());
  }

  /// @return the type of the result
  private TypeHint expectArguments(List<Expression> arguments, KnownFunction known) {
    for (int i = 0; i < arguments.size(); i++) {
      String type = known.argument(i);
      if (type.equals("=")) {
        types.unify(arguments);
      } else if (!type.equals("-")) {
        types.expect(arguments.get(i), Types.named(type));
      }
    }
    String result = known.result();
    return switch (result) {
      case "=" -> types.unify(arguments);
      case "-" -> TypeHint.UNKNOWN;
      case "1", "2" -> {
        int index = result.charAt(0) - '1';
        yield index < arguments.size() ? types.of(arguments.get(index)) : TypeHint.UNKNOWN;
      }
      default -> Types.named(result);
    };
  }

  /// Translates calls that need more than a rename. Returns null for all others. The call has arguments.
  private @Nullable Expression specialForm(String name, Expression.Call call) {
    List<Expression> arguments = call.arguments();
    int count = arguments.size();
    return switch (name) {
      case "array_agg" ->
          types.record(
              Expression.call(
                  "nullif", renamed(call, "json_group_array", arguments), Literal.text("[]")),
              new TypeHint.ArrayOf(types.of(arguments.getFirst())));
      case "array_length", "array_upper" -> {
        Expression length =
            Expression.call(
                "nullif",
                Expression.call("json_array_length", arguments.getFirst()),
                Literal.integer(0));
        boolean fromZero = name.equals("array_upper") && types.isVector(arguments.getFirst());
        yield types.record(
            !fromZero
                ? length
                : new Expression.Binary(length, BinaryOperator.MINUS, Literal.integer(1)),
            Types.INT4);
      }
      case "array_lower" ->
          types.record(Literal.integer(types.isVector(arguments.getFirst()) ? 0 : 1), Types.INT4);
      case "array_append" ->
          types.record(
              Expression.call(
                  "json_insert", arguments.getFirst(), Literal.text("$[#]"), arguments.getLast()),
              types.of(arguments.getFirst()));
      case "string_agg" ->
          !call.distinct() || count < 2
              ? null
              : types.record(
                  Expression.call(
                      "pg_array_to_string",
                      renamed(call, "json_group_array", arguments.subList(0, 1)),
                      arguments.get(1)),
                  Types.TEXT);
      case "position" -> {
        types.expect(arguments.getFirst(), Types.TEXT);
        types.expect(arguments.getLast(), Types.TEXT);
        yield types.record(
            Expression.call("instr", arguments.getLast(), arguments.getFirst()), Types.INT4);
      }
      case "substring" -> {
        types.expect(arguments.getFirst(), Types.TEXT);
        boolean pattern = count == 2 && types.of(arguments.getLast()).equals(Types.TEXT);
        yield types.record(
            renamed(call, pattern ? "pg_regexp_part" : "substr", arguments), Types.TEXT);
      }
      case "format" ->
          arguments.getFirst() instanceof Literal literal && isPostgresFormat(literal.text())
              ? types.record(renamed(call, "pg_format", arguments), Types.TEXT)
              : null;
      case "date_trunc" ->
          !types.name(types.of(arguments.get(Math.min(1, count - 1)))).equals("date")
              ? null
              : types.record(
                  renamed(call, "pg_date_trunc", arguments), new TypeHint.Named("timestamptz"));
      case "timezone" -> atTimeZone(arguments.getFirst(), arguments.getLast());
      case "jsonb_set" ->
          arguments.get(Math.min(1, count - 1)) instanceof Literal literal
                  && literal.text().startsWith("'$")
              ? null
              : types.record(renamed(call, "pg_json_set", arguments), Types.JSONB);
      default -> null;
    };
  }

  /// Returns whether a format string uses PostgreSQL's specifiers. SQLite's `format` uses those of
  /// C.
  private static boolean isPostgresFormat(String format) {
    return format.contains("%I") || format.contains("%L") || format.contains("$s");
  }

  /// Translates `x AT TIME ZONE zone`, which converts from UTC to the zone, or from the zone to UTC
  /// if `x` has no time zone.
  private Expression atTimeZone(Expression zone, Expression time) {
    types.expect(zone, Types.TEXT);
    boolean fromZone = types.name(types.of(time)).equals("timestamp");
    return types.record(
        Expression.call(fromZone ? "pg_from_zone" : "pg_to_zone", time, zone),
        fromZone ? new TypeHint.Named("timestamptz") : Types.TIMESTAMP);
  }
}
