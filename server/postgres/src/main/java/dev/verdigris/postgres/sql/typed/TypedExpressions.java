package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.translator.Casts;
import dev.verdigris.postgres.sql.translator.Operators;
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
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// Translates the expressions of the `postgres` dialect, and resolves the type of each.
final class TypedExpressions {
  /// Functions that PostgreSQL calls without parentheses.
  private static final Set<String> BARE_FUNCTIONS =
      Set.of(
          "current_user",
          "session_user",
          "current_role",
          "current_catalog",
          "current_schema",
          "user");

  private static final Set<String> SYSTEM_COLUMNS =
      Set.of("ctid", "xmin", "xmax", "cmin", "cmax", "tableoid");

  /// The names of the collations that order by code point.
  private static final Set<String> BYTEWISE =
      Set.of("c", "posix", "ucs_basic", "c.utf8", "c.utf-8");

  private static final Set<String> SQLITE_COLLATIONS = Set.of("binary", "nocase", "rtrim");

  /// Types without a [SqlType], whose casts [Casts] translates.
  private static final Pattern CATALOG_TYPES =
      Pattern.compile("(?:oid|xid|reg\\w+|\"char\"|int2vector|oidvector)(?:\\[])?");

  private static final Pattern SQLITE_TYPES =
      Pattern.compile(
          "blob|clob|double|any|none|nchar|nvarchar|tinyint|mediumint|unsigned big int|");

  /// The largest exponent of a numeric literal.
  private static final int EXPONENT_MAX = 1_000;

  private final TypedTranslator translator;
  private final Coercions coercions;
  private final TypedComparisons comparisons;
  private final TypedCalls calls;

  TypedExpressions(
      TypedTranslator translator,
      Coercions coercions,
      TypedComparisons comparisons,
      TypedCalls calls) {
    this.translator = translator;
    this.coercions = coercions;
    this.comparisons = comparisons;
    this.calls = calls;
  }

  static UnsupportedSqlException noOperator(String signature) {
    return new UnsupportedSqlException(
        "42883", "operator does not exist: " + signature + "; add explicit type casts");
  }

  /// Rejects `x'1F'` where PostgreSQL accepts it too, as a bit string. Elsewhere, it is SQLite's blob.
  static void requireNoBitString(Expression value) {
    if (value instanceof Literal literal && literal.kind() == Literal.Kind.BLOB) {
      throw new UnsupportedSqlException(
          "bit strings such as x'1F' are not supported; for bytea, write '\\x1F'::bytea");
    }
  }

  /// Returns an operand unless it is a row. SQLite would read `ROW(1)` as `1`.
  static Expression requireNoRow(Expression value) {
    if (value instanceof Expression.Row) {
      throw new UnsupportedSqlException(
          "a row is supported only in a comparison; list its values instead");
    }
    return value;
  }

  Expression translate(Expression written) {
    return switch (written) {
      case Literal literal -> literal(literal, "");
      case Expression.Parameter parameter -> parameter(parameter);
      case Expression.CurrentTime now -> currentTime(now.part());
      case Column column -> column(column);
      case Expression.Unary unary -> unary(unary);
      case Expression.Binary binary
          when binary.left() instanceof Expression.Row
              && binary.right() instanceof Expression.Subquery rows ->
          binary(
              translate(binary.left()), binary.operator(), translator.queries.row(rows.select()));
      case Expression.Binary binary ->
          binary(translate(binary.left()), binary.operator(), translate(binary.right()));
      case Expression.Like like -> like(like);
      case Expression.Between between ->
          comparisons.between(
              translate(between.left()),
              between.not(),
              translate(between.low()),
              translate(between.high()));
      case Expression.InList in -> comparisons.in(translate(in.left()), in.not(), all(in.items()));
      case Expression.InSelect in -> in(in);
      case Expression.Exists exists ->
          coercions.typed(
              new Expression.Exists(translator.queries.operand(exists.select()).select()),
              SqlType.BOOL);
      case Expression.Subquery subquery -> translator.queries.scalar(subquery.select());
      case Expression.Case choice -> choice(choice);
      case Expression.Cast cast -> cast(cast.operand(), cast.type());
      case Expression.Collate collate -> collate(collate);
      case Expression.Call call ->
          Operators.isOperator(call.function().folded()) ? operator(call) : calls.call(call);
      case Expression.InTable _ ->
          coercions.typed(translator.translateChildren(written), SqlType.BOOL);
      case Expression.Row _, Expression.Raise _ -> translator.translateChildren(written);
    };
  }

