package dev.verdigris.sql.parser;

import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.CreateTrigger.Event;
import dev.verdigris.sql.CreateTrigger.Time;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses `CREATE` and `ALTER TABLE`.
final class DefinitionParser {
  private final Tokens tokens;
  private final SelectParser selects;
  private final DmlParser dml;
  private final ConstraintParser constraints;

  DefinitionParser(Tokens tokens, SelectParser selects, DmlParser dml) {
    this.tokens = tokens;
    this.selects = selects;
    this.dml = dml;
    this.constraints = new ConstraintParser(tokens, selects, dml);
  }

  Command create() {
    int start = tokens.start();
    tokens.expect(TokenKind.CREATE);
    if (tokens.is(TokenKind.UNIQUE) || tokens.is(TokenKind.INDEX)) {
      return createIndex(start);
    }
    if (tokens.accept(TokenKind.VIRTUAL)) {
      return createVirtualTable(start);
    }
    if (tokens.isPostgres() && tokens.accept("UNLOGGED")) {
      tokens.markPostgresOnly();
    }
    boolean temporary = tokens.accept(TokenKind.TEMP) || tokens.accept(TokenKind.TEMPORARY);
    return switch (tokens.kind()) {
      case TABLE -> createTable(temporary, start);
      case VIEW -> createView(temporary, start);
      case TRIGGER -> createTrigger(temporary, start);
      default -> throw tokens.unexpected();
    };
  }

  /// The part of a `CREATE` statement that follows the object type.
  private record Head(boolean ifNotExists, @Nullable Name schema, Name name) {}

  private Head head() {
    tokens.consume();
    boolean ifNotExists = tokens.accept(TokenKind.IF);
    if (ifNotExists) {
      tokens.expect(TokenKind.NOT);
      tokens.expect(TokenKind.EXISTS);
    }
    if (tokens.isPostgres() && tokens.is(TokenKind.ON)) { // an index that the translator names
      tokens.markPostgresOnly();
      return new Head(ifNotExists, null, Name.inQuotes(""));
    }
    QualifiedName name = QualifiedName.read(tokens);
    return new Head(ifNotExists, name.schema(), name.name());
  }

  private Command createIndex(int start) {
    boolean unique = tokens.accept(TokenKind.UNIQUE);
    if (!tokens.is(TokenKind.INDEX)) {
      throw tokens.unexpected();
    }
    if (tokens.isPostgres() && tokens.is(1, "CONCURRENTLY")) {
      tokens.consume(); // ignored: no write waits for an index either way
      tokens.markPostgresOnly();
    }
    Head head = head();
    tokens.expect(TokenKind.ON);
    Name table = QualifiedName.readUnqualifiable(tokens);
    if (tokens.isPostgres()) {
      indexMethod();
    }
    tokens.expect(TokenKind.LEFT_PAREN);
    List<OrderTerm> columns = selects.orderTerms();
    tokens.expect(TokenKind.RIGHT_PAREN);
    if (tokens.isPostgres()) {
      indexOptions();
    }
    Expression where = tokens.accept(TokenKind.WHERE) ? selects.expressions().expression() : null;
    return new Command.CreateIndex(
        unique,
        head.ifNotExists,
        head.schema,
        head.name,
        table,
        columns,
        where,
        tokens.since(start));
  }

  /// Parses an optional `USING btree`. A B-tree also serves every query that a hash index does.
  private void indexMethod() {
    if (tokens.accept(TokenKind.USING)) {
      tokens.markPostgresOnly();
      Name method = tokens.name();
      if (!method.is("btree") && !method.is("hash")) {
        tokens.markUnsupported(
            method.text() + " indexes are not supported; create a btree index, or none");
      }
    }
  }

  private void indexOptions() {
    if (tokens.accept("INCLUDE")) {
      tokens.markPostgresOnly();
      selects.names();
    }
    if (tokens.accept("NULLS", "NOT", "DISTINCT")) {
      tokens.markUnsupported("NULLS NOT DISTINCT is not supported; declare the columns NOT NULL");
    }
    skipStorageParameters();
  }

  /// Skips `WITH (fillfactor = 90)` and `TABLESPACE name`, which do not affect results.
  private void skipStorageParameters() {
    if (tokens.accept("WITH", "(")) {
      tokens.markPostgresOnly();
      while (!tokens.accept(TokenKind.RIGHT_PAREN)) {
        tokens.consume();
      }
    }
    if (tokens.accept("TABLESPACE")) {
      tokens.markPostgresOnly();
      tokens.name();
    }
  }

  private Command createView(boolean temporary, int start) {
    Head head = head();
    List<Name> columns = tokens.is(TokenKind.LEFT_PAREN) ? selects.names() : List.of();
    tokens.expect(TokenKind.AS);
    Select select = selects.select();
    return new Command.CreateView(
        temporary, head.ifNotExists, head.schema, head.name, columns, select, tokens.since(start));
  }

  private Command createVirtualTable(int start) {
    if (!tokens.is(TokenKind.TABLE)) {
      throw tokens.unexpected();
    }
    Head head = head();
    tokens.expect(TokenKind.USING);
    Name module = tokens.name();
    var arguments = new ArrayList<String>();
    if (tokens.accept(TokenKind.LEFT_PAREN)) {
      do {
        arguments.add(moduleArgument());
      } while (tokens.accept(TokenKind.COMMA));
      tokens.expect(TokenKind.RIGHT_PAREN);
    }
    return new Command.CreateVirtualTable(
        head.ifNotExists, head.schema, head.name, module, arguments, tokens.since(start));
  }

