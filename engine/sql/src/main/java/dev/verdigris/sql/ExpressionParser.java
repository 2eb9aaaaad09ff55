package dev.verdigris.sql;

import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.CurrentTime;
import dev.verdigris.sql.Expression.Like.Matcher;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses expressions by precedence climbing.
final class ExpressionParser {
  /// Matches a number with a `_` that is not between two digits.
  private static final Pattern LOOSE_SEPARATOR =
      Pattern.compile(
          "(?i)0x.*(?:_(?![0-9a-f])|(?<![0-9a-f])_).*|(?!0x).*(?:_(?!\\d)|(?<!\\d)_).*");

  private final Tokens tokens;
  private final SelectParser selects;
  private final @Nullable PostgresExpressions postgres;

  ExpressionParser(Tokens tokens, SelectParser selects) {
    this.tokens = tokens;
    this.selects = selects;
    this.postgres = tokens.isPostgres() ? new PostgresExpressions(tokens, selects, this) : null;
  }

  Expression expression() {
    return expression(Precedence.OR);
  }

  /// Parses one or more comma-separated expressions.
  List<Expression> list() {
    int outer = tokens.enter();
    var list = new ArrayList<Expression>();
    do {
      list.add(expression());
    } while (tokens.accept(Kind.COMMA));
    tokens.leave(outer);
    return list;
  }

  /// Parses a parenthesized, possibly empty list of expressions.
  List<Expression> arguments() {
    tokens.expect(Kind.LEFT_PAREN);
    List<Expression> list = tokens.is(Kind.RIGHT_PAREN) ? List.of() : list();
    tokens.expect(Kind.RIGHT_PAREN);
    return list;
  }

  /// @param minPrecedence the lowest [Precedence] of an operator that is part of this expression
  Expression expression(int weakest) {
    int outer = tokens.enter();
    int start = tokens.start();
    Expression left = operand();
    while (true) {
      Expression longer = postgres == null ? null : postgres.extended(left, start, weakest);
      if (longer == null) {
        longer = extended(left, start, weakest);
      }
      if (longer == null) {
        tokens.leave(outer);
        return left;
      }
      tokens.grow();
      left = longer;
    }
  }

  /// Parses an operator and its remaining operands after `left`. Returns null if no operator
  /// follows.
  private @Nullable Expression extended(Expression left, int start, int weakest) {
    BinaryOperator operator = binaryOperator(tokens.kind());
    if (operator != null) {
      if (operator.strength < weakest) {
        return null;
      }
      tokens.take();
      return binary(left, operator, expression(operator.strength + 1), start);
    }
    if (tokens.is(Kind.COLLATE) && weakest <= Precedence.COLLATE) {
      tokens.take();
      if (!tokens.kind().isAlias()) {
        throw tokens.unexpected();
      }
      return new Expression.Collate(left, tokens.name(), tokens.since(start));
    }
    return weakest <= Precedence.EQUALITY ? test(left, start) : null;
  }

  private Expression binary(Expression left, BinaryOperator operator, Expression right, int start) {
    return new Expression.Binary(left, operator, right, tokens.since(start));
  }

  private static @Nullable BinaryOperator binaryOperator(Kind kind) {
    return switch (kind) {
      case OR -> BinaryOperator.OR;
      case AND -> BinaryOperator.AND;
      case EQUAL -> BinaryOperator.EQUAL;
      case NOT_EQUAL -> BinaryOperator.NOT_EQUAL;
      case LESS -> BinaryOperator.LESS;
      case LESS_OR_EQUAL -> BinaryOperator.LESS_OR_EQUAL;
      case GREATER -> BinaryOperator.GREATER;
      case GREATER_OR_EQUAL -> BinaryOperator.GREATER_OR_EQUAL;
      case AMPERSAND -> BinaryOperator.BIT_AND;
      case PIPE -> BinaryOperator.BIT_OR;
      case SHIFT_LEFT -> BinaryOperator.SHIFT_LEFT;
      case SHIFT_RIGHT -> BinaryOperator.SHIFT_RIGHT;
      case PLUS -> BinaryOperator.PLUS;
      case MINUS -> BinaryOperator.MINUS;
      case STAR -> BinaryOperator.TIMES;
      case SLASH -> BinaryOperator.DIVIDE;
      case PERCENT -> BinaryOperator.REMAINDER;
      case CONCAT -> BinaryOperator.CONCAT;
      case ARROW -> BinaryOperator.JSON;
      case LONG_ARROW -> BinaryOperator.JSON_VALUE;
      default -> null;
    };
  }

