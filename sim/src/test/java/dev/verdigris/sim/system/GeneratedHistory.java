package dev.verdigris.sim.system;

import dev.verdigris.sim.system.GeneratedTable.ForeignKey;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Generates a schema and one client's transactions. It reads the oracle to find rows that exist.
///
/// No statement depends on the order in which SQLite visits rows, because a `rowid` that is not the
/// primary key differs between nodes.
final class GeneratedHistory {
  private final PlainSqlite oracle;
  private final RandomGenerator random;
  private final List<GeneratedTable> tables = new ArrayList<>();
  private final boolean changesSchema;
  private int names;

  GeneratedHistory(PlainSqlite oracle, RandomGenerator random) {
    this.oracle = oracle;
    this.random = random;
    changesSchema = random.nextBoolean();
  }

  List<String> createSchema() {
    var statements = new ArrayList<String>();
    for (int left = 2 + random.nextInt(2); left > 0; left--) {
      statements.add(createTable("t" + names++));
    }
    if (random.nextInt(3) == 0) {
      statements.add("CREATE UNIQUE INDEX by_w ON " + anyOf(tables).name + " (w) WHERE n > 3");
    }
    if (random.nextBoolean()) {
      statements.add(createTrigger());
    }
    return statements;
  }

  private String createTable(String name) {
    tables.add(new GeneratedTable(name, tables, random));
    return tables.getLast().createAs(name);
  }

  private String createTrigger() {
    GeneratedTable first = tables.getFirst();
    String row = " WHERE (" + first.keyColumns() + ") = (" + first.anyKey(random) + ")";
    String trigger =
        anyOf(
            List.of(
                "AFTER INSERT ON %s BEGIN UPDATE %s SET n = n + 1" + row,
                "AFTER UPDATE OF r0 ON %s BEGIN UPDATE %s SET n = 3" + row,
                "AFTER DELETE ON %s BEGIN UPDATE %s SET n = 2" + row,
                "AFTER INSERT ON %s WHEN new.n < 3 BEGIN DELETE FROM %s" + row,
                "BEFORE INSERT ON %s WHEN new.n = 0 BEGIN SELECT RAISE(ABORT, 'no') FROM %s"));
    return "CREATE TRIGGER user_trigger "
        + trigger.formatted(tables.get(1).name, first.name)
        + "; END";
  }

  /// Returns the next few transactions.
  List<List<String>> next() throws SQLException {
    GeneratedTable table = anyOf(tables);
    if (changesSchema && random.nextInt(8) == 0) {
      return List.of(schemaChange(table));
    }
    List<String> statements = keysOf(table).size() < 3 ? inserts(table) : writes(table);
    if (random.nextInt(12) == 0) {
      return List.of(
          Stream.concat(Stream.of(PlainSqlite.FOREIGN_KEYS_OFF), statements.stream()).toList());
    }
    return random.nextBoolean() ? List.of(statements) : statements.stream().map(List::of).toList();
  }

  private List<String> writes(GeneratedTable table) throws SQLException {
    String key = existingKey(table);
    return switch (random.nextInt(10)) {
      case 0 -> List.of(insert(anyOf(List.of("INSERT", "REPLACE")), table, table.anyKey(random)));
      case 1 -> List.of(delete(table, key));
      case 2 -> List.of(delete(table, key), insert("INSERT", table, key));
      case 3 -> List.of(update(table, table.keyColumns(), table.anyKey(random), key));
      case 4 -> List.of(update(table, anyOf(List.copyOf(table.values.keySet())), anyValue(), key));
      case 5 -> List.of(insert("INSERT", table, key) + " ON CONFLICT DO UPDATE SET n = n + 1");
      case 6, 7 -> table.values.containsKey("u") ? passUniqueValue(table, key) : inserts(table);
      default -> table.foreignKeys.isEmpty() ? inserts(table) : moveChildrenAndDeleteParent(table);
    };
  }

  private List<String> inserts(GeneratedTable table) throws SQLException {
    var statements = new ArrayList<String>();
    for (int i = 0; i < 3; i++) {
      statements.add(insert("INSERT", table, table.anyKey(random)) + " ON CONFLICT DO NOTHING");
    }
    return statements;
  }

  private List<String> passUniqueValue(GeneratedTable table, String key) throws SQLException {
    String value =
        oracle.texts("SELECT quote(u) FROM " + table.name + where(table, key)).getFirst();
    return List.of(
        random.nextBoolean() ? delete(table, key) : update(table, "u", anyValue(), key),
        update(table, "u", value, existingKey(table)));
  }

  private List<String> moveChildrenAndDeleteParent(GeneratedTable table) throws SQLException {
    ForeignKey reference = anyOf(table.foreignKeys);
    String from = existingKey(reference.parent());
    return List.of(
        "UPDATE %1$s SET (%2$s) = (%3$s) WHERE (%2$s) = (%4$s)"
            .formatted(table.name, reference.columns(), existingKey(reference.parent()), from),
        delete(reference.parent(), from));
  }

