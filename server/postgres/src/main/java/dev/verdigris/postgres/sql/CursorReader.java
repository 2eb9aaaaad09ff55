package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.CloseCursor;
import dev.verdigris.postgres.sql.command.PostgresCommand.Declare;
import dev.verdigris.postgres.sql.command.PostgresCommand.Execute;
import dev.verdigris.postgres.sql.command.PostgresCommand.Fetch;
import dev.verdigris.postgres.sql.command.PostgresCommand.Prepare;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the commands for prepared statements and cursors.
///
/// Sources: postgresql.org/docs/current/sql-commands.html.
final class CursorReader {
  private static final Set<String> BACKWARDS =
      Set.of("PRIOR", "BACKWARD", "FIRST", "LAST", "ABSOLUTE", "RELATIVE");

  private final PostgresScript script;
  private final TranslationContext context;

  CursorReader(PostgresScript script, TranslationContext context) {
    this.script = script;
    this.context = context;
  }

  /// @return null, without consuming any token, if the next statement is of another kind
  @Nullable PostgresCommand command() {
    return switch (script.word(0)) {
      case "PREPARE" -> prepare();
      case "EXECUTE" -> execute();
      case "DECLARE" -> declare();
      case "FETCH" -> fetch(false);
      case "MOVE" -> fetch(true);
      case "CLOSE" -> close();
      default -> null;
    };
  }

  /// Parses and translates a statement that is embedded in another.
  private Run embeddedCommand() {
    Command command = script.embeddedCommand();
    Pipeline.check(command, context);
    return Pipeline.run(command, script.usedPostgresOnlySyntax(), context);
  }

  private PostgresCommand prepare() {
    script.skip(1);
    String name = script.name();
    List<String> types = List.of();
    if (script.accept("(")) {
      types = script.list(script::type);
      script.expect(")");
    }
    script.expect("AS");
    Command command = script.embeddedCommand();
    Pipeline.check(command, context);
    Run statement =
        Pipeline.run(command, script.usedPostgresOnlySyntax(), context.withParameterTypes(types));
    return new Prepare(name, types, statement, command.span().text());
  }

  private PostgresCommand execute() {
    script.skip(1);
    String name = script.name();
    return new Execute(name, !script.is("(") ? null : Pipeline.run(script.row(), true, context));
  }

  private PostgresCommand declare() {
    script.skip(1);
    String name = script.name();
    while (!script.is("CURSOR")) { // BINARY, INSENSITIVE, NO SCROLL
      script.skip(1);
    }
    script.skip(1);
    boolean hold = script.accept("WITH", "HOLD");
    script.accept("WITHOUT", "HOLD");
    script.expect("FOR");
    return new Declare(name, hold, embeddedCommand());
  }

  private PostgresCommand fetch(boolean move) {
    script.skip(1);
    if (BACKWARDS.contains(script.word(0))) {
      throw new UnsupportedSqlException(
          "cursors are forward-only; use NEXT, FORWARD or a row count");
    }
    script.accept("FORWARD");
    long count = 1;
    if (script.accept("ALL")) {
      count = Long.MAX_VALUE;
    } else if (!script.accept("NEXT") && script.isNumber()) {
      count = count(script.value());
    }
    boolean _ = script.accept("FROM") || script.accept("IN");
    return new Fetch(script.name(), count, move);
  }

  private static long count(String number) {
    if (!number.matches("\\d{1,18}")) {
      throw new UnsupportedSqlException(
          "cursors are forward-only; the row count must be a non-negative integer");
    }
    return Long.parseLong(number);
  }

  private PostgresCommand close() {
    script.skip(1);
    return new CloseCursor(script.accept("ALL") ? null : script.name());
  }
}