  /// Parses the keyword operators that have the precedence of `=`, such as `IS`, `LIKE` and `IN`.
  private @Nullable Expression test(Expression left, int start) {
    if (tokens.accept(Kind.IS)) {
      boolean not = tokens.accept(Kind.NOT);
      if (tokens.accept(Kind.DISTINCT)) {
        tokens.expect(Kind.FROM);
        not = !not;
      }
      return binary(
          left,
          not ? BinaryOperator.IS_NOT : BinaryOperator.IS,
          expression(Precedence.ORDER),
          start);
    }
    if (tokens.accept(Kind.ISNULL)) {
      return binary(left, BinaryOperator.IS, Literal.NULL, start);
    }
    if (tokens.accept(Kind.NOTNULL)) {
      return binary(left, BinaryOperator.IS_NOT, Literal.NULL, start);
    }
    boolean not = tokens.accept(Kind.NOT);
    if (not && tokens.accept(Kind.NULL)) {
      return binary(left, BinaryOperator.IS_NOT, Literal.NULL, start);
    }
    return switch (tokens.kind()) {
      case LIKE -> like(left, not, Matcher.LIKE, start);
      case GLOB -> like(left, not, Matcher.GLOB, start);
      case REGEXP -> like(left, not, Matcher.REGEXP, start);
      case MATCH -> like(left, not, Matcher.MATCH, start);
      case BETWEEN -> between(left, not, start);
      case IN -> in(left, not, start);
      default -> {
        if (not) {
          throw tokens.unexpected();
        }
        yield null;
      }
    };
  }

  private Expression like(Expression left, boolean not, Matcher matcher, int start) {
    tokens.take();
    Expression pattern = expression(Precedence.ORDER);
    Expression escape = tokens.accept(Kind.ESCAPE) ? expression(Precedence.ORDER) : null;
    return new Expression.Like(left, not, matcher, pattern, escape, tokens.since(start));
  }

  private Expression between(Expression left, boolean not, int start) {
    tokens.take();
    Expression low = expression(Precedence.NOT);
    if (tokens.accept(Kind.OR)) {
      // consumes any following AND, so that the error is reported where SQLite reports it
      expression();
    }
    tokens.expect(Kind.AND);
    Expression high = expression(Precedence.ORDER);
    return new Expression.Between(left, not, low, high, tokens.since(start));
  }

  private Expression in(Expression left, boolean not, int start) {
    tokens.take();
    if (tokens.is(Kind.LEFT_PAREN) && tokens.isSelect(1)) {
      Select select = selects.inParentheses();
      return new Expression.InSelect(left, not, select, tokens.since(start));
    }
    if (tokens.is(Kind.LEFT_PAREN)) {
      List<Expression> items = arguments();
      return new Expression.InList(left, not, items, tokens.since(start));
    }
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.name() : null;
    List<Expression> arguments = tokens.is(Kind.LEFT_PAREN) ? arguments() : null;
    return new Expression.InTable(
        left,
        not,
        second == null ? null : first,
        second == null ? first : second,
        arguments,
        tokens.since(start));
  }

  private Expression operand() {
    int start = tokens.start();
    boolean qualifier = tokens.is(Kind.TEXT) && tokens.kind(1) == Kind.DOT;
    Expression constant = qualifier ? null : constant();
    if (constant == null && postgres != null) {
      constant = postgres.operand();
    }
    if (constant != null) {
      return constant;
    }
    return switch (tokens.kind()) {
      case NOT -> unary(UnaryOperator.NOT, Precedence.NOT);
      case MINUS -> unary(UnaryOperator.MINUS, Precedence.SIGN);
      case PLUS -> unary(UnaryOperator.PLUS, Precedence.SIGN);
      case TILDE -> unary(UnaryOperator.BIT_NOT, Precedence.SIGN);
      case PARAMETER -> parameter();
      case LEFT_PAREN -> parenthesised();
      case CASE -> caseWhen();
      case CAST -> cast();
      case RAISE -> raise();
      case EXISTS -> {
        tokens.take();
        Select select = selects.inParentheses();
        yield new Expression.Exists(select, tokens.since(start));
      }
      default -> {
        if (!tokens.kind().isWord() && !qualifier) {
          throw tokens.unexpected();
        }
        yield tokens.kind(1) == Kind.LEFT_PAREN ? call() : column();
      }
    };
  }

