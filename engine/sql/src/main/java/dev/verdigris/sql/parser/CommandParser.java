package dev.verdigris.sql.parser;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.Command.Drop;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses complete statements.
final class CommandParser {
  private final Tokens tokens;
  private final SelectParser selects;
  private final DmlParser dml;
  private final DefinitionParser definitions;

  CommandParser(Tokens tokens) {
    this.tokens = tokens;
    this.selects = new SelectParser(tokens);
    this.dml = new DmlParser(tokens, selects);
    this.definitions = new DefinitionParser(tokens, selects, dml);
  }

  /// Parses a statement and its terminating semicolon, if any.
  Command command() {
    Command command = embeddedCommand();
    tokens.endStatement();
    return command;
  }

  /// Parses a statement that is embedded in another, so more tokens may follow.
  Command embeddedCommand() {
    return tokens.is(TokenKind.EXPLAIN) ? explain() : plain();
  }

  /// Parses `(1, 'a')` as a query that returns this row.
  Select row() {
    int start = tokens.start();
    List<Expression> values = selects.expressions().arguments();
    Span span = tokens.since(start);
    var row = new Select.Values(List.of(new Select.Tuple(values, span)), span);
    return new Select(null, row, List.of(), List.of(), null, span);
  }

  private Command explain() {
    int start = tokens.start();
    tokens.expect(TokenKind.EXPLAIN);
    boolean queryPlan = tokens.accept(TokenKind.QUERY);
    if (queryPlan) {
      tokens.expect(TokenKind.PLAN);
    }
    Command command = plain();
    return new Command.Explain(queryPlan, command, tokens.since(start));
  }

  private Command plain() {
    if (tokens.isPostgres() && (tokens.is(TokenKind.LEFT_PAREN) || tokens.is(TokenKind.TABLE))) {
      return selects.select();
    }
    return switch (tokens.kind()) {
      case SELECT, VALUES -> selects.select();
      case WITH, INSERT, REPLACE, UPDATE, DELETE -> dml.statement();
      case CREATE -> definitions.create();
      case ALTER ->
          tokens.isPostgres() && tokens.is(1, "INDEX") ? renameIndex() : definitions.alterTable();
      case DROP -> drop();
      case BEGIN -> begin();
      case COMMIT, END -> commit();
      case ROLLBACK -> rollback();
      case SAVEPOINT -> savepoint();
      case RELEASE -> release();
      case PRAGMA -> pragma();
      case ATTACH -> attach();
      case DETACH -> detach();
      case VACUUM -> vacuum();
      case ANALYZE -> analyze();
      case REINDEX -> reindex();
      default -> throw tokens.unexpected();
    };
  }

  private Command drop() {
    int start = tokens.start();
    tokens.expect(TokenKind.DROP);
    Drop.ObjectType objectType =
        switch (tokens.kind()) {
          case TABLE -> Drop.ObjectType.TABLE;
          case INDEX -> Drop.ObjectType.INDEX;
          case VIEW -> Drop.ObjectType.VIEW;
          case TRIGGER -> Drop.ObjectType.TRIGGER;
          default -> throw tokens.unexpected();
        };
    tokens.consume();
    boolean ifExists = tokens.accept(TokenKind.IF);
    if (ifExists) {
      tokens.expect(TokenKind.EXISTS);
    }
    Drop drop = drop(objectType, ifExists, start);
    if (!tokens.isPostgres()) {
      return drop;
    }
    var drops = new ArrayList<>(List.of(drop));
    boolean hasDependents =
        objectType == Drop.ObjectType.TABLE
            || objectType == Drop.ObjectType.VIEW && tokens.hasPostgresPrecedence();
    while (hasDependents && tokens.accept(TokenKind.COMMA)) {
      drops.add(drop(objectType, ifExists, tokens.start()));
    }
    boolean cascade = tokens.accept("CASCADE");
    boolean _ = !cascade && tokens.accept("RESTRICT");
    return drops.size() == 1 && !(cascade && hasDependents)
        ? drop
        : new Command.DropTables(drops, cascade, tokens.since(start));
  }

  private Drop drop(Drop.ObjectType objectType, boolean ifExists, int start) {
    QualifiedName name = QualifiedName.read(tokens);
    return new Drop(
        objectType,
        ifExists,
        name.schema(),
        objectType == Drop.ObjectType.INDEX ? name.unqualified() : name.name(),
        tokens.since(start));
  }

  private Command renameIndex() {
    int start = tokens.start();
    tokens.expect(TokenKind.ALTER);
    tokens.expect(TokenKind.INDEX);
    boolean ifExists = tokens.accept("IF", "EXISTS");
    Name first = tokens.name();
    Name second = tokens.accept(TokenKind.DOT) ? tokens.name() : null;
    tokens.expect(TokenKind.RENAME);
    tokens.expect(TokenKind.TO);
    return new Command.RenameIndex(
        ifExists,
        second == null ? null : first,
        second == null ? first : second,
        tokens.name(),
        tokens.since(start));
  }

