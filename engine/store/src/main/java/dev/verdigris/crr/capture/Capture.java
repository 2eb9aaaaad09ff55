package dev.verdigris.crr.capture;

import dev.verdigris.crr.capture.PendingClocks.Deed;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyPacker;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.wire.WireFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the triggers of replicated tables call while a local transaction writes.
///
/// The functions exist on the write connection of a replica and nowhere else: whoever opens the
/// file without us and writes a replicated table fails to compile the statement, since the trigger
/// names a function that is not there. While remote changes are merged nothing is captured.
///
/// A trigger asks in its `WHEN` whether it has to write the clock. Mostly the answer is no: what
/// was done is noted in memory, and [#writeClocks] does it all at the end, for a third of what it
/// costs within triggers. SQLite undoes a statement that fails without asking us, so its notes are
/// dropped. That it was undone is certain only where no triggers of others take part, since theirs
/// may fail and leave things done; and who reads clocks wants them written. Then triggers
/// write them [at once][#beginAtOnce].
///
/// Between two of these calls within one trigger nothing else can run, so what the first finds out
/// is left here for the second.
public final class Capture {
  /// Memory for what one transaction has touched: nearly all that the serial collector has for
  /// old objects. At the limit its statement fails.
  private static final long NOTES_BYTES_MAX =
      Math.min((Runtime.getRuntime().maxMemory() - (8 << 20)) / 8 * 5, Integer.MAX_VALUE);

  /// Arguments that a call may have: an id and a key, or the change masks of the widest table.
  private static final int ANY = -1;

  private static final long NO_TABLE = -1;

  /// What triggers call, and what picks keys.
  private static final List<String> FUNCTIONS =
      List.of(
          Names.INSERTED,
          Names.CHANGED,
          Names.REKEYED,
          Names.DELETED,
          Names.KEPT,
          "vg_touched",
          "vg_version",
          "vg_bump",
          "vg_wrote",
          "vg_take",
          "vg_moved",
          "vg_let_go",
          "vg_key");

  private final Connection connection;
  private final Tables tables;
  private final TouchedRows touched = new TouchedRows();
  private final PendingClocks pending = new PendingClocks();
  private final ClockWriter writer;
  private final KeyPacker key = new KeyPacker();
  private final PackedCells cells = new PackedCells();
  private final ChangedColumns changed = new ChangedColumns();
  private Bumped bumped = Bumped.NONE;
  private byte @Nullable [] takenCells;
  private long takenSite;
  private long takenVersion;
  private long pendingVersion;
  private long letGoTable = NO_TABLE;
  private byte[] letGoKey = {};
  private boolean capturing;
  private boolean atOnce;

  /// The last statement that touched a row, and how many were touched before it.
  private long run;

  private int touchedBefore;

  /// Updates and deletions, also those of statements that failed.
  private int overwriting;

  private boolean lost;

  /// Whether a statement has ended the transaction.
  private boolean ended;

  public Capture(EngineSql sql, Tables tables) {
    this.connection = sql.connection();
    this.tables = tables;
    this.writer = new ClockWriter(sql, tables, touched);
    create(Names.INSERTED, ANY, this::inserted);
    create(Names.CHANGED, ANY, this::changed);
    create(Names.REKEYED, ANY, this::rekeyed);
    create(Names.DELETED, ANY, this::deleted);
    create("vg_touched", ANY, this::touched);
    create("vg_version", 0, (_, result) -> result.setLong(pendingVersion));
    create("vg_bump", 4, this::bump);
    create(
        "vg_wrote",
        1,
        (arguments, result) -> result.setLong(changed.contains((int) arguments.longAt(0)) ? 1 : 0));
    create("vg_take", 3, this::take);
    create("vg_moved", 1, this::moved);
    create("vg_let_go", ANY, this::letGo);
    create(Names.KEPT, ANY, this::kept);
    connection.onFailure(this::failed);
  }

  private void create(String name, int arguments, ScalarFunction function) {
    create(connection, name, arguments, function);
  }

  /// Innocuous, since triggers of an untrusted schema may call nothing else; that clients do not
  /// call them is the authorizer's task.
  private static void create(Connection to, String name, int arguments, ScalarFunction function) {
    to.createFunction(name, arguments, Set.of(FunctionFlag.INNOCUOUS), function);
  }

  /// Has a connection that only reads compile what writes, to learn what it takes and gives.
  public static void createForShow(Connection reader) {
    for (String name : FUNCTIONS) {
      create(reader, name, ANY, (_, result) -> result.setError("the connection only reads"));
    }
  }

  /// Begins to note what a local transaction touches.
  public void begin(long version) {
    touched.clear();
    pending.clear();
    pendingVersion = version;
    capturing = true;
    atOnce = tables.haveOthersTriggers();
    run = 0;
    overwriting = 0;
    lost = false;
    ended = false;
  }