  private @Nullable Expression constant() {
    return switch (tokens.kind()) {
      case NULL -> literal(Literal.Kind.NULL);
      case INTEGER -> literal(Literal.Kind.INTEGER);
      case REAL -> literal(Literal.Kind.REAL);
      case TEXT -> literal(Literal.Kind.TEXT);
      case BLOB -> literal(Literal.Kind.BLOB);
      case CURRENT_DATE -> currentTime(CurrentTime.Part.DATE);
      case CURRENT_TIME -> currentTime(CurrentTime.Part.TIME);
      case CURRENT_TIMESTAMP -> currentTime(CurrentTime.Part.TIMESTAMP);
      default -> null;
    };
  }

  private Expression unary(UnaryOperator operator, int strength) {
    int start = tokens.start();
    tokens.take();
    Expression operand = expression(strength);
    tokens.grow();
    return new Expression.Unary(operator, operand, tokens.since(start));
  }

  private Expression literal(Literal.Kind kind) {
    int start = tokens.start();
    String text = tokens.take();
    boolean number = kind == Literal.Kind.INTEGER || kind == Literal.Kind.REAL;
    if (number && text.indexOf('_') > 0 && LOOSE_SEPARATOR.matcher(text).matches()) {
      tokens.refuse("unrecognized token: \"" + text + '"', start);
    }
    if (kind == Literal.Kind.TEXT && text.charAt(0) != '\'') {
      tokens.noteForeign();
      text = Literal.text(PostgresText.of(text)).text();
    }
    return new Literal(kind, kind == Literal.Kind.NULL ? "NULL" : text, tokens.since(start));
  }

  private Expression currentTime(CurrentTime.Part part) {
    int start = tokens.start();
    tokens.take();
    return new CurrentTime(part, tokens.since(start));
  }

  private Expression parameter() {
    int start = tokens.start();
    String text = tokens.take();
    int number = tokens.parameterNumber(text, start);
    boolean unnamed = text.charAt(0) == '?' || tokens.hasNumbers();
    return new Expression.Parameter(number, unnamed ? null : text, tokens.since(start));
  }

  private Expression column() {
    int start = tokens.start();
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.part() : null;
    Name third = second != null && tokens.accept(Kind.DOT) ? tokens.part() : null;
    Span span = tokens.since(start);
    if (second == null) {
      return new Expression.Column(null, null, first, span);
    }
    return third == null
        ? new Expression.Column(null, first, second, span)
        : new Expression.Column(first, second, third, span);
  }

  /// Parses a subquery, a row value or a parenthesized expression. The parentheses get no node.
  private Expression parenthesised() {
    int start = tokens.start();
    if (tokens.isSelect(1)) {
      Select select = selects.inParentheses();
      return new Expression.Subquery(select, tokens.since(start));
    }
    tokens.take();
    List<Expression> values = list();
    tokens.expect(Kind.RIGHT_PAREN);
    if (values.size() == 1) {
      return values.getFirst();
    }
    tokens.grow();
    return new Expression.Row(values, tokens.since(start));
  }

  private Expression caseWhen() {
    int outer = tokens.enter();
    int start = tokens.start();
    tokens.take();
    Expression operand = tokens.is(Kind.WHEN) ? null : expression();
    var whens = new ArrayList<Expression.When>();
    do {
      whens.add(when());
    } while (tokens.is(Kind.WHEN));
    Expression otherwise = tokens.accept(Kind.ELSE) ? expression() : null;
    tokens.expect(Kind.END);
    tokens.grow();
    tokens.leave(outer);
    return new Expression.Case(operand, whens, otherwise, tokens.since(start));
  }

  private Expression.When when() {
    int start = tokens.start();
    tokens.expect(Kind.WHEN);
    Expression condition = expression();
    tokens.expect(Kind.THEN);
    Expression result = expression();
    tokens.grow();
    return new Expression.When(condition, result, tokens.since(start));
  }

  private Expression cast() {
    int start = tokens.start();
    tokens.take();
    tokens.expect(Kind.LEFT_PAREN);
    Expression operand = expression();
    tokens.expect(Kind.AS);
    String type =
        postgres == null || tokens.is(Kind.RIGHT_PAREN)
            ? typeName()
            : PostgresTypes.read(tokens, true);
    tokens.expect(Kind.RIGHT_PAREN);
    tokens.grow();
    return new Expression.Cast(operand, type, tokens.since(start));
  }

