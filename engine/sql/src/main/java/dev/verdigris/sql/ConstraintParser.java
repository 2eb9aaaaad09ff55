package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses column and table constraints.
final class ConstraintParser {
  private final Tokens tokens;
  private final SelectParser selects;
  private final ChangeParser changes;

  ConstraintParser(Tokens tokens, SelectParser selects, ChangeParser changes) {
    this.tokens = tokens;
    this.selects = selects;
    this.changes = changes;
  }

  /// Parses the constraints that follow a column's type.
  List<Constraint> ofColumn() {
    var constraints = new ArrayList<Constraint>();
    for (Constraint next = columnConstraint(); next != null; next = columnConstraint()) {
      constraints.add(next);
    }
    return constraints;
  }

  /// Returns whether the next token starts a table constraint rather than a column.
  boolean isOfTable() {
    return switch (tokens.kind()) {
      case CONSTRAINT, PRIMARY, UNIQUE, CHECK, FOREIGN -> true;
      default -> false;
    };
  }

  /// Parses the constraints that follow the columns. The commas between them are optional.
  List<Constraint> ofTable() {
    var constraints = new ArrayList<Constraint>();
    do {
      constraints.add(tableConstraint());
      if (constraints.getLast() instanceof Constraint.Reference && isDeferrable()) {
        constraints.add(deferrable());
      }
    } while (tokens.accept(Kind.COMMA) || isOfTable());
    return constraints;
  }

  /// Parses the constraint that `ALTER TABLE` adds, including its name.
  ///
  ///
  /// @param anyKind whether constraints other than `CHECK` are allowed
  List<Constraint> added(boolean any) {
    var added = new ArrayList<Constraint>();
    if (tokens.is(Kind.CONSTRAINT)) {
      added.add(called());
    }
    added.add(any ? tableConstraint() : check(true));
    if (added.getLast() instanceof Constraint.Reference && isDeferrable()) {
      added.add(deferrable());
    }
    return added;
  }

  private @Nullable Constraint columnConstraint() {
    int start = tokens.start();
    return switch (tokens.kind()) {
      case CONSTRAINT -> called();
      case DEFAULT -> defaultValue();
      case NOT, DEFERRABLE -> isDeferrable() ? deferrable() : notNull();
      case CHECK -> check(false);
      case REFERENCES -> reference(List.of(), start);
      case GENERATED, AS -> generated();
      case NULL -> {
        tokens.take();
        changes.onConflict();
        yield new Constraint.Null(tokens.since(start));
      }
      case PRIMARY -> {
        tokens.take();
        tokens.expect(Kind.KEY);
        boolean descending = tokens.accept(Kind.DESC);
        if (!descending) {
          tokens.accept(Kind.ASC);
        }
        Conflict conflict = changes.onConflict();
        boolean autoincrement = tokens.accept(Kind.AUTOINCREMENT);
        yield new Constraint.PrimaryKey(
            List.of(), descending, autoincrement, conflict, tokens.since(start));
      }
      case UNIQUE -> {
        tokens.take();
        yield new Constraint.Unique(List.of(), changes.onConflict(), tokens.since(start));
      }
      case COLLATE -> {
        tokens.take();
        yield new Constraint.Collation(tokens.name(), tokens.since(start));
      }
      default -> null;
    };
  }

  private Constraint called() {
    int start = tokens.start();
    tokens.expect(Kind.CONSTRAINT);
    return new Constraint.Called(tokens.name(), tokens.since(start));
  }

  /// Parses `DEFAULT` and its value: an optionally signed constant, a word, or a parenthesized
  /// expression.
  Constraint.Default defaultValue() {
    int start = tokens.start();
    tokens.expect(Kind.DEFAULT);
    Expression value = selects.expressions().defaultValue();
    return new Constraint.Default(value, tokens.since(start));
  }

  Constraint.NotNull notNull() {
    int start = tokens.start();
    tokens.expect(Kind.NOT);
    tokens.expect(Kind.NULL);
    return new Constraint.NotNull(changes.onConflict(), tokens.since(start));
  }

  private boolean isDeferrable() {
    return tokens.is(Kind.DEFERRABLE) || tokens.is(Kind.NOT) && tokens.kind(1) == Kind.DEFERRABLE;
  }

  /// @param ofTable whether this is a table constraint; only there does SQLite accept (and ignore)
  ///     `ON CONFLICT`
  Constraint.Check check(boolean ofTable) {
    int start = tokens.start();
    tokens.expect(Kind.CHECK);
    tokens.expect(Kind.LEFT_PAREN);
    Expression expression = selects.expressions().expression();
    tokens.expect(Kind.RIGHT_PAREN);
    Conflict conflict = ofTable ? changes.onConflict() : null;
    return new Constraint.Check(expression, conflict, tokens.since(start));
  }

