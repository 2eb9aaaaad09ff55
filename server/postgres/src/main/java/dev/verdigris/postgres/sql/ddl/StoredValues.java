package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.pipeline.TimeDefaults;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.NonDeterministicTerm;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts the values in DDL to the form that a column stores, by the same translation as `UPDATE`.
public final class StoredValues {
  /// The name of an imaginary column of the target type.
  private static final Name TARGET = Name.of("vg_target");

  private static final Set<String> NOW =
      Set.of(
          "now",
          "transaction_timestamp",
          "statement_timestamp",
          "clock_timestamp",
          "localtimestamp",
          "localtime");

  private static final Set<String> VOLATILE =
      Set.of("gen_random_uuid", "uuid_generate_v4", "nextval", "current_user");

  /// One interval field that SQLite adds as PostgreSQL does. Months and years differ at month ends.
  private static final Pattern OFFSET =
      Pattern.compile("(?i)'\\s*(\\d{1,9})\\s*(second|minute|hour|day)s?\\s*'");

  private final TranslationContext context;
  private final UnaryOperator<String> evaluator;

  /// @param evaluator see `PostgresCommand.Planner`
  public StoredValues(TranslationContext context, UnaryOperator<String> evaluator) {
    this.context = context;
    this.evaluator = evaluator;
  }

  /// Translates an expression whose result is stored in a column of the declared type.
  ///
  /// @param columns the columns of `table` that the expression may read
  public Expression assigned(
      Expression written, String declaration, Name table, List<Schema.Column> columns) {
    var all = new ArrayList<>(columns);
    all.add(new Schema.Column(TARGET.text(), declaration));
    Update update = Update.of(table, TARGET, written, null);
    Schema schema = new SchemaOverlay(context.schema(), table, all);
    TranslationContext changed = context.withSchema(schema).withParameterTypes(List.of());
    return ((Update) Sql.parse(Pipeline.run(update, true, changed).sql()))
        .assignments()
        .getFirst()
        .value();
  }

  /// Evaluates a [constant][#isConstant], and returns the literal that a column would store.
  Expression literal(Expression constant, String declaration) {
    return Sql.parseExpression(
        evaluator.apply(assigned(constant, declaration, TARGET, List.of()).sql()));
  }

  /// Evaluates a translated expression of one column, for one value of that column.
  Expression evaluate(Expression translated, Expression value) {
    Expression constant =
        Rewriter.replace(
            translated,
            node -> node instanceof Expression.Column && !isBoolean(node) ? value : null);
    return Sql.parseExpression(evaluator.apply(constant.sql()));
  }

  /// Returns whether an expression has the same value for every row and at any time.
  static boolean isConstant(Expression value) {
    boolean varies =
        value.contains(node ->
            node instanceof Select
                || node instanceof Expression.Parameter
                || node instanceof Expression.Column && !isBoolean(node)
                || node instanceof Call call
                    && (NOW.contains(call.function().folded())
                        || VOLATILE.contains(call.function().folded())));
    return !varies && NonDeterministicTerm.in(value).isEmpty();
  }

  private static boolean isBoolean(Node node) {
    return node instanceof Expression.Column column
        && (column.name().is("true") || column.name().is("false"));
  }

  /// Returns a default that yields the stored form of the column's type. It needs only SQLite's
  /// functions, because HTTP clients and other nodes evaluate it too.
  Expression defaultValue(Expression written, String declaration) {
    SqlType type = ColumnTypes.of(declaration, context.schema());
    boolean isStoredForm =
        written.isNull()
            || isEmptyValue(written, type)
            || type.is(Kind.DYNAMIC)
            || type.is(Kind.BOOL)
                && (isBoolean(written)
                    || written.equals(Literal.integer(0))
                    || written.equals(Literal.integer(1)));
    if (isStoredForm) {
      return written;
    }
    if (isConstant(written)) {
      return literal(written, declaration);
    }
    var modifiers = new ArrayList<>(List.of(currentTime(written)));
    if (!(type.isDateTime() || type.is(Kind.TIME)) || !isCurrentTime(written, modifiers)) {
      requireNoIntervals(written);
      requireNoRandomFraction(written, type);
      return written;
    }
    String now = String.join(", ", modifiers);
    String function = type.is(Kind.DATE) ? "date" : type.is(Kind.TIME) ? "time" : "datetime";
    if (type.is(Kind.DATE) || type.precision() == 0) {
      return Sql.parseExpression(function + '(' + now + ')');
    }
    String text =
        "strftime('" + (type.is(Kind.TIME) ? "" : "%Y-%m-%d ") + "%H:%M:%f', " + now + ')';
    if (type.precision() == 1 || type.precision() == 2) {
      int seconds = type.is(Kind.TIME) ? "00:00:00.".length() : "2000-01-01 00:00:00.".length();
      text = "substr(" + text + ", 1, " + (seconds + type.precision()) + ')';
    }
    return Sql.parseExpression("rtrim(rtrim(" + text + ", '0'), '.')");
  }

