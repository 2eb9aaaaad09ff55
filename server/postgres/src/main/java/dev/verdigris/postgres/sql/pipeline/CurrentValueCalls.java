package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.Sequence;
import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Update;
import java.util.List;

/// Rejects the calls of `lastval` and `currval` that, in PostgreSQL, could return a value which the
/// same statement generates for a default. The session learns these values only when the statement
/// ends.
final class CurrentValueCalls {
  private CurrentValueCalls() {}

  /// @throws UnsupportedSqlException if the statement has such a call
  static void check(Command command, Schema schema) {
    if (command instanceof Insert insert) {
      requireNone(insert.returning());
      check(insert, insert.table(), schema);
    } else if (command instanceof Update update) {
      if (update.assignments().stream().anyMatch(set -> set.value().isCallOf("default"))) {
        requireNone(update.returning());
      }
      check(update, update.table(), schema);
    }
  }

  private static void requireNone(List<ResultColumn> returning) {
    for (ResultColumn column : returning) {
      List<Call> calls = calls(column);
      if (!calls.isEmpty()) {
        throw new UnsupportedSqlException(
            calls.getFirst().function().folded()
                + " is not supported in RETURNING; return the generated column instead");
      }
    }
  }

  private static void check(Command write, Source.Table target, Schema schema) {
    List<Call> calls = calls(write);
    CreateTable table = calls.isEmpty() ? null : schema.definition(target.name().text());
    if (table == null) {
      return;
    }
    for (int position = 0; position < table.columns().size(); position++) {
      ColumnDefinition column = table.columns().get(position);
      if (!isGenerated(column) || !usesDefault(write, column, position)) {
        continue;
      }
      String sequence = Sequences.nameOf(table.name().text(), column.name().text());
      for (Call call : calls) {
        if (reads(call, sequence, schema)) {
          throw new UnsupportedSqlException(
              ("%s is not supported in a statement that generates a value of sequence \"%s\"; use"
                      + " currval of another sequence, or read the value before the statement")
                  .formatted(call.function().folded(), sequence));
        }
      }
    }
  }

  private static List<Call> calls(Node tree) {
    return tree.findAll(Call.class).stream()
        .filter(call -> call.isCallOf("lastval") || call.isCallOf("currval"))
        .toList();
  }

  private static boolean isGenerated(ColumnDefinition column) {
    GeneratedDefault.Kind kind = GeneratedDefault.kind(column);
    return kind == null
        ? !column.name().is(HiddenKey.COLUMN)
            && column.constraints().stream().anyMatch(GeneratedDefault::is)
        : kind != GeneratedDefault.Kind.NONE;
  }

  /// @param position the column's index in its table
  private static boolean usesDefault(Command write, ColumnDefinition column, int position) {
    if (!(write instanceof Insert insert)) {
      return setsDefault(((Update) write).assignments(), column);
    }
    int index =
        insert.columns().isEmpty() ? position : IdentityColumns.indexOf(column, insert.columns());
    Select rows = insert.rows();
    return rows == null
        || index < 0
        || rows.core() instanceof Select.Values values
            && values.tuples().stream().anyMatch(row -> isDefaultAt(row.values(), index))
        || insert.upserts().stream().anyMatch(upsert -> setsDefault(upsert.assignments(), column));
  }

  private static boolean isDefaultAt(List<Expression> row, int index) {
    return index >= row.size() || row.get(index).isCallOf("default");
  }

  private static boolean setsDefault(List<Update.Assignment> assignments, ColumnDefinition column) {
    return assignments.stream()
        .anyMatch(set ->
            set.value().isCallOf("default") && IdentityColumns.indexOf(column, set.columns()) >= 0);
  }

  private static boolean reads(Call call, String sequence, Schema schema) {
    if (call.arguments().isEmpty()) {
      return true;
    }
    Sequence read = SequenceCalls.sequence(call.arguments().getFirst(), schema);
    return read != null && read.name().equalsIgnoreCase(sequence);
  }
}
