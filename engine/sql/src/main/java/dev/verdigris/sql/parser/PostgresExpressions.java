package dev.verdigris.sql.parser;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Precedence;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Parses the PostgreSQL expressions that SQLite lacks.
///
/// Like PostgreSQL's own grammar, it represents them as function calls: `x ~ y` calls `~`,
/// `ARRAY[1, 2]` calls `array[]`, `x = ANY (y)` calls `= any`, `a[1]` calls `[]`, and `x::int`
/// calls `::` with the type as a string. These are not ordinary function names, so later passes can
/// recognize the original syntax.
///
/// Sources: PostgreSQL's `gram.y`.
final class PostgresExpressions {
  /// The precedence of operators that SQLite lacks: lower than `+`, higher than `<`.
  private static final int OTHER_OPERATOR_PRECEDENCE = Precedence.BITS;

  /// The number of tree levels charged for an operator that is represented as a call. Walking a
  /// call uses that many times more stack, and real queries do not chain hundreds of `::`.
  private static final int LEVELS_OF_CALL = 4;

  private final Tokens tokens;
  private final SelectParser selects;
  private final ExpressionParser expressions;

  PostgresExpressions(Tokens tokens, SelectParser selects, ExpressionParser expressions) {
    this.tokens = tokens;
    this.selects = selects;
    this.expressions = expressions;
  }

  private Expression call(String name, int start, @Nullable Expression... arguments) {
    var present = new ArrayList<Expression>();
    for (Expression argument : arguments) {
      if (argument != null) {
        present.add(argument);
      }
    }
    return call(name, start, present);
  }

  private Expression call(String name, int start, List<Expression> arguments) {
    return new Expression.Call(
        Name.of(name), false, false, arguments, List.of(), null, null, tokens.since(start));
  }

  // Operands.

  /// @return null if the operand is also valid in SQLite
  @Nullable Expression operand() {
    Expression operand = postgresOperand();
    if (operand != null) {
      tokens.markPostgresOnly();
    }
    return operand;
  }

  private @Nullable Expression postgresOperand() {
    if (tokens.is(TokenKind.DEFAULT)) {
      int start = tokens.start();
      tokens.consume();
      return call("default", start);
    }
    if (!tokens.kind().isWord()) {
      return null;
    }
    int start = tokens.start();
    if (tokens.hasPostgresPrecedence() && tokens.is(0, "b") && tokens.text(1).matches("'[01]+'")) {
      tokens.markUnsupported("bit strings are not supported; use an integer or bytea");
      tokens.consume();
      return expressions.expression(Precedence.UNARY);
    }
    if (tokens.kind(1) == TokenKind.DOT && tokens.kind(3) == TokenKind.LEFT_PAREN) {
      tokens.consume(); // Skip the schema qualifier, because functions have no schema here.
      tokens.consume();
      Expression special = specialForm(start);
      return special == null ? expressions.call() : special;
    }
    return specialForm(start);
  }

  private @Nullable Expression specialForm(int start) {
    if (tokens.kind(1) == TokenKind.LEFT_PAREN) {
      return switch (tokens.text(0).toLowerCase(Locale.ROOT)) {
        case "array" -> tokens.isSelect(2) ? arrayOfRows(start) : null;
        case "extract" -> extract(start);
        case "position" -> position(start);
        case "substring" -> substring(start);
        case "overlay" -> overlay(start);
        case "trim" -> trim(start);
        case "row" -> row(start);
        default -> null;
      };
    }
    if (tokens.kind(1) == TokenKind.LEFT_BRACKET && tokens.accept("array")) {
      return array(start);
    }
    return typedLiteral(start);
  }

  /// `ARRAY(SELECT ...)`
  private Expression arrayOfRows(int start) {
    tokens.consume();
    Select select = selects.inParentheses();
    tokens.addLevel();
    return call("array()", start, new Expression.Subquery(select, tokens.since(start)));
  }

  /// Parses `[1, 2]`, which may be nested.
  private Expression array(int start) {
    int outer = tokens.enter();
    tokens.expect(TokenKind.LEFT_BRACKET);
    var elements = new ArrayList<Expression>();
    while (!tokens.is(TokenKind.RIGHT_BRACKET)) {
      elements.add(
          tokens.is(TokenKind.LEFT_BRACKET) ? array(tokens.start()) : expressions.expression());
      if (!tokens.accept(TokenKind.COMMA)) {
        break;
      }
    }
    tokens.expect(TokenKind.RIGHT_BRACKET);
    tokens.addLevel();
    tokens.leave(outer);
    return call("array[]", start, elements);
  }

