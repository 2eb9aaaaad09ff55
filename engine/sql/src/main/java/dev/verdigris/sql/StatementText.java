package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;

/// One statement of a longer text, as it was written. It need not make sense: only what separates
/// statements is looked at, as SQLite's shell does.
///
/// @param text without the semicolon at its end and what stands around it
/// @param verb the keyword that says what it does, such as `SELECT`, also behind `WITH`; empty if
///     it begins with none
/// @param parameters `?`, `?7`, `:name`, in the order and as often as they are written
/// @param isClosed whether a semicolon ends it
///
/// Sources: `sqlite3_complete` in SQLite's `complete.c`.
public record StatementText(String text, String verb, List<String> parameters, boolean isClosed) {
  public StatementText {
    parameters = List.copyOf(parameters);
  }

  /// The statements of a text of any length; none if there are but spaces and comments.
  public static List<StatementText> split(String sql) {
    var found = new ArrayList<StatementText>();
    var lexer = new Lexer(sql);
    for (Kind kind = lexer.read(); kind != Kind.EOF; kind = lexer.read()) {
      if (kind != Kind.SEMICOLON) {
        found.add(read(sql, lexer, kind));
      }
    }
    return found;
  }

  private static StatementText read(String sql, Lexer lexer, Kind first) {
    int start = lexer.start();
    int end = start;
    var parameters = new ArrayList<String>();
    var verb = new Verb();
    var trigger = new Trigger();
    Kind kind = first;
    while (kind != Kind.EOF && !(kind == Kind.SEMICOLON && trigger.mayEnd())) {
      end = lexer.end();
      if (kind == Kind.PARAMETER) {
        parameters.add(sql.substring(lexer.start(), end));
      }
      verb.take(kind);
      trigger.take(kind);
      kind = lexer.read();
    }
    return new StatementText(
        sql.substring(start, end), verb.name(), parameters, kind == Kind.SEMICOLON);
  }

  /// Finds the keyword that says what a statement does.
  private static final class Verb {
    private Kind before = Kind.EOF;
    private Kind found = Kind.EOF;
    private int depth;

    void take(Kind kind) {
      if (before == Kind.EOF) {
        found = kind;
      } else if (found == Kind.WITH && depth == 0 && before == Kind.RIGHT_PAREN) {
        found =
            switch (kind) {
              case SELECT, VALUES, INSERT, REPLACE, UPDATE, DELETE -> kind;
              default -> found;
            };
      }
      depth += kind == Kind.LEFT_PAREN ? 1 : kind == Kind.RIGHT_PAREN ? -1 : 0;
      before = kind;
    }

    String name() {
      return found.isKeyword() ? found.name() : "";
    }
  }

  /// Knows the semicolons inside a trigger, which ends with `; END`.
  private static final class Trigger {
    private enum Place {
      START,
      CREATE,
      INSIDE,
      SEMICOLON,
      END,
      ELSEWHERE
    }

    private Place place = Place.START;

    void take(Kind kind) {
      place =
          switch (place) {
            case START ->
                switch (kind) {
                  case EXPLAIN, QUERY, PLAN -> Place.START;
                  case CREATE -> Place.CREATE;
                  default -> Place.ELSEWHERE;
                };
            case CREATE ->
                switch (kind) {
                  case TEMP, TEMPORARY -> Place.CREATE;
                  case TRIGGER -> Place.INSIDE;
                  default -> Place.ELSEWHERE;
                };
            case INSIDE, SEMICOLON, END ->
                kind == Kind.SEMICOLON
                    ? Place.SEMICOLON
                    : place == Place.SEMICOLON && kind == Kind.END ? Place.END : Place.INSIDE;
            case ELSEWHERE -> Place.ELSEWHERE;
          };
    }

    boolean mayEnd() {
      return place != Place.INSIDE && place != Place.SEMICOLON;
    }
  }
}