  private Constraint generated() {
    int start = tokens.start();
    boolean byDefault = tokens.isPostgres() && tokens.accept("GENERATED", "BY", "DEFAULT");
    if (!byDefault && tokens.accept(Kind.GENERATED)) {
      tokens.expect(Kind.ALWAYS);
    }
    tokens.expect(Kind.AS);
    if (byDefault || tokens.isPostgres() && tokens.is(0, "IDENTITY")) {
      tokens.expect("IDENTITY");
      tokens.noteForeign();
      skipSequence();
      return new Constraint.Identity(tokens.since(start));
    }
    tokens.expect(Kind.LEFT_PAREN);
    Expression value = selects.expressions().expression();
    tokens.expect(Kind.RIGHT_PAREN);
    boolean stored = false;
    if (tokens.kind().isAlias()) {
      int kindStart = tokens.start();
      Name kind = tokens.name();
      stored = kind.is("stored");
      if (!stored && !kind.is("virtual")) {
        tokens.refuse("error in generated column: \"" + kind.text() + "\"", kindStart);
      }
    }
    return new Constraint.Generated(value, stored, tokens.since(start));
  }

  /// Parses `GENERATED ALWAYS AS IDENTITY` for an existing column and returns the equivalent
  /// default.
  Constraint.Default identity() {
    int start = tokens.start();
    if (!(generated() instanceof Constraint.Identity)) {
      tokens.refuse("only IDENTITY can be added to a column", start);
    }
    return GeneratedDefault.next(tokens.since(start));
  }

  /// Skips sequence options such as `(START WITH 10 INCREMENT BY 1)`. Generated keys are not
  /// sequential.
  private void skipSequence() {
    if (tokens.accept(Kind.LEFT_PAREN)) {
      while (!tokens.accept(Kind.RIGHT_PAREN)) {
        tokens.take();
      }
    }
  }

  private Constraint tableConstraint() {
    int start = tokens.start();
    return switch (tokens.kind()) {
      case CONSTRAINT -> called();
      case CHECK -> check(true);
      case PRIMARY -> {
        tokens.take();
        tokens.expect(Kind.KEY);
        tokens.expect(Kind.LEFT_PAREN);
        List<OrderTerm> columns = selects.orderTerms();
        boolean autoincrement = tokens.accept(Kind.AUTOINCREMENT);
        tokens.expect(Kind.RIGHT_PAREN);
        yield new Constraint.PrimaryKey(
            columns, false, autoincrement, changes.onConflict(), tokens.since(start));
      }
      case UNIQUE -> {
        tokens.take();
        tokens.expect(Kind.LEFT_PAREN);
        List<OrderTerm> columns = selects.orderTerms();
        tokens.expect(Kind.RIGHT_PAREN);
        yield new Constraint.Unique(columns, changes.onConflict(), tokens.since(start));
      }
      case FOREIGN -> {
        tokens.take();
        tokens.expect(Kind.KEY);
        yield reference(selects.names(), start);
      }
      default -> throw tokens.unexpected();
    };
  }

  private Constraint reference(List<Name> columns, int start) {
    tokens.expect(Kind.REFERENCES);
    Name table = tokens.name();
    if (tokens.isPostgres() && tokens.accept(Kind.DOT)) {
      table = tokens.name();
      tokens.noteForeign();
    }
    List<Name> keys = tokens.is(Kind.LEFT_PAREN) ? selects.names() : List.of();
    var rules = new ArrayList<String>();
    while (tokens.is(Kind.ON) || tokens.is(Kind.MATCH)) {
      rules.add(rule());
    }
    return new Constraint.Reference(columns, table, keys, rules, tokens.since(start));
  }

  private String rule() {
    if (tokens.accept(Kind.MATCH)) {
      return "MATCH " + tokens.name().sql();
    }
    tokens.expect(Kind.ON);
    String event =
        switch (tokens.kind()) {
          case INSERT, UPDATE, DELETE -> tokens.kind().name();
          default -> throw tokens.unexpected();
        };
    tokens.take();
    return "ON " + event + " " + action();
  }

  private String action() {
    if (tokens.accept(Kind.CASCADE)) {
      return "CASCADE";
    }
    if (tokens.accept(Kind.RESTRICT)) {
      return "RESTRICT";
    }
    if (tokens.accept(Kind.NO)) {
      tokens.expect(Kind.ACTION);
      return "NO ACTION";
    }
    tokens.expect(Kind.SET);
    if (tokens.accept(Kind.NULL)) {
      return "SET NULL";
    }
    tokens.expect(Kind.DEFAULT);
    return "SET DEFAULT";
  }

  private Constraint deferrable() {
    int start = tokens.start();
    boolean not = tokens.accept(Kind.NOT);
    tokens.expect(Kind.DEFERRABLE);
    Boolean initiallyDeferred = null;
    if (tokens.accept(Kind.INITIALLY)) {
      initiallyDeferred = tokens.accept(Kind.DEFERRED);
      if (!initiallyDeferred) {
        tokens.expect(Kind.IMMEDIATE);
      }
    }
    return new Constraint.Deferrable(not, initiallyDeferred, tokens.since(start));
  }
}
