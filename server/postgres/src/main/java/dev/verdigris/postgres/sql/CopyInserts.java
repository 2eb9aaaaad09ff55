package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.ddl.StoredValues;
import dev.verdigris.postgres.sql.pipeline.DefinitionChecks;
import dev.verdigris.postgres.sql.pipeline.RowChecks;
import dev.verdigris.postgres.sql.pipeline.TimeDefaults;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/// Builds the statement with which `COPY FROM` inserts each row.
public final class CopyInserts {
  private CopyInserts() {}

  /// Returns an `INSERT` for SQLite. In the `postgres` dialect, it also supplies the [TimeDefaults]
  /// and has the [RowChecks].
  ///
  /// @param columns the copied columns, each of which gets a parameter
  public static String sql(String table, List<String> columns, TranslationContext context) {
    Name target = Name.of(table);
    var names = new ArrayList<>(columns.stream().map(Name::of).toList());
    var values = new ArrayList<>(Collections.nCopies(columns.size(), "?"));
    Schema schema = context.schema();
    CreateTable definition = context.isPostgres() ? schema.definition(table) : null;
    String returning = "";
    if (definition != null) {

      var stored = new StoredValues(context, constant -> constant);
      for (ColumnDefinition column : definition.columns()) {
        Expression value = TimeDefaults.valueOf(column);
        if (value != null && names.stream().noneMatch(column.name()::is)) {
          names.add(column.name());
          values.add(stored.assigned(value, column.type(), target, List.of()).sql());
        }
      }
      List<Expression> checks = new DefinitionChecks(definition, context).ofWrite(_ -> true, false);
      returning = checks.isEmpty() ? "" : " RETURNING " + RowChecks.all(checks).sql();
    }
    return "INSERT INTO %s (%s) VALUES (%s)%s"
        .formatted(
            target.sql(),
            names.stream().map(Name::sql).collect(Collectors.joining(", ")),
            String.join(", ", values),
            returning);
  }
}
