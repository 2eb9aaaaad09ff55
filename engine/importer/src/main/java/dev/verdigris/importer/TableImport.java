package dev.verdigris.importer;

import dev.verdigris.crdt.Cell;
import dev.verdigris.crdt.RowClock;
import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.MetadataImporter;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.schema.TableRules;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.WireFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Imports one replicated table with a merge join of two scans, one over the keys and rows and one
/// over the clocks.
///
/// Both are ordered by cr-sqlite's key IDs. If the key has a collation, cr-sqlite keeps a clock for
/// each spelling of a key while the table has a single row. The scans then group the spellings,
/// which are combined into one row.
final class TableImport implements AutoCloseable {
  /// The maximum encoded size of a value, excluding its text or bytes.
  private static final int VALUE_OVERHEAD_BYTES = 9;

  private final SourceTable table;
  private final Source source;
  private final MetadataImporter.Rows target;
  private final ImportTally tally;
  private final String rowOrder;
  private final ImportCheckpoint checkpoint;
  private final Statement insertRow;
  private final Statement insertKey;
  private final Statement selectExists;
  private final Map<String, Integer> columnIds = new HashMap<>();
  private final List<SourceRow> spellings = new ArrayList<>();
  private final String rowsCounter;
  private final String tombstonesCounter;

  TableImport(
      SourceTable table,
      Source source,
      Connection newDatabase,
      MetadataImporter.Rows target,
      ImportTally tally,
      ImportCheckpoint checkpoint) {
    this.table = table;
    this.source = source;
    this.target = target;
    this.tally = tally;
    this.rowOrder = table.rowOrder(TableRules.keyCollations(newDatabase, table.name()));
    this.checkpoint = checkpoint;
    this.rowsCounter = "rows of " + table.name();
    this.tombstonesCounter = "tombstones of " + table.name();
    this.insertRow =
        newDatabase.prepare(insert(table, table.keys().size() + table.columns().size()));
    this.insertKey = newDatabase.prepare(insert(table, table.keys().size()));
    this.selectExists =
        newDatabase.prepare(
            "SELECT 1 FROM "
                + Source.quoted(table.name())
                + " WHERE "
                + IntStream.range(0, table.keys().size())
                    .mapToObj(i -> Source.quoted(table.keys().get(i)) + " = ?" + (i + 1))
                    .collect(Collectors.joining(" AND ")));
    for (int i = 0; i < target.columns().size(); i++) {
      columnIds.put(target.columns().get(i), i);
    }
  }

  private static String insert(SourceTable table, int columns) {
    return "INSERT INTO "
        + Source.quoted(table.name())
        + "("
        + table.all().stream().limit(columns).map(Source::quoted).collect(Collectors.joining(", "))
        + ") VALUES ("
        + String.join(", ", Collections.nCopies(columns, "?"))
        + ")";
  }

  /// Imports the rows that no earlier attempt has committed.
  void run() {
    boolean hasClocks = source.hasUsableClocks(table);
    if (hasClocks) {
      importKeys();
    }
    source
        .connection()
        .query(hasClocks ? table.selectRowsWithoutKey() : table.selectRows())
        .forEach(this::importRowWithoutKey);
    tally.requireAllFit();
  }

  ImportReport.Table report() {
    return new ImportReport.Table(
        table.name(), checkpoint.get(rowsCounter), checkpoint.get(tombstonesCounter));
  }

  /// Commits between two rows only if the scan is in the order of key IDs, which are positive.
  private void importKeys() {
    String nextKeyCounter = "next key of " + table.name();
    long firstKeyId = checkpoint.get(nextKeyCounter);
    try (Statement keys = source.connection().prepare(table.selectKeysAndRows(rowOrder));
        var clocks = new ClockCursor(source, table, rowOrder, firstKeyId, tally)) {
      keys.bindLong(1, firstKeyId);
      while (keys.step()) {
        if (rowOrder.isEmpty() && checkpoint.isCommitDue()) {
          tally.requireAllFit();
          checkpoint.set(nextKeyCounter, keys.columnLong(0));
          checkpoint.commit();
        }
        SourceRow sourceRow = read(keys, clocks);
        if (sourceRow != null && rowOrder.isEmpty()) {
          importRow(sourceRow);
        } else if (sourceRow != null) {
          addSpelling(sourceRow);
        }
      }
      flushSpellings();
      clocks.finish();
    }
  }

  /// The data that cr-sqlite has for one key.
  ///
  /// @param key the key in the table or, if the row does not exist, as cr-sqlite recorded it
  /// @param values the non-key values, or an empty list if the row does not exist
  private record SourceRow(
      List<SqlValue> key, List<SqlValue> values, boolean exists, @Nullable SourceClock clock) {}

