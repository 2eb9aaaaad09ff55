package dev.verdigris.crr.capture;

import dev.verdigris.crr.capture.PendingClocks.Operation;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyPacker;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.wire.WireFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Implements the SQL functions that the triggers of replicated tables call during a local
/// transaction.
///
/// The functions exist only on a replica's write connection. Another program that opens the file
/// cannot prepare a write to a replicated table, because the trigger refers to a missing function.
/// Nothing is captured while remote changes are merged.
///
/// A trigger's `WHEN` clause asks whether it must write the clock. Usually it need not: the change
/// is recorded in memory, and [#writeClocks] writes all clocks at the end for a third of the cost.
/// SQLite rolls back a failed statement on its own, so that statement's records are dropped. The
/// rollback is certain only without user triggers, which can fail and leave earlier changes in
/// place. With user triggers, or if the transaction reads clocks, the triggers write the clocks
/// [immediately][#switchToImmediate].
///
/// Nothing else can run between two calls from the same trigger, so the first call passes its
/// results to the second through fields.
public final class Capture {
  /// The memory for captured rows that needs no reservation, so that small transactions succeed
  /// while other work fills the heap.
  private static final long FREE_BYTES = 1 << 20;

  /// The argument count of a variadic function, which takes a table ID, keys and change masks.
  private static final int VARIADIC = -1;

  private static final long NO_TABLE = -1;

