package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.crr.versions.NewIdentity;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.verify.InitialLengths;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that the version logs can be decoded and refer to applied versions and known rows.
final class LogCheck {
  /// The number of log entries that one pass keeps in memory, at about 16 bytes each.
  private static final long ENTRIES_PER_PASS = 4_000_000;

  /// The size of the smallest log entry.
  private static final int ENTRY_BYTES_MIN = 2;

  private final EngineSql sql;
  private final Findings findings;
  private final CheckProgress progress;
  private Set<Long> owners = Set.of();
  private InitialLengths knownLengths = InitialLengths.NONE;
  private long entries;

  LogCheck(EngineSql sql, Findings findings, CheckProgress progress) {
    this.sql = sql;
    this.findings = findings;
    this.progress = progress;
  }

  /// Returns the number of log entries read.
  long entries() {
    return entries;
  }

  /// Returns the number of passes needed to compare logs and clocks in bounded memory.
  int passes() {
    long bytes = sql.queryLong("SELECT ifnull(sum(length(entries)), 0) FROM __vg_log");
    return (int) (bytes / ENTRY_BYTES_MIN / ENTRIES_PER_PASS) + 1;
  }

  /// The header of a log chunk.
  private record Chunk(long site, long version, long first, long last, long timestamp) {
    static Chunk of(Statement row) {
      return new Chunk(
          row.columnLong(0),
          row.columnLong(1),
          row.columnLong(2),
          row.columnLong(3),
          row.columnLong(4));
    }

    boolean hasSameVersionAs(@Nullable Chunk other) {
      return other != null && site == other.site && version == other.version;
    }
  }

  /// Reads all logs, and validates them in the first pass.
  ///
  /// @return the entries that belong to this pass
  LoggedWrites read(SchemaCheck tables, VersionVectorCheck versionVector, int pass, int passes) {
    owners = NewIdentity.owners(sql);
    knownLengths = new GcMarks(sql).knownLengths();
    var logged = new LoggedWrites();
    Statement rows =
        sql.get(
            "SELECT site, version, first_seq, last_seq, ts, entries "
                + "FROM __vg_log ORDER BY site, version, first_seq");
    Chunk previous = null;
    long next = 0;
    while (rows.step()) {
      Chunk chunk = Chunk.of(rows);
      if (pass == 0) {
        checkChunk(chunk, previous, next, versionVector);
      }
      List<VersionLog.Entry> listed = entries(chunk, rows, pass, versionVector);
      for (VersionLog.Entry entry : listed) {
        if (pass == 0) {
          checkEntry(chunk, entry, tables, versionVector);
        }
        long hash = LoggedWrites.hash(chunk.site(), chunk.version(), entry.table(), entry.key());
        if (LoggedWrites.pass(hash, passes) == pass) {
          logged.add(hash);
        }
      }
      next = listed.isEmpty() ? 0 : listed.getLast().seq().value() + 1;
      previous = chunk;
    }
    rows.reset();
    return logged;
  }

  private void checkChunk(
      Chunk chunk, @Nullable Chunk previous, long next, VersionVectorCheck versionVector) {
    boolean isContinuation = chunk.hasSameVersionAs(previous);
    if (isContinuation && previous != null) {
      if (chunk.last() != previous.last() || chunk.timestamp() != previous.timestamp()) {
        report(
            chunk,
            versionVector,
            "the log chunks differ in their last sequence number or timestamp");
      }
      if (chunk.first() < next) {
        report(
            chunk,
            versionVector,
            "the log chunk starting at seq " + chunk.first() + " overlaps the previous chunk");
      }
      return;
    }
    if (!versionVector.isKnown(chunk.site())) {
      findings.add(
          Finding.Part.LOG,
          "the log of version "
              + chunk.version()
              + " refers to unknown site ordinal "
              + chunk.site());
    }
    String reason = versionVector.whyNotMerged(chunk.site(), chunk.version());
    if (reason != null) {
      report(chunk, versionVector, "the version has a log but has not been applied: " + reason);
    }
  }

  private List<VersionLog.Entry> entries(
      Chunk chunk, Statement row, int pass, VersionVectorCheck versionVector) {
    try {
      return VersionLog.entries(chunk.first(), row.requireBlob(5));
    } catch (InvariantViolationError | RuntimeException e) { // corrupt bytes can cause any of these
      if (pass == 0) {
        report(
            chunk,
            versionVector,
            "the log chunk starting at seq "
                + chunk.first()
                + " cannot be decoded: "
                + e.getMessage());
      }
      return List.of();
    }
  }

  private void checkEntry(
      Chunk chunk, VersionLog.Entry entry, SchemaCheck tables, VersionVectorCheck versionVector) {
    if (++entries % CheckProgress.STEP_ROWS == 0) {
      progress.report("log", entries);
    }
    if (entry.seq().value() > chunk.last()) {
      report(
          chunk,
          versionVector,
          "the log lists seq " + entry.seq() + ", but the version ends at seq " + chunk.last());
    }
    ReplicatedTable table = tables.find(entry.table());
    if (table == null) {
      report(chunk, versionVector, "the log refers to unknown table ID " + entry.table());
      return;
    }
    if (!tables.isReadable(table)) {
      return;
    }
    List<SqlValue> key;
    try {
      key = new PackedKey(entry.key()).unpack();
    } catch (MalformedMessageException e) {
      report(chunk, versionVector, "the log contains a malformed key: " + e.getMessage());
      return;
    }
    if (key.size() != table.keys().size()) {
      report(
          chunk,
          versionVector,
          "the log contains the key "
              + Findings.formatKey(key)
              + " for table "
              + Names.quoted(table.name())
              + ", whose key has "
              + table.keys().size()
              + " columns");
    } else if (!owners.contains(chunk.site())
        && knownLengths.of(table.identity()) == 1
        && !hasClock(table, key)) {
      // A local version may list a row without a clock if the statement that wrote it was rolled
      // back. With tombstone GC, log entries also outlive their clocks.
      findings.addForWrite(
          Finding.Part.LOG,
          table.name(),
          key,
          versionVector.name(chunk.site()),
          chunk.version(),
          "the log lists a row that has no clock");
    }
  }

  private boolean hasClock(ReplicatedTable table, List<SqlValue> key) {
    return SqlValues.bind(sql.get(new TableSql(table).selectClock()), 1, key).rows().exist();
  }

  private void report(Chunk chunk, VersionVectorCheck versionVector, String message) {
    findings.addForSite(
        Finding.Part.LOG, versionVector.name(chunk.site()), chunk.version(), message);
  }
}
