package dev.verdigris.schema;

import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabase.Altered;
import dev.verdigris.crr.testing.TestDatabases;
import java.util.List;

/// Applies schema files to the databases of a test.
final class Schemas {
  private Schemas() {}

  static TestDatabase open(TestDatabases databases, long id, String... schema) {
    TestDatabase database = databases.open(id);
    applySchema(database, List.of(schema));
    return database;
  }

  static Altered<SchemaChange.Outcome> applySchema(TestDatabase database, List<String> schema) {
    return applySchema(database, SchemaText.all("schema", schema), Permission.ADDITIVE);
  }

  static Altered<SchemaChange.Outcome> applySchema(
      TestDatabase database, List<SchemaText> texts, Permission permission) {
    return database.alter(engine -> SchemaChange.apply(engine, texts, permission, List.of()));
  }

  static Altered<SchemaChange.Outcome> applyDestructively(TestDatabase database, String... schema) {
    return applySchema(database, SchemaText.all("test", List.of(schema)), Permission.DESTRUCTIVE);
  }
}
