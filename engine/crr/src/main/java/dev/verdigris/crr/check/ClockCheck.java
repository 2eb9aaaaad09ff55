package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that each clock is well-formed, refers to applied and logged versions, and matches its
/// row.
final class ClockCheck {
  private static final long NO_SITE = -1;

  private final EngineSql sql;
  private final Findings findings;
  private final CheckProgress progress;
  private final PackedCells cells = new PackedCells();
  private long tables;
  private long clocks;
  private long rows;

  ClockCheck(EngineSql sql, Findings findings, CheckProgress progress) {
    this.sql = sql;
    this.findings = findings;
    this.progress = progress;
  }

  long tables() {
    return tables;
  }

  long clocks() {
    return clocks;
  }

  long rows() {
    return rows;
  }

  void check(
      List<ReplicatedTable> all,
      VersionVectorCheck versionVector,
      LoggedWrites logged,
      int pass,
      int passes) {
    for (ReplicatedTable table : all) {
      new TablePass(table, versionVector, logged, pass, passes).check();
      if (pass == 0) {
        tables++;
        if (table.isPresent()) {
          checkRowsWithoutClock(table);
        }
      }
    }
  }

  private void checkRowsWithoutClock(ReplicatedTable table) {
    Statement row = sql.get(new TableSql(table).selectRowsWithoutClock());
    while (row.step()) {
      rows++;
      findings.addForRow(Finding.Part.ROW, table.name(), key(table, row), "the row has no clock");
    }
    row.reset();
  }

  private static List<SqlValue> key(ReplicatedTable table, Statement row) {
    return SqlValues.read(row, 0, table.keys().size());
  }

  /// Checks one table in one pass. The first pass runs all checks. Every pass also compares the
  /// clocks with its share of the log entries.
  private final class TablePass {
    private final ReplicatedTable table;
    private final VersionVectorCheck versionVector;
    private final LoggedWrites logged;
    private final int pass;
    private final int passes;
    private List<SqlValue> key = List.of();
    private byte[] packedKey = {};
    private long seenSite = NO_SITE;
    private long seenVersion;

    TablePass(
        ReplicatedTable table,
        VersionVectorCheck versionVector,
        LoggedWrites logged,
        int pass,
        int passes) {
      this.table = table;
      this.versionVector = versionVector;
      this.logged = logged;
      this.pass = pass;
      this.passes = passes;
    }

    void check() {
      int keys = table.keys().size();
      Statement row = sql.get(new TableSql(table).selectClocksWithRows());
      while (row.step()) {
        key = key(table, row);
        packedKey = PackedKey.pack(key).bytes();
        seenSite = NO_SITE;
        long cl = row.columnIsNull(keys) ? -1 : row.columnLong(keys);
        long presence = row.columnLong(keys + 4);
        if (pass == 0) {
          count(presence == HiddenRows.VISIBLE);
        }
        if (cl == 0 || cl < 0 && cl % 2 == 0) {
          reportOnce("the stored causal length is invalid: " + cl);
          continue;
        }
        if (pass == 0 && table.isPresent()) {
          checkExistence(cl, presence != 0);
        }
        checkStamps(
            cl, row.columnLong(keys + 1), row.columnLong(keys + 2), row.columnBlob(keys + 3));
      }
      row.reset();
    }

    private void count(boolean exists) {
      rows += exists ? 1 : 0;
      if (++clocks % CheckProgress.STEP_ROWS == 0) {
        progress.report("clocks", clocks);
      }
    }

    private void checkExistence(long cl, boolean exists) {
      if (cl % 2 != 0 && !exists) {
        findings.addForRow(
            Finding.Part.ROW,
            table.name(),
            key,
            "the clock marks the row as live (causal length "
                + Math.abs(cl)
                + "), but the row is missing");
      } else if (cl % 2 == 0 && exists) {
        findings.addForRow(
            Finding.Part.ROW,
            table.name(),
            key,
            "the clock marks the row as deleted (causal length " + cl + "), but the row exists");
      }
    }

    private void checkStamps(long cl, long site, long version, byte @Nullable [] packed) {
      boolean isAlive = cl % 2 != 0;
      if (!isAlive && packed != null) {
        reportOnce("the row is deleted but still has cell clocks");
      }
      if (!unpack(site, version, isAlive ? packed : null)) {
        return;
      }
      if (!versionVector.isKnown(site)) {
        reportOnce("the clock refers to unknown site ordinal " + site);
        return;
      }
      if (cl > 0) {
        checkWriter("the sentinel", site, version);
      }
      boolean hasCells = false;
      for (int column = 0; isAlive && column < cells.columns(); column++) {
        if (cells.isPresent(column)) {
          hasCells = true;
          checkCell(column);
        }
      }
      if (cl < 0 && !hasCells) {
        reportOnce("the clock records no writer");
      }
    }

    private boolean unpack(long site, long version, byte @Nullable [] packed) {
      try {
        cells.unpack(table, site, version, packed);
      } catch (InvariantViolationError
          | RuntimeException e) { // corrupt bytes can cause any of these
        reportOnce("the cell clocks cannot be decoded: " + e.getMessage());
        return false;
      }
      if (packed != null && !Arrays.equals(packed, cells.pack(site, version))) {
        reportOnce("the cell clocks are not in canonical encoding");
      }
      return true;
    }

    private void checkCell(int column) {
      String name = "column " + Names.quoted(table.columns().get(column));
      if (cells.columnVersion(column) < 1) {
        reportOnce(name + " has invalid column version " + cells.columnVersion(column));
      }
      if (!versionVector.isKnown(cells.site(column))) {
        reportOnce(name + " refers to unknown site ordinal " + cells.site(column));
      } else {
        checkWriter(name, cells.site(column), cells.version(column));
      }
    }

    private void checkWriter(String subject, long site, long version) {
      if (site == seenSite && version == seenVersion) {
        return; // already checked for the previous cell
      }
      seenSite = site;
      seenVersion = version;
      String reason = versionVector.whyNotMerged(site, version);
      if (reason != null) {
        if (pass == 0) {
          findings.addForWrite(
              Finding.Part.CLOCK,
              table.name(),
              key,
              versionVector.name(site),
              version,
              subject + " refers to a version that has not been applied: " + reason);
        }
        return;
      }
      long hash = LoggedWrites.hash(site, version, table.id(), packedKey);
      if (LoggedWrites.pass(hash, passes) == pass && !logged.contains(hash)) {
        findings.addForWrite(
            Finding.Part.CLOCK,
            table.name(),
            key,
            versionVector.name(site),
            version,
            subject + " refers to a version whose log does not list the row");
      }
    }

    private void reportOnce(String message) {
      if (pass == 0) {
        findings.addForRow(Finding.Part.CLOCK, table.name(), key, message);
      }
    }
  }
}