  /// The functions that triggers call, and the key generation function.
  private static final List<String> FUNCTIONS =
      List.of(
          Names.INSERTED,
          Names.CHANGED,
          Names.REKEYED,
          Names.DELETED,
          Names.DELETE_GUARD,
          Names.IS_LOCAL,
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
  private final ReplacedWrites replaced;
  private final Reinsertions reinsertions;
  private final KeyPacker key = new KeyPacker();
  private final PackedCells cells = new PackedCells();
  private final ChangedColumns changed = new ChangedColumns();
  private final MemoryAccount memory = MemoryPlan.PROCESS.open(MemoryUse.TRANSACTIONS);
  private BumpResult lastBump = BumpResult.NONE;
  private byte @Nullable [] oldKeyCells;
  private long oldKeySite;
  private long oldKeyVersion;
  private long pendingVersion;
  private long allowedDeleteTable = NO_TABLE;
  private byte[] allowedDeleteKey = {};
  private boolean capturing;
  private boolean immediate;

  /// The run ID of the last statement that modified a row.
  private long lastRun;

  private int touchedBefore;

  /// The number of updates and deletions, including those of failed statements.
  private int overwriting;

  private boolean hasUnchangedRow;
  private boolean mustRollBack;

  /// Whether a failed statement has ended the transaction.
  private boolean transactionEnded;

  private @Nullable Veto veto;

  /// Decides whether a client may change a row.
  public interface Veto {
    /// Returns the error that fails the statement, or null.
    ///
    /// @param firstKey the position of the row's first key column in `arguments`
    @Nullable String objectionTo(ReplicatedTable table, Arguments arguments, int firstKey);
  }

  public Capture(EngineSql sql, Tables tables, ReplacedWrites replaced) {
    this.replaced = replaced;
    this.reinsertions = new Reinsertions(sql, tables);
    this.connection = sql.connection();
    this.tables = tables;
    this.writer = new ClockWriter(sql, tables, touched);
    create(Names.INSERTED, VARIADIC, this::onInsert);
    create(Names.CHANGED, VARIADIC, this::onUpdate);
    create(Names.REKEYED, VARIADIC, this::onRekey);
    create(Names.DELETED, VARIADIC, this::onDelete);
    create("vg_touched", VARIADIC, this::touched);
    create("vg_version", 0, (_, result) -> result.setLong(pendingVersion));
    create(Names.IS_LOCAL, 0, (_, result) -> result.setLong(capturing ? 1 : 0));
    create("vg_bump", 4, this::bump);
    create(
        "vg_wrote",
        1,
        (arguments, result) -> result.setLong(changed.contains((int) arguments.longAt(0)) ? 1 : 0));
    create("vg_replace", 4, this::replace);
    create("vg_take", 3, this::saveOldKeyCells);
    create("vg_moved", 1, this::movedCells);
    create("vg_let_go", VARIADIC, this::allowDelete);
    create(Names.DELETE_GUARD, VARIADIC, this::guardDelete);
    connection.onFailure(this::onStatementFailure);
  }

  private void create(String name, int arguments, ScalarFunction function) {
    create(connection, name, arguments, function);
  }

  /// The functions are innocuous because triggers of an untrusted schema can call no others. The
  /// authorizer stops clients from calling them.
  private static void create(
      Connection target, String name, int arguments, ScalarFunction function) {
    target.createFunction(name, arguments, Set.of(FunctionFlag.INNOCUOUS), function);
  }

  /// Registers stubs on a read-only connection, so that it can prepare write statements to describe
  /// their parameters and results.
  public static void registerStubs(Connection reader) {
    for (String name : FUNCTIONS) {
      create(reader, name, VARIADIC, (_, result) -> result.setError("the connection is read-only"));
    }
  }

  /// Starts capturing the writes of a local transaction.
  public void begin(long version) {
    touched.clear();
    pending.clear();
    replaced.begin();
    reinsertions.begin();
    lastBump = BumpResult.NONE;
    pendingVersion = version;
    capturing = true;
    immediate = tables.haveUserTriggers();
    lastRun = 0;
    overwriting = 0;
    hasUnchangedRow = false;
    mustRollBack = false;
    transactionEnded = false;
  }

  /// Makes the triggers write clocks from now on. Must not be called during a statement.
  public void switchToImmediate() {
    writeClocks();
    immediate = true;
  }

  public void end() {
    memory.set(0);
    capturing = false;
    veto = null;
  }

  /// Sets the veto for the rest of the transaction.
  public void setVeto(@Nullable Veto next) {
    veto = next;
  }

  /// Writes the clocks that the triggers have deferred.
  public void writeClocks() {
    if (!pending.runs().isEmpty()) {
      writer.write(pending, pendingVersion, changed);
      pending.clear();
    }
  }

  /// Like [#writeClocks], at the end of the transaction.
  public void finishClocks() {
    writeClocks();
    if (replaced.mayHaveAny()) {
      reinsertions.raiseLengths(touched, pendingVersion);
    }
  }

  /// Forgets the modified rows whose table and key match. No statement and no rollback to a savepoint
  /// may follow.
  public void omit(BiPredicate<Integer, PackedKey> isOmitted) {
    finishClocks();
    reinsertions.begin(); // it refers to rows by their positions
    touched.removeIf(isOmitted);
  }

  /// Returns the number of the local version that is being captured.
  public long version() {
    return pendingVersion;
  }

  public TouchedRows touched() {
    return touched;
  }

  /// Returns an upper estimate of how many modified rows already existed.
  public int overwriting() {
    return overwriting;
  }

  /// Returns whether an update has assigned a row the values that it had.
  public boolean hasUnchangedRow() {
    return hasUnchangedRow;
  }

  /// Handles a rollback to a savepoint. All clocks from before the savepoint have been written.
  ///
  /// @param before the number of modified rows at the savepoint
  public void rollBackTo(int before) {
    touched.truncate(before);
    pending.clear();
    lastRun = 0;
    mustRollBack = false;
  }

  /// Returns whether SQLite may have undone more than is known here, so that the transaction must
  /// be rolled back.
  public boolean mustRollBack() {
    return mustRollBack;
  }

  /// Handles a failed statement. If it was rolled back completely, its records are dropped. With
  /// user triggers that is uncertain, but a surplus record is harmless once the clock is written.
  private void onStatementFailure(long failedRun, boolean mayWrite) {
    transactionEnded |= !connection.inTransaction();
    if (!capturing || !mayWrite || lastRun == 0) {
      return;
    }
    if (failedRun != connection.lastExecutionId()) {
      // The statement had already returned rows, so the work of statements that ran in between may
      // have been undone with it.
      mustRollBack = true;
    } else if (failedRun == lastRun && connection.changes() == 0 && !tables.haveUserTriggers()) {
      touched.truncate(touchedBefore);
      pending.undoStatement();
    }
  }

  /// Handles an insert. Takes (table, key...) and returns whether the trigger must write the clock.
  private void onInsert(Arguments arguments, FunctionResult result) {
    if (capturing) {
      onInsertOrDelete(Operation.INSERT, arguments, result);
    }
  }

  /// Handles a delete. Takes (table, key...) and returns whether the trigger must write the clock.
  private void onDelete(Arguments arguments, FunctionResult result) {
    if (capturing) {
      onInsertOrDelete(Operation.DELETE, arguments, result);
    }
  }

  private void onInsertOrDelete(Operation operation, Arguments arguments, FunctionResult result) {
    int keys = arguments.count() - 1;
    overwriting += operation == Operation.INSERT ? 0 : 1;
    int row =
        operation == Operation.INSERT
            ? recordNewRow(arguments, 1, keys, result)
            : recordRow(arguments, 1, keys, result);
    if (row >= 0 && immediate) {
      replaced.addRow(tables.byId(touched.table(row)), touched, row);
      result.setLong(1);
    } else if (row >= 0) {
      pending.add(operation, touched.table(row), row);
    }
  }

  /// Takes (table, key...), records the row, and returns the transaction's version.
  private void touched(Arguments arguments, FunctionResult result) {
    replaced.markUnknown();
    if (recordNewRow(arguments, 1, arguments.count() - 1, result) >= 0) {
      result.setLong(pendingVersion);
    }
  }

  /// Records a row of the table given by the first argument.
  ///
  /// @return the row's index in [TouchedRows], or a negative number after setting an error on
  ///     `result`
  private int recordRow(Arguments arguments, int firstKey, int keys, FunctionResult result) {
    if (lastRun != connection.currentExecutionId()) {
      lastRun = connection.currentExecutionId();
      touchedBefore = touched.count();
      pending.beginStatement();
    }
    if (transactionEnded) {
      // An earlier statement ended the transaction, so this one would autocommit without being
      // captured.
      result.setError("the transaction was rolled back by an earlier statement");
      return -1;
    }
    key.pack(arguments, firstKey, keys);
    // After packing, because reading an argument as text may convert it.
    String objection =
        veto == null
            ? null
            : veto.objectionTo(tables.byId((int) arguments.longAt(0)), arguments, firstKey);
    if (objection != null) {
      result.setError(objection);
      return -1;
    }
    if (key.length() > WireFormat.KEY_BYTES_MAX) {
      result.setError("a primary key must have at most " + WireFormat.KEY_BYTES_MAX + " bytes");
      return -1;
    }
    if (!tryReserve(touched.bytesToAdd(key.length()) + pending.sizeBytes())) {
      result.setError(
          "the transaction changes more rows than this node's heap allows ("
              + touched.count()
              + "); split it into smaller transactions");
      return -1;
    }
    return touched.add((int) arguments.longAt(0), key.bytes(), key.length());
  }

  /// Changes the transaction's reservation to `bytes`, if they are available.
  private boolean tryReserve(long bytes) {
    return bytes <= FREE_BYTES
        || bytes <= Integer.MAX_VALUE && memory.tryAdd(bytes - memory.bytes());
  }

  /// Like [#recordRow], for a new row. In a column without affinity, SQLite treats 1 and 1.0 as the
  /// same key and keeps whichever was written. Nodes could keep different ones, so only the integer
  /// is allowed.
  private int recordNewRow(Arguments arguments, int firstKey, int keys, FunctionResult result) {
    int next = touched.count();
    int row = recordRow(arguments, firstKey, keys, result);
    if (row == next) {
      reinsertions.add(row);
    }
    int table = (int) arguments.longAt(0);
    if (row < 0 || (key.integralReals() & tables.untypedKeys(table)) == 0) {
      return row;
    }
    result.setError(
        "a primary key value of table "
            + tables.byId(table).name()
            + " is an integer written as a REAL, such as 1.0, in an untyped column, where SQLite"
            + " treats it as the same key as 1; write the integer, or declare the column as REAL");
    return -1;
  }

  /// Handles an update that keeps the key. Takes (table, key changed, key..., masks...) and returns
  /// whether the trigger must write the clock. An update that changes nothing is ignored,
  /// unless its time matters to [LastWriteWins].
  private void onUpdate(Arguments arguments, FunctionResult result) {
    if (!capturing || arguments.longAt(1) != 0) {
      return;
    }
    ReplicatedTable table = tables.byId((int) arguments.longAt(0));
    int keys = table.keys().size();
    if (!changed.read(arguments, 2 + keys) && !LastWriteWins.appliesTo(table)) {
      hasUnchangedRow = true;
      return;
    }
    overwriting++;
    int row = recordRow(arguments, 2, keys, result);
    if (row >= 0 && immediate) {
      result.setLong(1);
    } else if (row >= 0) {
      pending.addUpdate(table.id(), row, changed);
    }
  }

  /// Handles an update that may change the key. Takes (table, key changed, old key..., new key...,
  /// masks...) and returns whether the trigger must write the clocks.
  private void onRekey(Arguments arguments, FunctionResult result) {
    if (!capturing || arguments.longAt(1) == 0) {
      return;
    }
    ReplicatedTable table = tables.byId((int) arguments.longAt(0));
    int keys = table.keys().size();
    changed.read(arguments, 2 + 2 * keys);
    overwriting++;
    int old = recordRow(arguments, 2, keys, result);
    int row = old < 0 ? old : recordNewRow(arguments, 2 + keys, keys, result);
    if (row >= 0 && immediate) {
      replaced.addRow(table, touched, old);
      replaced.addRow(table, touched, row);
      result.setLong(1);
    } else if (row >= 0) {
      pending.addRekey(table.id(), old, row, changed);
    }
  }

  /// Takes (table, site, version, cells) and returns the cells after an update. The last result is
  /// cached because consecutive rows often have the same clocks.
  private void bump(Arguments arguments, FunctionResult result) {
    int table = (int) arguments.longAt(0);
    long site = arguments.longAt(1);
    long version = arguments.longAt(2);
    byte[] before = arguments.blobAt(3);
    if (!lastBump.matches(table, site, version, before, pendingVersion, changed)) {
      cells.unpack(tables.byId(table), site, version, before);
      replaced.addClock(site, version, cells);
      for (int column = 0; column < cells.columns(); column++) {
        if (changed.contains(column)) {
          cells.write(column, Sites.OWN, pendingVersion);
        }
      }
      lastBump =
          new BumpResult(
              table,
              site,
              version,
              before,
              pendingVersion,
              changed.copy(),
              cells.pack(site, version));
    }
    result.setBlob(lastBump.after);
  }

  /// Takes the (table, site, version, cells) of a deferred clock that is being replaced, and returns
  /// the new site.
  private void replace(Arguments arguments, FunctionResult result) {
    long site = arguments.longAt(1);
    long version = arguments.longAt(2);
    cells.unpack(tables.byId((int) arguments.longAt(0)), site, version, arguments.blobAt(3));
    replaced.addClock(site, version, cells);
    result.setLong(Sites.OWN);
  }

  /// The inputs and result of the last [#bump] call.
  private record BumpResult(
      int table,
      long site,
      long version,
      byte @Nullable [] before,
      long pendingVersion,
      long[] onUpdate,
      byte @Nullable [] after) {
    private static final BumpResult NONE = new BumpResult(-1, 0, 0, null, 0, new long[0], null);

    boolean matches(
        int otherTable,
        long otherSite,
        long otherVersion,
        byte @Nullable [] cells,
        long pending,
        ChangedColumns columns) {
      return version == otherVersion
          && site == otherSite
          && table == otherTable
          && pendingVersion == pending
          && Arrays.equals(before, cells)
          && columns.matches(onUpdate);
    }
  }

  /// Takes (table, key...) and returns true. Allows the merge to delete a row that a peer deleted.
  private void allowDelete(Arguments arguments, FunctionResult result) {
    allowedDeleteTable = arguments.longAt(0);
    key.pack(arguments, 1, arguments.count() - 1);
    allowedDeleteKey = Arrays.copyOf(key.bytes(), key.length());
    result.setLong(1);
  }

  /// Takes (table, key...) and returns whether to block the deletion because a user trigger
  /// attempts it during a merge. The trigger's effects on the peer arrive as ordinary changes, and
  /// its local effects would be recorded in no clock.
  private void guardDelete(Arguments arguments, FunctionResult result) {
    if (capturing) {
      return;
    }
    key.pack(arguments, 1, arguments.count() - 1);
    boolean isAllowed =
        allowedDeleteTable == arguments.longAt(0)
            && Arrays.equals(
                allowedDeleteKey, 0, allowedDeleteKey.length, key.bytes(), 0, key.length());
    allowedDeleteTable = isAllowed ? NO_TABLE : allowedDeleteTable;
    result.setLong(isAllowed ? 0 : 1);
  }

  /// Takes the (site, version, cells) of an old key, saves them for [#movedCells], and returns
  /// NULL.
  private void saveOldKeyCells(Arguments arguments, FunctionResult result) {
    oldKeySite = arguments.longAt(0);
    oldKeyVersion = arguments.longAt(1);
    oldKeyCells = arguments.blobAt(2);
    result.setNull();
  }

  /// Takes (table) and returns the cells of the new key. The move counts as one write to each cell,
  /// and the update as another to the changed ones.
  private void movedCells(Arguments arguments, FunctionResult result) {
    cells.unpack(tables.byId((int) arguments.longAt(0)), oldKeySite, oldKeyVersion, oldKeyCells);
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
