package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.tables.Varints;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.ContextCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Records which rows each version modified, so that the version can be read back.
///
/// A version's log lists its rows with their sequence numbers. For a remote version, it lists only
/// the rows in which a change won. An applied version without a log has no surviving rows and is
/// reported to peers as empty (*cleared*). Rows that are overwritten later stay listed, since
/// readers check their clocks anyway.
///
/// Each table row holds the version's [CausalContext] and about [#CHUNK_BYTES] of entries. An entry
/// is a header byte, followed by:
///
/// - the distance from the previous sequence number, if [#SEQ_JUMP] is set (otherwise it is 1);
/// - the table ID, if [#OTHER_TABLE] is set (otherwise it is unchanged);
/// - the length of the prefix shared with the previous key, if the header's low six bits are all
///   set (otherwise those bits are the length);
/// - the length of the rest of the key, and those bytes.
public final class VersionLog {
  private static final int CHUNK_BYTES = 32 * 1024;
  private static final int SEQ_JUMP = 0x80;
  private static final int OTHER_TABLE = 0x40;
  private static final int SHARED_MASK = 0x3f;
  private static final int CACHED_HEADERS_MAX = 1_024;

  /// The number of rows from which a version's header is cached. SQLite reads a whole chunk to find it.
  private static final int CACHED_FROM_ROWS = 100;

  private record Key(long site, long version) {}

  private final EngineSql sql;
  private final Map<Key, Header> largeVersions = new HashMap<>();
  private byte[] out = new byte[1024];
  private int size;
  private byte[] lastKey = new byte[64];
  private int lastKeyLength;
  private long lastSeq;
  private int lastTable;
  private long firstSeq;
  private final AtomicLong bytesWritten = new AtomicLong();
  private final AtomicLong bytesOverwriting = new AtomicLong();

  public VersionLog(EngineSql sql) {
    this.sql = sql;
  }

  /// Adds the column for contexts if it is missing. Older releases ignore it and leave it NULL.
  public void addContextColumn() {
    if (sql.queryLong("SELECT count(*) FROM pragma_table_info('__vg_log') WHERE name = 'context'")
        == 0) {
      sql.connection().exec("ALTER TABLE __vg_log ADD COLUMN context BLOB");
    }
  }

  /// One row of a version.
  public record Entry(Seq seq, int table, byte[] key) {
    boolean isOfSameRow(Entry other) {
      return table == other.table && Arrays.equals(key, other.key);
    }
  }

  /// The amount written through one instance.
  ///
  /// @param bytes the size of all entries
  /// @param overwriting the estimated size of the entries for existing rows, whose older entries
  ///     may now be obsolete. It counts deletions, but not reinsertions
  public record Growth(long bytes, long overwriting) {}

  /// Writes a local version, using the indexes of `touched` as sequence numbers.
  ///
  /// @param overwriting the number of rows that already existed
  public void write(
      long version,
      Timestamp timestamp,
      @Nullable CausalContext context,
      TouchedRows touched,
      int overwriting) {
    long before = bytesWritten.get();
    var header = new Header(timestamp, new Seq(touched.count() - 1L), context);
    begin(0);
    for (int row = 0; row < touched.count(); row++) {
      add(row, touched.table(row), touched.keyBytes(), touched.keyStart(row), touched.keyEnd(row));
      if (size >= CHUNK_BYTES) {
        store(Sites.OWN, version, header);
        begin(row + 1L);
      }
    }
    if (size > 0) {
      store(Sites.OWN, version, header);
    }
    if (overwriting > 0) {
      double share = Math.min(1, (double) overwriting / touched.count());
      bytesOverwriting.addAndGet((long) ((bytesWritten.get() - before) * share));
    }
  }

  /// Writes the surviving rows of a remote version one by one. Nothing is written if no row is
  /// added.
  public final class RemoteVersion {
    private final long site;
    private final long version;
    private final Header header;

    private RemoteVersion(long site, long version, Header header) {
      this.site = site;
      this.version = version;
      this.header = header;
      size = 0;
    }

