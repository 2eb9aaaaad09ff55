package dev.verdigris.importer;

import dev.verdigris.crdt.Cell;
import dev.verdigris.crdt.RowClock;
import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.MetadataImporter;
import dev.verdigris.crr.tables.SqlValues;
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

/// Takes over one replicated table: two walks side by side in the same order, one over keys with
/// their rows, one over clocks.
///
/// The order is that of cr-sqlite's numbers for keys. Where the key has a collation, cr-sqlite
/// keeps a clock per spelling of a key, and the table one row for all of them; then all spellings
/// of a row stand together, and become one row here.
final class TableImport implements AutoCloseable {
  /// What a value takes at most besides its text or bytes.
  private static final int VALUE_BYTES = 9;

  private final SourceTable table;
  private final Source source;
  private final MetadataImporter.Rows target;
  private final ImportTally tally;
  private final String byRow;
  private final ClockCursor clocks;
  private final Statement insertRow;
  private final Statement insertKey;
  private final Statement isThere;
  private final Map<String, Integer> columnIds = new HashMap<>();
  private final List<Found> spellings = new ArrayList<>();
  private long rows;
  private long tombstones;

  TableImport(
      SourceTable table,
      Source source,
      Connection newDatabase,
      MetadataImporter.Rows target,
      ImportTally tally) {
    this.table = table;
    this.source = source;
    this.target = target;
    this.tally = tally;
    this.byRow = table.byRow(TableRules.keyCollations(newDatabase, table.name()));
    this.clocks = new ClockCursor(source, table, byRow, tally);
    this.insertRow =
        newDatabase.prepare(insert(table, table.keys().size() + table.columns().size()));
    this.insertKey = newDatabase.prepare(insert(table, table.keys().size()));
    this.isThere =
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

  ImportReport.Table run() {
    try (Statement keys = source.connection().prepare(table.selectKeysAndRows(byRow))) {
      while (keys.step()) {
        Found found = read(keys);
        if (found != null && byRow.isEmpty()) {
          take(found);
        } else if (found != null) {
          takeSpelling(found);
        }
      }
    }
    takeSpellings();
    clocks.finish();
    if (clocks.columnsDropped() > 0) {
      tally.note(
          "table "
              + Source.quoted(table.name())
              + ": "
              + clocks.columnsDropped()
              + " clocks of columns that the table no longer has");
    }
    try (Statement unknown = source.connection().prepare(table.selectRowsWithoutKey())) {
      while (unknown.step()) {
        takeUnknown(unknown);
      }
    }
    return new ImportReport.Table(table.name(), rows, tombstones);
  }

  /// What cr-sqlite has under one key.
  ///
  /// @param key as the table has it; as it was sent, if the row is not there
  /// @param values of the other columns; none if the row is not there
  private record Found(
      List<SqlValue> key, List<SqlValue> values, boolean isThere, @Nullable SourceClock clock) {}

  /// @param row the key's number, the key as it was sent, whether the row is there, the row
  /// @return null if there is nothing to take over
  private @Nullable Found read(Statement row) {
    int keyCount = table.keys().size();
    SourceClock clock = clocks.at(row.columnLong(0), columnIds);
    boolean isThere = row.columnLong(1 + keyCount) != 0;
    if (clock == null && !isThere) {
      return null; // left behind by a change that did nothing
    }
    List<SqlValue> key = values(row, isThere ? 2 + keyCount : 1, keyCount);
    if (key.contains(SqlValue.NULL)) {
      tally.note(
          "table "
              + Source.quoted(table.name())
              + ": the key "
              + shown(key)
              + " holds NULL and was left out");
      return null;
    }
    return new Found(
        key,
        isThere ? values(row, 2 + 2 * keyCount, table.columns().size()) : List.of(),
        isThere,
        clock);
  }

  private void take(Found found) {
    if (!isTaken(found)) {
      write(found);
    }
  }

  /// Whether a key that SQLite has converted for its column was there in another type before.
  private boolean isTaken(Found found) {
    boolean taken = found.isThere() && isThere(found.key());
    if (taken) {
      tally.note(
          "table "
              + Source.quoted(table.name())
              + ": cr-sqlite knows the row "
              + shown(found.key())
              + " under several keys; the clocks of the first were taken over");
    }
    return taken;
  }

  private void takeSpelling(Found found) {
    if (!spellings.isEmpty() && !nameOf(found.key()).equals(nameOf(spellings.getFirst().key()))) {
      takeSpellings();
    }
    spellings.add(found);
  }

  /// Makes one row of all that cr-sqlite has of it.
  ///
  /// If several clocks speak of a row that is there, nobody can tell which of them its values
  /// belong to, nor whether other nodes show the same. So the row is written anew as it stands,
  /// by this node, with more writes to each column than any spelling had: nodes that show
  /// something else settle it by the merge rule, and the one that knew of more writes wins.
  private void takeSpellings() {
    if (spellings.isEmpty()) {
      return;
    }
    Found first = spellings.getFirst();
    SourceClock joined = null;
    var writes = new long[columnIds.size()];
    int clockCount = 0;
    for (Found spelling : spellings) {
      SourceClock clock = spelling.clock();
      if (clock != null) {
        long[] here = clock.writes();
        Arrays.setAll(writes, column -> Math.max(writes[column], here[column]));
        if (joined == null) {
          joined = clock;
        } else {
          joined.merge(clock);
        }
        clockCount++;
      }
    }
    spellings.clear();
    if (isTaken(first)) {
      return;
    }
    if (joined == null || clockCount == 1 || !first.isThere()) {
      write(new Found(first.key(), first.values(), first.isThere(), joined));
      return;
    }
    tally.note(
        "table "
            + Source.quoted(table.name())
            + ": cr-sqlite kept "
            + clockCount
            + " spellings of the key "
            + shown(first.key())
            + " as rows of their own; they are "
            + "one row now, with the values that the table had");
    PackedKey name = nameOf(first.key());
    if (hasPlace(first, name)) {
      insert(first);
      writeOwn(name, joined.causalLength() + (joined.isAlive() ? 0 : 1), writes);
    }
  }

  private void takeUnknown(Statement row) {
    List<SqlValue> key = values(row, 0, table.keys().size());
    if (!isThere(key)) {
      write(new Found(key, values(row, table.keys().size(), table.columns().size()), true, null));
    }
  }

  private boolean isThere(List<SqlValue> key) {
    bind(isThere, key, 1);
    boolean there = isThere.step();
    isThere.reset();
    return there;
  }

  private static List<SqlValue> values(Statement row, int first, int count) {
    var values = new ArrayList<SqlValue>(count);
    for (int i = first; i < first + count; i++) {
      values.add(SqlValues.read(row, i));
    }
    return values;
  }

  private void write(Found found) {
    PackedKey name = nameOf(found.key());
    if (!hasPlace(found, name)) {
      return;
    }
    SourceClock clock = found.clock();
    boolean alive = clock == null ? found.isThere() : clock.isAlive();
    if (found.isThere()) {
      insert(found);
    } else if (!alive) {
      tombstones++;
      tally.row();
    } else if (!insertBare(found.key())) {
      return;
    }
    if (clock == null || found.isThere() && !alive || !clock.hasProof()) {
      tally.ownRow();
      long length = clock == null ? 0 : clock.causalLength();
      writeOwn(
          name,
          found.isThere() && !alive || clock == null ? length + 1 : length,
          new long[columnIds.size()]);
    } else {
      if (alive) {
        spell(found.key(), name, clock);
      }
      target.writeClock(name, clock.toRowClock());
      clock.list(name, target);
    }
  }

  private PackedKey nameOf(List<SqlValue> key) {
    return byRow.isEmpty() ? PackedKey.pack(key) : target.normalizeKey(key);
  }

  private boolean hasPlace(Found found, PackedKey name) {
    if (isTooLarge(found.key(), found.values(), name)) {
      tally.tooLarge(table.name(), shown(found.key()));
      return false;
    }
    return true;
  }

  private void insert(Found found) {
    bind(insertRow, found.key(), 1);
    bind(insertRow, found.values(), 1 + found.key().size());
    insertRow.run();
    rows++;
    tally.row();
  }

  /// Writes down how a row spells its key, in our own name: cr-sqlite has no clock for it, and
  /// none that could be made up of the others would be the same on all nodes.
  private void spell(List<SqlValue> key, PackedKey name, SourceClock clock) {
    if (byRow.isEmpty() || PackedKey.pack(key).equals(name)) {
      return;
    }
    for (String column : table.keys()) {
      Integer id = columnIds.get(column);
      if (id != null) {
        clock.cell(id, 1, tally.ownVersion(), tally.nextOwnPosition(), tally.now());
      }
    }
    tally.spelling();
  }

  /// Makes a row that its clock says is there, and is not.
  private boolean insertBare(List<SqlValue> key) {
    try {
      bind(insertKey, key, 1);
      insertKey.run();
      rows++;
      tally.row();
      tally.note(
          "table "
              + Source.quoted(table.name())
              + ": the row "
              + shown(key)
              + " was missing though its clock says it is there; it was made with defaults");
      return true;
    } catch (SqliteException e) {
      if (!e.isConstraint()) {
        throw e;
      }
      tally.note(
          "table "
              + Source.quoted(table.name())
              + ": the row "
              + shown(key)
              + " is missing though its clock says it is there, and cannot be made ("
              + e.message()
              + "); its clock was left out");
      return false;
    }
  }

  /// Counts the row as written by us just now.
  ///
  /// @param writes how many times each column was written before
  private void writeOwn(PackedKey name, long causalLength, long[] writes) {
    Stamp own = tally.ownVersion();
    var cells = new Cell[writes.length];
    if (causalLength % 2 == 1) {
      Arrays.setAll(cells, column -> new Cell(writes[column] + 1, own));
    }
    boolean recorded = cells.length == 0 || causalLength != 1;
    target.writeClock(
        name, new RowClock(causalLength, recorded ? own : null, Arrays.asList(cells)));
    target.addLogEntry(name, own, new Seq(tally.nextOwnPosition()), tally.now());
  }

  private static boolean isTooLarge(List<SqlValue> key, List<SqlValue> values, PackedKey packed) {
    return packed.bytes().length > WireFormat.KEY_BYTES_MAX
        || size(key) + size(values) > WireFormat.VALUE_BYTES_MAX;
  }

  private static long size(List<SqlValue> values) {
    long size = 0;
    for (SqlValue value : values) {
      size +=
          switch (value) {
                case SqlValue.Text(var utf8) -> utf8.length;
                case SqlValue.Blob(var bytes) -> bytes.length;
                case SqlValue.Null _, SqlValue.Int _, SqlValue.Real _ -> 0;
              }
              + VALUE_BYTES;
    }
    return size;
  }

  private static void bind(Statement statement, List<SqlValue> values, int first) {
    for (int i = 0; i < values.size(); i++) {
      SqlValues.bind(statement, first + i, values.get(i));
    }
  }

  private static String shown(List<SqlValue> key) {
    return ImportTally.cut(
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
    clocks.close();
    insertRow.close();
    insertKey.close();
    isThere.close();
  }
}
