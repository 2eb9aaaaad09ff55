package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds version log entries whose changes have all been overwritten. Scanning works on any
/// connection, including a read-only one, while [#remove] needs the write connection.
///
/// A version that loses its last entry has no log and is *cleared*, which is what reading it would
/// have reported anyway. The overwriting change is greater in the order that all replicas share,
/// belongs to an applied version, and never loses to the old change again. A scan result therefore
/// stays valid regardless of later writes. An entry is kept if its table is unknown, since no clock
/// shows who wrote the row.
///
/// The newest local version keeps at least its last chunk, because it records the local head and timestamp.
public final class LogPruner {
  private static final String STATE_KEY = "log_kept_bytes";

  private final EngineSql sql;
  private final Tables tables;
  private final VersionLog log;
  private final Map<Integer, StoredRows> rowsByTable = new HashMap<>();

  public LogPruner(EngineSql sql) {
    this.sql = sql;
    this.tables = new Tables(sql);
    this.log = new VersionLog(sql);
  }

  /// A scan position just after the given log chunk.
  public record Position(long site, long version, long firstSeq) {
    public static final Position START = new Position(Sites.OWN, 0, 0);
  }

  /// A log chunk that is to be replaced by its surviving entries.
  record Chunk(Position at, int bytes, List<VersionLog.Entry> surviving) {}

  /// The result of one scan step.
  ///
  /// @param chunks the chunks to replace
  /// @param keptBytes the size of the scanned chunks that are not replaced
  /// @param prunedBytes the size of the chunks that are replaced
  /// @param next where the next step starts, or null if the scan is complete
  public record ScanResult(
      List<Chunk> chunks, long keptBytes, long prunedBytes, @Nullable Position next) {
    public boolean isEmpty() {
      return chunks.isEmpty();
    }
  }

  /// Returns the current size of the log. This scans the whole table, except for overflow pages.
  public long storedBytes() {
    return sql.queryLong("SELECT ifnull(sum(length(entries)), 0) FROM __vg_log");
  }

  /// Returns the size last passed to [#saveKeptBytes], possibly before a restart, or -1 if there is
  /// none.
  public long keptBytes() {
    return sql.queryLong(
        "SELECT ifnull((SELECT value FROM __vg_state WHERE key = '" + STATE_KEY + "'), -1)");
  }

  /// Scans the chunks after a position, in its own transaction.
  ///
  /// @param entriesMax the step ends with the chunk that reaches this many entries. A chunk has at
  ///     most a few thousand
  public ScanResult scan(Position from, int entriesMax) {
    return scan(from, entriesMax, new HashSet<>());
  }

  /// Like [#scan(Position, int)], and replaces every chunk that has an entry of some tables.
  ///
  /// @param unwanted the IDs of those tables. A table is removed from it if an entry must stay
  public ScanResult scan(Position from, int entriesMax, Set<Integer> unwanted) {
    sql.control("BEGIN");
    try {
      if (tables.refresh()) {
        rowsByTable.clear();
      }
      return scanChunks(from, entriesMax, unwanted);
    } finally {
      sql.control("COMMIT");
    }
  }

  private ScanResult scanChunks(Position from, int entriesMax, Set<Integer> unwanted) {
    Statement rows =
        sql.get(
            "SELECT site, version, first_seq, entries, "
                + "(SELECT max(version) FROM __vg_log m WHERE m.site = l.site) FROM __vg_log l "
                + "WHERE (site, version, first_seq) > (?1, ?2, ?3) "
                + "ORDER BY site, version, first_seq");
    rows.bindLong(1, from.site()).bindLong(2, from.version()).bindLong(3, from.firstSeq());
    var chunks = new ArrayList<Chunk>();
    long keptBytes = 0;
    long prunedBytes = 0;
    int seen = 0;
    Position at = from;
    boolean more;
    try {
      while ((more = rows.step()) && seen < entriesMax) {
        at = new Position(rows.columnLong(0), rows.columnLong(1), rows.columnLong(2));
        byte[] packed = rows.requireBlob(3);
        List<VersionLog.Entry> entries = VersionLog.entries(at.firstSeq(), packed);
        seen += entries.size();
        boolean isUnwanted = entries.stream().anyMatch(entry -> unwanted.contains(entry.table()));
        boolean isNewest = at.site() == Sites.OWN && at.version() == rows.columnLong(4);
        List<VersionLog.Entry> surviving =
            isNewest && !isUnwanted ? entries : surviving(at, entries);
        if (isNewest && isUnwanted && surviving.isEmpty() && !hasLaterChunk(at)) {
          surviving = entries;
        }
        surviving.forEach(entry -> unwanted.remove(entry.table()));
        // Rewriting a chunk pays off only if at least half of its entries are obsolete.
        if (surviving.size() > (isUnwanted ? entries.size() - 1 : entries.size() / 2)) {
          keptBytes += packed.length;
        } else {
          prunedBytes += packed.length;
          chunks.add(new Chunk(at, packed.length, surviving));
        }
      }
    } finally {
      rows.reset();
    }
    return new ScanResult(chunks, keptBytes, prunedBytes, more ? at : null);
  }

  private boolean hasLaterChunk(Position at) {
    String query = "SELECT 1 FROM __vg_log WHERE site = ?1 AND version = ?2 AND first_seq > ?3";
    return sql.query(query, at.site(), at.version(), at.firstSeq()).exist();
  }

  private List<VersionLog.Entry> surviving(Position at, List<VersionLog.Entry> entries) {
    return entries.stream().filter(entry -> maySurvive(at, entry)).toList();
  }

  private boolean maySurvive(Position at, VersionLog.Entry entry) {
    ReplicatedTable table = tables.findById(entry.table());
    return table == null
        || rowsByTable
            .computeIfAbsent(entry.table(), _ -> new StoredRows(sql, table))
            .maySurvive(at.site(), at.version(), new PackedKey(entry.key()));
  }

  /// Applies a scan result, within the current transaction.
  public void remove(ScanResult result) {
    Statement delete =
        sql.get(
            "DELETE FROM __vg_log WHERE site = ?1 AND version = ?2 AND first_seq = ?3 AND"
                + " length(entries) = ?4");
    for (Chunk chunk : result.chunks()) {
      Position at = chunk.at();
      VersionLog.Header header =
          chunk.surviving().isEmpty() ? null : log.header(at.site(), at.version());
      delete
          .bindLong(1, at.site())
          .bindLong(2, at.version())
          .bindLong(3, at.firstSeq())
          .bindLong(4, chunk.bytes())
          .run();
      // Nothing was deleted if a repair has added an entry since the scan.
      if (header != null && sql.connection().changes() > 0) {
        log.write(at.site(), at.version(), header, chunk.surviving());
      }
    }
  }

  /// Stores the log size that remained after a full scan, within the current transaction.
  public void saveKeptBytes(long bytes) {
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES (?1, ?2)")
        .bindText(1, STATE_KEY)
        .bindLong(2, bytes)
        .run();
  }
}
