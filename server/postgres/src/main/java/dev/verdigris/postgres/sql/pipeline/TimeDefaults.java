package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Update;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Supplies the values of defaults such as `now()` in the `postgres` dialect. SQLite would use the time
/// of the statement in UTC, whereas PostgreSQL uses the start of the transaction in the session's zone.
public final class TimeDefaults {
  /// The argument of SQLite's date functions in a default that was written as the session's time.
  /// SQLite ignores its case, which distinguishes it from a default that means UTC.
  public static final String SESSION_TIME = "'NOW'";

  /// Like [#SESSION_TIME], for `clock_timestamp()`.
  public static final String CLOCK_TIME = "'NOw'";

  /// The value for each column with such a default, by the column's name in lowercase.
  private final Map<String, Expression> values = new LinkedHashMap<>();

  private final CreateTable table;

  private TimeDefaults(CreateTable table) {
    this.table = table;
    for (ColumnDefinition column : table.columns()) {
      Expression value = valueOf(column);
      if (value != null) {
        values.put(column.name().folded(), value);
      }
    }
  }

  /// Returns the PostgreSQL expression for a column's default, or null if it is not a current time.
  public static @Nullable Expression valueOf(ColumnDefinition column) {
    return column.constraints().stream()
        .filter(Constraint.Default.class::isInstance)
        .flatMap(stored -> stored.findAll(Call.class).stream())
        .map(TimeDefaults::value)
        .filter(Objects::nonNull)
        .reduce((_, later) -> later)
        .orElse(null);
  }

  /// Returns the PostgreSQL expression for a call of a date function in a default, or null.
  private static @Nullable Expression value(Call call) {
    Expression value = null;
    for (Expression argument : call.arguments()) {
      if (argument instanceof Literal literal && literal.text().equals(SESSION_TIME)) {
        value = Expression.call("now");
      } else if (argument instanceof Literal literal && literal.text().equals(CLOCK_TIME)) {
        value = Expression.call("clock_timestamp");
      } else if (value != null && argument instanceof Literal modifier) {
        value =
            modifier.text().equals("'start of day'")
                ? new Expression.Cast(value, "date", Span.SYNTHETIC)
                : new Binary(
                    value,
                    BinaryOperator.PLUS,
                    new Expression.Cast(modifier, "interval", Span.SYNTHETIC));
      }
    }
    return value;
  }

  /// Returns a statement that specifies these values, or the same statement if it needs none.
  static Command rewrite(Command command, Schema schema) {
    Source.Table target =
        command instanceof Insert insert
            ? insert.table()
            : command instanceof Update update ? update.table() : null;
    CreateTable table = target == null ? null : schema.definition(target.name().text());
    if (table == null) {
      return command;
    }
    var defaults = new TimeDefaults(table);
    if (!(command instanceof Insert insert) || hasOnlyValues(insert.rows())) {
      defaults.addSequences();
    }
    if (defaults.values.isEmpty()) {
      return command;
    }
    return command instanceof Insert insert
        ? defaults.insert(insert)
        : defaults.update((Update) command);
  }

  /// In a query, a generated value would defeat `DISTINCT` and ignore `ORDER BY`.
  private static boolean hasOnlyValues(@Nullable Select rows) {
    return rows == null || (rows.core() instanceof Select.Values && rows.arms().isEmpty());
  }

  /// Also supplies the generated columns other than the key, so that `lastval` and `currval` report
  /// their values.
  private void addSequences() {
    for (ColumnDefinition column : table.columns()) {
      if (!column.type().startsWith("pg_int")
          && column.constraints().stream().anyMatch(GeneratedDefault::is)) {
        String name = table.name().text();
        Expression value =
            Expression.call(
                Sequences.RECORD_FUNCTION,
                Literal.text(Sequences.nameOf(name, column.name().text())),
                Expression.call(GeneratedDefault.FUNCTION, Literal.text(name)),
                Literal.integer(1));
        values.put(column.name().folded(), new Expression.Cast(value, "int8", Span.SYNTHETIC));
      }
    }
  }

  private Insert insert(Insert insert) {
    List<Name> listed =
        !insert.columns().isEmpty() || insert.rows() == null
            ? insert.columns()
            : table.columns().stream()
                .filter(column -> !column.has(Constraint.Generated.class))
                .map(ColumnDefinition::name)
                .toList();
    List<Name> omitted =
        table.columns().stream()
            .map(ColumnDefinition::name)
            .filter(
                name -> values.containsKey(name.folded()) && listed.stream().noneMatch(name::is))
            .toList();
    List<Expression> added =
        omitted.stream().map(name -> Objects.requireNonNull(values.get(name.folded()))).toList();
    Select written = insert.rows();
    Select rows =
        written == null
            ? new Select(
                new Select.Values(List.of(new Select.Tuple(added, Span.SYNTHETIC)), Span.SYNTHETIC))
            : written
                .withCore(extended(written.core(), listed, added))
                .withArms(
                    written.arms().stream()
                        .map(arm -> arm.withCore(extended(arm.core(), listed, added)))
                        .toList());
    return insert
        .withRows(Stream.concat(insert.columns().stream(), omitted.stream()).toList(), rows)
        .withUpserts(
            insert.upserts().stream()
                .map(upsert -> upsert.withUpdate(assignments(upsert.assignments()), upsert.where()))
                .toList());
  }

  /// Replaces `DEFAULT` in the values for `columns`, and appends further values.
  private Select.Core extended(Select.Core core, List<Name> columns, List<Expression> added) {
    if (core instanceof Select.Plain plain) {
      var all = new ArrayList<>(plain.columns());
      added.forEach(value -> all.add(new ResultColumn.Single(value, null)));
      return plain.withColumns(all);
    }
    var tuples = new ArrayList<Select.Tuple>();
    for (Select.Tuple tuple : ((Select.Values) core).tuples()) {
      var row = new ArrayList<>(tuple.values());
      for (int i = 0; i < Math.min(row.size(), columns.size()); i++) {
        row.set(i, orDefault(row.get(i), columns.get(i)));
      }
      row.addAll(added);
      tuples.add(new Select.Tuple(row, tuple.span()));
    }
    return new Select.Values(tuples, core.span());
  }

  private Update update(Update update) {
    return update.withAssignments(assignments(update.assignments()));
  }

  private List<Update.Assignment> assignments(List<Update.Assignment> written) {
    return written.stream()
        .map(each -> each.withValue(orDefault(each.value(), each.columns().getFirst())))
        .toList();
  }

  private Expression orDefault(Expression written, Name column) {
    return written.isCallOf("default") ? values.getOrDefault(column.folded(), written) : written;
  }
}
