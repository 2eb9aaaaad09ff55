package dev.verdigris.sql.parser;

import dev.verdigris.sql.Conflict;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.CurrentTime;
import dev.verdigris.sql.Expression.Like.Matcher;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Over;
import dev.verdigris.sql.Precedence;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses expressions by precedence climbing.
final class ExpressionParser {
  /// Matches a number with a `_` that is not between two digits.
  private static final Pattern MISPLACED_SEPARATOR =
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
    } while (tokens.accept(TokenKind.COMMA));
    tokens.leave(outer);
    return list;
  }

  /// Parses a parenthesized, possibly empty list of expressions.
  List<Expression> arguments() {
    tokens.expect(TokenKind.LEFT_PAREN);
    List<Expression> list = tokens.is(TokenKind.RIGHT_PAREN) ? List.of() : list();
    tokens.expect(TokenKind.RIGHT_PAREN);
    return list;
  }

  /// @param minPrecedence the lowest [Precedence] of an operator that is part of this expression
  Expression expression(int minPrecedence) {
    int outer = tokens.enter();
    int start = tokens.start();
    Expression left = operand();
    while (true) {
      Expression combined =
          postgres == null ? null : postgres.operatorAfter(left, start, minPrecedence);
      if (combined == null) {
        combined = operatorAfter(left, start, minPrecedence);
      }
      if (combined == null) {
        tokens.leave(outer);
        return left;
      }
      tokens.addLevel();
      left = combined;
    }
  }

  /// Parses an operator and its remaining operands after `left`. Returns null if no operator
  /// follows.
  private @Nullable Expression operatorAfter(Expression left, int start, int minPrecedence) {
    BinaryOperator operator = binaryOperator(tokens.kind());
    if (operator != null) {
      int precedence = precedence(operator);
      if (precedence < minPrecedence) {
        return null;
      }
      tokens.consume();
      return binary(left, operator, expression(precedence + 1), start);
    }
    if (tokens.is(TokenKind.COLLATE) && minPrecedence <= Precedence.COLLATE) {
      tokens.consume();
      if (!tokens.kind().isAlias()) {
        throw tokens.unexpected();
      }
      return new Expression.Collate(left, tokens.name(), tokens.since(start));
    }
    boolean isTest =
        tokens.is(TokenKind.IS) || tokens.is(TokenKind.ISNULL) || tokens.is(TokenKind.NOTNULL);
    int precedence = isTest ? Precedence.EQUALITY : patternPrecedence();
    return minPrecedence <= precedence ? keywordPredicate(left, start) : null;
  }

  private int precedence(BinaryOperator operator) {
    if (!tokens.hasPostgresPrecedence()) {
      return operator.precedence;
    }
    return switch (operator.precedence) {
      case Precedence.EQUALITY -> Precedence.COMPARISON;
      case Precedence.CONCAT -> Precedence.BITS;
      default -> operator.precedence;
    };
  }

  /// Returns the precedence of `LIKE`, `IN` and `BETWEEN`, which in PostgreSQL is above that of `<`.
  int patternPrecedence() {
    return tokens.hasPostgresPrecedence() ? Precedence.COMPARISON + 1 : Precedence.EQUALITY;
  }

  /// Parses the operand of `IS`. In PostgreSQL, `IS NULL` and `IS TRUE` are postfix operators.
  private Expression testOperand(boolean isDistinctFrom) {
    boolean isPostfix = tokens.is(TokenKind.NULL) || tokens.is(0, "true") || tokens.is(0, "false");
    return isPostfix && !isDistinctFrom && tokens.hasPostgresPrecedence()
        ? operand()
        : expression(Precedence.COMPARISON);
  }

  private Expression binary(Expression left, BinaryOperator operator, Expression right, int start) {
    return new Expression.Binary(left, operator, right, tokens.since(start));
  }

  private static @Nullable BinaryOperator binaryOperator(TokenKind kind) {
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
  private @Nullable Expression keywordPredicate(Expression left, int start) {
    if (tokens.accept(TokenKind.IS)) {
      boolean not = tokens.accept(TokenKind.NOT);
      boolean isDistinctFrom = tokens.accept(TokenKind.DISTINCT);
      if (isDistinctFrom) {
        tokens.expect(TokenKind.FROM);
        not = !not;
      }
      return binary(
          left,
          not ? BinaryOperator.IS_NOT : BinaryOperator.IS,
          testOperand(isDistinctFrom),
          start);
    }
    if (tokens.accept(TokenKind.ISNULL)) {
      return binary(left, BinaryOperator.IS, Literal.NULL, start);
    }
    if (tokens.accept(TokenKind.NOTNULL)) {
      return binary(left, BinaryOperator.IS_NOT, Literal.NULL, start);
    }
    boolean not = tokens.accept(TokenKind.NOT);
    if (not && tokens.accept(TokenKind.NULL)) {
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
    tokens.consume();
    Expression pattern = expression(patternPrecedence() + 1);
    Expression escape =
        tokens.accept(TokenKind.ESCAPE) ? expression(patternPrecedence() + 1) : null;
    return new Expression.Like(left, not, matcher, pattern, escape, tokens.since(start));
  }

  private Expression between(Expression left, boolean not, int start) {
    tokens.consume();
    Expression low = expression(Precedence.NOT);
    if (tokens.accept(TokenKind.OR)) {
      // consumes any following AND, so that the error is reported where SQLite reports it
      expression();
    }
    tokens.expect(TokenKind.AND);
    Expression high = expression(patternPrecedence() + 1);
    return new Expression.Between(left, not, low, high, tokens.since(start));
  }

  private Expression in(Expression left, boolean not, int start) {
    tokens.consume();
    if (tokens.is(TokenKind.LEFT_PAREN) && tokens.isSelect(1)) {
      Select select = selects.inParentheses();
      return new Expression.InSelect(left, not, select, tokens.since(start));
    }
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      List<Expression> items = arguments();
      return new Expression.InList(left, not, items, tokens.since(start));
    }
    Name first = tokens.name();
    Name second = tokens.accept(TokenKind.DOT) ? tokens.name() : null;
    List<Expression> arguments = tokens.is(TokenKind.LEFT_PAREN) ? arguments() : null;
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
    boolean qualifier = tokens.is(TokenKind.TEXT) && tokens.kind(1) == TokenKind.DOT;
    Expression constant = qualifier ? null : constant();
    if (constant == null && postgres != null) {
      constant = postgres.operand();
    }
    if (constant != null) {
      return constant;
    }
    return switch (tokens.kind()) {
      case NOT -> unary(UnaryOperator.NOT, Precedence.NOT);
      case MINUS -> unary(UnaryOperator.MINUS, Precedence.UNARY);
      case PLUS -> unary(UnaryOperator.PLUS, Precedence.UNARY);
      case TILDE ->
          unary(
              UnaryOperator.BIT_NOT,
              tokens.hasPostgresPrecedence() ? Precedence.BITS + 1 : Precedence.UNARY);
      case PARAMETER -> parameter();
      case LEFT_PAREN -> parenthesised();
      case CASE -> caseWhen();
      case CAST -> cast();
      case RAISE -> raise();
      case EXISTS -> {
        tokens.consume();
        Select select = selects.inParentheses();
        yield new Expression.Exists(select, tokens.since(start));
      }
      default -> {
        if (!tokens.kind().isWord() && !qualifier) {
          throw tokens.unexpected();
        }
        yield tokens.kind(1) == TokenKind.LEFT_PAREN ? call() : column();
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

  private Expression unary(UnaryOperator operator, int precedence) {
    int start = tokens.start();
    tokens.consume();
    Expression operand = expression(precedence);
    tokens.addLevel();
    return new Expression.Unary(operator, operand, tokens.since(start));
  }

  private Expression literal(Literal.Kind kind) {
    int start = tokens.start();
    String text = tokens.consume();
    boolean number = kind == Literal.Kind.INTEGER || kind == Literal.Kind.REAL;
    if (number && text.indexOf('_') > 0 && MISPLACED_SEPARATOR.matcher(text).matches()) {
      tokens.deferError("unrecognized token: \"" + text + '"', start);
    }
    if (kind == Literal.Kind.TEXT && text.charAt(0) != '\'') {
      tokens.markPostgresOnly();
      text = Literal.text(PostgresStrings.decode(text)).text();
    }
    return new Literal(kind, kind == Literal.Kind.NULL ? "NULL" : text, tokens.since(start));
  }

  private Expression currentTime(CurrentTime.Part part) {
    int start = tokens.start();
    tokens.consume();
    return new CurrentTime(part, tokens.since(start));
  }

  private Expression parameter() {
    int start = tokens.start();
    String text = tokens.consume();
    int number = tokens.parameterNumber(text, start);
    boolean unnamed = text.charAt(0) == '?' || tokens.hasNumberedParameters();
    return new Expression.Parameter(number, unnamed ? null : text, tokens.since(start));
  }

  private Expression column() {
    int start = tokens.start();
    Name first = tokens.name();
    Name second = tokens.accept(TokenKind.DOT) ? tokens.nameOrLabel() : null;
    Name third = second != null && tokens.accept(TokenKind.DOT) ? tokens.nameOrLabel() : null;
    Span span = tokens.since(start);
    if (second == null) {
      return new Expression.Column(null, null, first, span);
    }
    return third == null
        ? new Expression.Column(null, first, second, span)
        : new Expression.Column(
            QualifiedName.isUserSchema(tokens, first) ? null : first, second, third, span);
  }

  /// Parses a subquery, a row value or a parenthesized expression. The parentheses get no node.
  private Expression parenthesised() {
    int start = tokens.start();
    if (tokens.isSelect(1)) {
      Select select = selects.inParentheses();
      return new Expression.Subquery(select, tokens.since(start));
    }
    tokens.consume();
    List<Expression> values = list();
    tokens.expect(TokenKind.RIGHT_PAREN);
    if (values.size() == 1) {
      return values.getFirst();
    }
    tokens.addLevel();
    return new Expression.Row(values, tokens.since(start));
  }

  private Expression caseWhen() {
    int outer = tokens.enter();
    int start = tokens.start();
    tokens.consume();
    Expression operand = tokens.is(TokenKind.WHEN) ? null : expression();
    var whens = new ArrayList<Expression.When>();
    do {
      whens.add(when());
    } while (tokens.is(TokenKind.WHEN));
    tokens.addLevel(); // one for all arms, because they are siblings
    Expression otherwise = tokens.accept(TokenKind.ELSE) ? expression() : null;
    tokens.expect(TokenKind.END);
    tokens.addLevel();
    tokens.leave(outer);
    return new Expression.Case(operand, whens, otherwise, tokens.since(start));
  }

  private Expression.When when() {
    int start = tokens.start();
    tokens.expect(TokenKind.WHEN);
    Expression condition = expression();
    tokens.expect(TokenKind.THEN);
    Expression result = expression();
    return new Expression.When(condition, result, tokens.since(start));
  }

  private Expression cast() {
    int start = tokens.start();
    tokens.consume();
    tokens.expect(TokenKind.LEFT_PAREN);
    Expression operand = expression();
    tokens.expect(TokenKind.AS);
    String type =
        postgres == null || tokens.is(TokenKind.RIGHT_PAREN)
            ? typeName()
            : PostgresTypes.read(tokens, true);
    tokens.expect(TokenKind.RIGHT_PAREN);
    tokens.addLevel();
    return new Expression.Cast(operand, type, tokens.since(start));
  }

  /// Parses an optional type name: words, optionally followed by one or two numbers in parentheses.
  ///
  /// @return the type as written, which is how SQLite reports it
  String typeName() {
    int start = tokens.start();
    Span words = tokens.since(start);
    while (tokens.kind().isAlias()) {
      if (tokens.isPostgres() && tokens.is(TokenKind.GENERATED)) {
        return words.text();
      }
      boolean generated =
          tokens.is(TokenKind.GENERATED)
              && tokens.kind(1) == TokenKind.ALWAYS
              && !tokens.kind(2).isAlias();
      tokens.consume();
      if (generated) { // SQLite parses these words as part of the type and strips them later
        tokens.consume();
        return words.text();
      }
      words = tokens.since(start);
    }
    String type = words.text();
    if (!type.isEmpty() && tokens.isPostgres() && tokens.accept(TokenKind.DOT)) {
      tokens.markPostgresOnly();
      return PostgresTypes.qualified(
          Name.read(type, Span.SYNTHETIC), PostgresTypes.read(tokens, false));
    }
    if (!type.isEmpty() && tokens.accept(TokenKind.LEFT_PAREN)) {
      tokens.signedNumber();
      if (tokens.accept(TokenKind.COMMA)) {
        tokens.signedNumber();
      }
      tokens.expect(TokenKind.RIGHT_PAREN);
      type = tokens.since(start).text();
      if (tokens.isPostgres()
          && (tokens.accept("WITH", "TIME", "ZONE") || tokens.accept("WITHOUT", "TIME", "ZONE"))) {
        tokens.markPostgresOnly(); // SQLite allows a length only at the end of a type
        boolean hasZone = !tokens.since(start).text().toLowerCase(Locale.ROOT).contains("without");
        if (hasZone) {
          int open = type.indexOf('(');
          type = type.substring(0, open).stripTrailing() + "tz" + type.substring(open);
        }
      }
    }
    if (tokens.isPostgres() && !type.isEmpty()) { // the standard's `text ARRAY`
      String element = type.replaceFirst("(?i)\\sarray$", "").strip();
      if (element.length() < type.length() || tokens.accept("array")) {
        tokens.markPostgresOnly();
        type = tokens.is(TokenKind.LEFT_BRACKET) ? element : element + "[]";
      }
    }
    // a PostgreSQL array type; SQLite sees a quoted name
    int dimensions = 0;
    while (tokens.accept(TokenKind.LEFT_BRACKET)) {
      tokens.accept(TokenKind.INTEGER);
      tokens.expect(TokenKind.RIGHT_BRACKET);
      dimensions++;
    }
    return type + "[]".repeat(dimensions);
  }

  /// Parses the value after `DEFAULT`: an optionally signed constant, a name, or a parenthesized
  /// expression.
  Expression defaultValue() {
    int start = tokens.start();
    if (tokens.isPostgres() && !tokens.is(TokenKind.LEFT_PAREN)) {
      Expression value = expression(Precedence.UNARY);
      while (tokens.is(TokenKind.PLUS) || tokens.is(TokenKind.MINUS)) {
        BinaryOperator operator =
            tokens.consume().equals("+") ? BinaryOperator.PLUS : BinaryOperator.MINUS;
        tokens.addLevel();
        value =
            new Expression.Binary(
                value, operator, expression(Precedence.UNARY), tokens.since(start));
      }
      if (value instanceof Expression.Call
          || value instanceof Expression.Cast
          || value instanceof Expression.Binary) {
        tokens.markPostgresOnly(); // SQLite requires parentheses here
      }
      return value;
    }
    boolean minus = tokens.accept(TokenKind.MINUS);
    boolean signed = minus || tokens.accept(TokenKind.PLUS);
    Expression constant = constant();
    if (constant != null) {
      return !signed
          ? constant
          : new Expression.Unary(
              minus ? UnaryOperator.MINUS : UnaryOperator.PLUS, constant, tokens.since(start));
    }
    if (!signed && tokens.accept(TokenKind.LEFT_PAREN)) {
      Expression value = expression();
      tokens.expect(TokenKind.RIGHT_PAREN);
      while (postgres != null && tokens.is(TokenKind.DOUBLE_COLON)) {
        tokens.addLevel();
        value = Objects.requireNonNull(postgres.operatorAfter(value, start, Precedence.UNARY));
      }
      return value;
    }
    if (signed || !tokens.kind().isAlias() && !tokens.is(TokenKind.INDEXED)) {
      throw tokens.unexpected();
    }
    return new Expression.Column(null, null, tokens.name(), tokens.since(start));
  }

  Expression call() {
    int start = tokens.start();
    Name function = tokens.name();
    tokens.expect(TokenKind.LEFT_PAREN);
    boolean star = tokens.accept(TokenKind.STAR);
    boolean distinct = !star && tokens.accept(TokenKind.DISTINCT);
    if (!star && !distinct) {
      tokens.accept(TokenKind.ALL);
    }
    List<Expression> arguments =
        star || tokens.is(TokenKind.RIGHT_PAREN) || tokens.is(TokenKind.ORDER) ? List.of() : list();
    List<OrderTerm> orderBy = star ? List.of() : selects.orderBy();
    tokens.expect(TokenKind.RIGHT_PAREN);
    Expression filter = null;
    if (tokens.accept(TokenKind.FILTER)) {
      tokens.expect(TokenKind.LEFT_PAREN);
      tokens.expect(TokenKind.WHERE);
      filter = expression();
      tokens.expect(TokenKind.RIGHT_PAREN);
    }
    Over over = tokens.is(TokenKind.OVER) ? selects.windows().over() : null;
    tokens.addLevel();
    return new Expression.Call(
        function, star, distinct, arguments, orderBy, filter, over, tokens.since(start));
  }

  private Expression raise() {
    int start = tokens.start();
    tokens.consume();
    tokens.expect(TokenKind.LEFT_PAREN);
    Conflict resolution =
        switch (tokens.kind()) {
          case IGNORE -> Conflict.IGNORE;
          case ROLLBACK -> Conflict.ROLLBACK;
          case ABORT -> Conflict.ABORT;
          case FAIL -> Conflict.FAIL;
          default -> throw tokens.unexpected();
        };
    tokens.consume();
    Expression message = null;
    if (resolution != Conflict.IGNORE) {
      tokens.expect(TokenKind.COMMA);
      message = expression();
    }
    tokens.expect(TokenKind.RIGHT_PAREN);
    tokens.addLevel();
    return new Expression.Raise(resolution, message, tokens.since(start));
  }
}
