package dev.verdigris.sql.parser;

import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;

/// Parses the changes in `ALTER TABLE`. SQLite allows one; PostgreSQL allows several, of more
/// kinds.
final class AlterationParser {
  private final Tokens tokens;
  private final SelectParser selects;
  private final ConstraintParser constraints;
  private final DefinitionParser definitions;
  private final boolean postgres;

  AlterationParser(
      Tokens tokens,
      SelectParser selects,
      ConstraintParser constraints,
      DefinitionParser definitions) {
    this.tokens = tokens;
    this.selects = selects;
    this.constraints = constraints;
    this.definitions = definitions;
    this.postgres = tokens.isPostgres();
  }

  List<AlterTable.Change> changes() {
    if (tokens.is(TokenKind.RENAME)) {
      return List.of(rename(tokens.start())); // PostgreSQL does not combine RENAME either
    }
    var changes = new ArrayList<AlterTable.Change>();
    do {
      int start = tokens.start();
      changes.add(
          switch (tokens.kind()) {
            case ADD -> add(start);
            case DROP -> drop(start);
            case ALTER -> alterColumn(start);
            default -> throw tokens.unexpected();
          });
    } while (postgres && tokens.accept(TokenKind.COMMA));
    return changes;
  }

  private AlterTable.Change rename(int start) {
    tokens.consume();
    if (tokens.accept(TokenKind.TO)) {
      return new AlterTable.RenameTo(tokens.name(), tokens.since(start));
    }
    boolean isConstraint = postgres && tokens.accept(TokenKind.CONSTRAINT);
    if (!isConstraint) {
      tokens.accept(TokenKind.COLUMN);
    }
    Name oldName = tokens.name();
    tokens.expect(TokenKind.TO);
    Name name = tokens.name();
    return isConstraint
        ? new AlterTable.RenameConstraint(oldName, name, tokens.since(start))
        : new AlterTable.RenameColumn(oldName, name, tokens.since(start));
  }

  private AlterTable.Change add(int start) {
    tokens.consume();
    if (tokens.is(TokenKind.CONSTRAINT)
        || tokens.is(TokenKind.CHECK)
        || postgres && constraints.isTableConstraint()) {
      List<Constraint> added = constraints.addedConstraint(postgres);
      if (postgres && tokens.accept("NOT", "VALID")) { // the translator finds it in the span
        tokens.markPostgresOnly();
      }
      return new AlterTable.AddConstraint(added, tokens.since(start));
    }
    tokens.accept(TokenKind.COLUMN);
    boolean ifNotExists = postgres && tokens.accept("IF", "NOT", "EXISTS");
    return new AlterTable.AddColumn(ifNotExists, definitions.column(), tokens.since(start));
  }

  private AlterTable.Change drop(int start) {
    tokens.consume();
    boolean isConstraint = tokens.accept(TokenKind.CONSTRAINT);
    if (!isConstraint) {
      tokens.accept(TokenKind.COLUMN);
    }
    boolean ifExists = postgres && tokens.accept("IF", "EXISTS");
    Name name = tokens.name();
    if (postgres) {
      boolean _ = tokens.accept("CASCADE") || tokens.accept("RESTRICT");
    }
    return isConstraint
        ? new AlterTable.DropConstraint(ifExists, name, tokens.since(start))
        : new AlterTable.DropColumn(ifExists, name, tokens.since(start));
  }

  private AlterTable.Change alterColumn(int start) {
    tokens.consume();
    tokens.accept(TokenKind.COLUMN);
    Name column = tokens.name();
    if (postgres && (tokens.accept("DROP", "DEFAULT") || dropIdentity())) {
      return new AlterTable.SetDefault(column, null, tokens.since(start));
    }
    if (postgres && tokens.accept(TokenKind.ADD)) {
      return new AlterTable.SetDefault(column, constraints.identity(), tokens.since(start));
    }
    if (tokens.accept(TokenKind.DROP)) {
      tokens.expect(TokenKind.NOT);
      tokens.expect(TokenKind.NULL);
      return new AlterTable.SetNotNull(column, null, tokens.since(start));
    }
    if (postgres && (tokens.accept("TYPE") || tokens.accept("SET", "DATA", "TYPE"))) {
      return setType(column, start);
    }
    tokens.expect(TokenKind.SET);
    if (postgres && tokens.accept("GENERATED")) {
      boolean isAlways = !tokens.accept("BY", "DEFAULT");
      if (isAlways) {
        tokens.expect("ALWAYS");
      }
      return new AlterTable.SetIdentity(column, isAlways, tokens.since(start));
    }
    if (postgres && tokens.is(TokenKind.DEFAULT)) {
      return new AlterTable.SetDefault(column, constraints.defaultValue(), tokens.since(start));
    }
    return new AlterTable.SetNotNull(column, constraints.notNull(), tokens.since(start));
  }

  private boolean dropIdentity() {
    boolean accepted = tokens.accept("DROP", "IDENTITY");
    if (accepted) {
      tokens.accept("IF", "EXISTS");
    }
    return accepted;
  }

  private AlterTable.Change setType(Name column, int start) {
    String type = selects.expressions().typeName();
    Expression using = tokens.accept(TokenKind.USING) ? selects.expressions().expression() : null;
    return new AlterTable.SetType(column, type, using, tokens.since(start));
  }
}
