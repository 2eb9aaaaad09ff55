package dev.verdigris.sql.parser;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.OrderTerm.Nulls;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Select.SetOperator;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses queries.
final class SelectParser {
  private final Tokens tokens;
  private final ExpressionParser expressions;
  private final WindowParser windows;
  private final FromParser sources;
  private final @Nullable PostgresClauses postgres;

  SelectParser(Tokens tokens) {
    this.tokens = tokens;
    this.expressions = new ExpressionParser(tokens, this);
    this.windows = new WindowParser(tokens, this);
    this.sources = new FromParser(tokens, this);
    this.postgres = tokens.isPostgres() ? new PostgresClauses(tokens, this) : null;
  }

  /// Returns the parser for PostgreSQL-only clauses, or null in the SQLite dialect.
  @Nullable PostgresClauses postgres() {
    return postgres;
  }

  ExpressionParser expressions() {
    return expressions;
  }

  WindowParser windows() {
    return windows;
  }

  FromParser sources() {
    return sources;
  }

  /// Parses `(SELECT ...)`.
  Select inParentheses() {
    tokens.expect(TokenKind.LEFT_PAREN);
    Select select = select();
    tokens.expect(TokenKind.RIGHT_PAREN);
    return select;
  }

  Select select() {
    return select(tokens.is(TokenKind.WITH) ? with() : null);
  }

  /// @param with the already parsed `WITH` clause, or null
  Select select(@Nullable With with) {
    int outer = tokens.enter();
    int start = with == null ? tokens.start() : with.span().start();
    Select.Core core = core();
    Select.Core last = core;
    var arms = new ArrayList<Select.Arm>();
    List<OrderTerm> orderBy = List.of();
    Select.Limit limit = null;
    while (true) {
      if (last instanceof Select.Plain) {
        orderBy = orderBy();
        core = withLockingClauses(core);
        limit = limit();
        core = withLockingClauses(core);
      }
      SetOperator next = setOperator();
      if (next == null) {
        break;
      }
      int armStart = tokens.start();
      if (!orderBy.isEmpty() || limit != null) {
        tokens.deferError(
            (limit == null ? "ORDER BY" : "LIMIT")
                + " clause should come after "
                + next.sql
                + " not before",
            armStart);
      }
      skipSetOperator(next);
      last = core();
      arms.add(new Select.Arm(next, last, tokens.since(armStart)));
    }
    tokens.addLevel();
    tokens.leave(outer);
    return new Select(with, core, arms, orderBy, limit, tokens.since(start));
  }

  /// Parses PostgreSQL's locking clauses, and appends them to the `WHERE` clause.
  private Select.Core withLockingClauses(Select.Core core) {
    if (postgres == null || !(core instanceof Select.Plain plain)) {
      return core;
    }
    Select.Plain locking = plain;
    for (Expression clause : postgres.lockingClauses()) {
      tokens.addLevel();
      locking = locking.andWhere(clause);
    }
    return locking;
  }

  private @Nullable SetOperator setOperator() {
    return switch (tokens.kind()) {
      case UNION -> tokens.kind(1) == TokenKind.ALL ? SetOperator.UNION_ALL : SetOperator.UNION;
      case EXCEPT -> SetOperator.EXCEPT;
      case INTERSECT -> SetOperator.INTERSECT;
      default -> null;
    };
  }

  private void skipSetOperator(SetOperator operator) {
    tokens.consume();
    if (operator == SetOperator.UNION_ALL) {
      tokens.consume();
    }
  }

  With with() {
    int start = tokens.start();
    tokens.expect(TokenKind.WITH);
    boolean recursive = tokens.accept(TokenKind.RECURSIVE);
    var tables = new ArrayList<With.Table>();
    do {
      tables.add(commonTable());
    } while (tokens.accept(TokenKind.COMMA));
    return new With(recursive, tables, tokens.since(start));
  }

  private With.Table commonTable() {
    int start = tokens.start();
    Name name = tokens.name();
    List<Name> columns = tokens.is(TokenKind.LEFT_PAREN) ? names() : List.of();
    tokens.expect(TokenKind.AS);
    var materialized = With.Materialized.DEFAULT;
    if (tokens.accept(TokenKind.MATERIALIZED)) {
      materialized = With.Materialized.YES;
    } else if (tokens.accept(TokenKind.NOT)) {
      tokens.expect(TokenKind.MATERIALIZED);
      materialized = With.Materialized.NO;
    }
    Select select = inParentheses();
    return new With.Table(name, columns, materialized, select, tokens.since(start));
  }

  /// Parses `(a, b)`.
  List<Name> names() {
    tokens.expect(TokenKind.LEFT_PAREN);
    var names = new ArrayList<Name>();
    do {
      names.add(tokens.name());
    } while (tokens.accept(TokenKind.COMMA));
    tokens.expect(TokenKind.RIGHT_PAREN);
    return names;
  }

  private Select.Core core() {
    Select.Core other = postgres == null ? null : postgres.core();
    return other != null ? other : tokens.is(TokenKind.VALUES) ? values() : plain();
  }