    /// Adds a row. Sequence numbers must be ascending.
    ///
    /// @param overwrites whether the row already existed
    public void add(Seq seq, int table, PackedKey key, boolean overwrites) {
      if (size == 0) {
        begin(seq.value());
      }
      int before = size;
      VersionLog.this.add(seq.value(), table, key.bytes(), 0, key.bytes().length);
      if (overwrites) {
        bytesOverwriting.addAndGet(size - before);
      }
      if (size >= CHUNK_BYTES) {
        flush();
      }
    }

    /// Flushes the buffered rows.
    public void flush() {
      if (size > 0) {
        store(site, version, header);
        size = 0;
      }
    }
  }

  /// Writes the surviving rows of a remote version, if there are any.
  ///
  /// @param entries the rows, in sequence order
  public void write(long site, long version, Header header, Iterable<Entry> entries) {
    var remote = new RemoteVersion(site, version, header);
    for (Entry entry : entries) {
      remote.add(entry.seq(), entry.table(), new PackedKey(entry.key()), false);
    }
    remote.flush();
  }

  /// Starts a remote version. Nothing else may be written to the log until it ends.
  public RemoteVersion beginRemote(long site, CompleteVersion version) {
    return new RemoteVersion(
        site,
        version.number().value(),
        new Header(version.timestamp(), version.lastSeq(), version.context()));
  }

  private void begin(long seq) {
    size = 0;
    firstSeq = seq;
    lastSeq = seq - 1;
    lastTable = 0;
    lastKeyLength = 0;
  }

  private void add(long seq, int table, byte[] bytes, int from, int to) {
    int length = to - from;
    int mismatch = Arrays.mismatch(lastKey, 0, lastKeyLength, bytes, from, to);
    int shared = mismatch < 0 ? length : mismatch;
    reserve(4 * Varints.BYTES_MAX + 1 + length);
    int head =
        Math.min(shared, SHARED_MASK)
            | (seq == lastSeq + 1 ? 0 : SEQ_JUMP)
            | (table == lastTable ? 0 : OTHER_TABLE);
    out[size++] = (byte) head;
    if ((head & SEQ_JUMP) != 0) {
      size = Varints.put(out, size, seq - lastSeq);
    }
    if ((head & OTHER_TABLE) != 0) {
      size = Varints.put(out, size, table);
    }
    if (shared >= SHARED_MASK) {
      size = Varints.put(out, size, shared);
    }
    size = Varints.put(out, size, length - shared);
    System.arraycopy(bytes, from + shared, out, size, length - shared);
    size += length - shared;
    lastSeq = seq;
    lastTable = table;
    lastKey = lastKey.length < length ? new byte[length * 2] : lastKey;
    System.arraycopy(bytes, from, lastKey, 0, length);
    lastKeyLength = length;
  }

  private void reserve(int extraBytes) {
    if (out.length - size < extraBytes) {
      out = Arrays.copyOf(out, Math.max(out.length * 2, size + extraBytes));
    }
  }

  private void store(long site, long version, Header header) {
    CausalContext context = header.context();
    Statement insert =
        sql.get(
            "INSERT INTO __vg_log(site, version, first_seq, last_seq, ts, "
                + "entries, context) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)");
    insert
        .bindLong(1, site)
        .bindLong(2, version)
        .bindLong(3, firstSeq)
        .bindLong(4, header.last().value())
        .bindLong(5, header.timestamp().ntp64())
        .bindBlob(6, out, 0, size);
    if (context == null) {
      insert.bindNull(7);
    } else {
      insert.rebindBlob(7, ContextCodec.encode(context));
    }
    insert.run();
    bytesWritten.addAndGet(size);
  }

  /// Returns the amount written through this instance. Thread-safe.
  public Growth growth() {
    return new Growth(bytesWritten.get(), bytesOverwriting.get());
  }

  /// Visits the rows of a version, starting at a sequence number.
  public void visit(long site, long version, Seq from, EntryVisitor visitor) {
    try (LogCursor logged = open(site, version, from.value())) {
      if (logged != null) {
        logged.visit(visitor);
      }
    }
  }

  /// Receives the rows of a version in order.
  @FunctionalInterface
  public interface EntryVisitor {
    /// Returns false to stop the iteration.
    boolean visit(Entry entry);
  }

