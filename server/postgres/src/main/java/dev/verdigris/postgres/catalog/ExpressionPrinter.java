package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.catalog.SchemaReader.Table;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prints the SQLite expressions of a table's defaults, checks and indexes as PostgreSQL prints
/// their equivalents, so that tools can compare them and a dump can be restored. An expression
/// without an equivalent keeps its SQLite text.
record ExpressionPrinter(Table table, Style style) {
  private static final ColumnType BOOL = ColumnType.of(PgType.BOOL);
  private static final ColumnType TEXT = ColumnType.of(PgType.TEXT);
  private static final ColumnType INT4 = ColumnType.of(PgType.INT4);

  /// The numeric types in the order of their implicit casts.
  private static final List<PgType> WIDTHS =
      List.of(PgType.INT2, PgType.INT4, PgType.INT8, PgType.NUMERIC, PgType.FLOAT4, PgType.FLOAT8);

  private static final Map<String, String> FUNCTION_NAMES =
      Map.of(
          "trim", "btrim",
          "instr", "strpos",
          "coalesce", "COALESCE",
          "ifnull", "COALESCE",
          "nullif", "NULLIF",
          "max", "GREATEST",
          "min", "LEAST");
  private static final Set<String> TEXT_FUNCTIONS =
      Set.of("lower", "upper", "btrim", "ltrim", "rtrim", "replace", "substr");
  private static final Set<String> INTEGER_FUNCTIONS = Set.of("length", "octet_length", "strpos");

  /// How tightly an expression binds, from the weakest to the strongest.
  private enum Level {
    OR,
    AND,
    NOT,
    COMPARISON,
    OPERATOR,
    SUM,
    PRODUCT,
    PRIMARY
  }

  /// @param sql the text without enclosing parentheses
  private record Printed(String sql, Level level, ColumnType type) {}

  /// Prints an expression whose value is assigned to `type`, or is a condition if that is boolean.
  String print(Expression expression, ColumnType type) {
    return operand(node(expression, type), Level.OR);
  }

  String condition(Expression expression) {
    return print(expression, BOOL);
  }

  /// Prints an index key, which needs parentheses unless it is a function call.
  String indexKey(Expression expression) {
    String sql = print(expression, TEXT);
    return expression instanceof Expression.Call ? sql : '(' + sql + ')';
  }

  private String operand(Printed printed, Level minimum) {
    boolean isBare =
        printed.level == Level.PRIMARY || style.isPretty() && printed.level.compareTo(minimum) >= 0;
    return isBare ? printed.sql : '(' + printed.sql + ')';
  }

  /// @param context the type of a constant in this position; null to use the constant's own type
  private Printed node(Expression expression, @Nullable ColumnType context) {
    Literal constant = Constants.of(expression);
    if (constant != null) {
      ColumnType own = ColumnType.of(Constants.type(constant));
      ColumnType type = context == null ? own : context;
      boolean keepsType = Constants.isNumber(constant) && WIDTHS.contains(type.wireType());
      return primary(Constants.print(constant, type, style), keepsType ? own : type);
    }
    String equivalent = equivalent(expression);
    if (equivalent != null) {
      return primary(equivalent, Objects.requireNonNullElse(context, TEXT));
    }
    return switch (expression) {
      case Expression.Column column -> column(column.name(), context);
      case Expression.Unary unary -> unary(unary);
      case Expression.Binary binary -> binary(binary);
      case Expression.Between between -> node(comparisons(between), BOOL);
      case Expression.InList in when !in.items().isEmpty() -> in(in);
      case Expression.Like like when like.escape() == null -> like(like);
      case Expression.Call call -> call(call);
      case Expression.Case choice -> choice(choice, context);
      case Expression.Cast cast -> cast(node(cast.operand(), null), ColumnType.of(cast.type()));
      case Expression.CurrentTime _ -> primary(expression.sql(), ColumnType.of(PgType.TIMESTAMPTZ));
      default -> new Printed(expression.sql(), Level.OR, TEXT);
    };
  }

  /// Recognizes the SQLite expressions in which PostgreSQL's volatile functions are stored.
  private static @Nullable String equivalent(Expression expression) {
    if (!(expression instanceof Expression.Call)) {
      return null;
    }
    String sql = expression.sql().replace("rtrim(", "").replaceAll("(?i)'now'", "'now'");
    if (sql.startsWith("lower(hex(randomblob(4)) || '-' || ")) {
      return "gen_random_uuid()";
    }
    if (sql.startsWith("strftime('%Y-%m-%d %H:%M:%f', 'now')") || sql.equals("datetime('now')")) {
      return "now()";
    }
    return sql.equals("date('now')") || sql.equals("date('now', 'start of day')")
        ? "CURRENT_DATE"
        : null;
  }

