package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;

/// The verbatim text of one statement in a script. It need not be valid: like the SQLite shell, this
/// class only looks for statement boundaries.
///
/// Sources: `sqlite3_complete` in SQLite's `complete.c`.
///
///
/// @param text the statement without its terminating semicolon and surrounding whitespace or
///     comments
/// @param verb the main keyword, such as `SELECT`, skipping any `WITH` clause; empty if the
///     statement does not start with a keyword
/// @param parameters every occurrence of a parameter, such as `?`, `?7` or `:name`, in source order
/// @param isClosed whether a semicolon terminates the statement
public record StatementText(String text, String verb, List<String> parameters, boolean isClosed) {
  public StatementText {
    parameters = List.copyOf(parameters);
  }

  /// Splits input of any length into statements. Returns none if it has only whitespace and
  /// comments.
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

  /// Finds a statement's main keyword.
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

  /// Tracks whether a semicolon is inside a trigger body, which ends with `; END`.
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
