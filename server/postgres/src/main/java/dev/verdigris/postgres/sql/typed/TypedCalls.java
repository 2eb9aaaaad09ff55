package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.SetReturningFunctions;
import dev.verdigris.postgres.sql.translator.Types;
import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.MissingFunctions;
import dev.verdigris.postgres.sql.typesystem.Overloads;
import dev.verdigris.postgres.sql.typesystem.Signature;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.sql.typesystem.TypeRules;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Over;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Translates the calls of functions, aggregates and window functions in the `postgres` dialect.
final class TypedCalls {
  /// SQLite's functions that also have typed overloads. They handle arguments without a type.
  private static final Set<String> ALSO_IN_SQLITE =
      words(
          "abs round sum avg sign ceil ceiling floor trunc sqrt exp ln log log10 pow power mod"
              + " length octet_length substr substring jsonb_set json_array_length");

  /// SQLite's functions that accept arguments for which PostgreSQL has no overload.
  private static final Set<String> LENIENT_IN_SQLITE =
      words(
          "round sum avg string_agg length substr substring lower upper trim ltrim rtrim replace");

  /// SQLite's functions whose result has no fixed PostgreSQL type.
  private static final Set<String> UNTYPED = words("date time datetime strftime ifnull min max");

  private static final Set<String> SQLITE_AGGREGATES =
      words(
          "sum avg total group_concat json_group_array json_group_object jsonb_group_array"
              + " jsonb_group_object median percentile");

  private static final Set<String> VOLATILE =
      words(
          "random randomblob gen_random_uuid uuid_generate_v4 clock_timestamp nextval "
              + GeneratedDefault.FUNCTION);

  private static final Set<String> ROW_CONSUMERS =
      words(
          "row_to_json to_json to_jsonb json_agg jsonb_agg json_build_object jsonb_build_object"
              + " json_build_array jsonb_build_array count");

  private static final Pattern C_FORMAT =
      Pattern.compile("(?s).*%[-+ 0#!,.\\d]*[diufeEgGxXocqQw].*");

  private final TypedTranslator translator;
  private final Coercions coercions;
  private final TypedComparisons comparisons;

  TypedCalls(TypedTranslator translator, Coercions coercions, TypedComparisons comparisons) {
    this.translator = translator;
    this.coercions = coercions;
    this.comparisons = comparisons;
  }

  private static Set<String> words(String text) {
    return Set.of(text.split("\\s+"));
  }

  /// Returns whether an untranslated tree calls a function whose result changes with each call.
  static boolean isVolatile(Node written) {
    return written.contains(node ->
        node instanceof Expression.Call call && VOLATILE.contains(call.function().folded()));
  }

  Expression call(Expression.Call written) {
    String name = written.function().folded();
    if (name.equals("default")) {
      throw new UnsupportedSqlException("DEFAULT is not supported here; omit the column instead");
    }
    if (name.equals("rollup") || name.equals("cube")) {
      throw new UnsupportedSqlException(
          name + " is not supported; combine one query per grouping with UNION ALL");
    }
    var arguments = new ArrayList<Expression>();
    for (Expression argument : written.arguments()) {
      Expression row = ROW_CONSUMERS.contains(name) ? translator.wholeRow(argument) : null;
      arguments.add(
          row != null ? row : translator.expression(TypedExpressions.requireNoRow(argument)));
      name = row != null && name.equals("json_agg") ? "$json_agg_rows" : name;
    }
    return call(name, written, arguments);
  }

