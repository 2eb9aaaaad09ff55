package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.ChangesetCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Preserves what a database stores outside its tables while its CRDT metadata is reset: the values
/// in shadow storage, and the parked versions. What DDL has dropped is omitted.
///
/// They are saved as changes, and merged like a peer's once the visible rows have new clocks. Equal
/// databases yield equal changes.
public final class ShadowTransfer {
  /// Holds the saved chunks. The caller drops it after [#replay].
  public static final String TABLE = Names.TABLE_PREFIX + "transfer";

  /// Exceeds the column version of a visible value after the reset, which may be a placeholder.
  private static final long COLUMN_VERSION = 2;

  private static final int CHUNK_BYTES = 256 * 1024;

  /// A cell of a visible row.
  public record Cell(ReplicatedTable table, PackedKey key, int column) {}

  private final EngineSql sql;
  private final Tables tables;
  private final BiPredicate<String, List<SqlValue>> isErased;
  private final List<Change> chunk = new ArrayList<>();
  private long chunkBytes;
  private long version = 1;
  private long nextSeq;

  /// Whether the current version must be later than the others.
  private boolean isLatest;

  private ShadowTransfer(
      EngineSql sql, Tables tables, BiPredicate<String, List<SqlValue>> isErased) {
    this.sql = sql;
    this.tables = tables;
    this.isErased = isErased;
  }

  /// Saves the changes. Must be called before the engine's tables are dropped.
  ///
  /// @param isErased selects the rows to omit, by table name and key
  /// @param latest the cells that must remain later than the values in shadow storage
  public static void save(
      EngineSql sql,
      Tables tables,
      List<Cell> latest,
      BiPredicate<String, List<SqlValue>> isErased) {
    sql.connection()
        .exec(
            "CREATE TABLE "
                + TABLE
                + "(version INTEGER, first_seq INTEGER, last_seq INTEGER, changes BLOB, is_latest"
                + " INTEGER, PRIMARY KEY (version, last_seq))");
    var transfer = new ShadowTransfer(sql, tables, isErased);
    transfer.saveLatest(latest);
    var drops = new DropMarks(sql, tables);
    Set<String> dropped = drops.tables();
    for (ReplicatedTable table : tables.all()) {
      if (table.isPresent() || !dropped.contains(table.identity())) {
        transfer.saveShadowValues(table, drops);
        transfer.finishVersion();
      }
    }
    for (ChunkBuffer.Parked parked : new ChunkBuffer(sql).parked()) {
      transfer.saveParked(parked);
      transfer.finishVersion();
    }
  }

  /// These cells are merged first, so that their rows never lose a value in between.
  private void saveLatest(List<Cell> cells) {
    isLatest = true;
    for (Cell cell : cells) {
      ReplicatedTable table = cell.table();
      if (!isErased.test(table.name(), Keys.values(cell.key()))) {
        Statement row =
            KeyBinder.bind(sql.get(new TableSql(table).selectRowAndClock()), cell.key());
        if (row.step()) {
          SqlValue value = SqlValues.read(row, ClockRow.COLUMNS + cell.column());
          addRow(
              List.of(
                  change(
                      table.identity(),
                      cell.key(),
                      table.columnIdentity(cell.column()),
                      value,
                      COLUMN_VERSION,
                      1)));
        }
        row.reset();
      }
    }
    finishVersion();
    isLatest = false;
  }

  private void saveShadowValues(ReplicatedTable table, DropMarks drops) {
    if (table.isPresent()
        && table.hasAllColumns()
        && !sql.query("SELECT 1 FROM __vg_attic WHERE tbl = ?1", table.id()).exist()) {
      return;
    }
    int[] columns =
        IntStream.range(0, table.columns().size())
            .filter(column -> drops.of(table, column) == null)
            .toArray();
    int keys = table.keys().size();
    var clock = new ClockRow();
    try (Statement rows = sql.connection().prepare(new TableSql(table).selectAll())) {
      while (rows.step()) {
        List<SqlValue> keyValues = SqlValues.read(rows, 0, keys);
        clock.read(table, rows, keys);
        if (!clock.isAlive() || isErased.test(table.name(), keyValues)) {
          continue;
        }
        PackedKey key = PackedKey.pack(keyValues);
        List<Integer> shadowed = table.hasAltered() ? shadowedColumns(table, key) : List.of();
        boolean isVisible = table.isPresent() && !shadowed.contains(HiddenRows.MARK);
        var changes = new ArrayList<Change>();
        if (!isVisible) {
          changes.add(change(table.identity(), key, Change.ROW, SqlValue.NULL, 1, 1));
        }
        for (int column : columns) {
          boolean isSaved =
              isVisible && table.hasColumn(column)
                  ? shadowed.contains(column)
                  : clock.cells().isPresent(column);
          if (isSaved) {
            SqlValue value = SqlValues.read(rows, keys + ClockRow.COLUMNS + column);
            String name = table.columnIdentity(column);
            changes.add(change(table.identity(), key, name, value, COLUMN_VERSION, 1));
          }
        }
        addRow(changes);
      }
    }
  }

  private List<Integer> shadowedColumns(ReplicatedTable table, PackedKey key) {
    return sql.query(
            "SELECT col FROM __vg_attic WHERE tbl = ?1 AND key = ?2", table.id(), key.bytes())
        .map(row -> (int) row.columnLong(0));
  }