  private static Printed primary(String sql, ColumnType type) {
    return new Printed(sql, Level.PRIMARY, type);
  }

  /// SQLite reads a name that is not a column as a boolean or a string.
  private Printed column(Name name, @Nullable ColumnType context) {
    SchemaReader.Column column = table.columns().get(name.folded());
    if (column != null) {
      return primary(Identifiers.quoted(column.name()), column.type());
    }
    return name.quotes() == Name.Quotes.NONE && (name.is("true") || name.is("false"))
        ? primary(name.folded(), BOOL)
        : node(Literal.text(name.text()), context);
  }

  private Printed cast(Printed value, ColumnType type) {
    String operand = style.isPretty() ? operand(value, Level.PRIMARY) : enclosed(value);
    return primary(operand + "::" + type.castName(style), type);
  }

  private String enclosed(Printed value) {
    return '(' + operand(value, Level.OR) + ')';
  }

  /// PostgreSQL's string operators take `text`, so it shows a cast of every `varchar` operand.
  private Printed asText(Printed value) {
    return value.type.is(PgType.VARCHAR) ? cast(value, TEXT) : value;
  }

  private Printed unary(Expression.Unary unary) {
    if (unary.operator() == Expression.UnaryOperator.NOT) {
      return new Printed("NOT " + operand(node(unary.operand(), BOOL), Level.NOT), Level.NOT, BOOL);
    }
    Printed value = node(unary.operand(), null);
    String sign =
        switch (unary.operator()) {
          case MINUS -> "- ";
          case BIT_NOT -> "~ ";
          case PLUS, NOT -> "+ ";
        };
    return new Printed(sign + operand(value, Level.PRIMARY), Level.OPERATOR, value.type);
  }

  private Printed binary(Expression.Binary binary) {
    return switch (binary.operator()) {
      case OR -> junction(binary, Level.OR);
      case AND -> junction(binary, Level.AND);
      case IS, IS_NOT -> test(binary);
      case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
          infix(binary.left(), binary.operator().sql, binary.right(), Level.COMPARISON);
      case PLUS, MINUS -> infix(binary.left(), binary.operator().sql, binary.right(), Level.SUM);
      case TIMES, DIVIDE, REMAINDER ->
          infix(binary.left(), binary.operator().sql, binary.right(), Level.PRODUCT);
      case BIT_AND, BIT_OR, SHIFT_LEFT, SHIFT_RIGHT, CONCAT ->
          infix(binary.left(), binary.operator().sql, binary.right(), Level.OPERATOR);
      case JSON, JSON_VALUE -> {
        Printed document = node(binary.left(), null);
        String key = operand(node(binary.right(), null), Level.PRIMARY);
        yield new Printed(
            operand(document, Level.PRIMARY) + ' ' + binary.operator().sql + ' ' + key,
            Level.OR, // PostgreSQL keeps the parentheses of these operators in every style
            binary.operator() == BinaryOperator.JSON ? document.type : TEXT);
      }
    };
  }

  /// Prints a chain of `AND` or `OR` as one list. It iterates because chains can be very long.
  private Printed junction(Expression.Binary binary, Level level) {
    var terms = new ArrayList<Expression>();
    Expression rest = binary;
    while (rest instanceof Expression.Binary next && next.operator() == binary.operator()) {
      terms.add(next.right());
      rest = next.left();
    }
    terms.add(rest);
    String sql =
        terms.reversed().stream()
            .map(term -> operand(node(term, BOOL), level))
            .collect(Collectors.joining(' ' + binary.operator().sql + ' '));
    return new Printed(sql, level, BOOL);
  }

  private Printed test(Expression.Binary binary) {
    String keyword = binary.right().sql().toUpperCase(Locale.ROOT);
    if (!Set.of("NULL", "TRUE", "FALSE").contains(keyword)) {
      String operator = binary.operator() == BinaryOperator.IS ? "IS NOT" : "IS";
      return infix(binary.left(), operator + " DISTINCT FROM", binary.right(), Level.COMPARISON);
    }
    String value = operand(node(binary.left(), null), Level.OPERATOR);
    return new Printed(value + ' ' + binary.operator().sql + ' ' + keyword, Level.COMPARISON, BOOL);
  }

  private Printed infix(Expression left, String operator, Expression right, Level level) {
    boolean isLeftConstant = Constants.of(left) != null;
    Printed typed = asText(node(isLeftConstant ? right : left, null));
    Printed other = asText(node(isLeftConstant ? left : right, typed.type));
    Printed first = isLeftConstant ? widened(other, typed) : widened(typed, other);
    Printed second = isLeftConstant ? widened(typed, other) : widened(other, typed);
    @SuppressWarnings("EnumOrdinal") // the levels are declared in order of precedence
    Level tighter = Level.values()[level.ordinal() + 1];
    boolean compares = level == Level.COMPARISON;
    return new Printed(
        operand(first, compares ? tighter : level)
            + ' '
            + operator
            + ' '
            + operand(second, tighter),
        level,
        compares ? BOOL : first.type);
  }