  private Command begin() {
    int start = tokens.start();
    tokens.expect(TokenKind.BEGIN);
    var mode = Command.Begin.Mode.DEFERRED;
    if (tokens.accept(TokenKind.IMMEDIATE)) {
      mode = Command.Begin.Mode.IMMEDIATE;
    } else if (tokens.accept(TokenKind.EXCLUSIVE)) {
      mode = Command.Begin.Mode.EXCLUSIVE;
    } else {
      tokens.accept(TokenKind.DEFERRED);
    }
    transaction();
    return new Command.Begin(mode, tokens.since(start));
  }

  /// Skips the optional keyword `TRANSACTION` and the transaction name, which SQLite ignores.
  private void transaction() {
    if (tokens.accept(TokenKind.TRANSACTION) && tokens.kind().isName()) {
      tokens.consume();
    }
  }

  private Command commit() {
    int start = tokens.start();
    tokens.consume();
    transaction();
    return new Command.Commit(tokens.since(start));
  }

  private Command rollback() {
    int start = tokens.start();
    tokens.expect(TokenKind.ROLLBACK);
    transaction();
    Name savepoint = null;
    if (tokens.accept(TokenKind.TO)) {
      tokens.accept(TokenKind.SAVEPOINT);
      savepoint = tokens.name();
    }
    return new Command.Rollback(savepoint, tokens.since(start));
  }

  private Command savepoint() {
    int start = tokens.start();
    tokens.expect(TokenKind.SAVEPOINT);
    return new Command.Savepoint(tokens.name(), tokens.since(start));
  }

  private Command release() {
    int start = tokens.start();
    tokens.expect(TokenKind.RELEASE);
    tokens.accept(TokenKind.SAVEPOINT);
    return new Command.Release(tokens.name(), tokens.since(start));
  }

  private Command pragma() {
    int start = tokens.start();
    tokens.expect(TokenKind.PRAGMA);
    Name first = tokens.name();
    Name second = tokens.accept(TokenKind.DOT) ? tokens.name() : null;
    String value = null;
    if (tokens.accept(TokenKind.EQUAL)) {
      value = pragmaValue();
    } else if (tokens.accept(TokenKind.LEFT_PAREN)) {
      value = pragmaValue();
      tokens.expect(TokenKind.RIGHT_PAREN);
    }
    return new Command.Pragma(
        second == null ? null : first, second == null ? first : second, value, tokens.since(start));
  }

  private String pragmaValue() {
    boolean number =
        switch (tokens.kind()) {
          case PLUS, MINUS, INTEGER, REAL -> true;
          default -> false;
        };
    if (number) {
      return tokens.signedNumber();
    }
    boolean word =
        switch (tokens.kind()) {
          case ON, DELETE, DEFAULT -> true;
          default -> tokens.kind().isName();
        };
    if (!word) {
      throw tokens.unexpected();
    }
    return tokens.consume();
  }

  private Command attach() {
    int start = tokens.start();
    tokens.expect(TokenKind.ATTACH);
    tokens.accept(TokenKind.DATABASE);
    Expression file = selects.expressions().expression();
    tokens.expect(TokenKind.AS);
    Expression schema = selects.expressions().expression();
    Expression key = tokens.accept(TokenKind.KEY) ? selects.expressions().expression() : null;
    return new Command.Attach(file, schema, key, tokens.since(start));
  }

  private Command detach() {
    int start = tokens.start();
    tokens.expect(TokenKind.DETACH);
    tokens.accept(TokenKind.DATABASE);
    Expression schema = selects.expressions().expression();
    return new Command.Detach(schema, tokens.since(start));
  }

  private Command vacuum() {
    int start = tokens.start();
    tokens.expect(TokenKind.VACUUM);
    Name schema = tokens.kind().isName() ? tokens.name() : null;
    Expression into = tokens.accept(TokenKind.INTO) ? selects.expressions().expression() : null;
    return new Command.Vacuum(schema, into, tokens.since(start));
  }

  private Command analyze() {
    int start = tokens.start();
    tokens.expect(TokenKind.ANALYZE);
    List<Name> names = upToTwoNames();
    return new Command.Analyze(
        names.size() < 2 ? null : names.getFirst(), last(names), tokens.since(start));
  }

  private Command reindex() {
    int start = tokens.start();
    tokens.expect(TokenKind.REINDEX);
    List<Name> names = upToTwoNames();
    return new Command.Reindex(
        names.size() < 2 ? null : names.getFirst(), last(names), tokens.since(start));
  }

  private List<Name> upToTwoNames() {
    var names = new ArrayList<Name>();
    if (tokens.kind().isName()) {
      names.add(tokens.name());
      if (tokens.accept(TokenKind.DOT)) {
        names.add(tokens.name());
      }
    }
    return names;
  }

  private static @Nullable Name last(List<Name> names) {
    return names.isEmpty() ? null : names.getLast();
  }
}
