package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;

/// Verifies that a database's rows, clocks, version logs and version vector are consistent. It only
/// reads, in one transaction, and can run while a node writes.
///
/// It verifies that:
///
/// 1. SQLite's `integrity_check` passes, and the state that a node loads at startup is readable.
/// 2. Each replicated table has its columns, clock table and triggers.
/// 3. Heads, gaps, buffered chunks and parked versions are consistent.
/// 4. Every version with a log has been applied, and its log chunks are intact and refer to known
/// tables and valid keys. Rows listed by remote versions have clocks.
/// 5. Each clock is well-formed. Every writer that it records is an applied version of a known
///    actor whose log lists the row, since that is how sync finds the write.
/// 6. A row exists if and only if its clock marks it as live.
/// 7. Shadow storage has values only for cells that were written.
/// 8. Exactly the rows that violate a constraint are listed as conflicts.
public final class Checker {
  private static final int INTEGRITY_MESSAGES_MAX = 20;

  private final EngineSql sql;
  private final CheckProgress progress;
  private final Findings findings = new Findings();

  private Checker(EngineSql sql, CheckProgress progress) {
    this.sql = sql;
    this.progress = progress;
  }

  /// Checks a database.
  ///
  /// @param connection a connection with no open transaction; it may be read-only
  /// @throws IllegalStateException if this is not a Verdigris database, or its format is too new
  public static CheckReport check(Connection connection, CheckProgress progress) {
    try (var sql = new EngineSql(connection)) {
      connection.exec("BEGIN");
      try {
        return new Checker(sql, progress).check();
      } finally {
        if (connection.inTransaction()) {
          connection.exec("ROLLBACK"); // COMMIT may fail if a page is corrupt
        }
      }
    }
  }

  private CheckReport check() {
    var sites = new SiteNames();
    var clocks = new ClockCheck(sql, findings, progress);
    var log = new LogCheck(sql, findings, progress);
    try {
      if (!Layout.isPresent(sql.connection())) {
        throw new IllegalStateException("the file is not a Verdigris database");
      }
      sql.withoutChecks(this::checkFile); // merged rows may violate them
      DatabaseFormat.check(sql.connection());
      if (!new StartupCheck(sql, findings).check()) {
        return new CheckReport(findings.shown(), findings.notShown(), 0, 0, 0, 0, 0);
      }
      checkSites(sites);
      var tables = new Tables(sql);
      tables.refresh();
      var schema = new SchemaCheck(sql, findings);
      schema.check(tables);
      var versionVector = new VersionVectorCheck(sql, sites, findings);
      versionVector.check();
      int passes = log.passes();
      for (int pass = 0; pass < passes; pass++) {
        LoggedWrites logged = log.read(schema, versionVector, pass, passes);
        clocks.check(schema.readable(), versionVector, logged, pass, passes);
      }
      new ShadowValueCheck(sql, findings, tables.haveConflicts()).check(schema.readable());
      new UniqueCheck(sql, findings).check(tables, schema.readable());
      new ReferenceCheck(sql, findings).check(tables);
      new CheckConstraintCheck(sql, findings).check(tables, schema.readable());
    } catch (SqliteException e) {
      if (e.code() != ResultCode.CORRUPT) {
        throw e;
      }
      findings.add(Finding.Part.FILE, "the check stopped at corrupt data: " + e.message());
    }
    return new CheckReport(
        findings.shown(),
        findings.notShown(),
        clocks.tables(),
        clocks.clocks(),
        clocks.rows(),
        log.entries(),
        sites.count());
  }

  private void checkFile() {
    progress.report("file", 0);
    for (String message :
        sql.query("PRAGMA integrity_check(" + INTEGRITY_MESSAGES_MAX + ")").texts()) {
      if (!message.equals("ok")) {
        findings.add(Finding.Part.FILE, message.strip());
      }
    }
  }

  private void checkSites(SiteNames sites) {
    Statement rows = sql.get("SELECT ordinal, site_id FROM __vg_site ORDER BY ordinal");
    while (rows.step()) {
      long ordinal = rows.columnLong(0);
      byte[] id = rows.columnBlob(1);
      if (id != null && id.length == ActorId.BYTES) {
        sites.add(ordinal, ActorId.ofBytes(id).toString());
      } else {
        findings.add(
            Finding.Part.SITE,
            "site ordinal "
                + ordinal
                + " has an actor ID of "
                + (id == null ? 0 : id.length)
                + " bytes instead of "
                + ActorId.BYTES);
      }
    }
    rows.reset();
    if (!sites.isKnown(Sites.OWN) && !Layout.isUnowned(sql.connection())) {
      findings.add(
          Finding.Part.SITE,
          "the database has no local actor ID: site ordinal " + Sites.OWN + " is missing");
    }
  }
}