  /// The metadata of a version that has a log.
  ///
  /// @param last the version's last sequence number
  /// @param context null if it is unknown
  public record Header(Timestamp timestamp, Seq last, @Nullable CausalContext context) {}

  /// Returns null if the version has no log.
  public @Nullable Header header(long site, long version) {
    try (LogCursor cursor = open(site, version, 0)) {
      return cursor == null ? null : cursor.header();
    }
  }

  /// Like [#header], but faster for large versions. A clock must refer to the version, because
  /// pruning does not update the cache.
  public @Nullable Header cachedHeader(long site, long version) {
    var key = new Key(site, version);
    Header header = largeVersions.get(key);
    if (header == null) {
      header = header(site, version);
      if (header != null && header.last().value() >= CACHED_FROM_ROWS) {
        if (largeVersions.size() == CACHED_HEADERS_MAX) {
          largeVersions.clear();
        }
        largeVersions.put(key, header);
      }
    }
    return header;
  }

  /// Clears the cache, because the numbers of rolled back versions are used again.
  public void onRollback() {
    largeVersions.clear();
  }

  /// Opens a version's log at a sequence number, or returns null if it has none. Only one cursor
  /// may be open at a time.
  @Nullable LogCursor open(long site, long version, long fromSeq) {
    Statement rows = sql.get(fromSeq == 0 ? FROM_START : FROM_SEQ);
    rows.bindLong(1, site).bindLong(2, version);
    if (fromSeq > 0) {
      rows.bindLong(3, fromSeq);
    }
    if (rows.step()) {
      return new LogCursor(rows, fromSeq);
    }
    rows.reset();
    return null;
  }

  // A database that is only read, such as a backup of an older release, may lack the last column.
  // With a bare parameter that is 0 and an ORDER BY, SQLite would compile the query for each run.
  private static final String FROM_START =
      "SELECT * FROM __vg_log WHERE site = +?1 AND version = +?2 ORDER BY first_seq";
  private static final String FROM_SEQ =
      "SELECT * FROM __vg_log WHERE site = +?1 AND version = +?2 AND first_seq >= "
          + "ifnull((SELECT max(first_seq) FROM __vg_log WHERE site = +?1 AND version = +?2 "
          + "AND first_seq <= +?3), 0) ORDER BY first_seq";

  /// An open cursor over a version's log.
  static final class LogCursor implements AutoCloseable {
    private final Statement rows;
    private final long fromSeq;
    private final Header header;

    private LogCursor(Statement rows, long fromSeq) {
      this.rows = rows;
      this.fromSeq = fromSeq;
      this.header =
          new Header(
              new Timestamp(rows.columnLong(4)),
              new Seq(rows.columnLong(3)),
              rows.columnCount() > 6 ? ContextCodec.decode(rows.columnBlob(6)) : null);
    }

    Header header() {
      return header;
    }

    /// Visits the rows of the version. May be called only once.
    void visit(EntryVisitor visitor) {
      boolean more = true;
      do {
        for (Entry entry : entries(rows.columnLong(2), rows.requireBlob(5))) {
          if (more && entry.seq().value() >= fromSeq) {
            more = visitor.visit(entry);
          }
        }
      } while (more && rows.step());
    }

    @Override
    public void close() {
      rows.reset();
    }
  }

  public static List<Entry> entries(long firstSeq, byte[] packed) {
    var entries = new ArrayList<Entry>();
    var in = new Varints.Reader(packed);
    long seq = firstSeq - 1;
    int table = 0;
    byte[] key = {};
    while (in.hasMore()) {
      int head = packed[in.position()] & 0xff;
      in.skip(1);
      seq += (head & SEQ_JUMP) == 0 ? 1 : in.next();
      table = (head & OTHER_TABLE) == 0 ? table : (int) in.next();
      int shared = (head & SHARED_MASK) == SHARED_MASK ? (int) in.next() : head & SHARED_MASK;
      int rest = (int) in.next();
      int from = in.position();
      in.skip(rest);
      InvariantViolationError.check(
          shared <= key.length, "a shared prefix must fit in the previous key");
      byte[] next = Arrays.copyOf(key, shared + rest);
      System.arraycopy(packed, from, next, shared, rest);
      key = next;
      entries.add(new Entry(new Seq(seq), table, key));
    }
    return entries;
  }
}
