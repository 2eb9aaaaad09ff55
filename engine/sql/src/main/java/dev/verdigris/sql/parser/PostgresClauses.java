package dev.verdigris.sql.parser;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the PostgreSQL query clauses that SQLite lacks.
///
/// Constructs without a node type are represented as calls with reserved names. `DISTINCT ON (a)`
/// becomes a leading result column `distinct on`. A function in `FROM` gets `as(x, y)` and `with
/// ordinality()` as extra arguments. `LATERAL (SELECT ...)` becomes the function `lateral` applied
/// to a subquery.
///
/// Sources: PostgreSQL's `gram.y`.
final class PostgresClauses {
  /// Each locking clause adds a level to the `WHERE` clause, so their number must be bounded.
  private static final int LOCKING_CLAUSES_MAX = 64;

  private final Tokens tokens;
  private final SelectParser selects;

  PostgresClauses(Tokens tokens, SelectParser selects) {
    this.tokens = tokens;
    this.selects = selects;
  }

  private Expression.Call call(String name, int start, List<Expression> arguments) {
    tokens.markPostgresOnly();
    return new Expression.Call(
        Name.of(name), false, false, arguments, List.of(), null, null, tokens.since(start));
  }

  /// Parses an optional `ON (a, b)` after `DISTINCT`.
  @Nullable ResultColumn distinctOn() {
    int start = tokens.start();
    if (!tokens.accept(TokenKind.ON)) {
      return null;
    }
    List<Expression> terms = selects.expressions().arguments();
    return new ResultColumn.Single(call("distinct on", start, terms), null);
  }