  /// Parses an optional type name: words, optionally followed by one or two numbers in parentheses.
  ///
  ///
  /// @return the type as written, which is how SQLite reports it
  String typeName() {
    int start = tokens.start();
    String type = "";
    while (tokens.kind().isAlias()) {
      if (tokens.isPostgres() && tokens.is(Kind.GENERATED)) {
        return type;
      }
      boolean generated =
          tokens.is(Kind.GENERATED) && tokens.kind(1) == Kind.ALWAYS && !tokens.kind(2).isAlias();
      tokens.take();
      if (generated) { // SQLite parses these words as part of the type and strips them later
        tokens.take();
        return type;
      }
      type = tokens.since(start).text();
    }
    if (!type.isEmpty() && tokens.accept(Kind.LEFT_PAREN)) {
      tokens.signedNumber();
      if (tokens.accept(Kind.COMMA)) {
        tokens.signedNumber();
      }
      tokens.expect(Kind.RIGHT_PAREN);
      type = tokens.since(start).text();
      if (tokens.isPostgres()
          && (tokens.accept("WITH", "TIME", "ZONE") || tokens.accept("WITHOUT", "TIME", "ZONE"))) {
        tokens.noteForeign(); // SQLite allows a length only at the end of a type
        type =
            type.replaceFirst("\\s*\\(.*", "")
                + tokens.since(start).text().replaceFirst("(?s).*\\)", "");
      }
    }
    // a PostgreSQL array type; SQLite sees a quoted name
    while (tokens.accept(Kind.LEFT_BRACKET)) {
      tokens.accept(Kind.INTEGER);
      tokens.expect(Kind.RIGHT_BRACKET);
      type = tokens.since(start).text();
    }
    return type;
  }

  /// Parses the value after `DEFAULT`: an optionally signed constant, a name, or a parenthesized
  /// expression.
  Expression defaultValue() {
    int start = tokens.start();
    if (tokens.isPostgres() && !tokens.is(Kind.LEFT_PAREN)) {
      Expression value = expression(Precedence.SIGN);
      if (value instanceof Expression.Call || value instanceof Expression.Cast) {
        tokens.noteForeign(); // SQLite requires parentheses here
      }
      return value;
    }
    boolean minus = tokens.accept(Kind.MINUS);
    boolean signed = minus || tokens.accept(Kind.PLUS);
    Expression constant = constant();
    if (constant != null) {
      return !signed
          ? constant
          : new Expression.Unary(
              minus ? UnaryOperator.MINUS : UnaryOperator.PLUS, constant, tokens.since(start));
    }
    if (!signed && tokens.accept(Kind.LEFT_PAREN)) {
      Expression value = expression();
      tokens.expect(Kind.RIGHT_PAREN);
      return value;
    }
    if (signed || !tokens.kind().isAlias() && !tokens.is(Kind.INDEXED)) {
      throw tokens.unexpected();
    }
    return new Expression.Column(null, null, tokens.name(), tokens.since(start));
  }

  Expression call() {
    int start = tokens.start();
    Name function = tokens.name();
    tokens.expect(Kind.LEFT_PAREN);
    boolean star = tokens.accept(Kind.STAR);
    boolean distinct = !star && tokens.accept(Kind.DISTINCT);
    if (!star && !distinct) {
      tokens.accept(Kind.ALL);
    }
    List<Expression> arguments =
        star || tokens.is(Kind.RIGHT_PAREN) || tokens.is(Kind.ORDER) ? List.of() : list();
    List<OrderTerm> orderBy = star ? List.of() : selects.orderBy();
    tokens.expect(Kind.RIGHT_PAREN);
    Expression filter = null;
    if (tokens.accept(Kind.FILTER)) {
      tokens.expect(Kind.LEFT_PAREN);
      tokens.expect(Kind.WHERE);
      filter = expression();
      tokens.expect(Kind.RIGHT_PAREN);
    }
    Over over = tokens.is(Kind.OVER) ? selects.windows().over() : null;
    tokens.grow();
    return new Expression.Call(
        function, star, distinct, arguments, orderBy, filter, over, tokens.since(start));
  }

  private Expression raise() {
    int start = tokens.start();
    tokens.take();
    tokens.expect(Kind.LEFT_PAREN);
    Conflict resolution =
        switch (tokens.kind()) {
          case IGNORE -> Conflict.IGNORE;
          case ROLLBACK -> Conflict.ROLLBACK;
          case ABORT -> Conflict.ABORT;
          case FAIL -> Conflict.FAIL;
          default -> throw tokens.unexpected();
        };
    tokens.take();
    Expression message = null;
    if (resolution != Conflict.IGNORE) {
      tokens.expect(Kind.COMMA);
      message = expression();
    }
    tokens.expect(Kind.RIGHT_PAREN);
    tokens.grow();
    return new Expression.Raise(resolution, message, tokens.since(start));
  }
}
