package dev.verdigris.sql;

import dev.verdigris.sql.CreateTrigger.Event;
import dev.verdigris.sql.CreateTrigger.Time;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses `CREATE` and `ALTER TABLE`.
final class DefinitionParser {
  private final Tokens tokens;
  private final SelectParser selects;
  private final ChangeParser changes;
  private final ConstraintParser constraints;

  DefinitionParser(Tokens tokens, SelectParser selects, ChangeParser changes) {
    this.tokens = tokens;
    this.selects = selects;
    this.changes = changes;
    this.constraints = new ConstraintParser(tokens, selects, changes);
  }

  Command create() {
    int start = tokens.start();
    tokens.expect(Kind.CREATE);
    if (tokens.is(Kind.UNIQUE) || tokens.is(Kind.INDEX)) {
      return createIndex(start);
    }
    if (tokens.accept(Kind.VIRTUAL)) {
      return createVirtualTable(start);
    }
    boolean temporary = tokens.accept(Kind.TEMP) || tokens.accept(Kind.TEMPORARY);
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
    tokens.take();
    boolean ifNotExists = tokens.accept(Kind.IF);
    if (ifNotExists) {
      tokens.expect(Kind.NOT);
      tokens.expect(Kind.EXISTS);
    }
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.name() : null;
    return second == null
        ? new Head(ifNotExists, null, first)
        : new Head(ifNotExists, first, second);
  }

