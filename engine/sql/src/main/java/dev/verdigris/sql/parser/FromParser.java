package dev.verdigris.sql.parser;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses `FROM` clauses.
final class FromParser {
  private final Tokens tokens;
  private final SelectParser selects;

  FromParser(Tokens tokens, SelectParser selects) {
    this.tokens = tokens;
    this.selects = selects;
  }

  From from() {
    int outer = tokens.enter();
    int start = tokens.start();
    Source first = source();
    int conditionStart = tokens.start();
    Join.Condition orphan = condition();
    if (orphan != null) {
      tokens.deferError(
          "a JOIN clause is required before " + (orphan instanceof Join.On ? "ON" : "USING"),
          conditionStart);
    }
    var joins = new ArrayList<Join>();
    while (isJoin()) {
      joins.add(join());
    }
    tokens.addLevel();
    tokens.leave(outer);
    return new From(first, joins, tokens.since(start));
  }

  private boolean isJoin() {
    return switch (tokens.kind()) {
      case COMMA, JOIN, CROSS, FULL, INNER, LEFT, NATURAL, OUTER, RIGHT -> true;
      default -> false;
    };
  }

  private Join join() {
    int start = tokens.start();
    if (tokens.accept(TokenKind.COMMA) || tokens.accept(TokenKind.JOIN)) {
      return join(Join.Kind.INNER, false, start);
    }
    Set<TokenKind> words = EnumSet.noneOf(TokenKind.class);
    var written = new StringBuilder();
    for (int i = 0; i < 3 && !tokens.is(TokenKind.JOIN); i++) {
      if (!tokens.kind().isName()) {
        throw tokens.unexpected();
      }
      words.add(tokens.kind());
      written.append(' ').append(tokens.consume());
    }
    tokens.expect(TokenKind.JOIN);
    Join.Kind kind = joinKind(words);
    if (kind == null) {
      tokens.deferError("unknown join type:" + written, start);
      kind = Join.Kind.INNER;
    }
    return join(kind, words.contains(TokenKind.NATURAL), start);
  }

  /// Returns null for an invalid combination. SQLite accepts the keywords in any order, and implied
  /// ones may be omitted.
  private static Join.@Nullable Kind joinKind(Set<TokenKind> words) {
    boolean left = words.contains(TokenKind.LEFT) || words.contains(TokenKind.FULL);
    boolean right = words.contains(TokenKind.RIGHT) || words.contains(TokenKind.FULL);
    boolean outer = left || right || words.contains(TokenKind.OUTER);
    boolean inner = words.contains(TokenKind.INNER) || words.contains(TokenKind.CROSS);
    boolean known =
        EnumSet.of(
                TokenKind.CROSS,
                TokenKind.FULL,
                TokenKind.INNER,
                TokenKind.LEFT,
                TokenKind.NATURAL,
                TokenKind.OUTER,
                TokenKind.RIGHT)
            .containsAll(words);
    if (!known || inner && outer || outer && !left && !right) {
      return null;
    }
    if (left && right) {
      return Join.Kind.FULL;
    }
    return left
        ? Join.Kind.LEFT
        : right
            ? Join.Kind.RIGHT
            : words.contains(TokenKind.CROSS) ? Join.Kind.CROSS : Join.Kind.INNER;
  }

  private Join join(Join.Kind kind, boolean natural, int start) {
    Source source = source();
    int conditionStart = tokens.start();
    Join.Condition condition = condition();
    if (natural && condition != null) {
      tokens.deferError("a NATURAL join may not have an ON or USING clause", conditionStart);
    }
    return new Join(kind, natural, source, condition, tokens.since(start));
  }

  private Join.@Nullable Condition condition() {
    int start = tokens.start();
    if (selects.postgres() != null && selects.postgres().isUpsert()) {
      return null;
    }
    if (tokens.accept(TokenKind.ON)) {
      Expression expression = selects.expressions().expression();
      return new Join.On(expression, tokens.since(start));
    }
    if (tokens.accept(TokenKind.USING)) {
      List<Name> columns = selects.names();
      return new Join.Using(columns, tokens.since(start));
    }
    return null;
  }

  private Source source() {
    if (selects.postgres() != null) {
      return selects.postgres().source();
    }
    int start = tokens.start();
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      if (tokens.isSelect(1)) {
        Select select = selects.inParentheses();
        return new Source.Subselect(select, selects.alias(), tokens.since(start));
      }
      tokens.consume();
      From from = from();
      tokens.expect(TokenKind.RIGHT_PAREN);
      return new Source.Group(from, selects.alias(), tokens.since(start));
    }
    Name first = tokens.name();
    Name second = tokens.accept(TokenKind.DOT) ? tokens.name() : null;
    Name schema = second == null ? null : first;
    Name name = second == null ? first : second;
    if (tokens.is(TokenKind.LEFT_PAREN)) {
      List<Expression> arguments = selects.expressions().arguments();
      return new Source.Function(schema, name, arguments, selects.alias(), tokens.since(start));
    }
    Name alias = selects.alias();
    return new Source.Table(schema, name, alias, indexing(), tokens.since(start));
  }

  Source.Indexing indexing() {
    if (tokens.accept(TokenKind.INDEXED)) {
      tokens.expect(TokenKind.BY);
      return new Source.Indexing(tokens.name(), false);
    }
    if (tokens.accept(TokenKind.NOT)) {
      tokens.expect(TokenKind.INDEXED);
      return new Source.Indexing(null, true);
    }
    return Source.Indexing.ANY;
  }
}
