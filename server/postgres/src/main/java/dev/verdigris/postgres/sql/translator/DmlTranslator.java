package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.postgres.sql.translator.Scope.Relation;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.With;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Translates `INSERT`, `UPDATE` and `DELETE` statements.
public final class DmlTranslator {
  private final Translator translator;

  private List<Output> outputs = List.of();

  public DmlTranslator(Translator translator) {
    this.translator = translator;
  }

  /// Returns the columns of the `RETURNING` clause; empty if there is none.
  public List<Output> outputs() {
    return outputs;
  }

  /// Translates a statement. Queries are delegated to the [Translator], and DDL is returned
  /// unchanged.
  public Command command(Command command) {
    return switch (command) {
      case Select select -> translator.result(select);
      case Insert insert -> insert(insert);
      case Update update -> update(update);
      case Delete delete -> delete(delete);
      case Command.Explain explain ->
          new Command.Explain(explain.queryPlan(), command(explain.command()), explain.span());
      default -> command;
    };
  }

  private @Nullable With with(@Nullable With with) {
    return with == null ? null : translator.with(with);
  }

  private @Nullable Expression optional(@Nullable Expression expression) {
    return expression == null ? null : translator.condition(expression);
  }

  private List<ResultColumn> returning(List<ResultColumn> clause, Source.Table table) {
    List<ResultColumn> written = translator.returned(clause);
    List<ResultColumn> translated =
        written.stream()
            .map(column -> {
              if (column instanceof ResultColumn.AllOf all && all.table().is(table.exposedName())) {
                translator.markChanged();
                // SQLite allows only an unqualified * here
                return new ResultColumn.All(all.span());
              }
              return translator.resultColumn(column);
            })
            .toList();
    outputs = translator.outputs(written, translated);
    return translated;
  }

  // INSERT.

  private Insert insert(Insert insert) {
    With with = with(insert.with());
    translator.enter(new Scope(translator.scope()));
    Insert plain = withoutDefaults(insert);
    Select rows = plain.rows() == null ? null : rows(plain.rows(), insert.table(), targets(plain));
    var table = (Source.Table) translator.source(insert.table());
    if (rows != null && !insert.upserts().isEmpty()) {
      rows = disambiguateUpsert(rows);
    }
    List<Insert.Upsert> upserts =
        insert.upserts().stream().map(upsert -> upsert(upsert, insert.table())).toList();
    return new Insert(
        with,
        insert.conflict(),
        table,
        plain.columns(),
        rows,
        upserts,
        returning(insert.returning(), table),
        insert.span());
  }

  /// Translates the inserted rows. SQLite has no `DEFAULT` in `VALUES`, so it is replaced with the
  /// column's stored default, which needs no translation.
  private Select rows(Select written, Source.Table table, List<String> targets) {
    if (!(written.core() instanceof Select.Values values) || !hasDefault(values)) {
      return translator.insertedRows(written, types(table, targets));
    }
    Select rows =
        translator.insertedRows(
            written.withCore(replaceDefaults(values, values, _ -> Literal.NULL)),
            types(table, targets));
    if (!(rows.core() instanceof Select.Values translated)
        || targets.size() < values.tuples().getFirst().values().size()) {
      throw new UnsupportedSqlException("DEFAULT in VALUES requires a column for each value");
    }
    translator.markChanged();
    return rows.withCore(
        replaceDefaults(values, translated, column -> storedDefault(table, targets.get(column))));
  }

  private static boolean hasDefault(Select.Values values) {
    return values.tuples().stream()
        .anyMatch(tuple -> tuple.values().stream().anyMatch(value -> value.isCallOf("default")));
  }

  /// Replaces the values of `rows` that are `DEFAULT` in `written`, by the index of their column.
  private static Select.Values replaceDefaults(
      Select.Values written, Select.Values rows, IntFunction<Expression> replacement) {
    var tuples = new ArrayList<Select.Tuple>();
    for (int row = 0; row < rows.tuples().size(); row++) {
      var values = new ArrayList<>(rows.tuples().get(row).values());
      for (int column = 0; column < values.size(); column++) {
        if (written.tuples().get(row).values().get(column).isCallOf("default")) {
          values.set(column, replacement.apply(column));
        }
      }
      tuples.add(new Select.Tuple(values, rows.tuples().get(row).span()));
    }
    return new Select.Values(tuples, rows.span());
  }

  /// Returns NULL for a column without a default, which also requests a generated key.
  private Expression storedDefault(Source.Table table, String column) {
    CreateTable definition = translator.schema().definition(table.name().text());
    if (definition == null) {
      throw new UnsupportedSqlException(
          "DEFAULT is supported here only for an existing table; omit the column instead");
    }
    for (ColumnDefinition each : definition.columns()) {
      for (Constraint constraint : each.constraints()) {
        if (each.name().is(column) && constraint instanceof Constraint.Default(var value, var _)) {
          // In a default, SQLite reads a bare word as a string.
          return value instanceof Column word && !word.name().is("true") && !word.name().is("false")
              ? Literal.text(word.name().text())
              : value;
        }
      }
    }
    return Literal.NULL;
  }