  /// `extract(year FROM x)`
  private Expression extract(int start) {
    open();
    String field =
        tokens.is(TokenKind.TEXT)
            ? PostgresStrings.decode(tokens.consume())
            : tokens.label().folded();
    if (!tokens.accept(TokenKind.FROM)) {
      tokens.expect(TokenKind.COMMA);
    }
    return close("extract", start, Literal.text(field), expressions.expression());
  }

  /// `position(x IN y)`
  private Expression position(int start) {
    open();
    Expression part = expressions.expression(expressions.patternPrecedence() + 1);
    tokens.expect(TokenKind.IN);
    return close("position", start, part, expressions.expression());
  }

  /// `substring(x FROM 1 FOR 2)`, `substring(x FROM 'pattern')` or `substring(x, 1, 2)`
  private Expression substring(int start) {
    open();
    Expression text = expressions.expression();
    Expression from = null;
    Expression length = null;
    if (tokens.accept(TokenKind.COMMA)) {
      from = expressions.expression();
      length = tokens.accept(TokenKind.COMMA) ? expressions.expression() : null;
      return close("substring", start, text, from, length);
    }
    if (tokens.accept(TokenKind.FOR)) {
      length = expressions.expression();
    }
    if (tokens.accept(TokenKind.FROM)) {
      from = expressions.expression();
    }
    if (length == null && tokens.accept(TokenKind.FOR)) {
      length = expressions.expression();
    }
    return close("substring", start, text, from == null ? Literal.integer(1) : from, length);
  }

  /// `overlay(x PLACING y FROM 1 FOR 2)`
  private Expression overlay(int start) {
    open();
    Expression text = expressions.expression();
    if (!tokens.accept("placing")) {
      tokens.expect(TokenKind.COMMA);
    }
    Expression replacement = expressions.expression();
    if (!tokens.accept(TokenKind.FROM)) {
      tokens.expect(TokenKind.COMMA);
    }
    Expression from = expressions.expression();
    Expression length =
        tokens.accept(TokenKind.FOR) || tokens.accept(TokenKind.COMMA)
            ? expressions.expression()
            : null;
    return close("overlay", start, text, replacement, from, length);
  }

  /// Parses `trim(BOTH x FROM y)`, in which everything but `y` is optional.
  private @Nullable Expression trim(int start) {
    boolean words = tokens.is(2, "both") || tokens.is(2, "leading") || tokens.is(2, "trailing");
    open();
    String function =
        !words
            ? "trim"
            : switch (tokens.consume().toLowerCase(Locale.ROOT)) {
              case "leading" -> "ltrim";
              case "trailing" -> "rtrim";
              default -> "trim";
            };
    Expression characters = tokens.is(TokenKind.FROM) ? null : expressions.expression();
    if (tokens.accept(TokenKind.FROM)) {
      return close(function, start, expressions.expression(), characters);
    }
    Expression second = tokens.accept(TokenKind.COMMA) ? expressions.expression() : null;
    return close(function, start, characters, second);
  }

  /// `ROW(1, 2)`
  private Expression row(int start) {
    tokens.consume();
    List<Expression> values = expressions.arguments();
    tokens.addLevel();
    return values.size() == 1 && !tokens.hasPostgresPrecedence()
        ? values.getFirst()
        : new Expression.Row(values, tokens.since(start));
  }

  private void open() {
    tokens.consume();
    tokens.expect(TokenKind.LEFT_PAREN);
  }

  private Expression close(String name, int start, @Nullable Expression... arguments) {
    tokens.expect(TokenKind.RIGHT_PAREN);
    tokens.addLevel();
    return call(name, start, arguments);
  }

  /// Parses a typed literal such as `INTERVAL '1 day'`.
  private @Nullable Expression typedLiteral(int start) {
    int words = PostgresTypes.typedLiteralPrefixLength(tokens);
    if (words == 0) {
      return null;
    }
    String type = PostgresTypes.read(tokens, false);
    String text = PostgresStrings.decode(tokens.consume());
    String fields = type.equalsIgnoreCase("interval") ? PostgresTypes.intervalFields(tokens) : "";
    if (!fields.isEmpty() && tokens.hasPostgresPrecedence()) {
      if (fields.indexOf(' ') < 0 && text.matches("\\s*[+-]?\\d+\\s*")) {
        text += " " + fields;
      } else {
        type += " " + fields;
      }
    }
    tokens.addLevel();
    return call("::", start, Literal.text(text), Literal.text(type));
  }

