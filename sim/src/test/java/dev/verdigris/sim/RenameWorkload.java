package dev.verdigris.sim;

import dev.verdigris.sim.Workload.Sql;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Generates transactions that rename, drop and recreate tables and columns while other nodes write
/// to them. Like a real client, it uses the names that it finds on its node.
///
/// - The `ledger` tables and their columns are renamed, but never dropped. Each write to them is
///   also recorded in `journal`, so that its loss can be detected.
/// - The table `draft` and the column `sketch.era` are dropped and recreated. Their *era* is the
///   default of the column `era`, and increases each time. Clients write only the era that they
///   see, so a row with another value has kept it from a dropped table or column.
final class RenameWorkload {
  static final String INSERTED = "ledger insert";
  static final String UPDATED = "ledger update";
  static final String DELETED = "ledger delete";

  /// Lists the tables that are renamed.
  static final String LEDGERS =
      "SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB 'ledger*' "
          + "AND name NOT GLOB '*__vg_*' ORDER BY name";

  private static final String SUFFIXES = "abc";

  /// Separates the journal IDs of the three kinds of write to one row. All of them are negative.
  private static final int JOURNAL_IDS_PER_ROW = 3;

  private final RandomGenerator random;
  private int rows;

  /// Runs a query on the client's node.
  interface Node extends Function<String, List<List<@Nullable String>>> {
    default List<String> column(String query) {
      return apply(query).stream().map(row -> Objects.requireNonNull(row.getFirst())).toList();
    }
  }

  RenameWorkload(RandomGenerator random) {
    this.random = random;
  }

  List<Sql> transaction(Node node) {
    return switch (random.nextInt(6)) {
      case 0 -> draft(node);
      case 1 -> sketch(node);
      default -> ledger(node);
    };
  }

  private List<Sql> ledger(Node node) {
    List<String> tables = node.column(LEDGERS);
    if (tables.isEmpty() || tables.size() == 1 && random.nextInt(4) == 0) {
      return List.of(
          Sql.of(RandomWorkload.JOURNAL),
          Sql.of(
              "CREATE TABLE "
                  + name("ledger")
                  + " (key_a INTEGER PRIMARY KEY, note_a TEXT, note_b TEXT)"));
    }
    String table = any(tables);
    List<String> columns = node.column("SELECT name FROM pragma_table_info('" + table + "')");
    List<String> notes = columns.stream().filter(column -> column.startsWith("note")).toList();
    String alter = "ALTER TABLE " + table + " RENAME ";
    return switch (random.nextInt(9)) {
      case 0 -> List.of(Sql.of(alter + "TO " + name("ledger")));
      case 1 -> {
        String column = any(columns);
        yield List.of(Sql.of(alter + column + " TO " + name(column.split("_", 2)[0])));
      }
      case 2 ->
          notes.size() < 2
              ? List.of()
              : List.of(
                  Sql.of(alter + notes.getFirst() + " TO swapped"),
                  Sql.of(alter + notes.getLast() + " TO " + notes.getFirst()),
                  Sql.of(alter + "swapped TO " + notes.getLast()));
      default -> notes.isEmpty() ? List.of() : write(node, table, any(notes));
    };
  }

  /// Inserts, updates or deletes a row. All updates of a row write the same value, so none loses to
  /// another.
  private List<Sql> write(Node node, String table, String note) {
    List<String> existing = node.column("SELECT rowid FROM " + table);
    int kind = existing.isEmpty() ? 0 : random.nextInt(5);
    if (kind < 2) {
      int row = ++rows;
      return List.of(
          Sql.of("INSERT INTO " + table + " (rowid, " + note + ") VALUES (?, ?)", row, INSERTED),
          record(row, 0, INSERTED));
    }
    int row = Integer.parseInt(any(existing));
    return kind < 4
        ? List.of(
            Sql.of("UPDATE " + table + " SET " + note + " = ? WHERE rowid = ?", UPDATED, row),
            record(row, 1, UPDATED))
        : List.of(
            Sql.of("DELETE FROM " + table + " WHERE rowid = ?", row), record(row, 2, DELETED));
  }

  /// Records the previous statement if it changed a row.
  private static Sql record(int row, int kind, String entry) {
    return Sql.of(
        "INSERT OR IGNORE INTO journal (id, entry) SELECT ?, ? WHERE changes() > 0",
        -(row * JOURNAL_IDS_PER_ROW + kind),
        entry);
  }

  /// Returns a query for the rows that have a journal entry.
  static String recorded(String entry) {
    return "SELECT -id / " + JOURNAL_IDS_PER_ROW + " FROM journal WHERE entry = '" + entry + "'";
  }

  private List<Sql> draft(Node node) {
    String create = "CREATE TABLE draft (id INTEGER PRIMARY KEY, era INTEGER DEFAULT ";
    List<String> eras = eras(node, "draft");
    if (eras.isEmpty()) {
      return isUnused(node, "draft") ? List.of(Sql.of(create + "1)")) : List.of();
    }
    int era = Integer.parseInt(eras.getFirst());
    return eras.size() == 1 && random.nextBoolean()
        ? List.of(Sql.of("DROP TABLE draft"), Sql.of(create + (era + 1) + ")"))
        : List.of(Sql.of("INSERT INTO draft (id) VALUES (?)", ++rows));
  }

  private List<Sql> sketch(Node node) {
    List<String> eras = eras(node, "sketch");
    if (eras.isEmpty()) {
      return isUnused(node, "sketch")
          ? List.of(
              Sql.of("CREATE TABLE sketch (id INTEGER PRIMARY KEY, era INTEGER DEFAULT 1)"),
              Sql.of("INSERT INTO sketch (id) VALUES (?)", ++rows))
          : List.of();
    }
    int era = Integer.parseInt(eras.getFirst());
    return eras.size() == 1 && random.nextBoolean()
        ? List.of(
            Sql.of("ALTER TABLE sketch DROP era"),
            Sql.of("ALTER TABLE sketch ADD era INTEGER DEFAULT " + (era + 1)))
        : List.of(Sql.of("INSERT INTO sketch (id) VALUES (?)", ++rows));
  }

  /// Returns the eras of a table. A node has none, or several, while it has only some of the
  /// changes to the schema.
  private static List<String> eras(Node node, String table) {
    return node.column(
        "SELECT c.dflt_value FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.type = "
            + "'table' AND t.name GLOB '"
            + table
            + "*' AND c.name GLOB 'era*'");
  }

  /// Returns whether the node has never received a definition of the table.
  private static boolean isUnused(Node node, String table) {
    return node.apply("SELECT 1 FROM sqlite_schema WHERE name = '__vg_schema'").isEmpty()
        || node.apply("SELECT 1 FROM __vg_schema WHERE tbl GLOB '" + table + "*'").isEmpty();
  }

  private String name(String prefix) {
    return prefix + "_" + SUFFIXES.charAt(random.nextInt(SUFFIXES.length()));
  }

  private String any(List<String> names) {
    return names.get(random.nextInt(names.size()));
  }
}