  /// Reads one result row of [SourceTable#selectKeysAndRows].
  ///
  /// @return null if there is nothing to import
  private @Nullable SourceRow read(Statement row, ClockCursor clocks) {
    int keyCount = table.keys().size();
    SourceClock clock = clocks.clockFor(row.columnLong(0), columnIds);
    boolean exists = row.columnLong(1 + keyCount) != 0;
    if (clock == null && !exists) {
      return null; // left over from a change that had no effect
    }
    List<SqlValue> key = SqlValues.read(row, exists ? 2 + keyCount : 1, keyCount);
    if (key.contains(SqlValue.NULL)) {
      tally.addNote(
          "table "
              + Source.quoted(table.name())
              + ": the key "
              + formatKey(key)
              + " contains NULL and was skipped");
      return null;
    }
    return new SourceRow(
        key,
        exists ? SqlValues.read(row, 2 + 2 * keyCount, table.columns().size()) : List.of(),
        exists,
        clock);
  }

  private void importRow(SourceRow sourceRow) {
    if (!isDuplicate(sourceRow)) {
      write(sourceRow);
    }
  }

  /// Returns whether the row was already imported under a key of another type that SQLite converts
  /// to the same value.
  private boolean isDuplicate(SourceRow sourceRow) {
    boolean duplicate = sourceRow.exists() && existsInTarget(sourceRow.key());
    if (duplicate) {
      tally.addNote(
          "table "
              + Source.quoted(table.name())
              + ": cr-sqlite has the row "
              + formatKey(sourceRow.key())
              + " under several keys; the clocks of the first were imported");
    }
    return duplicate;
  }

  private void addSpelling(SourceRow sourceRow) {
    if (!spellings.isEmpty()
        && !normalizeKey(sourceRow.key()).equals(normalizeKey(spellings.getFirst().key()))) {
      flushSpellings();
    }
    spellings.add(sourceRow);
  }

  /// Combines all spellings of a key into one row.
  ///
  /// If an existing row has several clocks, it is unknown which one its values belong to and
  /// whether other nodes have the same values. This node therefore rewrites the row with a higher
  /// column version than any spelling had. Differences between nodes are then resolved by the merge
  /// rule, and the node that saw more writes wins.
  private void flushSpellings() {
    if (spellings.isEmpty()) {
      return;
    }
    SourceRow first = spellings.getFirst();
    SourceClock joined = null;
    var columnVersions = new long[columnIds.size()];
    int clockCount = 0;
    for (SourceRow spelling : spellings) {
      SourceClock clock = spelling.clock();
      if (clock != null) {
        long[] current = clock.columnVersions();
        Arrays.setAll(columnVersions, column -> Math.max(columnVersions[column], current[column]));
        if (joined == null) {
          joined = clock;
        } else {
          joined.merge(clock);
        }
        clockCount++;
      }
    }
    spellings.clear();
    if (isDuplicate(first)) {
      return;
    }
    if (joined == null || clockCount == 1 || !first.exists()) {
      write(new SourceRow(first.key(), first.values(), first.exists(), joined));
      return;
    }
    tally.addNote(
        "table "
            + Source.quoted(table.name())
            + ": cr-sqlite kept "
            + clockCount
            + " spellings of the key "
            + formatKey(first.key())
            + " as separate rows; they were merged into one row with the table's values");
    PackedKey packedKey = normalizeKey(first.key());
    if (checkSize(first, packedKey)) {
      insert(first);
      writeAsLocal(packedKey, joined.causalLength() + (joined.isAlive() ? 0 : 1), columnVersions);
    }
  }

  private void importRowWithoutKey(Statement row) {
    List<SqlValue> key = SqlValues.read(row, 0, table.keys().size());
    if (!existsInTarget(key)) {
      write(
          new SourceRow(
              key, SqlValues.read(row, table.keys().size(), table.columns().size()), true, null));
    }
  }

  private boolean existsInTarget(List<SqlValue> key) {
    return SqlValues.bind(selectExists, 1, key).rows().exist();
  }