  /// Removes the columns whose value is `DEFAULT` in every row, as long as one row or column remains.
  private Insert withoutDefaults(Insert insert) {
    if (insert.rows() == null
        || !(insert.rows().core() instanceof Select.Values values)
        || !hasDefault(values)) {
      return insert;
    }
    if (values.tuples().stream().map(tuple -> tuple.values().size()).distinct().count() > 1) {
      throw new UnsupportedSqlException("42601", "VALUES lists must all be the same length");
    }
    List<Name> columnNames = insert.columns();
    if (columnNames.isEmpty()) {
      columnNames = targets(insert).stream().map(Name::of).toList();
    }
    var columns = new ArrayList<Name>();
    var kept = new ArrayList<Integer>();
    for (int i = 0; i < values.tuples().getFirst().values().size(); i++) {
      int column = i;
      if (!values.tuples().stream()
          .allMatch(tuple -> tuple.values().get(column).isCallOf("default"))) {
        kept.add(i);
        if (i < columnNames.size()) {
          columns.add(columnNames.get(i));
        }
      }
    }
    if (kept.isEmpty() && values.tuples().size() > 1) {
      kept.add(0);
      columnNames.stream().limit(1).forEach(columns::add);
    }
    Select rows =
        kept.isEmpty()
            ? null
            : insert
                .rows()
                .withCore(
                    new Select.Values(
                        values.tuples().stream()
                            .map(tuple ->
                                new Select.Tuple(
                                    kept.stream().map(tuple.values()::get).toList(), tuple.span()))
                            .toList(),
                        values.span()));
    if (columns.size() < kept.size()) {
      throw new UnsupportedSqlException("DEFAULT in VALUES requires a column for each value");
    }
    translator.markChanged();
    return insert.withRows(columns, rows);
  }

  /// Returns the target columns, or an empty list if they are unknown.
  private List<String> targets(Insert insert) {
    if (!insert.columns().isEmpty()) {
      return insert.columns().stream().map(Name::text).toList();
    }
    List<KnownColumn> columns = translator.columns(insert.table().name().text());
    return columns == null ? List.of() : columns.stream().map(KnownColumn::name).toList();
  }

  private static List<TypeHint> types(Source.Table table, List<String> columns) {
    return columns.stream()
        .<TypeHint>map(column -> new TypeHint.OfColumn(table.name().text(), column))
        .toList();
  }

  /// Adds a `WHERE` clause if needed. Without one, SQLite parses the `ON` of `ON CONFLICT` as a
  /// join condition.
  private Select disambiguateUpsert(Select rows) {
    if (!rows.arms().isEmpty()
        || !(rows.core() instanceof Select.Plain plain)
        || plain.from() == null
        || plain.where() != null
        || !plain.groupBy().isEmpty()
        || !rows.orderBy().isEmpty()
        || rows.limit() != null) {
      return rows;
    }
    translator.markChanged();
    return rows.withCore(plain.withWhere(Literal.integer(1)));
  }

  private Insert.Upsert upsert(Insert.Upsert upsert, Source.Table table) {
    List<OrderTerm> target = upsert.target();
    if (!target.isEmpty()
        && target.getFirst().expression() instanceof Expression.Call call
        && call.function().is("on constraint")) {
      String constraint = ((Column) call.arguments().getFirst()).name().text();
      List<String> columns = translator.schema().uniqueColumns(table.name().text(), constraint);
      target =
          columns.stream()
              .map(column -> new OrderTerm(new Column(null, null, Name.of(column))))
              .toList();
    } else {
      target =
          target.stream()
              .map(term -> term.withExpression(translator.indexExpression(term.expression())))
              .toList();
    }
    Expression targetWhere =
        upsert.targetWhere() == null ? null : translator.indexExpression(upsert.targetWhere());
    translator
        .scope()
        .add(
            new Relation(
                Name.of("excluded"), table.name().text(), translator.columns(table.name().text())));
    List<Update.Assignment> assignments = assignments(upsert.assignments(), table);
    Expression where = optional(upsert.where());
    translator.scope().relations().removeLast();
    return new Insert.Upsert(target, targetWhere, assignments, where, upsert.span());
  }

  // UPDATE and DELETE.

  private List<Update.Assignment> assignments(
      List<Update.Assignment> assignments, Source.Table table) {
    return assignments.stream()
        .map(assignment -> {
          List<String> columns = assignment.columns().stream().map(Name::text).toList();
          if (assignment.value().isCallOf("default")) {
            translator.markChanged();
            return assignment.withValue(storedDefault(table, columns.getFirst()));
          }
          return assignment.withValue(
              translator.assignment(assignment.value(), types(table, columns)));
        })
        .toList();
  }

  private Update update(Update update) {
    With with = with(update.with());
    translator.enter(new Scope(translator.scope()));
    var table = (Source.Table) translator.source(update.table());
    From from = update.from() == null ? null : translator.from(update.from());
    List<Update.Assignment> assignments = assignments(update.assignments(), update.table());
    Expression where = optional(update.where());
    return update
        .withRows(with, table, from, where)
        .withAssignments(assignments)
        .withReturning(returning(update.returning(), table))
        .withOrderAndLimit(translator);
  }

  private Delete delete(Delete delete) {
    With with = with(delete.with());
    translator.enter(new Scope(translator.scope()));
    var table = (Source.Table) translator.source(delete.table());
    Expression where = optional(delete.where());
    return delete
        .withRows(with, table, where)
        .withReturning(returning(delete.returning(), table))
        .withOrderAndLimit(translator);
  }
}