  private List<Expression> all(List<Expression> written) {
    var translated = new ArrayList<Expression>(written.size());
    for (Expression value : written) {
      translated.add(translate(value));
    }
    return translated;
  }

  // Operands.

  /// @param sign `-` or an empty string
  private Expression literal(Literal literal, String sign) {
    if (literal.kind() != Literal.Kind.INTEGER && literal.kind() != Literal.Kind.REAL) {
      return literal.kind() == Literal.Kind.BLOB
          ? coercions.typed(literal, SqlType.BYTEA)
          : literal;
    }
    String digits = literal.text().replace("_", "").toLowerCase(Locale.ROOT);
    int exponent = digits.startsWith("0x") ? -1 : digits.indexOf('e');
    if (exponent >= 0
        && Math.abs(Double.parseDouble(digits.substring(exponent + 1))) > EXPONENT_MAX) {
      throw new UnsupportedSqlException(
          "number "
              + literal.text()
              + " is not supported; its exponent must not exceed "
              + EXPONENT_MAX);
    }
    if (digits.length() > 2 * EXPONENT_MAX) {
      throw new UnsupportedSqlException(
          "numbers of more than "
              + 2 * EXPONENT_MAX
              + " digits are not supported; cast a string instead");
    }
    BigDecimal number =
        digits.startsWith("0x")
            ? new BigDecimal(new BigInteger(sign + digits.substring(2), 16))
            : new BigDecimal(sign + digits);
    int bits =
        literal.kind() == Literal.Kind.INTEGER ? number.toBigInteger().bitLength() : Long.SIZE;
    return bits < Long.SIZE
        ? coercions.typed(
            Literal.integer(number.longValue()), bits < Integer.SIZE ? SqlType.INT4 : SqlType.INT8)
        : coercions.typed(Literal.text(number.toPlainString()), SqlType.NUMERIC);
  }

  private Expression parameter(Expression.Parameter parameter) {
    translator.types.registerParameter(parameter);
    List<String> declared = translator.context().parameterTypes();
    String name = parameter.number() <= declared.size() ? declared.get(parameter.number() - 1) : "";
    if (!name.isEmpty()) {
      SqlType type = SqlType.parse(name);
      translator.types.expect(
          parameter, type == null ? new TypeHint.Named(name) : coercions.hint(type.base()));
    }
    return parameter;
  }

  private Expression currentTime(Expression.CurrentTime.Part part) {
    return switch (part) {
      case TIMESTAMP -> now();
      case DATE -> coercions.cast(now(), SqlType.DATE);
      case TIME -> coercions.cast(coercions.cast(now(), SqlType.TEXT), SqlType.of(Kind.TIMETZ));
    };
  }

  private Expression now() {
    return coercions.internal("now", SqlType.TIMESTAMPTZ);
  }

  /// Returns whether every table has this column in PostgreSQL, where it hides a result's alias.
  static boolean isSystemColumn(Name name) {
    return SYSTEM_COLUMNS.contains(name.folded());
  }

  private Expression column(Column column) {
    Name name = column.name();
    boolean isBare = column.table() == null && name.quotes() == Name.Quotes.NONE;
    if (isBare && (name.is("true") || name.is("false"))) {
      return coercions.typed(column, SqlType.BOOL);
    }
    if (isBare && !translator.scope().has(name)) {
      if (name.is("localtimestamp") || name.is("localtime")) {
        return coercions.cast(now(), name.is("localtime") ? SqlType.TIME : SqlType.TIMESTAMP);
      }
      if (BARE_FUNCTIONS.contains(name.folded())) {
        return calls.call(Expression.call(name.folded()));
      }
    }
    if (isSystemColumn(name)
        && translator.owner(column) == null
        && (column.table() != null || translator.scope().find(column) == null)) {
      throw new UnsupportedSqlException(
          "the system column "
              + name.text()
              + " is not supported; use the primary key, or a version column");
    }
    return translator.column(column);
  }

  // Operators.

  private Expression unary(Expression.Unary unary) {
    if (unary.operator() == UnaryOperator.MINUS
        && unary.operand() instanceof Literal literal
        && (literal.kind() == Literal.Kind.INTEGER || literal.kind() == Literal.Kind.REAL)) {
      return literal(literal, "-");
    }
    Expression operand = translate(unary.operand());
    if (unary.operator() == UnaryOperator.NOT) {
      return comparisons.negated(coercions.condition(operand, "NOT"), true);
    }
    if (coercions.typeOf(operand).is(Kind.DYNAMIC)) {
      return new Expression.Unary(unary.operator(), operand);
    }
    return resolved(
        unary.operator() == UnaryOperator.MINUS
            ? "-"
            : unary.operator() == UnaryOperator.PLUS ? "+" : "~",
        List.of(operand));
  }

