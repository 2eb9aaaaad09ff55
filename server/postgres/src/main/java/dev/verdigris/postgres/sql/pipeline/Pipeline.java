package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.SearchPaths;
import dev.verdigris.postgres.sql.translator.DmlTranslator;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.translator.Translator;
import dev.verdigris.postgres.sql.translator.UntypedTranslator;
import dev.verdigris.postgres.sql.typed.TypedTranslator;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.With;
import java.util.List;

/// Turns a parsed statement into SQL for SQLite. Both dialects take the same steps, and the `sqlite`
/// dialect skips those that give a statement PostgreSQL's meaning:
///
/// 1. `postgres` only: list the columns of an `INSERT` without the hidden key; [CurrentValueCalls]
/// 2. [SequenceCalls]
/// 3. [LockingClauses]
/// 4. `postgres` only: [TypedWrites]
/// 5. the [Translator], which in `postgres` resolves every type
/// 6. `postgres` only: [RowChecks]
/// 7. print the tree, or keep the client's text if nothing has changed
public final class Pipeline {
  private Pipeline() {}

  /// Checks a client's statement against the `search_path` and the identity columns.
  ///
  /// @throws UnsupportedSqlException if the statement is rejected
  public static void check(Command command, TranslationContext context) {
    Schema schema = context.schema();
    if (context.isPostgres()) {
      SearchPaths.check(command, schema);
      IdentityColumns.check(command, schema);
    }
  }

  /// @param postgresOnly whether SQLite cannot parse the original text
  /// @throws UnsupportedSqlException if the statement has no SQLite equivalent
  public static Run run(Command written, boolean postgresOnly, TranslationContext context) {
    Command command = written;
    if (context.isPostgres()) {
      command = withoutHiddenKey(command, context.schema());
      CurrentValueCalls.check(command, context.schema());
    }
    SequenceCalls.Rewritten sequences = SequenceCalls.rewrite(command, context);
    command = sequences.command();
    boolean isRewritten = postgresOnly || command != written;

    Locking locking = LockingClauses.awaitedBy(command, context);
    if (isRewritten && LockingClauses.occurIn(command)) {
      var clauses = new LockingClauses(context);
      command = clauses.command(command);
      locking = clauses.locking();
      if (LockingClauses.occurIn(command)) {
        throw new UnsupportedSqlException(
            "FOR UPDATE is not supported here; lock the rows with a separate SELECT");
      }
    }
    // Like a locking query, a query that generates values runs on the writer.
    if (sequences.generatesValues()
        && locking instanceof Locking.None
        && command instanceof Select) {
      locking = new Locking.Acquires(List.of());
    }
    return translate(command, isRewritten, context).with(locking);
  }

  private static Command withoutHiddenKey(Command command, Schema schema) {
    if (!(command instanceof Insert insert)) {
      return command;
    }
    CreateTable table = schema.definition(insert.table().name().text());
    return table == null ? insert : HiddenKey.withColumnList(insert, table);
  }

  private static Run translate(Command command, boolean mustPrint, TranslationContext context) {
    boolean isQueryOrDml =
        switch (command) {
          case Select _, Insert _, Update _, Delete _, Command.Explain _ -> true;
          default -> false;
        };
    boolean isTyped =
        isQueryOrDml && context.isPostgres() && !readsOnlyCatalogs(command, context.schema());
    Translator translator =
        isTyped ? new TypedTranslator(context, command) : new UntypedTranslator(context, command);
    var dml = new DmlTranslator(translator);
    Command tree = isTyped ? TypedWrites.rewrite(command, context.schema()) : command;
    tree = isQueryOrDml ? dml.command(tree) : DdlTranslator.translate(tree, mustPrint, translator);
    tree = isTyped ? RowChecks.addTo(tree, context) : tree;

    boolean changed =
        mustPrint
            || translator.hasChanged()
            || (isQueryOrDml ? context.isPostgres() : !tree.equals(command));
    String sql = changed ? DdlTranslator.withoutSchema(tree).sql() : originalText(command);
    int offset = command.span().start();
    return new Run(
        Tags.of(command),
        sql,
        translator.types.parameters(),
        tree instanceof Select select ? translator.outputs(select) : dml.outputs(),
        translator.usesCatalogs(),
        changed ? new ErrorPositionMapper(sql, command.span()) : at -> at + offset,
        Locking.NONE);
  }

  /// Returns whether a statement reads catalog tables and no others. Tools depend on many types and
  /// functions there that have no typed rules, so such a statement is translated without types.
  private static boolean readsOnlyCatalogs(Command command, Schema schema) {
    boolean readsCatalog = false;
    List<With.Table> ctes = command.findAll(With.Table.class);
    for (Source.Table table : command.findAll(Source.Table.class)) {
      Name qualifier = table.schema();
      String name = table.name().folded();
      if (qualifier != null && (qualifier.is("pg_catalog") || qualifier.is("information_schema"))) {
        readsCatalog = true;
      } else if (ctes.stream().noneMatch(cte -> cte.name().is(name))) {
        if (schema.columns(name) != null) {
          return false;
        }
        readsCatalog |= name.startsWith("pg_");
      }
    }
    return readsCatalog;
  }

  /// Returns the original text, with `?1` for `$1` and, in DDL, `t` for `public.t`.
  private static String originalText(Command command) {
    int offset = command.span().start();
    String text = command.span().text();
    var sql = new StringBuilder(text);
    if (text.indexOf('$') >= 0) {
      for (Expression.Parameter parameter : command.findAll(Expression.Parameter.class)) {
        if (parameter.name() == null) {
          sql.setCharAt(parameter.span().start() - offset, '?');
        }
      }
    }
    Name schema = DdlTranslator.schema(command);
    if (schema != null && schema.is("public")) {
      int start = schema.span().start() - offset;
      sql.delete(start, sql.indexOf(".", start) + 1);
    }
    return sql.toString();
  }
}
