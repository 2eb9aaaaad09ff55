package dev.verdigris.crr.tables;

import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import java.util.regex.Pattern;

/// The engine's internal tables that do not depend on the schema.
public final class Layout {

  /// The key in `__vg_state` that marks a database whose placeholders follow the rules since 0.2.0.
  public static final String TYPED_PLACEHOLDERS_KEY = "typed_placeholders";

  /// The key in `__vg_state` that marks a database that no actor owns.
  private static final String UNOWNED_KEY = "nobodys";

  /// The key in `__vg_state` that marks a database that has not caught up with its cluster yet.
  private static final String JOINING_KEY = "joining";

  private static final String CREATE =
      """
      CREATE TABLE __vg_state(key TEXT PRIMARY KEY NOT NULL, value) WITHOUT ROWID;
      CREATE TABLE __vg_site(ordinal INTEGER PRIMARY KEY, site_id BLOB NOT NULL UNIQUE);
      CREATE TABLE __vg_table(id INTEGER PRIMARY KEY, name TEXT NOT NULL,
          key_columns INTEGER NOT NULL, originals INTEGER NOT NULL,
          present INTEGER NOT NULL, UNIQUE (name, key_columns));
      CREATE TABLE __vg_column(tbl INTEGER NOT NULL, id INTEGER NOT NULL, name TEXT NOT NULL,
          present INTEGER NOT NULL, PRIMARY KEY (tbl, id)) WITHOUT ROWID;
      CREATE TABLE __vg_attic(tbl INTEGER NOT NULL, key BLOB NOT NULL, col INTEGER NOT NULL,
          value, PRIMARY KEY (tbl, key, col)) WITHOUT ROWID;
      CREATE TABLE __vg_log(site INTEGER NOT NULL, version INTEGER NOT NULL,
          first_seq INTEGER NOT NULL, last_seq INTEGER NOT NULL, ts INTEGER NOT NULL,
          entries BLOB NOT NULL, PRIMARY KEY (site, version, first_seq)) WITHOUT ROWID;
      CREATE TABLE __vg_book(site INTEGER PRIMARY KEY, head INTEGER NOT NULL);
      CREATE TABLE __vg_gap(site INTEGER NOT NULL, first INTEGER NOT NULL,
          last INTEGER NOT NULL, PRIMARY KEY (site, first)) WITHOUT ROWID;
      CREATE TABLE __vg_buffer(site INTEGER NOT NULL, version INTEGER NOT NULL,
          first_seq INTEGER NOT NULL, last_seq INTEGER NOT NULL,
          last_of_version INTEGER NOT NULL, ts INTEGER NOT NULL, changes BLOB NOT NULL,
          PRIMARY KEY (site, version, first_seq, last_seq)) WITHOUT ROWID;
      CREATE TABLE __vg_parked(site INTEGER NOT NULL, version INTEGER NOT NULL,
          reason TEXT NOT NULL, PRIMARY KEY (site, version)) WITHOUT ROWID;
      CREATE TABLE __vg_member(actor BLOB PRIMARY KEY NOT NULL, ip BLOB NOT NULL,
          port INTEGER NOT NULL, birth INTEGER NOT NULL, cluster INTEGER NOT NULL,
          incarnation INTEGER NOT NULL, liveness TEXT NOT NULL,
          rtt_min_nanos INTEGER) WITHOUT ROWID;
      """;

  private Layout() {}

  public static boolean isPresent(Connection connection) {
    return hasTable(connection, "__vg_state");
  }

  /// Returns the tables that [#create] creates and the database lacks.
  public static List<String> missingTables(Connection connection) {
    return Pattern.compile("CREATE TABLE (\\w+)")
        .matcher(CREATE)
        .results()
        .map(match -> match.group(1))
        .filter(table -> !hasTable(connection, table))
        .toList();
  }

  private static boolean hasTable(Connection connection, String name) {
    return connection
        .query("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ?1", name)
        .exist();
  }

  /// Returns whether the database contains cr-sqlite metadata.
  public static boolean isCorrosionDatabase(Connection connection) {
    return hasTable(connection, "crsql_site_id");
  }

  /// Rejects a Corrosion database: its clocks would be ignored, and its triggers would fail every
  /// write.
  ///
  /// @throws IncompatibleDatabaseException if the database contains cr-sqlite metadata
  public static void rejectCorrosionDatabase(Connection connection) {
    if (isCorrosionDatabase(connection)) {
      String file =
          connection
              .query("SELECT file FROM pragma_database_list WHERE name = 'main'")
              .one(row -> row.requireText(0));
      throw new IncompatibleDatabaseException(
          "the file is a Corrosion database; convert it, keeping the original, with `verdigris"
              + " import --in-place --from "
              + shellWord(file)
              + "`");
    }
  }

  private static String shellWord(String text) {
    return text.matches("[\\w/.-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /// Creates the internal tables and views, within the current transaction.
  public static void create(Connection connection, ActorId owner) {
    connection.exec(CREATE);
    insertOwner(connection, owner);
    DatabaseFormat.create(connection);
    ChangesView.create(connection, List.of());
  }

  /// Returns whether no actor owns the database, as is the case for a backup.
  public static boolean isUnowned(Connection connection) {
    return connection.query("SELECT 1 FROM __vg_state WHERE key = ?1", UNOWNED_KEY).exist();
  }

  public static void markUnowned(EngineSql sql) {
    sql.run("INSERT INTO __vg_state VALUES ('" + UNOWNED_KEY + "', 1)");
  }

  /// Assigns an [unowned][#isUnowned] database to an actor, within the current transaction.
  public static void assignOwner(Connection connection, ActorId owner) {
    insertOwner(connection, owner);
    connection.exec("DELETE FROM __vg_state WHERE key = '" + UNOWNED_KEY + "'");
    setJoining(connection, true); // A backup or a peer's snapshot may be old or incomplete.
  }

  public static boolean isJoining(Connection connection) {
    return connection.query("SELECT 1 FROM __vg_state WHERE key = ?1", JOINING_KEY).exist();
  }

  public static void setJoining(Connection connection, boolean isJoining) {
    connection.exec(
        isJoining
            ? "REPLACE INTO __vg_state VALUES ('" + JOINING_KEY + "', 1)"
            : "DELETE FROM __vg_state WHERE key = '" + JOINING_KEY + "'");
  }

  private static void insertOwner(Connection connection, ActorId owner) {
    try (Statement site =
        connection.prepare(
            "INSERT INTO __vg_site(ordinal, site_id) VALUES (" + Sites.OWN + ", ?1)")) {
      site.bindBlob(1, owner.toBytes()).run();
    }
  }
}