  private Expression binary(Expression left, BinaryOperator operator, Expression right) {
    return switch (operator) {
      case AND, OR ->
          coercions.typed(
              new Expression.Binary(
                  coercions.condition(left, operator.sql),
                  operator,
                  coercions.condition(right, operator.sql)),
              SqlType.BOOL);
      case EQUAL, NOT_EQUAL, IS, IS_NOT, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
          comparisons.compare(left, operator, right);
      case CONCAT -> concatenation(left, right);
      case JSON, JSON_VALUE -> {
        // PostgreSQL has no such operator for text, and treats a path as a key.
        boolean isPath = right instanceof Literal path && path.text().matches("'\\$[.\\[].*");
        yield coercions.typeOf(left).isJson() && !isPath
            ? resolved(operator.sql, List.of(left, right))
            : inSqlite(left, operator, right);
      }
      case BIT_AND, BIT_OR, SHIFT_LEFT, SHIFT_RIGHT, PLUS, MINUS, TIMES, DIVIDE, REMAINDER -> {
        List<SqlType> types = coercions.typesOf(List.of(left, right));
        boolean isDynamic =
            types.stream().anyMatch(type -> type.is(Kind.DYNAMIC) || type.isString())
                && types.stream()
                    .allMatch(type ->
                        type.isNumber()
                            || type.isString()
                            || type.is(Kind.BOOL)
                            || TypeRules.isUntyped(type));
        yield isDynamic
            ? inSqlite(left, operator, right)
            : resolved(
                operator.sql,
                List.of(coercions.mixed.asNumber(left), coercions.mixed.asNumber(right)));
      }
    };
  }

  private Expression inSqlite(Expression left, BinaryOperator operator, Expression right) {
    return new Expression.Binary(coercions.forSqlite(left), operator, coercions.forSqlite(right));
  }

  private Expression resolved(String symbol, List<Expression> operands) {
    List<Signature> overloads = translator.context().functions().overloads(symbol);
    if (overloads.isEmpty()) {
      throw new UnsupportedSqlException(
          "the operator " + symbol + " is not supported; use a function instead");
    }
    Overloads.Match match = Overloads.resolve(overloads, coercions.typesOf(operands), true);
    if (match == null && MissingFunctions.mayLackOverload(symbol, coercions.typesOf(operands))) {
      throw new UnsupportedSqlException(
          "the operator "
              + symbol
              + " is not supported for "
              + coercions.names(operands, " and ")
              + "; compute the value in the application");
    }
    if (match == null) {
      throw noOperator(
          (operands.size() == 1 ? symbol + ' ' : "")
              + coercions.names(operands, ' ' + symbol + ' '));
    }
    return coercions.call(match, operands, CallSpec.SCALAR);
  }

  private Expression concatenation(Expression left, Expression right) {
    if (!coercions.isStoredColumn(left) && !coercions.isStoredColumn(right)) {
      requireNoBitString(left);
      requireNoBitString(right);
    }
    List<SqlType> types = coercions.typesOf(List.of(left, right));
    SqlType common = TypeRules.common(types);
    if (common != null && common.is(Kind.BYTEA)) {
      return coercions.internal(
          "$bytes", common, coercions.coerce(left, common), coercions.coerce(right, common));
    }
    boolean hasText = types.stream().anyMatch(type -> type.isString() || TypeRules.isUntyped(type));
    if (!hasText && !types.stream().allMatch(SqlType::isNumber)
        || types.stream().anyMatch(type -> type.is(Kind.ARRAY))
        || common != null && common.is(Kind.JSONB)) {
      return resolved("||", List.of(left, right));
    }
    return coercions.typed(
        new Expression.Binary(asText(left), BinaryOperator.CONCAT, asText(right)), SqlType.TEXT);
  }

  private Expression asText(Expression value) {
    return coercions.typeOf(value).is(Kind.DYNAMIC) ? value : coercions.coerce(value, SqlType.TEXT);
  }

