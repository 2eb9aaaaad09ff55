package dev.verdigris.sql;

import dev.verdigris.sql.Command.Drop;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses complete statements.
final class CommandParser {
  private final Tokens tokens;
  private final SelectParser selects;
  private final ChangeParser changes;
  private final DefinitionParser definitions;

  CommandParser(Tokens tokens) {
    this.tokens = tokens;
    this.selects = new SelectParser(tokens);
    this.changes = new ChangeParser(tokens, selects);
    this.definitions = new DefinitionParser(tokens, selects, changes);
  }

  /// Parses a statement and its terminating semicolon, if any.
  Command command() {
    Command command = part();
    tokens.endStatement();
    return command;
  }

  /// Parses a statement that is embedded in another, so more tokens may follow.
  Command part() {
    return tokens.is(Kind.EXPLAIN) ? explain() : plain();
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
    tokens.expect(Kind.EXPLAIN);
    boolean queryPlan = tokens.accept(Kind.QUERY);
    if (queryPlan) {
      tokens.expect(Kind.PLAN);
    }
    Command command = plain();
    return new Command.Explain(queryPlan, command, tokens.since(start));
  }

  private Command plain() {
    if (tokens.isPostgres() && (tokens.is(Kind.LEFT_PAREN) || tokens.is(Kind.TABLE))) {
      return selects.select();
    }
    return switch (tokens.kind()) {
      case SELECT, VALUES -> selects.select();
      case WITH, INSERT, REPLACE, UPDATE, DELETE -> changes.change();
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
    tokens.expect(Kind.DROP);
    Drop.What what =
        switch (tokens.kind()) {
          case TABLE -> Drop.What.TABLE;
          case INDEX -> Drop.What.INDEX;
          case VIEW -> Drop.What.VIEW;
          case TRIGGER -> Drop.What.TRIGGER;
          default -> throw tokens.unexpected();
        };
    tokens.take();
    boolean ifExists = tokens.accept(Kind.IF);
    if (ifExists) {
      tokens.expect(Kind.EXISTS);
    }
    Drop drop = drop(what, ifExists, start);
    if (!tokens.isPostgres()) {
      return drop;
    }
    var drops = new ArrayList<>(List.of(drop));
    while (what == Drop.What.TABLE && tokens.accept(Kind.COMMA)) {
      drops.add(drop(what, ifExists, tokens.start()));
    }
    boolean cascade = tokens.accept("CASCADE");
    boolean _ = !cascade && tokens.accept("RESTRICT");
    return drops.size() == 1 && !(cascade && what == Drop.What.TABLE)
        ? drop
        : new Command.DropTables(drops, cascade, tokens.since(start));
  }

  private Drop drop(Drop.What what, boolean ifExists, int start) {
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.name() : null;
    return new Drop(
        what,
        ifExists,
        second == null ? null : first,
        second == null ? first : second,
        tokens.since(start));
  }

  private Command renameIndex() {
    int start = tokens.start();
    tokens.expect(Kind.ALTER);
    tokens.expect(Kind.INDEX);
    boolean ifExists = tokens.accept("IF", "EXISTS");
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.name() : null;
    tokens.expect(Kind.RENAME);
    tokens.expect(Kind.TO);
    return new Command.RenameIndex(
        ifExists,
        second == null ? null : first,
        second == null ? first : second,
        tokens.name(),
        tokens.since(start));
  }

  private Command begin() {
    int start = tokens.start();
    tokens.expect(Kind.BEGIN);
    var mode = Command.Begin.Mode.DEFERRED;
    if (tokens.accept(Kind.IMMEDIATE)) {
      mode = Command.Begin.Mode.IMMEDIATE;
    } else if (tokens.accept(Kind.EXCLUSIVE)) {
      mode = Command.Begin.Mode.EXCLUSIVE;
    } else {
      tokens.accept(Kind.DEFERRED);
    }
    transaction();
    return new Command.Begin(mode, tokens.since(start));
  }

  /// Skips the optional keyword `TRANSACTION` and the transaction name, which SQLite ignores.
  private void transaction() {
    if (tokens.accept(Kind.TRANSACTION) && tokens.kind().isName()) {
      tokens.take();
    }
  }

  private Command commit() {
    int start = tokens.start();
    tokens.take();
    transaction();
    return new Command.Commit(tokens.since(start));
  }

  private Command rollback() {
    int start = tokens.start();
    tokens.expect(Kind.ROLLBACK);
    transaction();
    Name savepoint = null;
    if (tokens.accept(Kind.TO)) {
      tokens.accept(Kind.SAVEPOINT);
      savepoint = tokens.name();
    }
    return new Command.Rollback(savepoint, tokens.since(start));
  }

  private Command savepoint() {
    int start = tokens.start();
    tokens.expect(Kind.SAVEPOINT);
    return new Command.Savepoint(tokens.name(), tokens.since(start));
  }

  private Command release() {
    int start = tokens.start();
    tokens.expect(Kind.RELEASE);
    tokens.accept(Kind.SAVEPOINT);
    return new Command.Release(tokens.name(), tokens.since(start));
  }

  private Command pragma() {
    int start = tokens.start();
    tokens.expect(Kind.PRAGMA);
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.name() : null;
    String value = null;
    if (tokens.accept(Kind.EQUAL)) {
      value = pragmaValue();
    } else if (tokens.accept(Kind.LEFT_PAREN)) {
      value = pragmaValue();
      tokens.expect(Kind.RIGHT_PAREN);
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
    return tokens.take();
  }

  private Command attach() {
    int start = tokens.start();
    tokens.expect(Kind.ATTACH);
    tokens.accept(Kind.DATABASE);
    Expression file = selects.expressions().expression();
    tokens.expect(Kind.AS);
    Expression schema = selects.expressions().expression();
    Expression key = tokens.accept(Kind.KEY) ? selects.expressions().expression() : null;
    return new Command.Attach(file, schema, key, tokens.since(start));
  }

  private Command detach() {
    int start = tokens.start();
    tokens.expect(Kind.DETACH);
    tokens.accept(Kind.DATABASE);
    Expression schema = selects.expressions().expression();
    return new Command.Detach(schema, tokens.since(start));
  }

  private Command vacuum() {
    int start = tokens.start();
    tokens.expect(Kind.VACUUM);
    Name schema = tokens.kind().isName() ? tokens.name() : null;
    Expression into = tokens.accept(Kind.INTO) ? selects.expressions().expression() : null;
    return new Command.Vacuum(schema, into, tokens.since(start));
  }

  private Command analyze() {
    int start = tokens.start();
    tokens.expect(Kind.ANALYZE);
    List<Name> names = upToTwoNames();
    return new Command.Analyze(
        names.size() < 2 ? null : names.getFirst(), last(names), tokens.since(start));
  }

  private Command reindex() {
    int start = tokens.start();
    tokens.expect(Kind.REINDEX);
    List<Name> names = upToTwoNames();
    return new Command.Reindex(
        names.size() < 2 ? null : names.getFirst(), last(names), tokens.since(start));
  }

  private List<Name> upToTwoNames() {
    var names = new ArrayList<Name>();
    if (tokens.kind().isName()) {
      names.add(tokens.name());
      if (tokens.accept(Kind.DOT)) {
        names.add(tokens.name());
      }
    }
    return names;
  }

  private static @Nullable Name last(List<Name> names) {
    return names.isEmpty() ? null : names.getLast();
  }
}
