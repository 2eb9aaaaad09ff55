package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaException.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Translates table definitions into the DDL statements that lead to them from the current tables.
/// Like a schema file, they may add tables and columns, and add, change and drop indexes.
public final class Migration {
  private final List<String> statements = new ArrayList<>();

  private Migration() {}

  /// Changes nothing.
  ///
  /// @return no statement if the replicated tables already match the definitions
  /// @throws SchemaException if the definitions are invalid, or need any other change
  public static List<String> plan(Engine engine, List<SchemaText> texts) {
    SchemaBuilder.Result desired = SchemaBuilder.build(texts);
    Map<String, ParsedSchema.Table> tables = desired.schema().tables();
    ParsedSchema existing = ParsedSchema.of(engine.sql().connection(), tables::containsKey);
    var migration = new Migration();
    for (ParsedSchema.Table table : tables.values()) {
      ParsedSchema.Table present = existing.tables().get(table.name());
      if (present == null) {
        migration.statements.add(table.sql());
        migration.planIndexes(table.indexes(), Map.of());
      } else if (engine.tables().find(table.name()) == null) {
        throw new SchemaException(
            Code.TABLE_DIFFERS,
            "table " + table.name() + " exists on this node only; rename or drop it first");
      } else {
        migration.planColumns(table, present);
        migration.planIndexes(table.indexes(), present.indexes());
      }
    }
    return List.copyOf(migration.statements);
  }

  private void planColumns(ParsedSchema.Table table, ParsedSchema.Table present) {
    if (!table.hasSameKeyAs(present) || !table.constraints().equals(present.constraints())) {
      throw notAdditive("the key, constraints or options of table " + table.name());
    }
    present
        .columns()
        .forEach((name, column) -> {
          if (!column.equals(table.columns().get(name))) {
            throw notAdditive("column " + table.name() + "." + name);
          }
        });
    table
        .columns()
        .forEach((name, column) -> {
          if (!present.columns().containsKey(name)) {
            statements.add(
                "ALTER TABLE " + Names.quoted(table.name()) + " ADD COLUMN " + column.definition());
          }
        });
  }

  private static SchemaException notAdditive(String what) {
    return new SchemaException(
        Code.DESTRUCTIVE,
        "a migration cannot remove or change "
            + what
            + "; keep the definition, or use ALTER TABLE or the schema files");
  }

  private void planIndexes(Map<String, String> desired, Map<String, String> present) {
    present.forEach((name, sql) -> {
      if (!SchemaChange.isSame(sql, desired.get(name))) {
        statements.add("DROP INDEX " + Names.quoted(name));
      }
    });
    desired.forEach((name, sql) -> {
      if (!SchemaChange.isSame(sql, present.get(name))) {
        statements.add(sql);
      }
    });
  }
}