  /// Translates an operator that the parser represents as a call.
  private Expression operator(Expression.Call call) {
    String name = call.function().folded();
    List<Expression> written = call.arguments();
    if (name.equals("::")) {
      return cast(written.getFirst(), call.castType());
    }
    if (name.equals("array()")) {
      return translator.queries.array(((Expression.Subquery) written.getFirst()).select());
    }
    if (name.endsWith(" any") || name.endsWith(" all")) {
      return quantified(
          name.substring(0, name.length() - " any".length()),
          name.endsWith(" any"),
          written.getFirst(),
          written.getLast());
    }
    List<Expression> operands = all(written);
    return switch (name) {
      case "array[]" ->
          array(operands, operands.isEmpty() ? SqlType.TEXT : coercions.common(operands, "ARRAY"));
      case "[]" -> subscript(operands.getFirst(), operands.getLast());
      case "~~", "~~*", "!~~", "!~~*" ->
          comparisons.negated(like(operands, name.endsWith("*")), name.startsWith("!"));
      case "~", "!~" -> comparisons.negated(resolved("~", operands), name.startsWith("!"));
      case "~*", "!~*" ->
          comparisons.negated(
              calls.resolved(
                  "regexp_like",
                  List.of(operands.getFirst(), operands.getLast(), Literal.text("i"))),
              name.startsWith("!"));
      case "similar to" -> calls.resolved("$similar", operands);
      case "." ->
          new Expression.Binary(operands.getFirst(), BinaryOperator.JSON_VALUE, operands.getLast());
      default -> resolved(name, operands);
    };
  }

  private Expression quantified(String operator, boolean isAny, Expression left, Expression array) {
    boolean isMembership = operator.equals(isAny ? "=" : "<>");
    if (isMembership
        && array instanceof Expression.Call list
        && list.function().is("array[]")
        && list.arguments().stream().noneMatch(TypedExpressions::isArray)) {
      return comparisons.in(translate(left), !isAny, all(list.arguments()));
    }
    Expression value = translate(left);
    Expression elements = translate(array);
    if (array instanceof Expression.Subquery rows) { // further parentheses do not make it a value
      if (coercions.typeOf(elements).is(Kind.ARRAY)) {
        throw noOperator(coercions.names(List.of(value, elements), ' ' + operator + ' '));
      }
      elements = translator.queries.array(rows.select());
    }
    return comparisons.quantified(value, operator, isAny, elements);
  }

  private static boolean isArray(Expression written) {
    return written.isCallOf("array[]");
  }

  private Expression array(List<Expression> elements, SqlType type) {
    List<Expression> values =
        elements.stream().map(element -> coercions.computed(requireNoRow(element), type)).toList();
    return coercions.call(
        CallSpec.SCALAR,
        "$array",
        0,
        values,
        Collections.nCopies(values.size(), type),
        type.array());
  }

  private Expression subscript(Expression container, Expression index) {
    if (coercions.typeOf(container).is(Kind.JSONB)) {
      return resolved("->", List.of(container, index));
    }
    return calls.resolved(
        "$element",
        List.of(
            container,
            coercions.typeOf(index).isNumber() ? coercions.cast(index, SqlType.INT4) : index));
  }

  private Expression like(Expression.Like like) {
    if (like.matcher() != Expression.Like.Matcher.LIKE) {
      return coercions.typed(translator.translateChildren(like), SqlType.BOOL);
    }
    Expression escape = like.escape();
    List<Expression> operands =
        all(
            escape == null
                ? List.of(like.left(), like.pattern())
                : List.of(like.left(), like.pattern(), escape));
    return comparisons.negated(like(operands, false), like.not());
  }

  /// @param operands the string, the pattern and optionally the escape character
  private Expression like(List<Expression> operands, boolean ignoresCase) {
    if (coercions.typeOf(operands.getFirst()).is(Kind.BYTEA)) {
      throw new UnsupportedSqlException(
          "LIKE is not supported for bytea; match encode(value, 'escape') instead");
    }
    // Only SQLite matches values of other types, as text.
    if (!operands.stream()
        .skip(1)
        .allMatch(operand -> TypeRules.isImplicit(coercions.typeOf(operand), SqlType.TEXT))) {
      throw noOperator(coercions.names(operands.subList(0, 2), ignoresCase ? " ~~* " : " ~~ "));
    }
    Expression text = operands.getFirst();
    text =
        coercions.typeOf(text).is(Kind.BPCHAR)
            ? coercions.internal("$output", SqlType.TEXT, text)
            : asText(text);
    Expression pattern = coercions.coerce(operands.get(1), SqlType.TEXT);
    Expression escape =
        operands.size() > 2 ? coercions.coerce(operands.get(2), SqlType.TEXT) : Literal.text("\\");
    String constant =
        pattern instanceof Literal one
                && escape instanceof Literal other
                && !one.isNull()
                && !other.isNull()
                && other.string().length() < 2
            ? LikePatterns.toGlob(one.string(), other.string())
            : null;
    Expression glob =
        constant != null
            ? Literal.text(constant)
            : coercions.internal("$glob", SqlType.TEXT, pattern, escape);
    if (ignoresCase) {
      text = calls.resolved("lower", List.of(text));
      glob = calls.resolved("lower", List.of(glob));
    }
    return new Expression.Like(
        text, false, Expression.Like.Matcher.GLOB, glob, null, Span.SYNTHETIC);
  }

