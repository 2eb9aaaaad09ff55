package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Update;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds to a translated write what PostgreSQL does for each row and SQLite does not. The work is one
/// more `RETURNING` column, which clients do not receive. Most statements need none.
public final class RowChecks {
  /// The name of the added column.
  public static final String COLUMN = "pg row checks";

  /// `pg_written(key…)` records that the statement has inserted or updated a row.
  public static final String WRITTEN = "pg_written";

  /// `pg_unwritten(key…)` fails if the row was recorded, and otherwise returns true.
  public static final String UNWRITTEN = "pg_unwritten";

  /// `pg_fail(sqlstate, message)` raises an error.
  public static final String FAIL = "pg_fail";

  /// `pg_fold(function, text)` applies `lower` or `upper` to all Unicode letters.
  public static final String FOLD = "pg_fold";

  /// `pg_spellings(function, character)` returns a JSON array of the characters that SQLite's
  /// `lower` or `upper` may return where [#FOLD] returns this one.
  public static final String SPELLINGS = "pg_spellings";

  private RowChecks() {}

  /// Returns the statement with its checks, or the same statement if it needs none.
  static Command addTo(Command translated, TranslationContext context) {
    return switch (translated) {
      case Insert insert -> insert(insert, context);
      case Update update -> update(update, context);
      default -> translated;
    };
  }

  private static Insert insert(Insert insert, TranslationContext context) {
    CreateTable table = context.schema().definition(insert.table().name().text());
    if (table == null) {
      return insert;
    }
    boolean resolvesConflicts = !insert.upserts().isEmpty() || insert.conflict() != null;
    var checks =
        new ArrayList<>(new DefinitionChecks(table, context).ofWrite(_ -> true, resolvesConflicts));
    if (!resolvesConflicts) { // otherwise, the stored values may not be the generated ones
      checks.addAll(sequenceValues(insert, table));
    }
    List<Insert.Upsert> upserts = insert.upserts();
    if (mayUpdateOwnRows(insert)) {
      checks.add(withKey(WRITTEN, table, null));
      upserts =
          List.of(
              guarded(upserts.getFirst(), withKey(UNWRITTEN, table, insert.table().exposedName())));
    }
    return checks.isEmpty()
        ? insert
        : insert.withUpserts(upserts).withReturning(returning(insert.returning(), checks));
  }

  /// Only SQLite accepts several `ON CONFLICT` clauses, or `DO UPDATE` without a conflict target.
  private static boolean mayUpdateOwnRows(Insert insert) {
    Select rows = insert.rows();
    return insert.upserts().size() == 1
        && !insert.upserts().getFirst().assignments().isEmpty()
        && !insert.upserts().getFirst().target().isEmpty()
        && rows != null
        && !(rows.arms().isEmpty()
            && rows.core() instanceof Select.Values values
            && values.tuples().size() == 1);
  }

  private static Expression withKey(String function, CreateTable table, @Nullable Name qualifier) {
    List<Name> key = TableConstraints.primaryKey(table);
    return new Expression.Call(
        Name.of(function),
        (key.isEmpty() ? List.of(Name.of("_rowid_")) : key)
            .stream().<Expression>map(name -> new Column(null, qualifier, name)).toList());
  }

  /// PostgreSQL rejects a row that occurs twice even if the condition would skip it.
  private static Insert.Upsert guarded(Insert.Upsert upsert, Expression isUnwritten) {
    Expression where = upsert.where();
    return upsert.withUpdate(
        upsert.assignments(), where == null ? isUnwritten : when(isUnwritten, where));
  }

  /// Records the values of omitted generated columns for `lastval` and `currval`. The server
  /// records the key, and [TimeDefaults] lists the columns where it can.
  private static List<Expression> sequenceValues(Insert insert, CreateTable table) {
    if (insert.columns().isEmpty() && insert.rows() != null) {
      return List.of();
    }
    return table.columns().stream()
        .filter(column -> column.constraints().stream().anyMatch(GeneratedDefault::is))
        .map(ColumnDefinition::name)
        .filter(name -> insert.columns().stream().noneMatch(name::is))
        .<Expression>map(name ->
            Expression.call(
                Sequences.RECORD_FUNCTION,
                Literal.text(Sequences.nameOf(table.name().text(), name.text())),
                new Column(null, null, name),
                Literal.integer(1)))
        .toList();
  }

  private static Update update(Update update, TranslationContext context) {
    CreateTable table = context.schema().definition(update.table().name().text());
    if (table == null) {
      return update;
    }
    List<Name> assigned =
        update.assignments().stream().flatMap(each -> each.columns().stream()).toList();
    List<Expression> checks =
        new DefinitionChecks(table, context)
            .ofWrite(name -> assigned.stream().anyMatch(name::is), update.conflict() != null);
    return checks.isEmpty() ? update : update.withReturning(returning(update.returning(), checks));
  }

  private static List<ResultColumn> returning(List<ResultColumn> own, List<Expression> checks) {
    var columns = new ArrayList<>(own);
    columns.add(new ResultColumn.Single(all(checks), Name.inQuotes(COLUMN)));
    return columns;
  }

  /// Returns an expression that evaluates each of one or more checks.
  public static Expression all(List<Expression> checks) {
    if (checks.size() == 1) {
      return checks.getFirst();
    }
    int half = checks.size() / 2; // SQLite limits the depth of expressions
    return new Expression.Binary(
        all(checks.subList(0, half)), BinaryOperator.IS, all(checks.subList(half, checks.size())));
  }

  static Expression when(Expression condition, Expression result) {
    return Expression.when(condition, result, null);
  }

  public static Expression fail(String sqlState, String message) {
    return Expression.call(FAIL, Literal.text(sqlState), Literal.text(message));
  }
}