  /// Parses everything up to the next comma or closing parenthesis at the same nesting level.
  private String moduleArgument() {
    int start = tokens.start();
    int depth = 0;
    while (depth > 0 || !tokens.is(TokenKind.COMMA) && !tokens.is(TokenKind.RIGHT_PAREN)) {
      depth += tokens.is(TokenKind.LEFT_PAREN) ? 1 : tokens.is(TokenKind.RIGHT_PAREN) ? -1 : 0;
      tokens.consume();
    }
    return tokens.untilNext(start).text();
  }

  private Command createTable(boolean temporary, int start) {
    Head head = head();
    if (tokens.accept(TokenKind.AS)) {
      Select select = selects.select();
      return new CreateTable(
          temporary,
          head.ifNotExists,
          head.schema,
          head.name,
          List.of(),
          List.of(),
          false,
          false,
          select,
          tokens.since(start));
    }
    tokens.expect(TokenKind.LEFT_PAREN);
    var columns = new ArrayList<ColumnDefinition>();
    List<Constraint> tableConstraints = List.of();
    do {
      if (!columns.isEmpty() && constraints.isTableConstraint()) {
        tableConstraints = constraints.tableConstraints();
        break;
      }
      columns.add(column());
    } while (tokens.accept(TokenKind.COMMA));
    tokens.expect(TokenKind.RIGHT_PAREN);
    if (tokens.isPostgres()) {
      skipStorageParameters();
      if (tokens.is(0, "PARTITION") || tokens.is(0, "INHERITS")) {
        tokens.markUnsupported(
            "partitioning and inheritance are not supported; create a plain table");
        while (!tokens.is(TokenKind.SEMICOLON) && !tokens.is(TokenKind.EOF)) {
          tokens.consume();
        }
      }
    }
    Set<String> options = options();
    return new CreateTable(
        temporary,
        head.ifNotExists,
        head.schema,
        head.name,
        columns,
        tableConstraints,
        options.contains("rowid"),
        options.contains("strict"),
        null,
        tokens.since(start));
  }

  /// Parses the optional table options `WITHOUT ROWID` and `STRICT`.
  private Set<String> options() {
    var options = new HashSet<String>();
    boolean first = !tokens.is(TokenKind.SEMICOLON) && !tokens.is(TokenKind.EOF);
    while (tokens.accept(TokenKind.COMMA) || first) {
      first = false;
      boolean without = tokens.accept(TokenKind.WITHOUT);
      int start = tokens.start();
      Name option = tokens.name();
      if (!option.is(without ? "rowid" : "strict")) {
        tokens.deferError("unknown table option: " + option.text(), start);
      }
      options.add(option.folded());
    }
    return options;
  }

  ColumnDefinition column() {
    int start = tokens.start();
    Name name = tokens.name();
    String type = selects.expressions().typeName();
    List<Constraint> columnConstraints = constraints.columnConstraints();
    return new ColumnDefinition(name, type, columnConstraints, tokens.since(start));
  }

  private Command createTrigger(boolean temporary, int start) {
    Head head = head();
    Time time = Time.BEFORE;
    if (tokens.accept(TokenKind.AFTER)) {
      time = Time.AFTER;
    } else if (tokens.accept(TokenKind.INSTEAD)) {
      tokens.expect(TokenKind.OF);
      time = Time.INSTEAD_OF;
    } else {
      tokens.accept(TokenKind.BEFORE);
    }
    Event event =
        switch (tokens.kind()) {
          case INSERT -> Event.INSERT;
          case UPDATE -> Event.UPDATE;
          case DELETE -> Event.DELETE;
          default -> throw tokens.unexpected();
        };
    tokens.consume();
    var columns = new ArrayList<Name>();
    if (event == Event.UPDATE && tokens.accept(TokenKind.OF)) {
      do {
        columns.add(tokens.name());
      } while (tokens.accept(TokenKind.COMMA));
    }
    tokens.expect(TokenKind.ON);
    Name first = tokens.name();
    Name second = tokens.accept(TokenKind.DOT) ? tokens.name() : null;
    if (tokens.accept(TokenKind.FOR)) {
      tokens.expect(TokenKind.EACH);
      tokens.expect(TokenKind.ROW);
    }
    Expression when = tokens.accept(TokenKind.WHEN) ? selects.expressions().expression() : null;
    return new CreateTrigger(
        temporary,
        head.ifNotExists,
        head.schema,
        head.name,
        time,
        event,
        columns,
        second == null ? null : first,
        second == null ? first : second,
        when,
        steps(),
        tokens.since(start));
  }

  private List<Command> steps() {
    tokens.expect(TokenKind.BEGIN);
    var steps = new ArrayList<Command>();
    do {
      steps.add(dml.statement());
      tokens.expect(TokenKind.SEMICOLON);
    } while (!tokens.accept(TokenKind.END));
    return steps;
  }

  Command alterTable() {
    int start = tokens.start();
    tokens.expect(TokenKind.ALTER);
    tokens.expect(TokenKind.TABLE);
    boolean ifExists = tokens.isPostgres() && tokens.accept("IF", "EXISTS");
    if (tokens.isPostgres()) {
      tokens.accept("ONLY");
    }
    QualifiedName table = QualifiedName.read(tokens);
    var alterations = new AlterationParser(tokens, selects, constraints, this);
    return new AlterTable(
        ifExists, table.schema(), table.name(), alterations.changes(), tokens.since(start));
  }
}
