package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.PostgresCommand.Output;
import dev.verdigris.postgres.sql.PostgresCommand.Run;
import dev.verdigris.postgres.sql.PostgresCommand.Script;
import dev.verdigris.postgres.sql.PostgresCommand.Unsupported;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses SQL from PostgreSQL clients and translates it for SQLite.
///
/// A statement that needs no translation keeps its text, except that `$1` becomes `?1`.
public final class PostgresSql {
  private PostgresSql() {}

  /// Parses statements in the `sqlite` dialect.
  ///
  /// @param schema the database schema, or null, in which case fewer types are inferred
  /// @throws MalformedSqlException if a statement cannot be parsed
  public static List<PostgresCommand> read(String text, @Nullable Schema schema) {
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
        script.usePostgresPrecedence(context.dialect() == Dialect.POSTGRES);
        int start = script.offset();
        try {
          PostgresCommand command = withoutTree(script, context);
          return command == null ? withTree(script, context) : command;
        } catch (MalformedSqlException e) {
          String message =
              context.dialect() == Dialect.POSTGRES && e.code() == MalformedSqlException.Code.SYNTAX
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
      Select query = QueryDefinitions.query(definition);
      var context =
          new TranslationContext(schema, Dialect.POSTGRES, "UTC", List.of(), functions, false);
      return query == null ? List.of() : run(query, true, context).outputs();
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
      Select query = QueryDefinitions.writtenQuery(definition);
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
      command = command == null ? new ObjectStatements(script, context).command() : command;
      command = command == null ? new OtherStatements(script).command() : command;
      if (command instanceof PostgresCommand.Set(String name, String value, boolean _)
          && name.equals("search_path")
          && value != null
          && context.schema() != null) {
        new SearchPaths(value, context.schema()).requirePublicFirst();
      }
      if (command == null && script.is("COPY")) {
        command = new CopyStatements(script, context).copy();
      }
    } catch (UnsupportedSqlException e) {
      script.rest();
      command = new Unsupported(String.valueOf(e.getMessage()), e.sqlState());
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
      check(command, context);
      Script definition =
          context.dialect() == Dialect.POSTGRES
              ? TypedDefinitions.of(command, postgresOnly, context)
              : null;
      if (definition != null) {
        definition = SchemaChangeChecks.addTo(definition, command, context);
      } else if (context.dialect() == Dialect.POSTGRES) {
        definition = QueryDefinitions.of(command, postgresOnly, context);
      }
      return definition != null ? definition : run(command, postgresOnly, context);
    } catch (UnsupportedSqlException e) {
      return new Unsupported(String.valueOf(e.getMessage()), e.sqlState());
    }
  }

  /// Checks a client's statement against the `search_path` and the identity columns.
  ///
  /// @throws UnsupportedSqlException if the statement is rejected
  static void check(Command command, TranslationContext context) {
    Schema schema = context.schema();
    if (schema != null && context.dialect() == Dialect.POSTGRES) {
      SearchPaths.check(command, schema);
      IdentityColumns.check(command, schema);
    }
  }

  /// @param postgresOnly whether SQLite cannot parse the original text
  /// @throws UnsupportedSqlException if the statement has no SQLite equivalent
  static Run run(Command command, boolean postgresOnly, TranslationContext context) {
    SequenceCalls.Rewritten rewritten =
        SequenceCalls.rewrite(withoutHiddenKey(command, context), context);
    Run run =
        runWithLocks(rewritten.command(), postgresOnly || rewritten.command() != command, context);
    // Like a locking query, a query that generates values runs on the writer.
    return rewritten.generatesValues()
            && run.locking() instanceof Locking.None
            && command instanceof Select
        ? run.with(new Locking.Acquires(List.of()))
        : run;
  }

  private static Command withoutHiddenKey(Command command, TranslationContext context) {
    Schema schema = context.schema();
    if (command instanceof Insert insert
        && schema != null
        && context.dialect() == Dialect.POSTGRES) {
      CreateTable table = schema.definition(insert.table().name().text());
      return table == null ? insert : HiddenKey.withColumnList(insert, table);
    }
    return command;
  }

  private static Run runWithLocks(
      Command command, boolean postgresOnly, TranslationContext context) {
    if (!postgresOnly || !LockingClauses.occurIn(command)) {
      return runWithoutLocks(command, postgresOnly, context)
          .with(LockingClauses.awaitedBy(command, context));
    }
    var clauses = new LockingClauses(context);
    Command rewritten = clauses.command(command);
    if (LockingClauses.occurIn(rewritten)) {
      throw new UnsupportedSqlException(
          "FOR UPDATE is not supported here; lock the rows with a separate SELECT");
    }
    return runWithoutLocks(rewritten, true, context).with(clauses.locking());
  }

  private static Run runWithoutLocks(
      Command command, boolean postgresOnly, TranslationContext context) {
    boolean isQueryOrDml =
        switch (command) {
          case Select _, Insert _, Update _, Delete _, Command.Explain _ -> true;
          default -> false;
        };
    boolean isTyped =
        isQueryOrDml
            && context.dialect() == Dialect.POSTGRES
            && !TypedTranslator.readsOnlyCatalogs(command, context.schema());
    Translator translator =
        isTyped
            ? new TypedTranslator(context, () -> columns(command))
            : new Translator(context, () -> columns(command));
    var dml = new DmlTranslator(translator);
    Command translated =
        isQueryOrDml
            ? dml.command(
                isTyped
                    ? TypedWrites.rewrite(
                        command, Objects.requireNonNullElse(context.schema(), Schema.EMPTY))
                    : command)
            : DdlTranslator.translate(command, postgresOnly, translator);
    if (isTyped) {
      translated = RowChecks.addTo(translated, context);
    }
    List<Output> outputs =
        translated instanceof Select select ? translator.outputs(select) : dml.outputs();
    boolean changed =
        postgresOnly
            || translator.hasChanged()
            || isQueryOrDml && context.dialect() == Dialect.POSTGRES
            || !isQueryOrDml && !translated.equals(command);
    String sql = changed ? DdlTranslator.withoutSchema(translated).sql() : originalText(command);
    int offset = command.span().start();
    return new Run(
        Tags.of(command),
        sql,
        translator.types.parameters(),
        outputs,
        translator.usesCatalogs(),
        changed ? new ErrorPositionMapper(sql, command.span()) : at -> at + offset);
  }

  private static Set<String> columns(Node node) {
    var names = new HashSet<String>();
    node.walk(
        child -> {
          if (child instanceof Expression.Column column) {
            names.add(column.name().folded());
          }
          return true;
        });
    return names;
  }

  /// Returns the original text, with `?1` for `$1` and, in DDL, `t` for `public.t`.
  private static String originalText(Command command) {
    int offset = command.span().start();
    String text = command.span().text();
    var sql = new StringBuilder(text);
    if (text.indexOf('$') >= 0) {
      command.walk(
          node -> {
            if (node instanceof Expression.Parameter parameter && parameter.name() == null) {
              sql.setCharAt(parameter.span().start() - offset, '?');
            }
            return true;
          });
    }
    Name schema = DdlTranslator.schema(command);
    if (schema != null && schema.is("public")) {
      int start = schema.span().start() - offset;
      sql.delete(start, sql.indexOf(".", start) + 1);
    }
    return sql.toString();
  }
}