  /// From now on triggers write the clocks. Not to be called from within a statement.
  public void beginAtOnce() {
    writeClocks();
    atOnce = true;
  }

  public void end() {
    capturing = false;
  }

  /// Writes the clocks that triggers have left for later.
  public void writeClocks() {
    if (!pending.stretches().isEmpty()) {
      writer.write(pending, pendingVersion, changed);
      pending.clear();
    }
  }

  public TouchedRows touched() {
    return touched;
  }

  /// About how many of the rows touched were there before, and no fewer.
  public int overwriting() {
    return overwriting;
  }

  /// What was done since a savepoint was undone, from before which all clocks are written.
  ///
  /// @param before how many rows were touched then
  public void undone(int before) {
    touched.cut(before);
    pending.clear();
    run = 0;
    lost = false;
  }

  /// Whether more may be undone than was noticed, so that the transaction must be rolled back.
  public boolean isLost() {
    return lost;
  }

  /// A statement has failed. If all it did was undone, its notes go too; where triggers of others
  /// take part that is not certain, and a note too many does no harm if the clock is written.
  private void failed(long failedRun, boolean mayWrite) {
    ended |= !connection.inTransaction();
    if (!capturing || !mayWrite || run == 0) {
      return;
    }
    if (failedRun != connection.lastRun()) {
      // It had returned rows before. What others did meanwhile may be undone with it.
      lost = true;
    } else if (failedRun == run && connection.changes() == 0 && !tables.haveOthersTriggers()) {
      touched.cut(touchedBefore);
      pending.undoStatement();
    }
  }

  /// (table, key…): a row was inserted; whether its clock is to be written.
  private void inserted(Arguments arguments, FunctionResult result) {
    if (capturing) {
      did(Deed.INSERT, arguments, result);
    }
  }

  /// (table, key…): a row was deleted; whether its clock is to be written.
  private void deleted(Arguments arguments, FunctionResult result) {
    if (capturing) {
      did(Deed.DELETE, arguments, result);
    }
  }

  private void did(Deed deed, Arguments arguments, FunctionResult result) {
    int keys = arguments.count() - 1;
    overwriting += deed == Deed.INSERT ? 0 : 1;
    int row =
        deed == Deed.INSERT
            ? noteBirth(arguments, 1, keys, result)
            : note(arguments, 1, keys, result);
    if (row >= 0 && atOnce) {
      result.setLong(1);
    } else if (row >= 0) {
      pending.add(deed, touched.table(row), row);
    }
  }

  /// (table, key…): notes the row and returns the version that the transaction will have.
  private void touched(Arguments arguments, FunctionResult result) {
    if (noteBirth(arguments, 1, arguments.count() - 1, result) >= 0) {
      result.setLong(pendingVersion);
    }
  }

  /// Notes the row of the table in the first argument.
  ///
  /// @return which of [TouchedRows] it is; negative if that cannot be, and `result` says why
  private int note(Arguments arguments, int firstKey, int keys, FunctionResult result) {
    if (run != connection.run()) {
      run = connection.run();
      touchedBefore = touched.count();
      pending.beginStatement();
    }
    if (ended) {
      // A statement before has ended the transaction; this one would commit by itself,
      // unseen.
      result.setError("the transaction was rolled back by one of its statements");
      return -1;
    }
    key.pack(arguments, firstKey, keys);
    if (key.length() > WireFormat.KEY_BYTES_MAX) {
      result.setError("a primary key has at most " + WireFormat.KEY_BYTES_MAX + " bytes");
      return -1;
    }
    if (touched.bytesToAdd(key.length()) + pending.sizeBytes() > NOTES_BYTES_MAX) {
      result.setError(
          "the transaction changes more rows than this node's heap allows ("
              + touched.count()
              + "): make several of it");
      return -1;
    }
    return touched.add((int) arguments.longAt(0), key.bytes(), key.length());
  }

  /// [#note] of a row that is new. SQLite holds 1 and 1.0 for one key and keeps what was written,
  /// where the column has no type that makes one of them the other. Nodes would hold on to
  /// different ones, so there is only the integer.
  private int noteBirth(Arguments arguments, int firstKey, int keys, FunctionResult result) {
    int row = note(arguments, firstKey, keys, result);
    int table = (int) arguments.longAt(0);
    if (row < 0 || (key.wholeReals() & tables.untypedKeys(table)) == 0) {
      return row;
    }
    result.setError(
        "a key of table "
            + tables.byId(table).name()
            + " is a whole number written"
            + " as a REAL, such as 1.0, in a column without a type, where SQLite takes it for"
            + " the same key as 1: write the integer, or give the column the type REAL");
    return -1;
  }