  private String insert(String verb, GeneratedTable table, String key) throws SQLException {
    var values = new ArrayList<>(List.of(key));
    for (ForeignKey reference : table.foreignKeys) {
      boolean isRoot = reference.parent() == table && random.nextBoolean();
      values.add(
          isRoot
              ? reference.columns().replaceAll("\\w+", "NULL")
              : existingKey(reference.parent()));
    }
    table.values.forEach((_, _) -> values.add(anyValue()));
    return "%s INTO %s (%s) VALUES (%s)"
        .formatted(verb, table.name, table.writableColumns(), String.join(", ", values));
  }

  private static String update(GeneratedTable table, String columns, String values, String key) {
    return "UPDATE " + table.name + " SET (" + columns + ") = (" + values + ")" + where(table, key);
  }

  private static String delete(GeneratedTable table, String key) {
    return "DELETE FROM " + table.name + where(table, key);
  }

  private static String where(GeneratedTable table, String key) {
    return " WHERE (" + table.keyColumns() + ") = (" + key + ")";
  }

  /// Returns a transaction that cannot violate a constraint, and updates the table's definition.
  private List<String> schemaChange(GeneratedTable table) throws SQLException {
    String alter = "ALTER TABLE " + table.name;
    return switch (random.nextInt(7)) {
      case 0 -> {
        table.name = "t" + names++;
        yield List.of(alter + " RENAME TO " + table.name);
      }
      case 1 -> toggleUniqueIndex(table);
      case 2 -> {
        if (tables.size() < 3) {
          yield List.of(createTable("t" + names++));
        }
        String name = tables.removeLast().name;
        yield List.of(PlainSqlite.FOREIGN_KEYS_OFF, "DROP TABLE " + name, createTable(name));
      }
      case 3, 4 -> List.of(alter + columnChange(table));
      default -> rebuild(table);
    };
  }

  /// Removes the duplicates in the same transaction. Peers may receive that part overwritten.
  private List<String> toggleUniqueIndex(GeneratedTable table) throws SQLException {
    List<String> drop =
        oracle.texts(
            "SELECT 'DROP INDEX ' || name FROM pragma_index_list('"
                + table.name
                + "') WHERE origin = 'c'");
    if (!drop.isEmpty()) {
      return drop;
    }
    var statements = new ArrayList<String>();
    for (String key : keysOf(table)) {
      statements.add(update(table, "w", Integer.toString(statements.size()), key));
    }
    statements.add(
        "CREATE UNIQUE INDEX i%d ON %s (w)%s"
            .formatted(names++, table.name, random.nextBoolean() ? "" : " WHERE n > 3"));
    return statements;
  }

  private String columnChange(GeneratedTable table) {
    String column = "c" + random.nextInt(2);
    if (table.addedColumns.remove(column)) {
      table.values.remove(column);
      return " DROP COLUMN " + column;
    }
    boolean renames = !table.addedColumns.isEmpty() && random.nextBoolean();
    table.addedColumns.add(column);
    if (renames) {
      String old = table.addedColumns.removeFirst();
      table.values.put(column, table.values.remove(old));
      return " RENAME COLUMN " + old + " TO " + column;
    }
    table.values.put(column, "INTEGER DEFAULT " + anyValue());
    return " ADD COLUMN " + column + " " + table.values.get(column);
  }

  /// Follows the manual's procedure.
  private List<String> rebuild(GeneratedTable table) throws SQLException {
    table.changeActions(random);
    var statements =
        new ArrayList<>(
            List.of(
                PlainSqlite.FOREIGN_KEYS_OFF,
                "DROP TRIGGER IF EXISTS user_trigger",
                table.createAs("copy"),
                "INSERT INTO copy (%1$s) SELECT %1$s FROM %2$s"
                    .formatted(table.writableColumns(), table.name),
                "DROP TABLE " + table.name,
                "ALTER TABLE copy RENAME TO " + table.name));
    if (random.nextInt(3) == 0) { // A write after the drop makes the copy replace the table.
      statements.add(statements.size() - 1, "DELETE FROM copy WHERE false");
    }
    statements.addAll(triggers());
    return statements;
  }

  /// Returns the statements that give a node the oracle's triggers, which are not replicated.
  List<String> replaceTriggers() throws SQLException {
    return Stream.concat(Stream.of("DROP TRIGGER IF EXISTS user_trigger"), triggers().stream())
        .toList();
  }

  private List<String> triggers() throws SQLException {
    return oracle.texts("SELECT sql FROM sqlite_schema WHERE type = 'trigger'");
  }

  private String existingKey(GeneratedTable table) throws SQLException {
    List<String> keys = keysOf(table);
    return keys.isEmpty() ? table.anyKey(random) : anyOf(keys);
  }

  private List<String> keysOf(GeneratedTable table) throws SQLException {
    return oracle.texts(
        "SELECT concat_ws(', ', %s) FROM %s ORDER BY 1"
            .formatted(table.keyColumns().replaceAll("\\w+", "quote($0)"), table.name));
  }

  private String anyValue() {
    return Integer.toString(random.nextInt(12));
  }

  private <T> T anyOf(List<T> choices) {
    return Choices.anyOf(choices, random);
  }
}
