package dev.verdigris.sim.system;

import static dev.verdigris.sim.system.Choices.anyOf;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// The definition of a random table. Every table has the key `id` and the integer columns `n` and `w`.
final class GeneratedTable {
  private static final List<String> ACTIONS =
      List.of("CASCADE", "CASCADE", "CASCADE", "SET NULL", "SET DEFAULT", "RESTRICT", "NO ACTION");
  private static final List<String> CONFLICT_CLAUSES =
      List.of("", " ON CONFLICT IGNORE", " ON CONFLICT REPLACE");

  enum KeyType {
    INTEGER("INTEGER"),
    TEXT("TEXT"),
    CASE_INSENSITIVE("TEXT COLLATE NOCASE"),
    /// The columns `id` and `part`.
    COMPOSITE("INTEGER");

    private final String sql;

    KeyType(String sql) {
      this.sql = sql;
    }
  }

  /// @param column also `column_part`, if the parent's key is composite
  record ForeignKey(String column, GeneratedTable parent, String clauses) {
    String columns() {
      return parent.keyType == KeyType.COMPOSITE ? column + ", " + column + "_part" : column;
    }
  }

  String name;
  final KeyType keyType;
  final List<ForeignKey> foreignKeys = new ArrayList<>();

  /// The writable integer columns outside of any key, with their definitions.
  final Map<String, String> values = new LinkedHashMap<>();

  /// Those of [#values] that DDL may rename or drop.
  final List<String> addedColumns = new ArrayList<>();

  private final List<String> otherElements = new ArrayList<>();
  private final String options;

  /// @param earlier the tables that it may reference, besides itself
  GeneratedTable(String name, List<GeneratedTable> earlier, RandomGenerator random) {
    this.name = name;
    keyType = random.nextBoolean() ? KeyType.INTEGER : anyOf(List.of(KeyType.values()), random);
    options = anyOf(List.of("", "", " STRICT", " WITHOUT ROWID"), random);
    values.put("n", "INTEGER NOT NULL DEFAULT 0" + (random.nextBoolean() ? " CHECK (n < 40)" : ""));
    values.put("w", random.nextBoolean() ? "INTEGER" : "INTEGER NOT NULL");
    if (!earlier.isEmpty()) {
      addForeignKey(anyOf(earlier, random), random);
    }
    if (random.nextInt(4) == 0) {
      addForeignKey(
          earlier.isEmpty() || random.nextBoolean() ? this : anyOf(earlier, random), random);
    }
    if (random.nextBoolean()) {
      otherElements.add(
          "g INTEGER AS (n * 2)" + anyOf(List.of("", " STORED", " NOT NULL"), random));
    }
    if (random.nextInt(3) > 0) {
      values.put("u", anyOf(List.of("INTEGER", "INTEGER NOT NULL", "INTEGER DEFAULT 1"), random));
      String scope = foreignKeys.isEmpty() ? "n" : foreignKeys.getFirst().column();
      otherElements.add(
          "UNIQUE (%su)%s"
              .formatted(
                  random.nextInt(3) == 0 ? scope + ", " : "", anyOf(CONFLICT_CLAUSES, random)));
      if (random.nextInt(3) == 0) {
        otherElements.add("CHECK (u <> n + 7)");
      }
    }
  }

  private void addForeignKey(GeneratedTable parent, RandomGenerator random) {
    foreignKeys.add(new ForeignKey("r" + foreignKeys.size(), parent, clauses(random)));
  }

  /// Chooses other actions for the foreign keys, which needs a rebuild of the table.
  void changeActions(RandomGenerator random) {
    foreignKeys.replaceAll(key -> new ForeignKey(key.column(), key.parent(), clauses(random)));
  }

  private static String clauses(RandomGenerator random) {
    return "ON DELETE %s ON UPDATE %s%s"
        .formatted(
            anyOf(ACTIONS, random),
            anyOf(ACTIONS, random),
            random.nextInt(4) == 0 ? " DEFERRABLE INITIALLY DEFERRED" : "");
  }

  String createAs(String newName) {
    var elements = new ArrayList<>(List.of("id " + keyType.sql + " NOT NULL"));
    if (keyType == KeyType.COMPOSITE) {
      elements.add("part INTEGER NOT NULL");
    }
    for (ForeignKey key : foreignKeys) {
      KeyType type = key.parent().keyType;
      elements.add(
          key.column()
              + " "
              + type.sql
              + (type.sql.equals("INTEGER") ? " DEFAULT 1" : " DEFAULT 'k1'"));
      if (type == KeyType.COMPOSITE) {
        elements.add(key.column() + "_part INTEGER DEFAULT 1");
      }
    }
    values.forEach((column, definition) -> elements.add(column + " " + definition));
    elements.addAll(otherElements);
    elements.add("PRIMARY KEY (" + keyColumns() + ")");
    for (ForeignKey key : foreignKeys) {
      elements.add(
          "FOREIGN KEY (%s) REFERENCES %s (%s) %s"
              .formatted(
                  key.columns(), key.parent().name, key.parent().keyColumns(), key.clauses()));
    }
    return "CREATE TABLE " + newName + " (" + String.join(", ", elements) + ")" + options;
  }

  String keyColumns() {
    return keyType == KeyType.COMPOSITE ? "id, part" : "id";
  }

  /// Returns the key, the foreign keys and the values, in this order.
  String writableColumns() {
    var columns = new ArrayList<>(List.of(keyColumns()));
    foreignKeys.forEach(key -> columns.add(key.columns()));
    columns.addAll(values.keySet());
    return String.join(", ", columns);
  }

  /// Returns the SQL values of one of a few keys, so that keys are often reused.
  String anyKey(RandomGenerator random) {
    int number = random.nextInt(8);
    return switch (keyType) {
      case INTEGER -> Integer.toString(number);
      case TEXT -> "'k" + number + "'";
      case CASE_INSENSITIVE -> (random.nextBoolean() ? "'k" : "'K") + number + "'";
      case COMPOSITE -> number / 2 + ", " + number % 2;
    };
  }
}