  /// Returns the argument for SQLite's date functions that tells which current time a default means.
  private static String currentTime(Expression written) {
    List<String> functions =
        written.findAll(Call.class).stream().map(call -> call.function().folded()).toList();
    return functions.contains("timezone")
        ? "'now'"
        : functions.contains("clock_timestamp") || functions.contains("statement_timestamp")
            ? TimeDefaults.CLOCK_TIME
            : TimeDefaults.SESSION_TIME;
  }

  /// Returns whether an expression is the current time, possibly shifted or truncated.
  ///
  /// @param modifiers receives the equivalent modifiers of SQLite's date functions
  private static boolean isCurrentTime(Expression value, List<String> modifiers) {
    Expression operand = value.operandOfCast();
    if (operand != null) {
      SqlType type = SqlType.parse(value.castType());
      boolean isTime =
          type != null
              && (type.isDateTime() || type.is(Kind.TIME))
              && isCurrentTime(operand, modifiers);
      if (type != null && type.is(Kind.DATE)) {
        modifiers.add("'start of day'");
      }
      return isTime;
    }
    return switch (value) {
      case Expression.CurrentTime now -> {
        if (now.part() == Expression.CurrentTime.Part.DATE) {
          modifiers.add("'start of day'");
        }
        yield true;
      }
      case Call call when call.function().is("timezone") && call.arguments().size() == 2 ->
          call.arguments().getFirst().withoutCast().sql().equalsIgnoreCase("'utc'")
              && isCurrentTime(call.arguments().getLast(), modifiers);
      case Call call ->
          NOW.contains(call.function().folded()) || call.function().is("current_timestamp");
      case Binary sum
          when sum.operator() == BinaryOperator.PLUS || sum.operator() == BinaryOperator.MINUS -> {
        Matcher offset = OFFSET.matcher(sum.right().withoutCast().sql());
        yield offset.matches()
            && isCurrentTime(sum.left(), modifiers)
            && modifiers.add(
                "'%s%s %s'"
                    .formatted(
                        sum.operator() == BinaryOperator.PLUS ? "+" : "-",
                        offset.group(1),
                        offset.group(2).toLowerCase(Locale.ROOT)));
      }
      default -> false;
    };
  }

  /// Rejects arithmetic on the current time, which SQLite would perform on its text.
  private static void requireNoIntervals(Expression written) {
    for (Binary sum : written.findAll(Binary.class)) {
      if ((sum.operator() == BinaryOperator.PLUS || sum.operator() == BinaryOperator.MINUS)
          && isCurrentTime(sum.left(), new ArrayList<>())) {
        throw new UnsupportedSqlException(
            "a default can add only one interval of seconds, minutes, hours or days to the"
                + " current time, as in now() + interval '30 days'");
      }
    }
  }

  /// Rejects PostgreSQL's use of `random()`, which in SQLite returns a 64-bit integer.
  private static void requireNoRandomFraction(Expression written, SqlType type) {
    for (Expression node : written.findAll(Expression.class)) {
      boolean isFraction =
          type.isNumber() && !type.isInteger() && node.isCallOf("random")
              || node instanceof Binary operation
                  && (operation.operator() == BinaryOperator.TIMES
                      || operation.operator().precedence == BinaryOperator.LESS.precedence)
                  && (operation.left().isCallOf("random") || operation.right().isCallOf("random"));
      if (isFraction) {
        throw new UnsupportedSqlException(
            "random() is not supported as a fraction in a default; pass the value in the"
                + " INSERT");
      }
    }
  }

  /// Returns whether a default is `''` or the zero date, with which schemas for SQLite mean "no value".
  private static boolean isEmptyValue(Expression written, SqlType type) {
    return written instanceof Literal literal
        && (type.isNumber() || type.isDateTime() || type.isJson())
        && literal.text().matches("'(0000-00-00( 00:00:00)?)?'");
  }
}
