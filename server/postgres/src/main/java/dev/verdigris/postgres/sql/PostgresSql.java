package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.command.PostgresCommand.Unsupported;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.ddl.ObjectStatements;
import dev.verdigris.postgres.sql.ddl.QueryDefinitions;
import dev.verdigris.postgres.sql.ddl.SchemaChangeChecks;
import dev.verdigris.postgres.sql.ddl.SequenceStatements;
import dev.verdigris.postgres.sql.ddl.TypedDefinitions;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.SearchPaths;
import dev.verdigris.postgres.sql.schema.StoredViews;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.typesystem.FunctionCatalog;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses SQL from PostgreSQL clients and translates it for SQLite.
///
/// A statement that needs no translation keeps its text, except that `$1` becomes `?1`.
public final class PostgresSql {
  private PostgresSql() {}

  /// Parses statements in the `sqlite` dialect.
  ///
  /// @throws MalformedSqlException if a statement cannot be parsed
  public static List<PostgresCommand> read(String text, Schema schema) {
    return translate(text, TranslationContext.sqlite(schema));
  }

  /// Parses any number of statements. Returns none if the input has only whitespace and comments.
  ///
  /// @throws MalformedSqlException if a statement cannot be parsed
  public static List<PostgresCommand> translate(String text, TranslationContext context) {
    var commands = new ArrayList<PostgresCommand>();
    translateLazily(text, () -> context).forEachRemaining(commands::add);
    return commands;
  }

  /// Translates each statement when it is requested, so that it can depend on the effects of the
  /// statements before it.
  ///
  /// @param contexts is called once for each statement
  public static Iterator<PostgresCommand> translateLazily(
      String text, Supplier<TranslationContext> contexts) {
    var script = new PostgresScript(text);
    return new Iterator<>() {
      // Whether a statement could not be parsed, so that its end is unknown.
      private boolean isAbandoned;

      @Override
      public boolean hasNext() {
        return !isAbandoned && script.hasNext();
      }

      @Override
      public PostgresCommand next() {
        TranslationContext context = contexts.get();
        script.usePostgresPrecedence(context.isPostgres());
        int start = script.offset();
        try {
          PostgresCommand command = withoutTree(script, context);
          return command == null ? withTree(script, context) : command;
        } catch (MalformedSqlException e) {
          String message =
              context.isPostgres() && e.code() == MalformedSqlException.Code.SYNTAX
                  ? MissingSyntax.message(text, start, e.offset())
                  : null;
          if (message == null) {
            throw e;
          }
          isAbandoned = true;
          return new Unsupported(message);
        }
      }
    };
  }

  /// Returns the columns of a view that was defined in the `postgres` dialect, or none for other views.
  ///
  /// @param definition the stored `CREATE VIEW` statement
  public static List<Output> viewColumns(
      String definition, Schema schema, FunctionCatalog functions) {
    try {
      Select query = StoredViews.query(definition);
      var context =
          new TranslationContext(schema, Dialect.POSTGRES, "UTC", List.of(), functions, false);
      return query == null ? List.of() : Pipeline.run(query, true, context).outputs();
    } catch (UnsupportedSqlException _) {
      return List.of(); // a query of the view reports the problem
    }
  }

  /// Returns the query of a view as it was written in the `postgres` dialect, or null if only its
  /// stored form is valid.
  ///
  /// @param definition the stored `CREATE VIEW` statement
  public static @Nullable String viewQuery(String definition) {
    try {
      Select query = StoredViews.writtenQuery(definition);
      return query == null ? null : query.span().text();
    } catch (UnsupportedSqlException _) {
      return null; // a table was renamed
    }
  }

  /// @return null, without consuming any token, if the next statement is one that SQLite executes
  private static @Nullable PostgresCommand withoutTree(
      PostgresScript script, TranslationContext context) {
    PostgresCommand command;
    try {
      command = new SessionReader(script).command();
      command = command == null ? new CursorReader(script, context).command() : command;
      command = command == null ? SequenceStatements.command(script, context) : command;
      command = command == null ? SchemaChangeChecks.validation(script, context) : command;
      command =
          command == null ? new ObjectStatements(script, context.schema()).command() : command;
      command = command == null ? new OtherStatements(script).command() : command;
      if (command instanceof PostgresCommand.Set(String name, String value, boolean _)
          && name.equals("search_path")
          && value != null) {
        new SearchPaths(value, context.schema()).requirePublicFirst();
      }
      if (command == null && script.is("COPY")) {
        command = new CopyStatements(script, context).copy();
      }
    } catch (UnsupportedSqlException e) {
      script.rest();
      command = e.toCommand();
    }
    if (command != null) {
      script.end();
    }
    return command;
  }

  private static PostgresCommand withTree(PostgresScript script, TranslationContext context) {
    Command command = script.command();
    String unsupported = script.unsupportedReason();
    if (unsupported != null) {
      return new Unsupported(unsupported);
    }
    boolean postgresOnly = script.usedPostgresOnlySyntax();
    try {
      Pipeline.check(command, context);
      Script definition =
          context.isPostgres() ? TypedDefinitions.of(command, postgresOnly, context) : null;
      if (definition != null) {
        definition = SchemaChangeChecks.addTo(definition, command, context);
      } else if (context.isPostgres()) {
        definition = QueryDefinitions.of(command, postgresOnly, context);
      }
      return definition != null ? definition : Pipeline.run(command, postgresOnly, context);
    } catch (UnsupportedSqlException e) {
      return e.toCommand();
    }
  }
}