  /// Parses `(SELECT ...)` or `TABLE name` where SQLite expects an unparenthesized `SELECT`.
  Select.@Nullable Core core() {
    int start = tokens.start();
    Source source;
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      source = new Source.Subselect(selects.inParentheses(), null, tokens.since(start));
    } else if (tokens.accept(TokenKind.TABLE)) {
      source = table(start);
    } else {
      return null;
    }
    tokens.addLevel();
    tokens.markPostgresOnly();
    Span span = tokens.since(start);
    return new Select.Plain(
        false,
        List.of(new ResultColumn.All(span)),
        new From(source, List.of(), span),
        null,
        List.of(),
        null,
        List.of(),
        span);
  }

  private Source.Table table(int start) {
    QualifiedName table = QualifiedName.read(tokens);
    return new Source.Table(
        table.schema(),
        table.name(),
        table.impliedAlias(),
        Source.Indexing.ANY,
        tokens.since(start));
  }

  /// Parses `LIMIT`, `OFFSET` and `FETCH` in any order.
  Select.@Nullable Limit limit() {
    int start = tokens.start();
    Expression count = null;
    Expression offset = null;
    while (true) {
      if (tokens.accept(TokenKind.LIMIT)) {
        if (tokens.is(TokenKind.ALL) || offset != null) {
          tokens.markPostgresOnly();
        }
        count = tokens.accept(TokenKind.ALL) ? Literal.integer(-1) : expression();
        if (tokens.accept(TokenKind.COMMA)) {
          return new Select.Limit(expression(), count, true, tokens.since(start));
        }
      } else if (tokens.accept(TokenKind.OFFSET)) {
        offset = expression();
        if (tokens.accept("rows") || tokens.accept("row") || count == null) {
          tokens.markPostgresOnly();
        }
      } else if (tokens.accept("fetch")) {
        tokens.markPostgresOnly();
        count = fetchCount();
      } else {
        break;
      }
    }
    Span span = tokens.since(start);
    if (count == null && offset == null) {
      return null;
    }
    return new Select.Limit(count == null ? Literal.integer(-1) : count, offset, false, span);
  }

  private Expression expression() {
    return selects.expressions().expression();
  }

  /// Parses `FIRST 5 ROWS ONLY`.
  private Expression fetchCount() {
    if (!tokens.accept("next")) {
      tokens.expect("first");
    }
    boolean one = tokens.is(0, "row") || tokens.is(0, "rows");
    Expression count = one ? Literal.integer(1) : expression();
    if (!tokens.accept("rows")) {
      tokens.expect("row");
    }
    tokens.expect("only");
    return count;
  }

  /// Parses clauses such as `FOR UPDATE OF t NOWAIT`, each as `for update(UPDATE, NOWAIT, t)`.
  List<Expression> lockingClauses() {
    var clauses = new ArrayList<Expression>();
    while (isLockingClause()) {
      int start = tokens.start();
      if (clauses.size() == LOCKING_CLAUSES_MAX) {
        throw new MalformedSqlException(
            MalformedSqlException.Code.TOO_LARGE,
            "a query may have at most " + LOCKING_CLAUSES_MAX + " locking clauses",
            start);
      }
      tokens.consume();
      String strength =
          tokens.accept("no", "key", "update")
              ? "NO_KEY_UPDATE"
              : tokens.accept("key", "share")
                  ? "KEY_SHARE"
                  : tokens.accept("share") ? "SHARE" : "UPDATE";
      if (strength.equals("UPDATE")) {
        tokens.expect("update");
      }
      var names = new ArrayList<>(List.of(Name.of(strength)));
      if (tokens.accept(TokenKind.OF)) {
        do {
          names.add(tokens.name());
        } while (tokens.accept(TokenKind.COMMA));
      }
      names.add(
          1,
          Name.of(
              tokens.accept("nowait")
                  ? "NOWAIT"
                  : tokens.accept("skip", "locked") ? "SKIP_LOCKED" : "WAIT"));
      clauses.add(
          call(
              "for update",
              start,
              names.stream().<Expression>map(name -> new Column(null, null, name)).toList()));
    }
    return clauses;
  }

  private boolean isLockingClause() {
    return tokens.is(TokenKind.FOR)
        && (tokens.is(1, "update")
            || tokens.is(1, "share")
            || tokens.is(1, "no")
            || tokens.is(1, "key"));
  }

  /// Returns whether the next word starts a clause, although SQLite could parse it as an alias.
  boolean isClause() {
    return isLockingClause()
        || tokens.is(0, "fetch") && (tokens.is(1, "first") || tokens.is(1, "next"))
        || tokens.is(TokenKind.OFFSET)
            && !tokens.kind(1).isKeyword()
            && tokens.kind(1) != TokenKind.COMMA
            && tokens.kind(1) != TokenKind.EOF
        || tokens.is(TokenKind.WITH);
  }

  // INSERT, UPDATE and DELETE.

  /// Returns whether `ON CONFLICT` follows, rather than a join condition.
  boolean isUpsert() {
    return tokens.is(TokenKind.ON)
        && tokens.kind(1) == TokenKind.CONFLICT
        && switch (tokens.kind(2)) {
          case DO, ON, LEFT_PAREN -> true;
          default -> false;
        };
  }

  /// Parses an optional `ON CONSTRAINT name` after `ON CONFLICT`.
  List<OrderTerm> constraint() {
    int start = tokens.start();
    if (!tokens.accept(TokenKind.ON)) {
      return List.of();
    }
    tokens.expect(TokenKind.CONSTRAINT);
    var name = new Column(null, null, tokens.name());
    return List.of(new OrderTerm(call("on constraint", start, List.of(name))));
  }

  /// Parses `USING a, b WHERE ...` in a `DELETE` and returns the equivalent `EXISTS` condition.
  @Nullable Expression using() {
    int start = tokens.start();
    if (!tokens.accept(TokenKind.USING)) {
      return null;
    }
    tokens.markPostgresOnly();
    From from = selects.sources().from();
    Expression where = tokens.accept(TokenKind.WHERE) ? expression() : null;
    tokens.addLevel();
    return new Expression.Exists(
        new Select(
            new Select.Plain(
                List.of(new ResultColumn.Single(Literal.integer(1), null)), from, where)),
        tokens.since(start));
  }

  /// Parses an optional alias without `AS` after the table of an `UPDATE` or `DELETE`.
  @Nullable Name targetAlias() {
    if (!tokens.kind().isAlias()) {
      return null;
    }
    tokens.markPostgresOnly();
    return tokens.name();
  }

  // Sources.

  Source source() {
    int start = tokens.start();
    boolean lateral = tokens.accept("lateral");
    if (lateral) {
      tokens.markPostgresOnly();
    }
    if (tokens.is(TokenKind.LEFT_PAREN) && !tokens.isSelect(1)) {
      tokens.consume();
      From from = selects.sources().from();
      tokens.expect(TokenKind.RIGHT_PAREN);
      return new Source.Group(from, selects.alias(), tokens.since(start));
    }
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      return subselect(start, lateral);
    }
    if (tokens.is(0, "only") && tokens.kind(1).isName()) {
      tokens.consume();
      tokens.markPostgresOnly();
    }
    Source.Table table = table(start);
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      return function(start, table);
    }
    Name alias = selects.alias();
    if (alias != null && tokens.is(TokenKind.LEFT_PAREN)) {
      List<Name> columns = selects.names();
      return withColumnAliases(Select.all(table), alias, columns, start);
    }
    return new Source.Table(
        table.schema(),
        table.name(),
        alias == null ? table.alias() : alias,
        selects.sources().indexing(),
        tokens.since(start));
  }

  private Source subselect(int start, boolean lateral) {
    Select select = selects.inParentheses();
    Name alias = selects.alias();
    List<Name> columns =
        alias != null && tokens.is(TokenKind.LEFT_PAREN) ? selects.names() : List.of();
    if (!lateral) {
      return columns.isEmpty()
          ? new Source.Subselect(select, alias, tokens.since(start))
          : withColumnAliases(select, alias, columns, start);
    }
    var arguments = new ArrayList<Expression>();
    arguments.add(new Expression.Subquery(select, select.span()));
    if (!columns.isEmpty()) {
      arguments.add(
          call(
              "as",
              start,
              columns.stream().<Expression>map(name -> new Column(null, null, name)).toList()));
    }
    return new Source.Function(null, Name.of("lateral"), arguments, alias, tokens.since(start));
  }

  /// Represents `(SELECT ...) AS t (a, b)` with a `WITH` clause, because SQLite has no column
  /// aliases in `FROM`.
  private Source withColumnAliases(
      Select select, @Nullable Name alias, List<Name> columns, int start) {
    tokens.markPostgresOnly();
    Name name = alias == null ? Name.of("t") : alias;
    Span span = tokens.since(start);
    var table = new With.Table(name, columns, With.Materialized.DEFAULT, select, span);

    tokens.addLevel();
    return new Source.Subselect(
        Select.all(new Source.Table(null, name, null))
            .withWith(new With(false, List.of(table), span)),
        name,
        span);
  }

  /// `name(1, 2) WITH ORDINALITY AS t (a, b int)`
  private Source function(int start, Source.Table functionName) {
    var arguments = new ArrayList<>(selects.expressions().arguments());
    if (tokens.accept("with", "ordinality")) {
      arguments.add(call("with ordinality", start, List.of()));
    }
    boolean unnamed = tokens.is(TokenKind.AS) && tokens.kind(1) == TokenKind.LEFT_PAREN;
    Name alias = unnamed ? null : selects.alias();
    if (unnamed) {
      tokens.consume();
    }
    if ((unnamed || alias != null) && tokens.is(TokenKind.LEFT_PAREN)) {
      arguments.add(columns());
    }
    return new Source.Function(
        functionName.schema(), functionName.name(), arguments, alias, tokens.since(start));
  }

  /// Parses `(a, b)` or `(a int, b text)`.
  private Expression columns() {
    int start = tokens.start();
    tokens.expect(TokenKind.LEFT_PAREN);
    var columns = new ArrayList<Expression>();
    do {
      Expression column = new Column(null, null, tokens.label());
      boolean typed = !tokens.is(TokenKind.COMMA) && !tokens.is(TokenKind.RIGHT_PAREN);
      columns.add(
          !typed
              ? column
              : new Expression.Cast(
                  column, PostgresTypes.read(tokens, false), tokens.since(start)));
    } while (tokens.accept(TokenKind.COMMA));
    tokens.expect(TokenKind.RIGHT_PAREN);
    return call("as", start, columns);
  }
}