  private Expression in(Expression.InSelect in) {
    Expression value = translate(in.left());
    TypedQueries.Operand query = translator.queries.operand(in.select());
    return query.columns().isEmpty()
        ? coercions.typed(new Expression.InSelect(value, in.not(), query.select()), SqlType.BOOL)
        : comparisons.in(value, in.not(), query.select(), query.columns());
  }

  private Expression choice(Expression.Case written) {
    Expression operand = written.operand() == null ? null : translate(written.operand());
    var conditions = new ArrayList<Expression>();
    var results = new ArrayList<Expression>();
    for (Expression.When when : written.whens()) {
      conditions.add(translate(when.condition()));
      results.add(translate(when.result()));
    }
    // PostgreSQL gives ELSE the first say in the result type.
    results.addFirst(written.otherwise() == null ? Literal.NULL : translate(written.otherwise()));
    SqlType type = coercions.common(results, "CASE");
    boolean keepsOperand =
        operand != null
            && coercions.typeOf(operand).isInteger()
            && coercions.typesOf(conditions).stream().allMatch(SqlType::isInteger);
    var whens = new ArrayList<Expression.When>();
    for (Expression condition : conditions) {
      Expression test =
          keepsOperand
              ? condition
              : operand == null
                  ? coercions.condition(condition, "CASE/WHEN")
                  : comparisons.compare(operand, BinaryOperator.EQUAL, condition);
      whens.add(
          new Expression.When(
              test, coercions.computed(results.get(whens.size() + 1), type), Span.SYNTHETIC));
    }
    return coercions.typed(
        new Expression.Case(
            keepsOperand ? operand : null,
            whens,
            coercions.computed(results.getFirst(), type),
            Span.SYNTHETIC),
        type);
  }

  private Expression cast(Expression operand, String typeName) {
    requireNoRow(operand);
    String folded = Types.name(typeName);
    if (CATALOG_TYPES.matcher(folded).matches()) {
      return new Casts(translator).cast(translate(operand), typeName);
    }
    SqlType type = ColumnTypes.named(typeName, translator.schema());
    if (type == null && SQLITE_TYPES.matcher(folded).matches()) {
      return new Expression.Cast(coercions.forSqlite(translate(operand)), typeName, Span.SYNTHETIC);
    }
    if (type == null) {
      throw new UnsupportedSqlException(
          "type \"" + typeName + "\" does not exist or is not supported; cast to text instead");
    }
    if (type.isString()) {
      requireNoBitString(operand);
    }
    if (type.is(Kind.ARRAY)
        && operand instanceof Expression.Call list
        && isArray(list)
        && list.arguments().stream().noneMatch(TypedExpressions::isArray)) {
      return array(
          all(list.arguments()).stream()
              .map(element -> coercions.cast(element, type.requireElement()))
              .toList(),
          type.requireElement());
    }
    return coercions.cast(new Casts(translator).oidToName(translate(operand)), type);
  }

  private Expression collate(Expression.Collate collate) {
    Expression value = translate(collate.left());
    String name = collate.collation().folded();
    if (!BYTEWISE.contains(name) && !SQLITE_COLLATIONS.contains(name)) {
      throw new UnsupportedSqlException(
          "collation \""
              + collate.collation().text()
              + "\" is not supported; text sorts by code point, so sort by lower(value) or in the"
              + " application");
    }
    SqlType type = coercions.typeOf(value);
    return coercions.typed(
        new Expression.Collate(
            value, Name.of(BYTEWISE.contains(name) ? "BINARY" : name), Span.SYNTHETIC),
        type.is(Kind.UNKNOWN) ? SqlType.TEXT : type);
  }
}
