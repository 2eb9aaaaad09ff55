package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.List;

/// The engine's tables that do not depend on the schema.
public final class Layout {
  /// Raised when an older program could not read the file rightly. What stands in the file is
  /// this, and one of each of the following for what it has.
  private static final long FORMAT = 5;

  /// Of a file that has altered columns, see [ReplicatedTable]. An older program would take what
  /// the table shows for what was written.
  private static final long WITH_ORIGINALS = 1;

  /// Of a file where tombstones may be missing: an older program would begin rows of such keys in
  /// lives that are over elsewhere.
  private static final long FORGETS = 2;

  /// Of a file whose tables promise something about several rows: an older program would set
  /// aside what breaks it.
  private static final long WITH_PROMISES = 4;

  /// Of a file that keeps NULLs which its columns forbid: an older program would take what the
  /// table shows for what was written.
  private static final long WITH_NULLS = 8;

  /// The key in `__vg_state` of [ReplicatedTable#firstLife].
  static final String FIRST_LIFE = "first_life";

  /// The first of two, in the same order, whose triggers call functions by other names.
  private static final long FORMAT_OF_FORMER_TRIGGERS = 3;

  /// Among the keys of `__vg_state` where no actor has the database.
  private static final String NOBODYS = "nobodys";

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

  /// What scripts and programs that were written for Corrosion look at, by its names.
  private static final String CREATE_VIEWS =
      """
      CREATE VIEW crsql_db_versions(site_id, db_version) AS SELECT * FROM (
          SELECT site_id, max(
              ifnull((SELECT head FROM __vg_book WHERE site = ordinal), 0),
              ifnull((SELECT max(version) FROM __vg_log WHERE site = 0 AND ordinal = 0), 0)
          ) AS version FROM __vg_site) WHERE version > 0;
      CREATE VIEW __corro_bookkeeping_gaps(actor_id, start, "end") AS
          SELECT site_id, first, last FROM __vg_gap JOIN __vg_site ON ordinal = site;
      CREATE VIEW __corro_seq_bookkeeping(site_id, db_version, start_seq, end_seq, last_seq,
          ts) AS SELECT site_id, version, first_seq, last_seq, last_of_version,
              CAST(ts AS TEXT) FROM __vg_buffer b JOIN __vg_site ON ordinal = site
          WHERE NOT EXISTS (SELECT 1 FROM __vg_parked p
              WHERE p.site = b.site AND p.version = b.version);
      CREATE VIEW __corro_members(actor_id, address, foca_state, rtt_min, updated_at) AS
          SELECT actor, vg_address(ip, port), json_object('id', json_object(
                  'id', vg_uuid(actor), 'addr', vg_address(ip, port), 'ts', birth,
                  'cluster_id', cluster & 0xffff), 'incarnation', incarnation,
              'state', substr(liveness, 1, 1) || lower(substr(liveness, 2))),
              rtt_min_nanos / 1000000, NULL FROM __vg_member;
      """;

  private Layout() {}

  public static boolean isPresent(Connection connection) {
    return hasTable(connection, "__vg_state");
  }

  private static boolean hasTable(Connection connection, String name) {
    try (Statement row =
        connection.prepare("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ?1")) {
      return row.bindText(1, name).step();
    }
  }

  /// Whether cr-sqlite keeps clocks there.
  public static boolean isOfCorrosion(Connection connection) {
    return hasTable(connection, "crsql_site_id");
  }

  /// Its clocks would be lost on us, and its triggers refuse every write.
  ///
  /// @throws ForeignDatabase if cr-sqlite keeps clocks there
  public static void requireNotOfCorrosion(Connection connection) {
    if (isOfCorrosion(connection)) {
      throw new ForeignDatabase(
          "it is a database of Corrosion: make one for this node from "
              + "it with `verdigris import --from FILE --to NEW_FILE`");
    }
  }

  /// Makes a database ours, within the transaction under way.
  public static void create(Connection connection, ActorId own) {
    connection.exec(CREATE);
    connection.exec(CREATE_VIEWS);
    insertOwn(connection, own);
    try (Statement format = connection.prepare("INSERT INTO __vg_state VALUES ('format', ?1)")) {
      format.bindLong(1, FORMAT).run();
    }
    ChangesView.create(connection, List.of());
  }