  private Select.Values values() {
    int start = tokens.start();
    tokens.expect(TokenKind.VALUES);
    var tuples = new ArrayList<Select.Tuple>();
    do {
      int tupleStart = tokens.start();
      tokens.expect(TokenKind.LEFT_PAREN);
      List<Expression> values = expressions.list();
      tokens.expect(TokenKind.RIGHT_PAREN);
      if (!tuples.isEmpty() && values.size() != tuples.getFirst().values().size()) {
        tokens.deferError("all VALUES must have the same number of terms", tupleStart);
      }
      tuples.add(new Select.Tuple(values, tokens.since(tupleStart)));
    } while (tokens.accept(TokenKind.COMMA));
    return new Select.Values(tuples, tokens.since(start));
  }

  private Select.Plain plain() {
    int start = tokens.start();
    tokens.expect(TokenKind.SELECT);
    boolean distinct = tokens.accept(TokenKind.DISTINCT);
    if (!distinct) {
      tokens.accept(TokenKind.ALL);
    }
    ResultColumn distinctOn = distinct && postgres != null ? postgres.distinctOn() : null;
    List<ResultColumn> columns = resultColumns();
    if (distinctOn != null) {
      columns.addFirst(distinctOn);
      distinct = false;
    }
    From from = tokens.accept(TokenKind.FROM) ? sources.from() : null;
    Expression where = tokens.accept(TokenKind.WHERE) ? expressions.expression() : null;
    List<Expression> groupBy = List.of();
    if (tokens.accept(TokenKind.GROUP)) {
      tokens.expect(TokenKind.BY);
      groupBy = expressions.list();
    }
    Expression having = tokens.accept(TokenKind.HAVING) ? expressions.expression() : null;
    List<Select.NamedWindow> named = tokens.is(TokenKind.WINDOW) ? windows.clause() : List.of();
    return new Select.Plain(
        distinct, columns, from, where, groupBy, having, named, tokens.since(start));
  }

  List<ResultColumn> resultColumns() {
    int outer = tokens.enter();
    var columns = new ArrayList<ResultColumn>();
    if (postgres != null && tokens.is(TokenKind.FROM)) {
      tokens.markPostgresOnly();
      columns.add(new ResultColumn.Single(Expression.Literal.NULL, null));
      tokens.leave(outer);
      return columns;
    }
    do {
      columns.add(resultColumn());
    } while (tokens.accept(TokenKind.COMMA));
    tokens.leave(outer);
    return columns;
  }

  private ResultColumn resultColumn() {
    int start = tokens.start();
    if (tokens.accept(TokenKind.STAR)) {
      return new ResultColumn.All(tokens.since(start));
    }
    if (tokens.kind().isName()
        && tokens.kind(1) == TokenKind.DOT
        && tokens.kind(2) == TokenKind.STAR) {
      Name table = tokens.name();
      tokens.expect(TokenKind.DOT);
      tokens.expect(TokenKind.STAR);
      return new ResultColumn.AllOf(table, tokens.since(start));
    }
    Expression expression = expressions.expression();
    Span text = tokens.untilNext(start);
    return new ResultColumn.Single(expression, alias(), text);
  }

  /// Parses an optional alias, with or without `AS`.
  @Nullable Name alias() {
    if (tokens.accept(TokenKind.AS)) {
      return tokens.nameOrLabel();
    }
    boolean clause = postgres != null && postgres.isClause();
    return !clause && tokens.kind().isAlias() ? tokens.name() : null;
  }

  /// Parses an optional `ORDER BY` clause.
  List<OrderTerm> orderBy() {
    if (!tokens.accept(TokenKind.ORDER)) {
      return List.of();
    }
    tokens.expect(TokenKind.BY);
    return orderTerms();
  }

  List<OrderTerm> orderTerms() {
    var terms = new ArrayList<OrderTerm>();
    do {
      int start = tokens.start();
      Expression expression = expressions.expression();
      if (tokens.isPostgres() && tokens.text(0).endsWith("_ops")) {
        tokens.consume(); // skip the index's operator class
        tokens.markPostgresOnly();
      }
      boolean descending = tokens.accept(TokenKind.DESC);
      if (!descending) {
        tokens.accept(TokenKind.ASC);
      }
      terms.add(new OrderTerm(expression, descending, nulls(), tokens.since(start)));
    } while (tokens.accept(TokenKind.COMMA));
    return terms;
  }

  private Nulls nulls() {
    if (!tokens.accept(TokenKind.NULLS)) {
      return Nulls.DEFAULT;
    }
    if (tokens.accept(TokenKind.FIRST)) {
      return Nulls.FIRST;
    }
    tokens.expect(TokenKind.LAST);
    return Nulls.LAST;
  }

  /// Parses an optional `LIMIT` clause.
  Select.@Nullable Limit limit() {
    if (postgres != null) {
      return postgres.limit();
    }
    int start = tokens.start();
    if (!tokens.accept(TokenKind.LIMIT)) {
      return null;
    }
    Expression first = expressions.expression();
    boolean offsetFirst = tokens.accept(TokenKind.COMMA);
    Expression second =
        offsetFirst || tokens.accept(TokenKind.OFFSET) ? expressions.expression() : null;
    return offsetFirst && second != null
        ? new Select.Limit(second, first, true, tokens.since(start))
        : new Select.Limit(first, second, false, tokens.since(start));
  }
}
