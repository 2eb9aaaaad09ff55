package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.GeneratedDefault.Kind;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Update;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rejects statements that write to a column that is `GENERATED ALWAYS AS IDENTITY`.
final class IdentityColumns {
  private static final String GENERATED_ALWAYS = "428C9";
  private static final Pattern OVERRIDING =
      Pattern.compile("(?i)\\bOVERRIDING\\s++(SYSTEM|USER)\\s++VALUE\\b");

  private IdentityColumns() {}

  /// @throws UnsupportedSqlException if the statement supplies a value for such a column
  static void check(Command command, Schema schema) {
    if (command instanceof Update update) {
      check(update.assignments(), columns(update.table(), schema));
    } else if (command instanceof Insert insert) {
      List<ColumnDefinition> columns = columns(insert.table(), schema);
      insert.upserts().forEach(upsert -> check(upsert.assignments(), columns));
      Select rows = insert.rows();
      if (rows != null) {
        check(insert, rows, columns);
      }
    }
  }

  private static List<ColumnDefinition> columns(Source.Table table, Schema schema) {
    CreateTable definition = schema.definition(table.name().text());
    return definition == null ? List.of() : definition.columns();
  }

  private static void check(List<Update.Assignment> assignments, List<ColumnDefinition> columns) {
    for (ColumnDefinition column : columns) {
      for (Update.Assignment assignment : assignments) {
        int index = indexOf(column, assignment.columns());
        if (index >= 0
            && assignment.value().isCallOf("default")
            && column.has(Constraint.Generated.class)) {
          throw new UnsupportedSqlException(
              "setting a generated column to DEFAULT is not supported; omit the column "
                  + column.name().text());
        }
        if (index < 0 || GeneratedDefault.kind(column) != Kind.IDENTITY_ALWAYS) {
          continue;
        }
        if (!assignment.value().isCallOf("default")) {
          throw new UnsupportedSqlException(
              GENERATED_ALWAYS,
              "column \"" + column.name().text() + "\" can only be updated to DEFAULT");
        }
      }
    }
  }

  private static void check(Insert insert, Select rows, List<ColumnDefinition> columns) {
    for (int position = 0; position < columns.size(); position++) {
      ColumnDefinition column = columns.get(position);
      Kind kind = GeneratedDefault.kind(column);
      if (kind != Kind.IDENTITY_ALWAYS && kind != Kind.IDENTITY_BY_DEFAULT
          || !supplies(
              rows, insert.columns().isEmpty() ? position : indexOf(column, insert.columns()))) {
        continue;
      }
      Matcher overriding =
          OVERRIDING
              .matcher(insert.span().text())
              .region(0, Math.max(0, rows.span().start() - insert.span().start()));
      if (!overriding.find()) {
        if (kind == Kind.IDENTITY_ALWAYS) {
          throw new UnsupportedSqlException(
              GENERATED_ALWAYS,
              "cannot insert a non-DEFAULT value into column \"%s\", which is GENERATED ALWAYS; use OVERRIDING SYSTEM VALUE"
                  .formatted(column.name().text()));
        }
      } else if (overriding.group(1).equalsIgnoreCase("USER")) {
        throw new UnsupportedSqlException(
            "OVERRIDING USER VALUE is not supported; omit the column " + column.name().text());
      }
    }
  }

  /// Returns whether any row has a value other than `DEFAULT` at this index.
  private static boolean supplies(Select rows, int index) {
    return index >= 0
        && (!(rows.core() instanceof Select.Values values)
            || values.tuples().stream()
                .anyMatch(row ->
                    index < row.values().size() && !row.values().get(index).isCallOf("default")));
  }

  static int indexOf(ColumnDefinition column, List<Name> names) {
    for (int index = 0; index < names.size(); index++) {
      if (names.get(index).is(column.name())) {
        return index;
      }
    }
    return -1;
  }
}