  /// (table, key changed, key…, masks…): an update to the same key; whether the clock is to be
  /// written. One that changed nothing is none.
  private void changed(Arguments arguments, FunctionResult result) {
    if (!capturing || arguments.longAt(1) != 0) {
      return;
    }
    ReplicatedTable table = tables.byId((int) arguments.longAt(0));
    int keys = table.keys().size();
    if (!changed.read(arguments, 2 + keys)) {
      return;
    }
    overwriting++;
    int row = note(arguments, 2, keys, result);
    if (row >= 0 && atOnce) {
      result.setLong(1);
    } else if (row >= 0) {
      pending.addUpdate(table.id(), row, changed);
    }
  }

  /// (table, key changed, old key…, new key…, masks…): an update that may have changed the key;
  /// whether clocks are to be written.
  private void rekeyed(Arguments arguments, FunctionResult result) {
    if (!capturing || arguments.longAt(1) == 0) {
      return;
    }
    ReplicatedTable table = tables.byId((int) arguments.longAt(0));
    int keys = table.keys().size();
    changed.read(arguments, 2 + 2 * keys);
    overwriting++;
    int old = note(arguments, 2, keys, result);
    int row = old < 0 ? old : noteBirth(arguments, 2 + keys, keys, result);
    if (row >= 0 && atOnce) {
      result.setLong(1);
    } else if (row >= 0) {
      pending.addRekey(table.id(), old, row, changed);
    }
  }

  /// (table, site, version, cells): the cells after an update. Neighbours are often alike.
  private void bump(Arguments arguments, FunctionResult result) {
    int table = (int) arguments.longAt(0);
    long site = arguments.longAt(1);
    long version = arguments.longAt(2);
    byte[] before = arguments.blobAt(3);
    if (!bumped.is(table, site, version, before, pendingVersion, changed)) {
      cells.unpack(tables.byId(table), site, version, before);
      for (int column = 0; column < cells.columns(); column++) {
        if (changed.contains(column)) {
          cells.write(column, Sites.OWN, pendingVersion);
        }
      }
      bumped =
          new Bumped(
              table,
              site,
              version,
              before,
              pendingVersion,
              changed.copy(),
              cells.pack(site, version));
    }
    result.setBlob(bumped.after);
  }

  /// The cells of a row that was updated.
  private record Bumped(
      int table,
      long site,
      long version,
      byte @Nullable [] before,
      long pendingVersion,
      long[] changed,
      byte @Nullable [] after) {
    private static final Bumped NONE = new Bumped(-1, 0, 0, null, 0, new long[0], null);

    boolean is(
        int ofTable,
        long ofSite,
        long ofVersion,
        byte @Nullable [] cells,
        long pending,
        ChangedColumns columns) {
      return version == ofVersion
          && site == ofSite
          && table == ofTable
          && pendingVersion == pending
          && Arrays.equals(before, cells)
          && columns.is(changed);
    }
  }

  /// (table, key…): true; the row is about to be deleted, as a peer has deleted it.
  private void letGo(Arguments arguments, FunctionResult result) {
    letGoTable = arguments.longAt(0);
    key.pack(arguments, 1, arguments.count() - 1);
    letGoKey = Arrays.copyOf(key.bytes(), key.length());
    result.setLong(1);
  }

  /// (table, key…): whether the row must stay, as it is a trigger that deletes it while a peer's
  /// writes are merged. What that trigger did at the peer has come with them; what it does here
  /// would be in nobody's clocks.
  private void kept(Arguments arguments, FunctionResult result) {
    if (capturing) {
      return;
    }
    key.pack(arguments, 1, arguments.count() - 1);
    boolean goes =
        letGoTable == arguments.longAt(0)
            && Arrays.equals(letGoKey, 0, letGoKey.length, key.bytes(), 0, key.length());
    letGoTable = goes ? NO_TABLE : letGoTable;
    result.setLong(goes ? 0 : 1);
  }

  /// (site, version, cells): NULL, the cells of a key that is given up; they wait for [#moved].
  private void take(Arguments arguments, FunctionResult result) {
    takenSite = arguments.longAt(0);
    takenVersion = arguments.longAt(1);
    takenCells = arguments.blobAt(2);
    result.setNull();
  }

  /// (table): the cells of the new key. The move is a write to each, the update one more to some.
  private void moved(Arguments arguments, FunctionResult result) {
    cells.unpack(tables.byId((int) arguments.longAt(0)), takenSite, takenVersion, takenCells);
    for (int column = 0; column < cells.columns(); column++) {
      if (cells.isPresent(column)) {
        cells.write(column, Sites.OWN, pendingVersion);
      }
      if (changed.contains(column)) {
        cells.write(column, Sites.OWN, pendingVersion);
      }
    }
    result.setBlob(cells.pack(Sites.OWN, pendingVersion));
  }
}
