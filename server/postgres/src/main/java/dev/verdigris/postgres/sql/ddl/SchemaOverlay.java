package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A schema in which one table has other columns.
record SchemaOverlay(Schema base, Name table, List<Schema.Column> replaced) implements Schema {
  @Override
  public @Nullable List<Schema.Column> columns(String name) {
    return table.is(name) ? replaced : base.columns(name);
  }

  @Override
  public List<String> uniqueColumns(String name, String constraint) {
    return base.uniqueColumns(name, constraint);
  }

  @Override
  public @Nullable CreateTable definition(String name) {
    return base.definition(name);
  }

  @Override
  public @Nullable String view(String name) {
    return base.view(name);
  }
}
