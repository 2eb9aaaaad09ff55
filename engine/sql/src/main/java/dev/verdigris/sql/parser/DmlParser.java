package dev.verdigris.sql.parser;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.Conflict;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.Update.Assignment;
import dev.verdigris.sql.With;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses `INSERT`, `UPDATE` and `DELETE`, and queries that start with `WITH`.
final class DmlParser {
  private final Tokens tokens;
  private final SelectParser selects;

  DmlParser(Tokens tokens, SelectParser selects) {
    this.tokens = tokens;
    this.selects = selects;
  }

  Command statement() {
    int start = tokens.start();
    With with = tokens.is(TokenKind.WITH) ? selects.with() : null;
    return switch (tokens.kind()) {
      case SELECT, VALUES -> selects.select(with);
      case INSERT, REPLACE -> insert(with, start);
      case UPDATE -> update(with, start);
      case DELETE -> delete(with, start);
      default -> throw tokens.unexpected();
    };
  }

  private Insert insert(@Nullable With with, int start) {
    Conflict conflict = Conflict.REPLACE;
    if (!tokens.accept(TokenKind.REPLACE)) {
      tokens.expect(TokenKind.INSERT);
      conflict = orConflict();
    }
    tokens.expect(TokenKind.INTO);
    Source.Table table = target(false);
    List<Name> columns =
        tokens.is(TokenKind.LEFT_PAREN) && !tokens.isSelect(0) ? selects.names() : List.of();
    if (selects.postgres() != null
        && (tokens.accept("overriding", "system", "value")
            || tokens.accept("overriding", "user", "value"))) {
      tokens.markPostgresOnly();
    }
    Select rows = null;
    var upserts = new ArrayList<Insert.Upsert>();
    if (tokens.accept(TokenKind.DEFAULT)) {
      tokens.expect(TokenKind.VALUES);
    } else {
      rows = selects.select();
      // Only the last ON CONFLICT clause may omit its target.
      while (tokens.is(TokenKind.ON)
          && (upserts.isEmpty() || !upserts.getLast().target().isEmpty())) {
        upserts.add(upsert());
      }
    }
    return new Insert(
        with, conflict, table, columns, rows, upserts, returning(), tokens.since(start));
  }

  /// Parses an optional clause such as `OR IGNORE`.
  private @Nullable Conflict orConflict() {
    return tokens.accept(TokenKind.OR) ? resolution() : null;
  }

  /// Parses an optional clause such as `ON CONFLICT IGNORE`.
  @Nullable Conflict onConflict() {
    if (!tokens.accept(TokenKind.ON)) {
      return null;
    }
    tokens.expect(TokenKind.CONFLICT);
    return resolution();
  }

  private Conflict resolution() {
    Conflict conflict =
        switch (tokens.kind()) {
          case ROLLBACK -> Conflict.ROLLBACK;
          case ABORT -> Conflict.ABORT;
          case FAIL -> Conflict.FAIL;
          case IGNORE -> Conflict.IGNORE;
          case REPLACE -> Conflict.REPLACE;
          default -> throw tokens.unexpected();
        };
    tokens.consume();
    return conflict;
  }

  private Source.Table target(boolean withIndex) {
    int start = tokens.start();
    QualifiedName table = QualifiedName.read(tokens);
    Name alias =
        tokens.accept(TokenKind.AS)
            ? tokens.name()
            : withIndex && selects.postgres() != null ? selects.postgres().targetAlias() : null;
    Source.Indexing indexing = withIndex ? selects.sources().indexing() : Source.Indexing.ANY;
    return new Source.Table(
        table.schema(),
        table.name(),
        alias == null ? table.impliedAlias() : alias,
        indexing,
        tokens.since(start));
  }

  private Insert.Upsert upsert() {
    int start = tokens.start();
    tokens.expect(TokenKind.ON);
    tokens.expect(TokenKind.CONFLICT);
    List<OrderTerm> target =
        selects.postgres() == null ? List.of() : selects.postgres().constraint();
    Expression targetWhere = null;
    if (tokens.accept(TokenKind.LEFT_PAREN)) {
      target = selects.orderTerms();
      tokens.expect(TokenKind.RIGHT_PAREN);
      targetWhere = where();
    }
    tokens.expect(TokenKind.DO);
    List<Assignment> assignments = List.of();
    Expression where = null;
    if (!tokens.accept(TokenKind.NOTHING)) {
      tokens.expect(TokenKind.UPDATE);
      assignments = assignments();
      where = where();
    }
    return new Insert.Upsert(target, targetWhere, assignments, where, tokens.since(start));
  }

  private @Nullable Expression where() {
    return tokens.accept(TokenKind.WHERE) ? selects.expressions().expression() : null;
  }

  private List<ResultColumn> returning() {
    return tokens.accept(TokenKind.RETURNING) ? selects.resultColumns() : List.of();
  }

  private Update update(@Nullable With with, int start) {
    tokens.expect(TokenKind.UPDATE);
    Conflict conflict = orConflict();
    Source.Table table = target(true);
    List<Assignment> assignments = assignments();
    From from = tokens.accept(TokenKind.FROM) ? selects.sources().from() : null;
    Expression where = where();
    return new Update(
        with,
        conflict,
        table,
        assignments,
        from,
        where,
        returning(),
        selects.orderBy(),
        selects.limit(),
        tokens.since(start));
  }

  private List<Assignment> assignments() {
    tokens.expect(TokenKind.SET);
    var assignments = new ArrayList<Assignment>();
    do {
      int start = tokens.start();
      List<Name> columns =
          tokens.is(TokenKind.LEFT_PAREN) ? selects.names() : List.of(tokens.name());
      tokens.expect(TokenKind.EQUAL);
      Expression value = selects.expressions().expression();
      assignments.add(new Assignment(columns, value, tokens.since(start)));
    } while (tokens.accept(TokenKind.COMMA));
    return assignments;
  }

  private Delete delete(@Nullable With with, int start) {
    tokens.expect(TokenKind.DELETE);
    tokens.expect(TokenKind.FROM);
    Source.Table table = target(true);
    Expression using = selects.postgres() == null ? null : selects.postgres().using();
    Expression where = using == null ? where() : using;
    return new Delete(
        with, table, where, returning(), selects.orderBy(), selects.limit(), tokens.since(start));
  }
}