  /// Whether the database names no actor as its own, as that in a backup.
  public static boolean isNobodys(Connection connection) {
    try (Statement row =
        connection.prepare("SELECT 1 FROM __vg_state WHERE key = '" + NOBODYS + "'")) {
      return row.step();
    }
  }

  public static void noteNobodys(EngineSql sql) {
    sql.run("INSERT INTO __vg_state VALUES ('" + NOBODYS + "', 1)");
  }

  /// Makes a database an actor's that was [nobody's][#isNobodys], within the transaction under
  /// way.
  public static void own(Connection connection, ActorId own) {
    insertOwn(connection, own);
    connection.exec("DELETE FROM __vg_state WHERE key = '" + NOBODYS + "'");
  }

  private static void insertOwn(Connection connection, ActorId own) {
    try (Statement site =
        connection.prepare(
            "INSERT INTO __vg_site(ordinal, site_id) VALUES (" + Sites.OWN + ", ?1)")) {
      site.bindBlob(1, own.toBytes()).run();
    }
  }

  static void noteOriginals(EngineSql sql) {
    note(sql, WITH_ORIGINALS);
  }

  /// To be called with the first table that promises something about several rows.
  public static void notePromises(EngineSql sql) {
    note(sql, WITH_PROMISES);
  }

  /// To be called with each NULL that is kept and that its column forbids.
  public static void noteNulls(EngineSql sql) {
    note(sql, WITH_NULLS);
  }

  private static void note(EngineSql sql, long what) {
    sql.run(
        "UPDATE __vg_state SET value = value + "
            + what
            + " WHERE key = 'format' "
            + "AND (value - "
            + FORMAT
            + " & "
            + what
            + ") = 0");
  }

  /// From now on rows without a clock begin with this causal length. The triggers must be made
  /// anew.
  public static void noteFirstLife(EngineSql sql, long firstLife) {
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('" + FIRST_LIFE + "', ?1)")
        .bindLong(1, firstLife)
        .run();
    note(sql, FORGETS);
  }

  /// @throws ForeignDatabase if the file is of a newer program
  public static void check(Connection connection) {
    long format = format(connection);
    long newest = FORMAT + WITH_ORIGINALS + FORGETS + WITH_PROMISES + WITH_NULLS;
    if (format < FORMAT_OF_FORMER_TRIGGERS || format > newest) {
      throw new ForeignDatabase(
          "the database has format "
              + format
              + ", this program reads formats "
              + FORMAT_OF_FORMER_TRIGGERS
              + " to "
              + newest
              + (format > newest
                  ? ": a later version has made it, use that one"
                  : ": an earlier version has made it. Move it away, and the node "
                      + "begins anew with what its peers hold"));
    }
  }

  /// Whether the triggers of replicated tables must be made anew before anything is written.
  public static boolean hasFormerTriggers(Connection connection) {
    return format(connection) < FORMAT || comparesTwice(connection);
  }

  /// Whether triggers tell changed columns apart as they did before, which is right and slower.
  private static boolean comparesTwice(Connection connection) {
    try (Statement row =
        connection.prepare(
            "SELECT 1 FROM sqlite_schema WHERE type = 'trigger'"
                + " AND instr(name, '"
                + Names.TABLE_PREFIX
                + "') AND instr(sql, '((OLD.')")) {
      return row.step();
    }
  }

  /// To be called in the transaction that has made them anew.
  public static void noteTriggers(EngineSql sql) {
    sql.run(
        "UPDATE __vg_state SET value = value + "
            + (FORMAT - FORMAT_OF_FORMER_TRIGGERS)
            + " WHERE key = 'format' AND value < "
            + FORMAT);
  }

  private static long format(Connection connection) {
    try (Statement row = connection.prepare("SELECT value FROM __vg_state WHERE key = 'format'")) {
      return row.step() ? row.columnLong(0) : 0;
    }
  }
}