  // Infix and postfix operators.

  /// @param minPrecedence the lowest [Precedence] of an operator that is part of this expression
  /// @return null if no operator follows, or if the operator is also valid in SQLite
  @Nullable Expression operatorAfter(Expression left, int start, int minPrecedence) {
    Expression combined = postgresOperatorAfter(left, start, minPrecedence);
    if (combined != null) {
      tokens.markPostgresOnly();
      for (int i = 1; i < LEVELS_OF_CALL; i++) {
        tokens.addLevel();
      }
    }
    return combined;
  }

  private @Nullable Expression postgresOperatorAfter(
      Expression left, int start, int minPrecedence) {
    return switch (tokens.kind()) {
      case DOUBLE_COLON -> {
        tokens.consume();
        yield call("::", start, left, Literal.text(PostgresTypes.read(tokens, false)));
      }
      case LEFT_BRACKET -> element(left, start);
      case DOT -> {
        tokens.consume();
        yield call(".", start, left, Literal.text(tokens.label().folded()));
      }
      case PARAMETER ->
          tokens.is(0, "?") ? operator(existenceOperator(), left, start, minPrecedence) : null;
      case OPERATOR ->
          tokens.is(0, "^") && minPrecedence <= Precedence.CONCAT
              ? power(left, start)
              : operator(tokens.text(0), left, start, minPrecedence);
      case TILDE ->
          operator(
              tokens.kind(1) == TokenKind.TILDE
                  ? tokens.kind(2) == TokenKind.STAR ? "~~*" : "~~"
                  : tokens.kind(1) == TokenKind.STAR ? "~*" : "~",
              left,
              start,
              minPrecedence);
      case AMPERSAND ->
          tokens.kind(1) == TokenKind.AMPERSAND ? operator("&&", left, start, minPrecedence) : null;
      case COLLATE -> collation(left, minPrecedence);
      case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
          isQuantifier(1) ? quantified(left, start, minPrecedence) : null;
      default -> keywordOperator(left, start, minPrecedence);
    };
  }

  private String existenceOperator() {
    return switch (tokens.kind(1)) {
      case PIPE -> "?|";
      case AMPERSAND -> "?&";
      default -> "?";
    };
  }

  private Expression power(Expression left, int start) {
    tokens.consume();
    return call("^", start, left, expressions.expression(Precedence.CONCAT + 1));
  }

  /// @param operator the operator's text, which may span several tokens
  private @Nullable Expression operator(
      String operator, Expression left, int start, int minPrecedence) {
    if (minPrecedence > OTHER_OPERATOR_PRECEDENCE) {
      return null;
    }
    for (int chars = 0; chars < operator.length(); ) {
      chars += tokens.consume().length();
    }
    if (isQuantifier(0)) {
      return quantified(operator, left, start);
    }
    return call(operator, start, left, expressions.expression(OTHER_OPERATOR_PRECEDENCE + 1));
  }

  /// `a[1]`
  private Expression element(Expression array, int start) {
    tokens.consume();
    if (tokens.hasPostgresPrecedence()
        && tokens.text(0).startsWith(":")) { // a slice, not a parameter
      throw tokens.unexpected();
    }
    Expression first = expressions.expression();
    tokens.expect(TokenKind.RIGHT_BRACKET);
    return call("[]", start, array, first);
  }

  /// Skips `COLLATE "default"`, which has no effect.
  private @Nullable Expression collation(Expression left, int minPrecedence) {
    int name = tokens.kind(2) == TokenKind.DOT ? 3 : 1;
    if (minPrecedence > Precedence.COLLATE) {
      return null;
    }
    boolean isDefaultCollation = tokens.is(name, "default") || tokens.is(name, "\"default\"");
    if (isDefaultCollation) {
      for (int i = 0; i <= name; i++) {
        tokens.consume();
      }
      return left;
    }
    return null;
  }

  private boolean isQuantifier(int ahead) {
    return tokens.kind(ahead + 1) == TokenKind.LEFT_PAREN
        && (tokens.is(ahead, "any") || tokens.is(ahead, "some") || tokens.is(ahead, "all"));
  }

  private @Nullable Expression quantified(Expression left, int start, int minPrecedence) {
    boolean equality = tokens.is(TokenKind.EQUAL) || tokens.is(TokenKind.NOT_EQUAL);
    if (minPrecedence > (equality ? Precedence.EQUALITY : Precedence.COMPARISON)) {
      return null;
    }
    String operator = tokens.consume();
    return quantified(operator.equals("!=") ? "<>" : operator, left, start);
  }