  /// @param arguments the translated arguments of `written`
  Expression call(String name, Expression.Call written, List<Expression> arguments) {
    Expression special =
        written.over() != null
            ? windowFunction(name, written, arguments)
            : specialForm(name, arguments);
    if (special == null) {
      special = specialAggregate(name, written, arguments);
    }
    if (special != null) {
      return special;
    }
    List<Signature> overloads = overloads(name);
    List<SqlType> types = coercions.typesOf(arguments);
    boolean isSqliteCall =
        ALSO_IN_SQLITE.contains(name) && !types.isEmpty() && types.getFirst().is(Kind.DYNAMIC)
            || name.startsWith("json")
                && arguments.size() > 1
                && ALSO_IN_SQLITE.contains(name)
                && arguments.get(1) instanceof Literal path
                && path.text().startsWith("'$")
            || name.equals("json_array_length") && types.size() == 1 && types.getFirst().isString();
    boolean hasArrays =
        !arguments.isEmpty()
            && arguments.stream()
                .allMatch(value ->
                    coercions.typeOf(value).is(Kind.ARRAY)
                        || value instanceof Literal text && text.text().startsWith("'{"));
    if (MissingFunctions.differsInSqlite(name, arguments.size(), hasArrays)) {
      throw missing(name, arguments);
    }
    if (overloads.isEmpty() || isSqliteCall) {
      return inSqlite(name, written, arguments);
    }
    if (LENIENT_IN_SQLITE.contains(name)
        && !MissingFunctions.mayLackOverload(name, types)
        && Overloads.resolve(overloads, types, false) == null) {
      return name.equals("string_agg") || SQLITE_AGGREGATES.contains(name)
          ? inSqlite(name.replace("string_agg", "group_concat"), written, arguments)
          : translator.callInSqlite(
              new Expression.Call(
                  Name.of(name), arguments.stream().map(coercions::forSqlite).toList()));
    }
    if (name.endsWith("length") || name.equals("substring")) {
      arguments.forEach(TypedExpressions::requireNoBitString);
    }
    Overloads.Match match = match(name, arguments);
    return switch (match.signature().form()) {
      case SCALAR -> coercions.call(match, arguments, CallSpec.SCALAR);
      case SET -> translator.addSet(coercions.call(match, arguments, CallSpec.SCALAR), name);
      case AGGREGATE -> aggregate(match, written, arguments);
    };
  }

  private List<Signature> overloads(String name) {
    return translator.context().functions().overloads(name);
  }

  boolean returnsSet(String name) {
    return overloads(name).stream().anyMatch(overload -> overload.form() == Signature.Form.SET);
  }

  private Overloads.Match match(String name, List<Expression> arguments) {
    Overloads.Match match = Overloads.resolve(overloads(name), coercions.typesOf(arguments), false);
    if (match == null) {
      throw noFunction(name, arguments);
    }
    return match;
  }

  private UnsupportedSqlException missing(String name, List<Expression> arguments) {
    return new UnsupportedSqlException(
        MissingFunctions.message(
            name.replace("$", "") + '(' + coercions.names(arguments, ", ") + ')'));
  }

  private UnsupportedSqlException noFunction(String name, List<Expression> arguments) {
    if (MissingFunctions.mayLackOverload(name, coercions.typesOf(arguments))) {
      return missing(name, arguments);
    }
    return new UnsupportedSqlException(
        "42883",
        "function "
            + name.replace("$", "")
            + '('
            + coercions.names(arguments, ", ")
            + ") does not exist; add explicit type casts");
  }

  /// Calls a scalar function, or a set-returning function for the array of its rows.
  Expression resolved(String name, List<Expression> arguments) {
    return coercions.call(match(name, arguments), arguments, CallSpec.SCALAR);
  }

  /// Calls a function of SQLite, of the catalogs or of an extension, which has its own rules.
  private Expression inSqlite(String name, Expression.Call written, List<Expression> arguments) {
    List<Expression> values = arguments.stream().map(coercions::forSqlite).toList();
    Expression array = SetReturningFunctions.array(name, values, translator.types);
    if (array != null) {
      return translator.addSet(array, name);
    }
    var plain = new Expression.Call(Name.of(name), values);
    if (SQLITE_AGGREGATES.contains(name) || written.over() != null) {
      translator.callInSqlite(plain);
      return translator.types.record(
          withClauses(plain, written, written.distinct()), translator.types.of(plain));
    }
    if (written.star()
        || written.distinct()
        || written.filter() != null
        || !written.orderBy().isEmpty()) {
      return withClauses(plain, written, written.distinct());
    }
    Expression translated = translator.callInSqlite(plain);
    return UNTYPED.contains(name) || ALSO_IN_SQLITE.contains(name)
        ? new Expression.Call(Name.of(name), values)
        : translated;
  }

