package dev.verdigris.sql;

import dev.verdigris.sql.OrderTerm.Nulls;
import dev.verdigris.sql.Select.Combination;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses queries.
final class SelectParser {
  private final Tokens tokens;
  private final ExpressionParser expressions;
  private final WindowParser windows;
  private final FromParser sources;
  private final @Nullable PostgresSources postgres;

  SelectParser(Tokens tokens) {
    this.tokens = tokens;
    this.expressions = new ExpressionParser(tokens, this);
    this.windows = new WindowParser(tokens, this);
    this.sources = new FromParser(tokens, this);
    this.postgres = tokens.isPostgres() ? new PostgresSources(tokens, this) : null;
  }

  /// Returns the parser for PostgreSQL-only clauses, or null in the SQLite dialect.
  @Nullable PostgresSources postgres() {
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
    tokens.expect(Kind.LEFT_PAREN);
    Select select = select();
    tokens.expect(Kind.RIGHT_PAREN);
    return select;
  }

  Select select() {
    return select(tokens.is(Kind.WITH) ? with() : null);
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
        limit = limit();
      }
      Combination next = combination();
      if (next == null) {
        break;
      }
      int armStart = tokens.start();
      if (!orderBy.isEmpty() || limit != null) {
        tokens.refuse(
            (limit == null ? "ORDER BY" : "LIMIT")
                + " clause should come after "
                + next.sql
                + " not before",
            armStart);
      }
      combine(next);
      last = core();
      arms.add(new Select.Arm(next, last, tokens.since(armStart)));
    }
    tokens.grow();
    tokens.leave(outer);
    return new Select(with, core, arms, orderBy, limit, tokens.since(start));
  }

  private @Nullable Combination combination() {
    return switch (tokens.kind()) {
      case UNION -> tokens.kind(1) == Kind.ALL ? Combination.UNION_ALL : Combination.UNION;
      case EXCEPT -> Combination.EXCEPT;
      case INTERSECT -> Combination.INTERSECT;
      default -> null;
    };
  }

  private void combine(Combination combination) {
    tokens.take();
    if (combination == Combination.UNION_ALL) {
      tokens.take();
    }
  }

  With with() {
    int start = tokens.start();
    tokens.expect(Kind.WITH);
    boolean recursive = tokens.accept(Kind.RECURSIVE);
    var tables = new ArrayList<With.Table>();
    do {
      tables.add(commonTable());
    } while (tokens.accept(Kind.COMMA));
    return new With(recursive, tables, tokens.since(start));
  }

  private With.Table commonTable() {
    int start = tokens.start();
    Name name = tokens.name();
    List<Name> columns = tokens.is(Kind.LEFT_PAREN) ? names() : List.of();
    tokens.expect(Kind.AS);
    var materialized = With.Materialized.DEFAULT;
    if (tokens.accept(Kind.MATERIALIZED)) {
      materialized = With.Materialized.YES;
    } else if (tokens.accept(Kind.NOT)) {
      tokens.expect(Kind.MATERIALIZED);
      materialized = With.Materialized.NO;
    }
    Select select = inParentheses();
    return new With.Table(name, columns, materialized, select, tokens.since(start));
  }

  /// Parses `(a, b)`.
  List<Name> names() {
    tokens.expect(Kind.LEFT_PAREN);
    var names = new ArrayList<Name>();
    do {
      names.add(tokens.name());
    } while (tokens.accept(Kind.COMMA));
    tokens.expect(Kind.RIGHT_PAREN);
    return names;
  }

  private Select.Core core() {
    Select.Core other = postgres == null ? null : postgres.core();
    return other != null ? other : tokens.is(Kind.VALUES) ? values() : plain();
  }

  private Select.Values values() {
    int start = tokens.start();
    tokens.expect(Kind.VALUES);
    var tuples = new ArrayList<Select.Tuple>();
    do {
      int tupleStart = tokens.start();
      tokens.expect(Kind.LEFT_PAREN);
      List<Expression> values = expressions.list();
      tokens.expect(Kind.RIGHT_PAREN);
      if (!tuples.isEmpty() && values.size() != tuples.getFirst().values().size()) {
        tokens.refuse("all VALUES must have the same number of terms", tupleStart);
      }
      tuples.add(new Select.Tuple(values, tokens.since(tupleStart)));
    } while (tokens.accept(Kind.COMMA));
    return new Select.Values(tuples, tokens.since(start));
  }

  private Select.Plain plain() {
    int start = tokens.start();
    tokens.expect(Kind.SELECT);
    boolean distinct = tokens.accept(Kind.DISTINCT);
    if (!distinct) {
      tokens.accept(Kind.ALL);
    }
    ResultColumn distinctOn = distinct && postgres != null ? postgres.distinctOn() : null;
    List<ResultColumn> columns = resultColumns();
    if (distinctOn != null) {
      columns.addFirst(distinctOn);
      distinct = false;
    }
    From from = tokens.accept(Kind.FROM) ? sources.from() : null;
    Expression where = tokens.accept(Kind.WHERE) ? expressions.expression() : null;
    List<Expression> groupBy = List.of();
    if (tokens.accept(Kind.GROUP)) {
      tokens.expect(Kind.BY);
      groupBy = expressions.list();
    }
    Expression having = tokens.accept(Kind.HAVING) ? expressions.expression() : null;
    List<Select.NamedWindow> named = tokens.is(Kind.WINDOW) ? windows.clause() : List.of();
    return new Select.Plain(
        distinct, columns, from, where, groupBy, having, named, tokens.since(start));
  }

  List<ResultColumn> resultColumns() {
    int outer = tokens.enter();
    var columns = new ArrayList<ResultColumn>();
    if (postgres != null && tokens.is(Kind.FROM)) {
      tokens.noteForeign();
      columns.add(new ResultColumn.Single(Expression.Literal.NULL, null));
      tokens.leave(outer);
      return columns;
    }
    do {
      columns.add(resultColumn());
    } while (tokens.accept(Kind.COMMA));
    tokens.leave(outer);
    return columns;
  }

  private ResultColumn resultColumn() {
    int start = tokens.start();
    if (tokens.accept(Kind.STAR)) {
      return new ResultColumn.All(tokens.since(start));
    }
    if (tokens.kind().isName() && tokens.kind(1) == Kind.DOT && tokens.kind(2) == Kind.STAR) {
      Name table = tokens.name();
      tokens.expect(Kind.DOT);
      tokens.expect(Kind.STAR);
      return new ResultColumn.AllOf(table, tokens.since(start));
    }
    Expression expression = expressions.expression();
    Span text = tokens.untilNext(start);
    return new ResultColumn.Single(expression, alias(), text);
  }

  /// Parses an optional alias, with or without `AS`.
  @Nullable Name alias() {
    if (tokens.accept(Kind.AS)) {
      return tokens.part();
    }
    boolean clause = postgres != null && postgres.isClause();
    return !clause && tokens.kind().isAlias() ? tokens.name() : null;
  }

  /// Parses an optional `ORDER BY` clause.
  List<OrderTerm> orderBy() {
    if (!tokens.accept(Kind.ORDER)) {
      return List.of();
    }
    tokens.expect(Kind.BY);
    return orderTerms();
  }

  List<OrderTerm> orderTerms() {
    var terms = new ArrayList<OrderTerm>();
    do {
      int start = tokens.start();
      Expression expression = expressions.expression();
      if (tokens.isPostgres() && tokens.text(0).endsWith("_ops")) {
        tokens.take(); // skip the index's operator class
        tokens.noteForeign();
      }
      boolean descending = tokens.accept(Kind.DESC);
      if (!descending) {
        tokens.accept(Kind.ASC);
      }
      terms.add(new OrderTerm(expression, descending, nulls(), tokens.since(start)));
    } while (tokens.accept(Kind.COMMA));
    return terms;
  }

  private Nulls nulls() {
    if (!tokens.accept(Kind.NULLS)) {
      return Nulls.DEFAULT;
    }
    if (tokens.accept(Kind.FIRST)) {
      return Nulls.FIRST;
    }
    tokens.expect(Kind.LAST);
    return Nulls.LAST;
  }

  /// Parses an optional `LIMIT` clause.
  Select.@Nullable Limit limit() {
    if (postgres != null) {
      return postgres.limit();
    }
    int start = tokens.start();
    if (!tokens.accept(Kind.LIMIT)) {
      return null;
    }
    Expression first = expressions.expression();
    boolean offsetFirst = tokens.accept(Kind.COMMA);
    Expression second = offsetFirst || tokens.accept(Kind.OFFSET) ? expressions.expression() : null;
    return offsetFirst && second != null
        ? new Select.Limit(second, first, true, tokens.since(start))
        : new Select.Limit(first, second, false, tokens.since(start));
  }
}
