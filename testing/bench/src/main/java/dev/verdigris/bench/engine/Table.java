package dev.verdigris.bench.engine;

import java.util.Locale;

/// The benchmark tables. Each has an integer key and three other columns.
enum Table {
  /// The table of Corrosion's benchmark, to which the goals apply.
  CORROSION(
      "id INTEGER NOT NULL PRIMARY KEY, value TEXT, counter INTEGER, random INTEGER",
      " WITHOUT ROWID"),
  /// The same columns in an ordinary rowid table.
  ROWID("id INTEGER NOT NULL PRIMARY KEY, value TEXT, counter INTEGER, random INTEGER", ""),
  /// A rowid table with a `UNIQUE` column.
  UNIQUE("id INTEGER NOT NULL PRIMARY KEY, value TEXT UNIQUE, counter INTEGER, random INTEGER", ""),
  /// A rowid table with a foreign key.
  REFERENCE(
      "id INTEGER NOT NULL PRIMARY KEY, value TEXT, counter INTEGER REFERENCES owner, "
          + "random INTEGER",
      ""),
  /// A rowid table with both a `UNIQUE` column and a foreign key.
  BOTH(
      "id INTEGER NOT NULL PRIMARY KEY, value TEXT UNIQUE, counter INTEGER REFERENCES owner, "
          + "random INTEGER",
      "");

  /// The SQL table name.
  static final String NAME = "bench";

  static final String INSERT =
      "INSERT INTO " + NAME + "(id, value, counter, random) VALUES (?1, ?2, ?3, ?4)";

  private final String columns;
  private final String options;

  Table(String columns, String options) {
    this.columns = columns;
    this.options = options;
  }

  String ddl() {
    return (hasOwner() ? "CREATE TABLE owner(id INTEGER NOT NULL PRIMARY KEY); " : "") + ddl(NAME);
  }

  private boolean hasOwner() {
    return columns.contains("REFERENCES owner");
  }

  /// Inserts the parent row that the foreign key needs, if the table has one.
  void begin(Database database) {
    if (hasOwner()) {
      database.execute("INSERT INTO owner VALUES (0)");
    }
  }

  /// Returns the `CREATE TABLE` statement for this table under another name.
  String ddl(String name) {
    return "CREATE TABLE " + name + "(" + columns + ")" + options;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
