package dev.verdigris.sql.parser;

import dev.verdigris.sql.Conflict;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses column and table constraints.
final class ConstraintParser {
  private final Tokens tokens;
  private final SelectParser selects;
  private final DmlParser dml;

  ConstraintParser(Tokens tokens, SelectParser selects, DmlParser dml) {
    this.tokens = tokens;
    this.selects = selects;
    this.dml = dml;
  }

  /// Parses the constraints that follow a column's type.
  List<Constraint> columnConstraints() {
    var constraints = new ArrayList<Constraint>();
    boolean isGenerated = false;
    for (Constraint next = columnConstraint(); next != null; next = columnConstraint()) {
      if (next instanceof Constraint.Generated) {
        if (isGenerated) {
          tokens.deferError("a column can have only one generation clause", next.span().start());
        }
        isGenerated = true;
      }
      constraints.add(next);
    }
    return constraints;
  }

  /// Returns whether the next token starts a table constraint rather than a column.
  boolean isTableConstraint() {
    return switch (tokens.kind()) {
      case CONSTRAINT, PRIMARY, UNIQUE, CHECK, FOREIGN -> true;
      default -> false;
    };
  }

  /// Parses the constraints that follow the columns. The commas between them are optional.
  List<Constraint> tableConstraints() {
    var constraints = new ArrayList<Constraint>();
    do {
      constraints.add(tableConstraint());
      if (constraints.getLast() instanceof Constraint.ForeignKey && isDeferrable()) {
        constraints.add(deferrable());
      }
    } while (tokens.accept(TokenKind.COMMA) || isTableConstraint());
    return constraints;
  }

  /// Parses the constraint that `ALTER TABLE` adds, including its name.
  ///
  /// @param anyKind whether constraints other than `CHECK` are allowed
  List<Constraint> addedConstraint(boolean anyKind) {
    var added = new ArrayList<Constraint>();
    if (tokens.is(TokenKind.CONSTRAINT)) {
      added.add(constraintName());
    }
    added.add(anyKind ? tableConstraint() : check(true));
    if (added.getLast() instanceof Constraint.ForeignKey && isDeferrable()) {
      added.add(deferrable());
    }
    return added;
  }

  private @Nullable Constraint columnConstraint() {
    int start = tokens.start();
    return switch (tokens.kind()) {
      case CONSTRAINT -> constraintName();
      case DEFAULT -> defaultValue();
      case NOT, DEFERRABLE -> isDeferrable() ? deferrable() : notNull();
      case CHECK -> check(false);
      case REFERENCES -> foreignKey(List.of(), start);
      case GENERATED, AS -> generated();
      case NULL -> {
        tokens.consume();
        dml.onConflict();
        yield new Constraint.Null(tokens.since(start));
      }
      case PRIMARY -> {
        tokens.consume();
        tokens.expect(TokenKind.KEY);
        boolean descending = tokens.accept(TokenKind.DESC);
        if (!descending) {
          tokens.accept(TokenKind.ASC);
        }
        Conflict conflict = dml.onConflict();
        boolean autoincrement = tokens.accept(TokenKind.AUTOINCREMENT);
        yield new Constraint.PrimaryKey(
            List.of(), descending, autoincrement, conflict, tokens.since(start));
      }
      case UNIQUE -> {
        tokens.consume();
        yield new Constraint.Unique(List.of(), dml.onConflict(), tokens.since(start));
      }
      case COLLATE -> {
        tokens.consume();
        yield new Constraint.Collation(tokens.name(), tokens.since(start));
      }
      default -> null;
    };
  }

  private Constraint constraintName() {
    int start = tokens.start();
    tokens.expect(TokenKind.CONSTRAINT);
    return new Constraint.ConstraintName(tokens.name(), tokens.since(start));
  }

  /// Parses `DEFAULT` and its value: an optionally signed constant, a word, or a parenthesized
  /// expression.
  Constraint.Default defaultValue() {
    int start = tokens.start();
    tokens.expect(TokenKind.DEFAULT);
    Expression value = selects.expressions().defaultValue();
    return new Constraint.Default(value, tokens.since(start));
  }

  Constraint.NotNull notNull() {
    int start = tokens.start();
    tokens.expect(TokenKind.NOT);
    tokens.expect(TokenKind.NULL);
    return new Constraint.NotNull(dml.onConflict(), tokens.since(start));
  }

  private boolean isDeferrable() {
    return tokens.is(TokenKind.DEFERRABLE)
        || tokens.is(TokenKind.NOT) && tokens.kind(1) == TokenKind.DEFERRABLE;
  }

  /// @param ofTable whether this is a table constraint; only there does SQLite accept (and
  ///     ignore) `ON CONFLICT`
  Constraint.Check check(boolean ofTable) {
    int start = tokens.start();
    tokens.expect(TokenKind.CHECK);
    tokens.expect(TokenKind.LEFT_PAREN);
    Expression expression = selects.expressions().expression();
    tokens.expect(TokenKind.RIGHT_PAREN);
    Conflict conflict = ofTable ? dml.onConflict() : null;
    return new Constraint.Check(expression, conflict, tokens.since(start));
  }

