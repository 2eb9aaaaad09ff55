package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.MemberTable;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.TombstoneGcStateTable;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.verify.DivergenceTable;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import java.util.List;

/// Checks the internal tables and the stored state that a node reads when it starts.
final class StartupCheck {
  private final EngineSql sql;
  private final Findings findings;

  StartupCheck(EngineSql sql, Findings findings) {
    this.sql = sql;
    this.findings = findings;
  }

  /// @return false if tables are missing that the other checks need
  boolean check() {
    List<String> missing = Layout.missingTables(sql.connection());
    missing.forEach(table -> report("the internal table " + table + " is missing"));
    if (!missing.isEmpty()) {
      return false;
    }
    checkReadable("member list", () -> new MemberTable(sql).load());
    checkReadable("tombstone GC state", () -> new TombstoneGcStateTable(sql).load());
    checkReadable("tombstone GC watermark", () -> new TombstoneGcStateTable(sql).loadGcWatermark());
    checkReadable("list of unrepaired rows", () -> DivergenceTable.load(sql));
    sql.query("SELECT name FROM sqlite_schema WHERE type = 'view'")
        .texts()
        .forEach(this::checkView);
    return true;
  }

  private void checkReadable(String what, Runnable load) {
    try {
      load.run();
    } catch (IllegalArgumentException | IndexOutOfBoundsException invalid) {
      report("the stored " + what + " is invalid: " + invalid.getMessage());
    }
  }

  /// Users may leave a view without its table, but an internal table must exist.
  private void checkView(String view) {
    try {
      sql.connection().prepare("SELECT * FROM main." + Names.quoted(view)).close();
    } catch (SqliteException e) {
      if (e.code() != ResultCode.ERROR) {
        throw e;
      }
      if (e.message().startsWith("no such table: main." + Names.TABLE_PREFIX)) {
        findings.addForTable(
            Finding.Part.SCHEMA,
            view,
            "the view cannot be read ("
                + e.message()
                + "). Version 0.2.0 cannot start on this database; later versions repair it");
      }
    }
  }

  private void report(String problem) {
    findings.add(Finding.Part.FILE, "a node cannot start, because " + problem);
  }
}
