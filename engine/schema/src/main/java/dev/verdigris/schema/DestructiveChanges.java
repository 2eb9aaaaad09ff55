package dev.verdigris.schema;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects the changes in a schema that would hide or convert existing data.
final class DestructiveChanges {
  private static final String ADVICE =
      ". To apply it anyway, run: verdigris reload --allow-destructive";

  private final Connection connection;
  private final Map<String, @Nullable SourceLocation> found = new LinkedHashMap<>();

  DestructiveChanges(Connection connection) {
    this.connection = connection;
  }

  /// Rejects the schema if any change was collected.
  ///
  /// @throws SchemaException with a message that lists all of them
  void rejectIfAny() {
    if (!found.isEmpty()) {
      throw new SchemaException(
          Code.DESTRUCTIVE,
          String.join("; ", found.keySet()) + ADVICE,
          found.values().iterator().next());
    }
  }

  void addKeyChange(
      ParsedSchema.Table table, ParsedSchema.Table present, @Nullable SourceLocation location) {
    List<String> added = new ArrayList<>(table.keys());
    added.removeAll(present.keys());
    found.put(
        (added.isEmpty() ? "won't change the primary key" : "can't add a primary key")
            + " without the destructive flag set (table: '"
            + table.name()
            + "', columns: '"
            + String.join(",", added.isEmpty() ? table.keys() : added)
            + "'): its "
            + count(table.name(), "*")
            + " rows would get new keys, and peers with the old key "
            + "would not see them",
        location);
  }

  /// Collects the removed or changed columns, constraints and options. Foreign keys are ignored
  /// because changing them removes no data.
  ///
  /// @return whether there are any
  boolean addColumnChanges(
      ParsedSchema.Table table, ParsedSchema.Table present, @Nullable SourceLocation location) {
    int before = found.size();
    present
        .columns()
        .forEach((name, column) -> {
          ParsedSchema.Column desired = table.columns().get(name);
          if (desired == null) {
            found.put(
                "won't remove column without the destructive flag set (table: '"
                    + table.name()
                    + "', column: '"
                    + name
                    + "'): "
                    + describeValues(table, name),
                location);
          } else if (!ForeignKeyRules.withoutForeignKeys(desired.definition())
              .equals(ForeignKeyRules.withoutForeignKeys(column.definition()))) {
            found.put(
                "won't change column without the destructive flag set (table: '"
                    + table.name()
                    + "', column: '"
                    + name
                    + "'): "
                    + describeValues(table, name)
                    + " and would be converted to '"
                    + desired.definition()
                    + "'",
                location);
          }
        });
    if (!ForeignKeyRules.withoutForeignKeys(present.constraints())
        .equals(ForeignKeyRules.withoutForeignKeys(table.constraints()))) {
      found.put(
          "won't change constraints without the destructive flag set (table: '"
              + table.name()
              + "'): "
              + present.constraints()
              + " would become "
              + table.constraints(),
          location);
    }
    return found.size() > before;
  }

  private String describeValues(ParsedSchema.Table table, String column) {
    long count = count(table.name(), Names.quoted(column));
    return count == 1 ? "1 row has a value in it" : count + " rows have a value in it";
  }

  private long count(String table, String expression) {
    return connection
        .query("SELECT count(" + expression + ") FROM " + Names.quoted(table))
        .number();
  }
}
