package dev.verdigris.fuzz;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.lexer.StatementText;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.parser.Script;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Authorizer;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import java.util.Locale;

/// SQL in the syntax of SQLite and of PostgreSQL. A printed tree must parse and print the same
/// again. If SQLite accepts the first statement of a script, the parser must accept it too, and it
/// must end at the same place.
final class SqlTarget extends TextTarget {
  /// Only compiles statements.
  private final Connection sqlite = Connection.openMemory();

  SqlTarget() {
    // Most examples use these tables.
    sqlite.exec(
        """
        CREATE TABLE users (id INTEGER PRIMARY KEY, name, email, age, org_id, data);
        CREATE TABLE orders (id INTEGER PRIMARY KEY, user_id, total, ts, tag);
        CREATE TABLE kv (k PRIMARY KEY, v, n) WITHOUT ROWID
        """);
    // Many pragmas take effect when they are compiled.
    sqlite.authorizer((action, _, _, _, _) ->
        action == Authorizer.Action.PRAGMA ? Authorizer.Verdict.IGNORE : Authorizer.Verdict.ALLOW);
  }

  @Override
  List<String> exampleFiles() {
    return List.of(
        "engine/sql/src/test/resources/sql/*",
        "engine/sql/src/test/java/dev/verdigris/sql/{lexer,parser}/*.java",
        "server/agent/src/test/resources/schemas/*.sql",
        "server/postgres/src/test/resources/*.sql");
  }

  @Override
  boolean checkText(String text) {
    // As the last characters, `/*` is a comment for `prepareFirst`, but not for SQLite or the
    // lexer.
    compareFirstStatement(text + "\n");
    boolean isSqlite = parsesAsSqlite(text);
    boolean isPostgres = parsesAsPostgres(text, true);
    return parsesAsPostgres(text, false) || isSqlite || isPostgres;
  }

  @Override
  public void close() {
    sqlite.close();
  }

  private void compareFirstStatement(String text) {
    List<StatementText> statements = StatementText.split(text);
    try (Statement first = sqlite.prepareFirst(text)) {
      if (first == null) {
        Oracle.requireEqual("the statements", List.of(), statements);
        return;
      }
      requireAccepted(first.sql());
      if (first.sql().toUpperCase(Locale.ROOT).contains("VIRTUAL")) {
        return; // like SQLite's shell, `split` also ends at a semicolon in a module's arguments
      }
      List<StatementText> rest = StatementText.split(first.tail());
      Oracle.requireEqual("the number of statements", 1 + rest.size(), statements.size());
      Oracle.requireEqual("the later statements", rest, statements.subList(1, statements.size()));
    } catch (SqliteException _) {
      // SQLite does not report where an invalid statement ends.
    }
  }

  private static void requireAccepted(String statement) {
    try {
      Sql.parse(statement);
    } catch (MalformedSqlException failure) {
      // The bundled SQLite has higher limits.
      if (failure.code() != MalformedSqlException.Code.TOO_LARGE) {
        throw new AssertionError("the parser rejects a statement that SQLite accepts", failure);
      }
    }
  }

  private static boolean parsesAsSqlite(String text) {
    try {
      var script = new Script(text);
      while (script.hasNext()) {
        checkPrinter(script.next());
      }
      return true;
    } catch (MalformedSqlException _) {
      return false;
    }
  }

  private static void checkPrinter(Command command) {
    String printed = command.sql();
    try {
      Oracle.requireEqual("the round trip", printed, Sql.parse(printed).sql());
    } catch (MalformedSqlException failure) {
      // Printing adds spaces and parentheses, which count against the limits.
      if (failure.code() != MalformedSqlException.Code.TOO_LARGE) {
        throw new AssertionError("the parser rejects the printed statement " + printed, failure);
      }
    }
  }

  private static boolean parsesAsPostgres(String text, boolean usesPostgresPrecedence) {
    try {
      var script = new PostgresScript(text);
      script.usePostgresPrecedence(usesPostgresPrecedence);
      while (script.hasNext()) {
        script.command().sql();
      }
      return true;
    } catch (MalformedSqlException _) {
      return false;
    }
  }
}