  private void saveParked(ChunkBuffer.Parked parked) {
    String query = "SELECT changes FROM __vg_buffer WHERE site = ?1 AND version = ?2";
    sql.query(query, parked.site(), parked.version().value())
        .forEach(stored -> {
          for (Change change : ChunkBuffer.decode(stored.requireBlob(0)).changes()) {
            Change rebased = rebase(change);
            addRow(rebased == null ? List.of() : List.of(rebased));
          }
        });
  }

  /// Expresses the counters of a parked change relative to the row as the reset leaves it.
  ///
  /// @return null if the change is erased, has been overwritten, or can never be merged
  private @Nullable Change rebase(Change parked) {
    List<SqlValue> key;
    try {
      key = parked.key().unpack();
    } catch (MalformedMessageException _) {
      return null;
    }
    if (isErased.test(tables.identities().tables().nameOf(parked.table()), key)) {
      return null;
    }
    ReplicatedTable table = tables.findByIdentity(parked.table(), key.size());
    ClockRow clock = table == null ? null : ClockRow.find(sql, table, parked.key());
    long length = parked.causalLength() - (clock == null ? 0 : deletedLength(clock));
    long columnVersion = parked.columnVersion();
    if (parked.isRow()) {
      columnVersion = length;
    } else if (table != null && clock != null && clock.causalLength() == parked.causalLength()) {
      int column = table.columnWithIdentity(parked.column());
      if (column >= 0 && clock.cells().isPresent(column)) {
        long lead = columnVersion - clock.cells().columnVersion(column);
        columnVersion = lead < 0 ? 0 : COLUMN_VERSION + lead;
      }
    }
    return length < 1 || columnVersion < 1
        ? null
        : change(
            parked.table(), parked.key(), parked.column(), parked.value(), columnVersion, length);
  }

  /// Returns the causal length that the row had when it was last deleted, or 0.
  private static long deletedLength(ClockRow clock) {
    return clock.causalLength() & ~1L;
  }

  private Change change(
      String table, PackedKey key, String column, SqlValue value, long columnVersion, long length) {
    return new Change(table, key, column, value, columnVersion, length, new Seq(nextSeq));
  }

  private void addRow(List<Change> changes) {
    if (changes.isEmpty()) {
      return;
    }
    nextSeq++;
    chunk.addAll(changes);
    chunkBytes += changes.stream().mapToLong(Change::estimatedBytes).sum();
    if (chunkBytes >= CHUNK_BYTES) {
      saveChunk();
    }
  }

  private void saveChunk() {
    if (!chunk.isEmpty()) {
      sql.get("INSERT INTO " + TABLE + " VALUES (?1, ?2, ?3, ?4, ?5)")
          .bindLong(1, version)
          .bindLong(2, chunk.getFirst().seq().value())
          .bindLong(3, chunk.getLast().seq().value())
          .bindBlob(4, ChangesetCodec.encode(chunk))
          .bindLong(5, isLatest ? 1 : 0)
          .run();
      chunk.clear();
      chunkBytes = 0;
    }
  }

  private void finishVersion() {
    saveChunk();
    version += nextSeq == 0 ? 0 : 1;
    nextSeq = 0;
  }

  /// Reads the saved changes back, as the versions of a new actor. No statement is active while
  /// `sink` runs.
  ///
  /// @param time must be later than the writes of the visible rows, so that those keep their unique
  ///     values
  /// @return a 32-bit checksum of the changes
  public static long replay(
      EngineSql sql, Tables tables, ActorId author, Timestamp time, Consumer<Changeset.Full> sink) {
    String query =
        "SELECT version, first_seq, last_seq, (SELECT max(last_seq) FROM %1$s WHERE version = t.version), changes, is_latest FROM %1$s t WHERE rowid = ?1"
            .formatted(TABLE);
    long chunks = sql.queryLong("SELECT count(*) FROM " + TABLE);
    var checksum = new CRC32C();
    for (long id = 1; id <= chunks; id++) {
      Changeset.Full chunk = sql.query(query, id).one(row -> read(sql, tables, row, author, time));
      checksum.update(ChangesetCodec.encode(chunk.changes()));
      sink.accept(chunk);
    }
    return checksum.getValue();
  }

  private static Changeset.Full read(
      EngineSql sql, Tables tables, Statement row, ActorId author, Timestamp time) {
    return new Changeset.Full(
        author,
        new DbVersion(row.columnLong(0)),
        ChunkBuffer.decode(row.requireBlob(4)).changes().stream()
            .map(change -> atCurrentLength(sql, tables, change))
            .toList(),
        SeqRange.of(row.columnLong(1), row.columnLong(2)),
        new Seq(row.columnLong(3)),
        new Timestamp(time.ntp64() + row.columnLong(5)));
  }

  /// A visible row has the causal length 1 after the reset, unless its table derives it from the time.
  private static Change atCurrentLength(EngineSql sql, Tables tables, Change change) {
    ReplicatedTable table = tables.findByIdentity(change.table(), change.key().valueCount());
    ClockRow clock =
        table == null || !table.isPresent() ? null : ClockRow.find(sql, table, change.key());
    long length = change.causalLength() + (clock == null ? 0 : deletedLength(clock));
    return new Change(
        change.table(),
        change.key(),
        change.column(),
        change.value(),
        change.isRow() ? length : change.columnVersion(),
        length,
        change.seq());
  }
}