  private Command createIndex(int start) {
    boolean unique = tokens.accept(Kind.UNIQUE);
    if (!tokens.is(Kind.INDEX)) {
      throw tokens.unexpected();
    }
    if (tokens.isPostgres() && tokens.is(1, "CONCURRENTLY")) {
      tokens.take(); // ignored: no write waits for an index either way
      tokens.noteForeign();
    }
    Head head = head();
    tokens.expect(Kind.ON);
    Name table = tokens.name();
    if (tokens.isPostgres()) {
      table = indexed(table);
    }
    tokens.expect(Kind.LEFT_PAREN);
    List<OrderTerm> columns = selects.orderTerms();
    tokens.expect(Kind.RIGHT_PAREN);
    Expression where = tokens.accept(Kind.WHERE) ? selects.expressions().expression() : null;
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

  /// Parses the rest of `public.t USING btree` and returns the table name.
  private Name indexed(Name first) {
    Name table = tokens.accept(Kind.DOT) ? tokens.name() : first;
    boolean isForeign = table != first;
    if (tokens.accept(Kind.USING)) {
      int method = tokens.start();
      if (!tokens.name().is("btree")) {
        tokens.refuse("only btree indexes are supported", method);
      }
      isForeign = true;
    }
    if (isForeign) {
      tokens.noteForeign();
    }
    return table;
  }

  private Command createView(boolean temporary, int start) {
    Head head = head();
    List<Name> columns = tokens.is(Kind.LEFT_PAREN) ? selects.names() : List.of();
    tokens.expect(Kind.AS);
    Select select = selects.select();
    return new Command.CreateView(
        temporary, head.ifNotExists, head.schema, head.name, columns, select, tokens.since(start));
  }

  private Command createVirtualTable(int start) {
    if (!tokens.is(Kind.TABLE)) {
      throw tokens.unexpected();
    }
    Head head = head();
    tokens.expect(Kind.USING);
    Name module = tokens.name();
    var arguments = new ArrayList<String>();
    if (tokens.accept(Kind.LEFT_PAREN)) {
      do {
        arguments.add(moduleArgument());
      } while (tokens.accept(Kind.COMMA));
      tokens.expect(Kind.RIGHT_PAREN);
    }
    return new Command.CreateVirtualTable(
        head.ifNotExists, head.schema, head.name, module, arguments, tokens.since(start));
  }

  /// Parses everything up to the next comma or closing parenthesis at the same nesting level.
  private String moduleArgument() {
    int start = tokens.start();
    int depth = 0;
    while (depth > 0 || !tokens.is(Kind.COMMA) && !tokens.is(Kind.RIGHT_PAREN)) {
      depth += tokens.is(Kind.LEFT_PAREN) ? 1 : tokens.is(Kind.RIGHT_PAREN) ? -1 : 0;
      tokens.take();
    }
    return tokens.untilNext(start).text();
  }

  private Command createTable(boolean temporary, int start) {
    Head head = head();
    if (tokens.accept(Kind.AS)) {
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
    tokens.expect(Kind.LEFT_PAREN);
    var columns = new ArrayList<ColumnDefinition>();
    List<Constraint> ofTable = List.of();
    do {
      if (!columns.isEmpty() && constraints.isOfTable()) {
        ofTable = constraints.ofTable();
        break;
      }
      columns.add(column());
    } while (tokens.accept(Kind.COMMA));
    tokens.expect(Kind.RIGHT_PAREN);
    Set<String> options = options();
    return new CreateTable(
        temporary,
        head.ifNotExists,
        head.schema,
        head.name,
        columns,
        ofTable,
        options.contains("rowid"),
        options.contains("strict"),
        null,
        tokens.since(start));
  }

  /// Parses the optional table options `WITHOUT ROWID` and `STRICT`.
  private Set<String> options() {
    var options = new HashSet<String>();
    boolean first = !tokens.is(Kind.SEMICOLON) && !tokens.is(Kind.EOF);
    while (tokens.accept(Kind.COMMA) || first) {
      first = false;
      boolean without = tokens.accept(Kind.WITHOUT);
      int start = tokens.start();
      Name option = tokens.name();
      if (!option.is(without ? "rowid" : "strict")) {
        tokens.refuse("unknown table option: " + option.text(), start);
      }
      options.add(option.folded());
    }
    return options;
  }

  ColumnDefinition column() {
    int start = tokens.start();
    Name name = tokens.name();
    String type = selects.expressions().typeName();
    List<Constraint> ofColumn = constraints.ofColumn();
    return new ColumnDefinition(name, type, ofColumn, tokens.since(start));
  }

  private Command createTrigger(boolean temporary, int start) {
    Head head = head();
    Time time = Time.BEFORE;
    if (tokens.accept(Kind.AFTER)) {
      time = Time.AFTER;
    } else if (tokens.accept(Kind.INSTEAD)) {
      tokens.expect(Kind.OF);
      time = Time.INSTEAD_OF;
    } else {
      tokens.accept(Kind.BEFORE);
    }
    Event event =
        switch (tokens.kind()) {
          case INSERT -> Event.INSERT;
          case UPDATE -> Event.UPDATE;
          case DELETE -> Event.DELETE;
          default -> throw tokens.unexpected();
        };
    tokens.take();
    var columns = new ArrayList<Name>();
    if (event == Event.UPDATE && tokens.accept(Kind.OF)) {
      do {
        columns.add(tokens.name());
      } while (tokens.accept(Kind.COMMA));
    }
    tokens.expect(Kind.ON);
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.name() : null;
    if (tokens.accept(Kind.FOR)) {
      tokens.expect(Kind.EACH);
      tokens.expect(Kind.ROW);
    }
    Expression when = tokens.accept(Kind.WHEN) ? selects.expressions().expression() : null;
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
    tokens.expect(Kind.BEGIN);
    var steps = new ArrayList<Command>();
    do {
      steps.add(changes.change());
      tokens.expect(Kind.SEMICOLON);
    } while (!tokens.accept(Kind.END));
    return steps;
  }

  Command alterTable() {
    int start = tokens.start();
    tokens.expect(Kind.ALTER);
    tokens.expect(Kind.TABLE);
    boolean ifExists = tokens.isPostgres() && tokens.accept("IF", "EXISTS");
    if (tokens.isPostgres()) {
      tokens.accept("ONLY");
    }
    Name first = tokens.name();
    Name second = tokens.accept(Kind.DOT) ? tokens.name() : null;
    var alterations = new AlterationParser(tokens, selects, constraints, this);
    return new AlterTable(
        ifExists,
        second == null ? null : first,
        second == null ? first : second,
        alterations.changes(),
        tokens.since(start));
  }
}
