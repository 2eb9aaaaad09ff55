package dev.verdigris.bench.engine;

import dev.verdigris.sqlite.Statement;
import java.util.Locale;

/// The tables that are written to. All have an integer key and three other columns.
enum Table {
  /// As in Corrosion's own benchmark, which the goals are meant for.
  UPSTREAM(
      "id INTEGER NOT NULL PRIMARY KEY, value TEXT, counter INTEGER, random INTEGER",
      " WITHOUT ROWID"),
  /// The same columns in the table that SQLite makes if nothing else is said.
  ROWID("id INTEGER NOT NULL PRIMARY KEY, value TEXT, counter INTEGER, random INTEGER", ""),
  /// The same with a unique column beside the key.
  UNIQUE("id INTEGER NOT NULL PRIMARY KEY, value TEXT UNIQUE, counter INTEGER, random INTEGER", ""),
  /// The same with a reference to a row of another table.
  REFERENCE(
      "id INTEGER NOT NULL PRIMARY KEY, value TEXT, counter INTEGER REFERENCES owner, "
          + "random INTEGER",
      ""),
  /// Both.
  BOTH(
      "id INTEGER NOT NULL PRIMARY KEY, value TEXT UNIQUE, counter INTEGER REFERENCES owner, "
          + "random INTEGER",
      "");

  /// Its name in SQL.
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

  /// Writes what must be there before the first row.
  void begin(Database database) {
    if (hasOwner()) {
      database.transact(
          session -> {
            try (Statement statement = session.prepare("INSERT INTO owner VALUES (0)")) {
              statement.run();
            }
          });
    }
  }

  /// The statement that makes such a table under another name.
  String ddl(String name) {
    return "CREATE TABLE " + name + "(" + columns + ")" + options;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