  private Constraint generated() {
    int start = tokens.start();
    boolean byDefault = tokens.isPostgres() && tokens.accept("GENERATED", "BY", "DEFAULT");
    if (!byDefault && tokens.accept(TokenKind.GENERATED)) {
      tokens.expect(TokenKind.ALWAYS);
    }
    tokens.expect(TokenKind.AS);
    if (byDefault || tokens.isPostgres() && tokens.is(0, "IDENTITY")) {
      tokens.expect("IDENTITY");
      tokens.markPostgresOnly();
      skipSequence();
      return new Constraint.Identity(tokens.since(start));
    }
    tokens.expect(TokenKind.LEFT_PAREN);
    Expression value = selects.expressions().expression();
    tokens.expect(TokenKind.RIGHT_PAREN);
    boolean stored = false;
    if (tokens.kind().isAlias()) {
      int kindStart = tokens.start();
      Name kind = tokens.name();
      stored = kind.is("stored");
      if (!stored && !kind.is("virtual")) {
        tokens.deferError("error in generated column: \"" + kind.text() + "\"", kindStart);
      }
    }
    return new Constraint.Generated(value, stored, tokens.since(start));
  }

  /// Parses `GENERATED ALWAYS AS IDENTITY` for an existing column and returns the equivalent
  /// default.
  Constraint.Default identity() {
    int start = tokens.start();
    if (!(generated() instanceof Constraint.Identity)) {
      tokens.deferError("only IDENTITY can be added to a column", start);
    }
    return GeneratedDefault.nextval(tokens.since(start));
  }

  /// Skips sequence options such as `(START WITH 10 INCREMENT BY 1)`. Generated keys are not
  /// sequential.
  private void skipSequence() {
    if (tokens.accept(TokenKind.LEFT_PAREN)) {
      while (!tokens.accept(TokenKind.RIGHT_PAREN)) {
        tokens.consume();
      }
    }
  }

  private Constraint tableConstraint() {
    int start = tokens.start();
    return switch (tokens.kind()) {
      case CONSTRAINT -> constraintName();
      case CHECK -> check(true);
      case PRIMARY -> {
        tokens.consume();
        tokens.expect(TokenKind.KEY);
        tokens.expect(TokenKind.LEFT_PAREN);
        List<OrderTerm> columns = selects.orderTerms();
        boolean autoincrement = tokens.accept(TokenKind.AUTOINCREMENT);
        tokens.expect(TokenKind.RIGHT_PAREN);
        yield new Constraint.PrimaryKey(
            columns, false, autoincrement, dml.onConflict(), tokens.since(start));
      }
      case UNIQUE -> {
        tokens.consume();
        tokens.expect(TokenKind.LEFT_PAREN);
        List<OrderTerm> columns = selects.orderTerms();
        tokens.expect(TokenKind.RIGHT_PAREN);
        yield new Constraint.Unique(columns, dml.onConflict(), tokens.since(start));
      }
      case FOREIGN -> {
        tokens.consume();
        tokens.expect(TokenKind.KEY);
        yield foreignKey(selects.names(), start);
      }
      default -> throw tokens.unexpected();
    };
  }

  private Constraint foreignKey(List<Name> columns, int start) {
    tokens.expect(TokenKind.REFERENCES);
    Name table = QualifiedName.readUnqualifiable(tokens);
    List<Name> keys = tokens.is(TokenKind.LEFT_PAREN) ? selects.names() : List.of();
    var rules = new ArrayList<String>();
    while (tokens.is(TokenKind.ON) || tokens.is(TokenKind.MATCH)) {
      rules.add(rule());
    }
    return new Constraint.ForeignKey(columns, table, keys, rules, tokens.since(start));
  }

  private String rule() {
    if (tokens.accept(TokenKind.MATCH)) {
      return "MATCH " + tokens.name().sql();
    }
    tokens.expect(TokenKind.ON);
    String event =
        switch (tokens.kind()) {
          case INSERT, UPDATE, DELETE -> tokens.kind().name();
          default -> throw tokens.unexpected();
        };
    tokens.consume();
    return "ON " + event + " " + action();
  }

  private String action() {
    if (tokens.accept(TokenKind.CASCADE)) {
      return "CASCADE";
    }
    if (tokens.accept(TokenKind.RESTRICT)) {
      return "RESTRICT";
    }
    if (tokens.accept(TokenKind.NO)) {
      tokens.expect(TokenKind.ACTION);
      return "NO ACTION";
    }
    tokens.expect(TokenKind.SET);
    if (tokens.accept(TokenKind.NULL)) {
      return "SET NULL";
    }
    tokens.expect(TokenKind.DEFAULT);
    return "SET DEFAULT";
  }

  private Constraint deferrable() {
    int start = tokens.start();
    boolean not = tokens.accept(TokenKind.NOT);
    tokens.expect(TokenKind.DEFERRABLE);
    Boolean initiallyDeferred = null;
    if (tokens.accept(TokenKind.INITIALLY)) {
      initiallyDeferred = tokens.accept(TokenKind.DEFERRED);
      if (!initiallyDeferred) {
        tokens.expect(TokenKind.IMMEDIATE);
      }
    }
    return new Constraint.Deferrable(not, initiallyDeferred, tokens.since(start));
  }
}
