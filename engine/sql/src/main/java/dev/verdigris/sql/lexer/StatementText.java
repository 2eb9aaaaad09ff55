package dev.verdigris.sql.lexer;

import java.util.ArrayList;
import java.util.List;

/// The verbatim text of one statement in a script. It need not be valid: like the SQLite shell,
/// this class only looks for statement boundaries.
///
/// Sources: `sqlite3_complete` in SQLite's `complete.c`.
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
    for (TokenKind kind = lexer.read(); kind != TokenKind.EOF; kind = lexer.read()) {
      if (kind != TokenKind.SEMICOLON) {
        found.add(read(sql, lexer, kind));
      }
    }
    return found;
  }

  private static StatementText read(String sql, Lexer lexer, TokenKind first) {
    int start = lexer.start();
    int end = start;
    var parameters = new ArrayList<String>();
    var verb = new Verb();
    var trigger = new Trigger();
    TokenKind kind = first;
    while (kind != TokenKind.EOF && !(kind == TokenKind.SEMICOLON && trigger.mayEnd())) {
      end = lexer.end();
      if (kind == TokenKind.PARAMETER) {
        parameters.add(sql.substring(lexer.start(), end));
      }
      verb.accept(kind);
      trigger.accept(kind);
      kind = lexer.read();
    }
    return new StatementText(
        sql.substring(start, end), verb.name(), parameters, kind == TokenKind.SEMICOLON);
  }

  /// Finds a statement's main keyword.
  private static final class Verb {
    private TokenKind previous = TokenKind.EOF;
    private TokenKind found = TokenKind.EOF;
    private int depth;

    void accept(TokenKind kind) {
      if (previous == TokenKind.EOF) {
        found = kind;
      } else if (found == TokenKind.WITH && depth == 0 && previous == TokenKind.RIGHT_PAREN) {
        found =
            switch (kind) {
              case SELECT, VALUES, INSERT, REPLACE, UPDATE, DELETE -> kind;
              default -> found;
            };
      }
      depth += kind == TokenKind.LEFT_PAREN ? 1 : kind == TokenKind.RIGHT_PAREN ? -1 : 0;
      previous = kind;
    }

    String name() {
      return found.isKeyword() ? found.name() : "";
    }
  }

  /// Tracks whether a semicolon is inside a trigger body, which ends with `; END`.
  private static final class Trigger {
    private enum State {
      START,
      CREATE,
      INSIDE,
      SEMICOLON,
      END,
      ELSEWHERE
    }

    private State state = State.START;

    void accept(TokenKind kind) {
      state =
          switch (state) {
            case START ->
                switch (kind) {
                  case EXPLAIN, QUERY, PLAN -> State.START;
                  case CREATE -> State.CREATE;
                  default -> State.ELSEWHERE;
                };
            case CREATE ->
                switch (kind) {
                  case TEMP, TEMPORARY -> State.CREATE;
                  case TRIGGER -> State.INSIDE;
                  default -> State.ELSEWHERE;
                };
            case INSIDE, SEMICOLON, END ->
                kind == TokenKind.SEMICOLON
                    ? State.SEMICOLON
                    : state == State.SEMICOLON && kind == TokenKind.END ? State.END : State.INSIDE;
            case ELSEWHERE -> State.ELSEWHERE;
          };
    }

    boolean mayEnd() {
      return state != State.INSIDE && state != State.SEMICOLON;
    }
  }
}