  private @Nullable Expression specialForm(String name, List<Expression> arguments) {
    int count = arguments.size();
    if (count == 0) {
      return name.equals("random")
          ? coercions.internal("$fraction", SqlType.FLOAT8, Expression.call("random"))
          : null;
    }
    Expression first = arguments.getFirst();
    SqlType firstType = coercions.typeOf(first);
    return switch (name) {
      case "coalesce" -> {
        SqlType type = coercions.common(arguments, "COALESCE");
        var values =
            new ArrayList<>(
                arguments.stream().map(value -> coercions.computed(value, type)).toList());
        if (count == 1) {
          values.add(Literal.NULL);
        }
        yield coercions.typed(new Expression.Call(Name.of(name), values), type);
      }
      case "nullif" -> count == 2 ? nullif(first, arguments.getLast()) : null;
      case "greatest", "least" -> {
        SqlType type = coercions.common(arguments, name.toUpperCase(Locale.ROOT));
        requireOrdered(name, type);
        yield type.is(Kind.DYNAMIC)
            ? new Expression.Call(
                Name.of("pg_" + name), arguments.stream().map(coercions::forSqlite).toList())
            : null;
      }
      case "position" -> resolved("strpos", arguments.reversed());
      case "date" ->
          count == 1 && firstType.isDateTime() ? coercions.cast(first, SqlType.DATE) : null;
      case "row_to_json" -> count == 1 && firstType.is(Kind.JSON) ? first : null;
      case "pg_typeof" ->
          firstType.is(Kind.DYNAMIC)
              ? null
              : coercions.typed(Literal.text(firstType.sqlName()), SqlType.TEXT);
      case "format" ->
          first instanceof Literal format
                  && C_FORMAT.matcher(format.text().replace("%%", "")).matches()
              ? null
              : resolved("$format", arguments.stream().map(this::output).toList());
      default -> null;
    };
  }

  private Expression output(Expression value) {
    return coercions.internal(
        "$output",
        SqlType.TEXT,
        coercions.typeOf(value).is(Kind.UNKNOWN) ? coercions.coerce(value, SqlType.TEXT) : value);
  }

  private static void requireOrdered(String function, SqlType type) {
    if (!TypedComparisons.isOrderedByValue(type)) {
      throw new UnsupportedSqlException(
          function
              + " is not supported for type "
              + type.sqlName()
              + "; use ORDER BY with LIMIT, or CASE");
    }
  }

  private Expression nullif(Expression value, Expression other) {
    SqlType own = coercions.typeOf(value);
    SqlType otherType = coercions.typeOf(other);
    SqlType compared = TypeRules.compared(own, otherType);
    if (compared == null || compared.is(Kind.JSON)) {
      throw TypedExpressions.noOperator(own.sqlName() + " = " + otherType.sqlName());
    }
    // The result has the type of the operator's left side, and some operators mix two types.
    boolean keepsType =
        own.isInteger() && otherType.isInteger()
            || own.isFloat()
            || own.isDateTime()
            || own.name().equals(compared.name());
    SqlType result = keepsType ? own : compared;
    if (result.name().equals(compared.name()) && TypeRules.needsCollation(compared)) {
      return coercions.internal(
          "$nullif", result, coercions.coerce(value, compared), coercions.coerce(other, compared));
    }
    if (result.name().equals(compared.name()) || result.isNumber()) {
      return coercions.typed(
          Expression.call(
              "nullif", coercions.coerce(value, compared), coercions.coerce(other, compared)),
          result);
    }
    Expression isEqual = comparisons.compare(value, BinaryOperator.EQUAL, other);
    return coercions.typed(Expression.when(isEqual, Literal.NULL, value), result);
  }

  // Aggregates and window functions.

  private @Nullable Expression specialAggregate(
      String name, Expression.Call written, List<Expression> arguments) {
    if (name.equals("count") && written.star()) {
      return coercions.typed(withClauses(Expression.call(name), written, false), SqlType.INT8);
    }
    if (arguments.size() != 1
        || !name.equals("count") && !name.equals("min") && !name.equals("max")) {
      return null;
    }
    Expression value = arguments.getFirst();
    SqlType type =
        coercions.typeOf(value).is(Kind.UNKNOWN) ? SqlType.TEXT : coercions.typeOf(value);
    Expression key =
        name.equals("count") && !written.distinct() ? value : comparisons.groupKey(value);
    boolean isNative = !TypeRules.needsCollation(type) || !(key instanceof Expression.Collate);
    if (name.equals("count")) {
      Expression count =
          isNative
              ? withClauses(Expression.call(name, key), written, written.distinct())
              : Expression.call(
                  "coalesce",
                  aggregate(match("$count", arguments), written, arguments),
                  Literal.integer(0));
      return coercions.typed(count, SqlType.INT8);
    }
    requireOrdered(name, type);
    if (!isNative) {
      return aggregate(match('$' + name, arguments), written, arguments);
    }
    // A stored numeric stays in its stored form, so that an index can find the extreme.
    TypeHint result =
        type.is(Kind.NUMERIC)
            ? translator.types.of(value)
            : coercions.hint(type.is(Kind.VARCHAR) ? SqlType.TEXT : type);
    return translator.types.record(withClauses(Expression.call(name, key), written, false), result);
  }

