package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.SiteVersion;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows that a batch of versions has changed. A row appears once for each version that changed
/// it.
///
/// Only a limited number are kept in memory. The rows of a version that exceeds the limit are read
/// back from the version log.
public final class MergedRows {
  /// The memory limit for buffered rows, and separately for each page read back from the log.
  static final int BYTES_MAX = 4 << 20;

  private static final int ROW_OVERHEAD_BYTES = 64;

  private final VersionLog log;
  private final Tables tables;
  private final List<RowKey> buffered = new ArrayList<>();
  private final List<SiteVersion> logged = new ArrayList<>();
  private final List<SiteVersion> versions = new ArrayList<>();
  private final Set<String> tableNames = new HashSet<>();
  private long bufferedBytes;
  private long count;

  // The state of the current version.
  private int bufferedBefore;
  private long versionBytes;
  private long versionCount;

  MergedRows(VersionLog log, Tables tables) {
    this.log = log;
    this.tables = tables;
  }

  /// Adds a row of the current version.
  void add(ReplicatedTable table, PackedKey key) {
    tableNames.add(table.name());
    versionCount++;
    versionBytes += bytesOf(key.bytes());
    if (fitsInMemory()) {
      buffered.add(new RowKey(table.name(), key));
    }
  }

  /// Notes that the current version writes to a table that the local schema lacks.
  void addAbsent(ReplicatedTable table) {
    tableNames.add(table.name());
  }

  /// Accepts the current version, which has been merged and written to the log.
  void keepVersion(long site, long version) {
    versions.add(new SiteVersion(site, version));
    count += versionCount;
    if (fitsInMemory()) {
      bufferedBytes += versionBytes;
      bufferedBefore = buffered.size();
    } else {
      logged.add(versions.getLast());
    }
    dropVersion();
  }

  /// Discards the rows of the current version.
  void dropVersion() {
    buffered.subList(bufferedBefore, buffered.size()).clear();
    versionBytes = 0;
    versionCount = 0;
  }

  private boolean fitsInMemory() {
    return bufferedBytes + versionBytes <= BYTES_MAX;
  }

  private static int bytesOf(byte[] key) {
    return ROW_OVERHEAD_BYTES + key.length;
  }

  /// Adds rows that changed as a side effect. Call it only between versions.
  public void addAll(List<RowKey> rows) {
    rows.forEach(row -> tableNames.add(row.table()));
    buffered.addAll(rows);
    bufferedBefore = buffered.size();
    count += rows.size();
  }

  /// Returns the versions that were merged.
  public List<SiteVersion> versions() {
    return versions;
  }

  public long count() {
    return count;
  }

  /// Returns the names of the rows' tables, and of the absent tables that were written. It may include
  /// tables written only by a version that was rolled back.
  public Set<String> tables() {
    return tableNames;
  }

  /// Passes all rows to the visitor in pages. Must run in the transaction that merged them. No
  /// statement is open while the visitor runs.
  public void forEachPage(Consumer<List<RowKey>> visitor) {
    visitor.accept(buffered);
    for (SiteVersion version : logged) {
      Seq from = Seq.ZERO;
      while (from != null) {
        var page = new Page();
        log.visit(version.site(), version.version(), from, page);
        visitor.accept(page.rows);
        from = page.next;
      }
    }
  }

  private final class Page implements VersionLog.EntryVisitor {
    private final List<RowKey> rows = new ArrayList<>();
    private long bytes;
    private Seq last = Seq.ZERO;

    /// The start of the next page, or null if this is the last.
    private @Nullable Seq next;

    @Override
    public boolean visit(VersionLog.Entry entry) {
      if (bytes >= BYTES_MAX && entry.seq().isAfter(last)) {
        next = entry.seq();
        return false;
      }
      last = entry.seq();
      ReplicatedTable table = tables.byId(entry.table());
      if (table.isPresent()) {
        rows.add(new RowKey(table.name(), new PackedKey(entry.key())));
        bytes += bytesOf(entry.key());
      }
      return true;
    }
  }
}