  /// Adds the implicit cast of a number that is combined with a wider, fractional number.
  private Printed widened(Printed value, Printed other) {
    int width = WIDTHS.indexOf(value.type.wireType());
    int otherWidth = WIDTHS.indexOf(other.type.wireType());
    int numeric = WIDTHS.indexOf(PgType.NUMERIC);
    if (width < 0 || width > numeric || otherWidth < numeric || otherWidth == width) {
      return value;
    }
    return cast(value, ColumnType.of(otherWidth == numeric ? PgType.NUMERIC : PgType.FLOAT8));
  }

  private static Expression comparisons(Expression.Between between) {
    boolean not = between.not();
    return new Expression.Binary(
        new Expression.Binary(
            between.left(),
            not ? BinaryOperator.LESS : BinaryOperator.GREATER_OR_EQUAL,
            between.low()),
        not ? BinaryOperator.OR : BinaryOperator.AND,
        new Expression.Binary(
            between.left(),
            not ? BinaryOperator.GREATER : BinaryOperator.LESS_OR_EQUAL,
            between.high()));
  }

  private Printed in(Expression.InList in) {
    if (in.items().size() == 1) {
      return infix(in.left(), in.not() ? "<>" : "=", in.items().getFirst(), Level.COMPARISON);
    }
    Printed value = node(in.left(), null);
    String array =
        in.items().stream()
            .map(item -> operand(widened(node(item, value.type), value), Level.OR))
            .collect(Collectors.joining(", ", "ARRAY[", "]"));
    if (value.type.is(PgType.VARCHAR)) {
      array = (style.isPretty() ? array : '(' + array + ')') + "::text[]";
    }
    String operator = in.not() ? " <> ALL (" : " = ANY (";
    return new Printed(
        operand(asText(value), Level.OPERATOR) + operator + array + ')', Level.COMPARISON, BOOL);
  }

  /// SQLite's `LIKE` is case-insensitive, and its `GLOB` is case-sensitive.
  private Printed like(Expression.Like like) {
    String not = like.not() ? "!" : "";
    if (like.matcher() == Expression.Like.Matcher.LIKE) {
      return infix(like.left(), not + "~~*", like.pattern(), Level.COMPARISON);
    }
    if (like.matcher() == Expression.Like.Matcher.GLOB
        && like.pattern() instanceof Literal(var kind, String glob, var span)
        && kind == Literal.Kind.TEXT
        && !glob.contains("[")) {
      String pattern = glob.replaceAll("[\\\\%_]", "\\\\$0").replace('*', '%').replace('?', '_');
      return infix(like.left(), not + "~~", new Literal(kind, pattern, span), Level.COMPARISON);
    }
    return new Printed(like.sql(), Level.OR, BOOL);
  }

  private Printed call(Expression.Call call) {
    String name = FUNCTION_NAMES.getOrDefault(call.function().folded(), call.function().folded());
    boolean takesText = TEXT_FUNCTIONS.contains(name) || INTEGER_FUNCTIONS.contains(name);
    var arguments = new ArrayList<Printed>();
    for (Expression argument : call.arguments()) {
      boolean sharesType = Character.isUpperCase(name.charAt(0)) && !arguments.isEmpty();
      Printed printed = node(argument, sharesType ? arguments.getFirst().type : null);
      arguments.add(takesText ? asText(printed) : printed);
    }
    return primary(
        arguments.stream()
            .map(argument -> operand(argument, Level.OR))
            .collect(Collectors.joining(", ", name + '(', ")")),
        INTEGER_FUNCTIONS.contains(name)
            ? INT4
            : takesText || arguments.isEmpty() ? TEXT : arguments.getFirst().type);
  }

  private Printed choice(Expression.Case choice, @Nullable ColumnType context) {
    Printed subject = choice.operand() == null ? null : node(choice.operand(), null);
    ColumnType type = node(choice.whens().getFirst().result(), context).type;
    var sql = new StringBuilder("CASE");
    if (subject != null) {
      sql.append(' ').append(operand(subject, Level.OR));
    }
    for (Expression.When when : choice.whens()) {
      sql.append(" WHEN ").append(print(when.condition(), subject == null ? BOOL : subject.type));
      sql.append(" THEN ").append(print(when.result(), type));
    }
    sql.append(" ELSE ")
        .append(print(Objects.requireNonNullElse(choice.otherwise(), Literal.NULL), type));
    return primary(sql.append(" END").toString(), type);
  }
}