  /// Parses `ANY (array)` or `ALL (SELECT ...)`.
  private Expression quantified(String operator, Expression left, int start) {
    boolean all = tokens.is(TokenKind.ALL);
    tokens.consume();
    if (tokens.isSelect(1)) {
      Select select = selects.inParentheses();
      if (!all && operator.equals("=") || all && operator.equals("<>")) {
        return new Expression.InSelect(left, all, select, tokens.since(start));
      }
      Expression rows = new Expression.Subquery(select, tokens.since(start));
      tokens.addLevel();
      return call(operator + (all ? " all" : " any"), start, left, call("array()", start, rows));
    }
    tokens.expect(TokenKind.LEFT_PAREN);
    Expression array = expressions.expression();
    tokens.expect(TokenKind.RIGHT_PAREN);
    return call(operator + (all ? " all" : " any"), start, left, array);
  }

  /// Parses keyword operators such as `AT TIME ZONE` and `ILIKE`.
  private @Nullable Expression keywordOperator(Expression left, int start, int minPrecedence) {
    if (tokens.is(0, "at")
        && tokens.is(1, "time")
        && tokens.is(2, "zone")
        && minPrecedence <= Precedence.COLLATE) {
      tokens.accept("at", "time", "zone");
      Expression zone = expressions.expression(Precedence.COLLATE + 1);
      return call("timezone", start, zone, left);
    }
    if (tokens.is(0, "operator")
        && tokens.kind(1) == TokenKind.LEFT_PAREN
        && minPrecedence <= OTHER_OPERATOR_PRECEDENCE) {
      return qualifiedOperator(left, start);
    }
    if (minPrecedence > expressions.patternPrecedence()) {
      return null;
    }
    int not = tokens.is(TokenKind.NOT) ? 1 : 0;
    String operator =
        tokens.is(not, "ilike")
            ? "~~*"
            : tokens.is(not, "like") && isQuantifier(not + 1)
                ? "~~"
                : tokens.is(not, "similar") && tokens.is(not + 1, "to") ? "similar to" : "";
    if (!operator.isEmpty()) {
      return like(left, start, not == 1, operator);
    }
    if (minPrecedence <= Precedence.EQUALITY
        && tokens.is(0, "is")
        && (tokens.is(1, "unknown") || tokens.is(2, "unknown"))) {
      tokens.consume();
      boolean known = tokens.accept(TokenKind.NOT);
      tokens.consume();
      return new Expression.Binary(
          left,
          known ? Expression.BinaryOperator.IS_NOT : Expression.BinaryOperator.IS,
          Literal.NULL,
          tokens.since(start));
    }
    return null;
  }

  /// `x OPERATOR(pg_catalog.~) y`
  private Expression qualifiedOperator(Expression left, int start) {
    tokens.consume();
    tokens.expect(TokenKind.LEFT_PAREN);
    if (tokens.kind(1) == TokenKind.DOT) {
      tokens.consume();
      tokens.consume();
    }
    var symbol = new StringBuilder();
    while (!tokens.is(TokenKind.RIGHT_PAREN)) {
      symbol.append(tokens.consume());
    }
    tokens.consume();
    if (isQuantifier(0)) {
      return quantified(symbol.toString(), left, start);
    }
    Expression right = expressions.expression(OTHER_OPERATOR_PRECEDENCE + 1);
    String text = symbol.toString().equals("!=") ? "<>" : symbol.toString();
    for (Expression.BinaryOperator operator : Expression.BinaryOperator.values()) {
      if (operator.sql.equals(text)) {
        return new Expression.Binary(left, operator, right, tokens.since(start));
      }
    }
    return call(text, start, left, right);
  }

  private Expression like(Expression left, int start, boolean not, String operator) {
    if (not) {
      tokens.consume();
    }
    tokens.consume();
    tokens.accept(TokenKind.TO);
    Expression like;
    if (isQuantifier(0)) {
      like = quantified(operator, left, start);
    } else {
      Expression pattern = expressions.expression(expressions.patternPrecedence() + 1);
      Expression escape =
          tokens.accept(TokenKind.ESCAPE)
              ? expressions.expression(expressions.patternPrecedence() + 1)
              : null;
      like = call(operator, start, left, pattern, escape);
    }
    if (!not) {
      return like;
    }
    tokens.addLevel();
    return new Expression.Unary(UnaryOperator.NOT, like, tokens.since(start));
  }
}