  private Expression aggregate(
      Overloads.Match match, Expression.Call written, List<Expression> arguments) {
    if (written.over() != null && written.distinct()) {
      throw new UnsupportedSqlException("DISTINCT is not implemented for window functions");
    }
    String function =
        written.over() != null
            ? CallSpec.WINDOW_AGGREGATE
            : written.distinct() ? CallSpec.DISTINCT_AGGREGATE : CallSpec.AGGREGATE;
    Expression.Call plain = coercions.call(match, arguments, function);
    boolean isInSqlite = match.signature().sqlFunction() != null;
    Expression.Call call = withClauses(plain, written, isInSqlite && written.distinct());
    if (!isInSqlite && written.distinct() && written.orderBy().isEmpty()) {
      // PostgreSQL finds duplicates by sorting, and applications rely on the resulting order.
      List<OrderTerm> sorted =
          List.of(
              translator.queries.orderTerm(
                  arguments.getFirst(), new OrderTerm(arguments.getFirst())));
      call =
          translator.aggregated(
              new Expression.Call(
                  call.function(),
                  false,
                  false,
                  call.arguments(),
                  sorted,
                  call.filter(),
                  null,
                  Span.SYNTHETIC));
    }
    return coercions.typed(call, match.result());
  }

  private @Nullable Expression windowFunction(
      String name, Expression.Call written, List<Expression> arguments) {
    var values = new ArrayList<>(arguments);
    SqlType type =
        switch (name) {
          case "row_number", "rank", "dense_rank" -> SqlType.INT8;
          case "percent_rank", "cume_dist" -> SqlType.FLOAT8;
          case "ntile" -> SqlType.INT4;
          case "lag", "lead", "first_value", "last_value", "nth_value" -> {
            if (values.isEmpty()) {
              throw noFunction(name, values);
            }
            yield coercions.common(
                values.size() > 2 ? List.of(values.get(0), values.get(2)) : values.subList(0, 1),
                name);
          }
          default -> null;
        };
    if (type == null) {
      return null;
    }
    for (int i = 0; i < values.size(); i++) {
      Expression value = values.get(i);
      if (i == 1
          && !(value instanceof Expression.Parameter
              || value instanceof Literal offset && offset.text().matches("\\d+"))) {
        throw new UnsupportedSqlException(
            "the offset of " + name + " must be a constant that is not negative");
      }
      values.set(i, coercions.computed(value, i == 1 ? SqlType.INT4 : type));
    }
    return coercions.typed(
        withClauses(new Expression.Call(Name.of(name), values), written, false), type);
  }

  /// Adds the translated `ORDER BY`, `FILTER` and `OVER` of `written` to a call.
  private Expression.Call withClauses(
      Expression.Call plain, Expression.Call written, boolean isDistinct) {
    Expression filter =
        written.filter() == null
            ? null
            : coercions.condition(translator.expression(written.filter()), "FILTER");
    Over over = written.over() instanceof Over.Window window ? window(window) : written.over();
    var call =
        new Expression.Call(
            plain.function(),
            written.star(),
            isDistinct,
            plain.arguments(),
            orderTerms(written.orderBy()),
            filter,
            over,
            Span.SYNTHETIC);
    return over == null ? translator.aggregated(call) : call;
  }

  private List<OrderTerm> orderTerms(List<OrderTerm> written) {
    return written.stream().map(translator::orderTerm).toList();
  }

  Over.Window window(Over.Window written) {
    List<Expression> partition =
        written.partitionBy().stream()
            .map(key -> comparisons.groupKey(translator.expression(key)))
            .toList();
    List<OrderTerm> orderBy = orderTerms(written.orderBy());
    Over.Frame frame = written.frame();
    if (frame != null) {
      boolean hasDistance =
          frame.start().distance() != null || frame.end() != null && frame.end().distance() != null;
      SqlType key =
          orderBy.isEmpty() ? SqlType.UNKNOWN : coercions.typeOf(orderBy.getFirst().expression());
      if (frame.unit() == Over.Frame.Unit.RANGE
          && hasDistance
          && !key.isInteger()
          && !key.isFloat()) {
        throw new UnsupportedSqlException(
            "RANGE with an offset is supported only for integers and floats; use ROWS, or order by"
                + " a number");
      }
      frame =
          new Over.Frame(
              frame.unit(),
              bound(frame.start()),
              frame.end() == null ? null : bound(frame.end()),
              frame.exclude(),
              frame.span());
    }
    return new Over.Window(written.base(), partition, orderBy, frame, written.span());
  }

  private Over.Bound bound(Over.Bound written) {
    Expression distance =
        written.distance() == null
            ? null
            : coercions.forSqlite(translator.expression(written.distance()));
    translator.types.expect(distance, Types.INT8);
    return new Over.Bound(written.kind(), distance, written.span());
  }
}