  private void write(SourceRow sourceRow) {
    PackedKey packedKey = normalizeKey(sourceRow.key());
    if (!checkSize(sourceRow, packedKey)) {
      return;
    }
    SourceClock clock = sourceRow.clock();
    boolean alive = clock == null ? sourceRow.exists() : clock.isAlive();
    if (sourceRow.exists()) {
      insert(sourceRow);
    } else if (!alive) {
      checkpoint.increment(tombstonesCounter);
      tally.countRow();
    } else if (!insertWithDefaults(sourceRow.key())) {
      return;
    }
    if (clock == null || sourceRow.exists() && !alive || !clock.hasWriter()) {
      tally.countReattributedRow();
      long length = clock == null ? 0 : clock.causalLength();
      writeAsLocal(
          packedKey,
          sourceRow.exists() && !alive || clock == null ? length + 1 : length,
          new long[columnIds.size()]);
    } else {
      if (alive) {
        recordKeyText(sourceRow.key(), packedKey, clock);
      }
      target.writeClock(packedKey, clock.toRowClock());
      clock.addLogEntries(packedKey, target);
    }
  }

  private PackedKey normalizeKey(List<SqlValue> key) {
    return rowOrder.isEmpty() ? PackedKey.pack(key) : target.normalizeKey(key);
  }

  private boolean checkSize(SourceRow sourceRow, PackedKey packedKey) {
    long bytes = size(sourceRow.key()) + size(sourceRow.values());
    checkpoint.countWork(bytes);
    if (packedKey.bytes().length > WireFormat.KEY_BYTES_MAX || bytes > WireFormat.VALUE_BYTES_MAX) {
      tally.addTooLarge(table.name(), formatKey(sourceRow.key()));
      return false;
    }
    return true;
  }

  private void insert(SourceRow sourceRow) {
    SqlValues.bind(insertRow, 1, sourceRow.key());
    SqlValues.bind(insertRow, 1 + sourceRow.key().size(), sourceRow.values());
    insertRow.run();
    checkpoint.increment(rowsCounter);
    tally.countRow();
  }

  /// Records a row's original key text as a write of this node. cr-sqlite has no clock for it, and
  /// none derived from the other clocks would be the same on all nodes.
  private void recordKeyText(List<SqlValue> key, PackedKey packedKey, SourceClock clock) {
    if (rowOrder.isEmpty() || PackedKey.pack(key).equals(packedKey)) {
      return;
    }
    for (String column : table.keys()) {
      Integer id = columnIds.get(column);
      if (id != null) {
        clock.setCell(id, 1, tally.importVersion(), tally.nextImportSeq(), tally.now());
      }
    }
    tally.countUnnormalizedKey();
  }

  /// Inserts a missing row whose clock marks it as live, with default values.
  private boolean insertWithDefaults(List<SqlValue> key) {
    try {
      SqlValues.bind(insertKey, 1, key);
      insertKey.run();
      checkpoint.increment(rowsCounter);
      tally.countRow();
      tally.addNote(
          "table "
              + Source.quoted(table.name())
              + ": the row "
              + formatKey(key)
              + " was missing although its clock marks it as live; it was created with default"
              + " values");
      return true;
    } catch (SqliteException e) {
      if (!e.isConstraint()) {
        throw e;
      }
      tally.addNote(
          "table "
              + Source.quoted(table.name())
              + ": the row "
              + formatKey(key)
              + " is missing although its clock marks it as live, and cannot be created ("
              + e.message()
              + "); its clock was skipped");
      return false;
    }
  }

  /// Attributes the row to the import version.
  ///
  /// @param columnVersions the previous version of each column
  private void writeAsLocal(PackedKey packedKey, long causalLength, long[] columnVersions) {
    Stamp stamp = tally.importVersion();
    var cells = new Cell[columnVersions.length];
    if (causalLength % 2 == 1) {
      Arrays.setAll(cells, column -> new Cell(columnVersions[column] + 1, stamp));
    }
    boolean recorded = cells.length == 0 || causalLength != 1;
    target.writeClock(
        packedKey, new RowClock(causalLength, recorded ? stamp : null, Arrays.asList(cells)));
    target.addLogEntry(packedKey, stamp, new Seq(tally.nextImportSeq()), tally.now());
  }

  private static long size(List<SqlValue> values) {
    long size = 0;
    for (SqlValue value : values) {
      size += SqlValue.contentBytes(value) + VALUE_OVERHEAD_BYTES;
    }
    return size;
  }

  private static String formatKey(List<SqlValue> key) {
    return ImportTally.truncate(
        key.stream().map(SqlValue::toString).collect(Collectors.joining(", ", "(", ")")));
  }

  static Timestamp timestamp(@Nullable String decimal) {
    try {
      return decimal == null ? Timestamp.ZERO : Timestamp.parse(decimal);
    } catch (NumberFormatException _) {
      return Timestamp.ZERO;
    }
  }

  @Override
  public void close() {
    insertRow.close();
    insertKey.close();
    selectExists.close();
  }
}
