package dev.verdigris.crr.merge;

import dev.verdigris.crdt.Cell;
import dev.verdigris.crdt.RowClock;
import dev.verdigris.crdt.RowMerge;
import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.references.Deletions;
import dev.verdigris.crr.tables.ClockBatchSize;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.model.Change;
import dev.verdigris.model.InvariantViolation;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows and clocks of one table, where changes of others are merged in.
///
/// A row costs one look at its clock, at most one write to the row and one to the clock. What looks
/// like a row nobody has is written to the clock at once, unless the clock is there; what loses
/// writes nothing, and the row itself is read only where its value settles a tie.
///
/// Rows are written with `OR FAIL` where no trigger but ours can fire: a statement that fails need
/// not undo what it did, since all of the version is undone then, and SQLite need not copy the
/// pages it touches for that. It also overrules conflict clauses of the table that would leave a
/// row out in silence or end the transaction. Triggers of the user's would have their own conflict
/// clauses overruled, so beside those the statement stands as it is, unless a `UNIQUE` of the table
/// would then delete other rows.
public final class TableRows implements RowMerge.TieBreak {
  /// Different sets of columns whose statements' texts are remembered.
  private static final int COLUMN_SETS_MAX = 256;

  /// Stamps that are tried as the one that most cells of a row share.
  private static final int SHARED_CANDIDATES_MAX = 8;

  private final @Nullable Deletions deletions;
  private final EngineSql sql;
  private final Sites sites;
  private final ReplicatedTable table;
  private final TableSql text;
  private final Map<String, ImplicitDefault> unwritten;
  private final UniquePlaceholders standIns;
  private final boolean orFail;
  private final KeyCheck keyCheck;

  /// Whether a row that is written whole has a clock like any other such row.
  private final boolean canBeTogether;

  private final String selectClock;
  private final String insertClock;
  private final String insertFewClocks;
  private final String insertManyClocks;
  private final String updateClock;
  private final String deleteRow;
  private final Map<String, Integer> columnIds = new HashMap<>();
  private final Storage[] storages;
  private final Map<BitSet, String> inserts = remembered();
  private final Map<BitSet, String> updates = remembered();
  private final RowMerge row = new RowMerge(this);
  private final ClockRow clock = new ClockRow();
  private final PackedCells cells = new PackedCells();
  private final BitSet written = new BitSet();
  private PackedKey key = NO_KEY;

  /// Who writes now: the stamp of a clock that has no other.
  private long writerSite;

  private long writerVersion;

  private static final PackedKey NO_KEY = PackedKey.pack(List.of());

  /// Where nothing is deleted to which others refer.
  public TableRows(EngineSql sql, Sites sites, ReplicatedTable table) {
    this(sql, sites, table, null);
  }

  /// @param deletions what deletes rows; null if nothing refers to them
  TableRows(EngineSql sql, Sites sites, ReplicatedTable table, @Nullable Deletions deletions) {
    this.deletions = deletions;
    this.sql = sql;
    this.sites = sites;
    this.table = table;
    this.text = new TableSql(table);
    this.unwritten = ImplicitDefault.of(sql, table.name());
    this.standIns = new UniquePlaceholders(sql, table);
    Set<String> triggers = triggers();
    this.orFail = triggers.stream().allMatch(Names::keepsClocks) || standIns.haveChoice();
    this.keyCheck = new KeyCheck(table);
    this.canBeTogether =
        table.isPresent()
            && table.hasAllColumns()
            && table.originals() == table.columns().size()
            && table.originals() > 0;
    this.selectClock = text.selectClock();
    this.insertClock = text.insertClock();
    this.insertFewClocks = text.insertClocks(ClockBatchSize.FEW);
    this.insertManyClocks = text.insertClocks(ClockBatchSize.MANY);
    this.updateClock = text.updateClock();
    this.deleteRow = text.deleteRow(triggers.contains(Names.keeperOf(table.name())));
    this.storages = table.storages().toArray(Storage[]::new);
    for (int column = 0; column < table.columns().size(); column++) {
      columnIds.put(table.columns().get(column), column);
    }
  }

  private Set<String> triggers() {
    Statement rows =
        sql.get(
            "SELECT name FROM sqlite_schema WHERE type = 'trigger' "
                + "AND tbl_name = ?1 COLLATE NOCASE");
    rows.bindText(1, table.name());
    var triggers = new HashSet<String>();
    while (rows.step()) {
      triggers.add(Objects.requireNonNull(rows.columnText(0)));
    }
    rows.reset();
    return triggers;
  }

  private static Map<BitSet, String> remembered() {
    return new LinkedHashMap<>() {
      private static final long serialVersionUID = 1;

      @Override
      protected boolean removeEldestEntry(Map.Entry<BitSet, String> eldest) {
        return size() > COLUMN_SETS_MAX;
      }
    };
  }

  ReplicatedTable table() {
    return table;
  }

  /// @param named of as many values as the table's keys
  /// @throws Unmergeable if it is malformed, or can name no row here
  void requireKey(PackedKey named) throws Unmergeable {
    keyCheck.require(named);
  }

  /// The column's id, or [RowMerge#ROW].
  ///
  /// @throws Unmergeable if there is no such column, or it would alter the value and is not noted
  ///     as one that does
  int column(Change change) throws Unmergeable {
    if (change.isRow()) {
      return RowMerge.ROW;
    }
    Integer column = columnIds.get(change.column());
    if (column == null) {
      throw Unmergeable.stranger("no column " + change.column() + " in table " + table.name());
    }
    if (storages[column].alters(change.value()) && !table.isAltered(column)) {
      throw Unmergeable.stranger(
          "column " + change.column() + " in table " + table.name() + " would alter a value");
    }
    return column;
  }

  /// Merges what one version did to one row: the changes from `from` to before `to`.
  ///
  /// @param columns per change the column's id
  /// @return whether anything changed
  boolean merge(long site, long version, List<Change> changes, int[] columns, int from, int to) {
    turnTo(changes.get(from).key(), site, version);
    if (isFirstWrite(changes, table.firstLife(), from, to)) {
      row.begin(table.columns().size());
      settle(site, version, changes, columns, from, to);
      if (insertClock()) {
        writeRow();
        return true;
      }
    }
    boolean known = readClock();
    settle(site, version, changes, columns, from, to);
    if (!row.isChanged()) {
      return false;
    }
    if (known) {
      bindClock(updateClock).run();
    } else {
      InvariantViolation.check(insertClock(), "a row without a clock gets one");
    }
    writeRow();
    return true;
  }

  /// Where a stretch of rows ends that are written whole and for the first time, as far as their
  /// changes tell; no more than [one statement takes][ClockBatchSize].
  ///
  /// @param columns per change the column's id
  /// @param to where the stretch ends at the latest
  /// @return `from` if the first is none
  int endOfNew(List<Change> changes, int[] columns, int from, int to) {
    int width = table.columns().size();
    if (!canBeTogether) {
      return from;
    }
    int row = from;
    long life = changes.get(from).causalLength();
    int end = Math.min(to, from + ClockBatchSize.MANY * width);
    while ((life == 1 || life == table.firstLife())
        && row + width <= end
        && isNew(changes, columns, life, row, width)) {
      row += width;
    }
    boolean goesOn =
        row > from && row < to && changes.get(row).key().equals(changes.get(row - 1).key());
    int rows = (row - from) / width - (goesOn ? 1 : 0);
    return from + (rows < ClockBatchSize.FEW ? rows : ClockBatchSize.of(rows)) * width;
  }

  private static boolean isNew(
      List<Change> changes, int[] columns, long life, int from, int width) {
    PackedKey key = changes.get(from).key();
    for (int i = 0; i < width; i++) {
      Change change = changes.get(from + i);
      if (columns[from + i] != i
          || change.causalLength() != life
          || change.columnVersion() != 1
          || !change.key().equals(key)) {
        return false;
      }
    }
    return true;
  }

  /// Writes the clocks of a [stretch][#endOfNew], if that pays and nobody has any of the rows.
  ///
  /// @return whether they are written; nothing is if not
  boolean insertClocks(long site, long version, List<Change> changes, int from, int to) {
    int width = table.columns().size();
    if (!canBeTogether || to - from < ClockBatchSize.FEW * width) {
      return false;
    }
    int rows = (to - from) / width;
    Statement insert =
        sql.get(rows == ClockBatchSize.MANY ? insertManyClocks : insertFewClocks)
            .bindLong(1, site)
            .bindLong(2, version);
    for (int i = 0; i < rows; i++) {
      KeyBinder.of(insert, 4 + i * table.keys().size()).bind(changes.get(from + i * width).key());
    }
    try {
      long life = changes.get(from).causalLength();
      (life == 1 ? insert.bindNull(3) : insert.bindLong(3, -life)).run();
      return true;
    } catch (SqliteException e) {
      if (e.isConstraint()) {
        return false;
      }
      throw e;
    }
  }

  /// Writes the rows whose [clocks are written][#insertClocks].
  void insertNew(List<Change> changes, int from, int to) {
    int width = table.columns().size();
    written.clear();
    written.set(0, width);
    Statement insert = sql.get(insertOfWritten());
    for (int i = from; i < to; i += width) {
      PackedKey of = changes.get(i).key();
      KeyBinder.bind(insert, of);
      for (int column = 0; column < width; column++) {
        SqlValues.bind(
            insert, of.valueCount() + 1 + column, shown(column, changes.get(i + column).value()));
      }
      if (!standIns.runOrClash(insert)) {
        insertAlone(changes, i);
        continue;
      }
      requireInserted();
      if (table.hasAltered()) {
        key = of;
        for (int column = 0; column < width; column++) {
          putIntoAttic(column, changes.get(i + column).value(), true);
        }
      }
    }
  }

  /// A row of [#insertNew] that cannot be written as it is.
  private void insertAlone(List<Change> changes, int at) {
    key = changes.get(at).key();
    row.begin(table.columns().size());
    for (int column = 0; column < table.columns().size(); column++) {
      Change change = changes.get(at + column);
      row.merge(0, 0, column, change.value(), 1, change.causalLength());
    }
    insertRow();
  }

  private void turnTo(PackedKey rowKey, long site, long version) {
    key = rowKey;
    writerSite = site;
    writerVersion = version;
  }

  /// Whether it looks as if nobody had the row.
  private static boolean isFirstWrite(List<Change> changes, long firstLife, int from, int to) {
    for (int i = from; i < to; i++) {
      Change change = changes.get(i);
      if (change.causalLength() != 1 && change.causalLength() != firstLife
          || change.columnVersion() != 1) {
        return false;
      }
    }
    return true;
  }

  private void settle(
      long site, long version, List<Change> changes, int[] columns, int from, int to) {
    for (int i = from; i < to; i++) {
      Change change = changes.get(i);
      row.merge(
          site, version, columns[i], change.value(), change.columnVersion(), change.causalLength());
    }
  }

  // The clock.

  /// @return whether there is one
  private boolean readClock() {
    Statement found = withKey(selectClock);
    int columns = table.columns().size();
    try {
      if (!found.step()) {
        row.begin(columns);
        return false;
      }
      clock.read(table, found, 0);
    } finally {
      found.reset();
    }
    row.beginKnown(columns, clock.causalLength());
    if (clock.hasRecord()) {
      row.knowRecord(clock.site(), clock.version());
    }
    PackedCells known = clock.cells();
    for (int column = 0; column < columns; column++) {
      if (known.isPresent(column)) {
        row.knowCell(
            column, known.columnVersion(column), known.site(column), known.version(column));
      }
    }
    return true;
  }

  /// @return false, with nothing written, if there is one
  private boolean insertClock() {
    if (!row.isChanged()) {
      return false;
    }
    bindClock(insertClock).run();
    return sql.connection().changes() > 0;
  }

  private Statement bindClock(String statement) {
    Statement bound = withKey(statement);
    int next = key.valueCount() + 1;
    if (row.hasRecord()) {
      bound.bindLong(next, row.causalLength());
    } else if (row.causalLength() == 1) {
      bound.bindNull(next);
    } else {
      bound.bindLong(next, -row.causalLength());
    }
    cells.reset(table);
    int shared = -1;
    for (int column = 0; column < row.columns(); column++) {
      if (row.columnVersion(column) != 0) {
        shared = shared < 0 ? column : shared;
        cells.set(column, row.columnVersion(column), row.actor(column), row.version(column));
      }
    }
    long site = writerSite;
    long version = writerVersion;
    if (row.hasRecord()) {
      site = row.recordActor();
      version = row.recordVersion();
    } else if (shared >= 0) {
      shared = sharedByMost(shared);
      site = row.actor(shared);
      version = row.version(shared);
    }
    return bound
        .bindLong(next + 1, site)
        .bindLong(next + 2, version)
        .bindBlob(next + 3, row.isAlive() ? cells.pack(site, version) : null);
  }

  /// A column whose stamp most cells have, so that they need not repeat it.
  private int sharedByMost(int first) {
    int best = first;
    int most = 0;
    int candidates = 0;
    for (int column = first;
        column < row.columns() && candidates < SHARED_CANDIDATES_MAX;
        column++) {
      if (row.columnVersion(column) != 0 && (most == 0 || !isSharedStamp(column, best))) {
        candidates++;
        int count = 0;
        for (int other = first; other < row.columns(); other++) {
          count += row.columnVersion(other) != 0 && isSharedStamp(other, column) ? 1 : 0;
        }
        if (count > most) {
          most = count;
          best = column;
        }
      }
    }
    return best;
  }

  private boolean isSharedStamp(int column, int other) {
    return row.actor(column) == row.actor(other) && row.version(column) == row.version(other);
  }

  // The row.

  private void writeRow() {
    switch (row.write()) {
      case KEEP -> {}
      case INSERT -> insertRow();
      case UPDATE -> {
        chooseWritten();
        if (!written.isEmpty()) {
          runWithValues(this::updateOfWritten, false);
          requireNotIgnored();
        }
        putIntoAttic(false);
      }
      case REPLACE -> {
        deleteRow();
        insertRow();
      }
      case DELETE -> deleteRow();
    }
  }

  private void insertRow() {
    if (table.isPresent()) {
      chooseWritten();
      runWithValues(this::insertOfWritten, true);
      requireInserted();
    }
    putIntoAttic(true);
  }

  private void deleteRow() {
    if (table.isPresent()) {
      if (deletions == null) {
        withKey(deleteRow).run();
      } else {
        deletions.run(table, key, () -> withKey(deleteRow).run());
      }
      requireNotIgnored();
    }
    if (table.usesAttic()) {
      withKey(text.deleteFromAttic()).run();
    }
  }

  private void requireInserted() {
    if (!orFail && sql.connection().changes() == 0) {
      throw new RowLeftOut(table.name());
    }
  }

  /// Of a row that was updated or deleted, if it was there.
  private void requireNotIgnored() {
    if (!orFail && sql.connection().changes() == 0) {
      Statement found = withKey(text.selectPresence());
      boolean isThere = found.step();
      found.reset();
      if (isThere) {
        throw new RowLeftOut(table.name());
      }
    }
  }

  private void chooseWritten() {
    written.clear();
    for (int column = 0; column < row.columns(); column++) {
      if (row.written(column) != null && table.hasColumn(column)) {
        written.set(column);
      }
    }
  }

  private String insertOfWritten() {
    return remembered(inserts, chosen -> text.insertRow(chosen, unwritten, orFail));
  }

  private String updateOfWritten() {
    return remembered(updates, columns -> text.updateRow(columns, orFail));
  }

  /// The statement for the columns chosen.
  private String remembered(Map<BitSet, String> texts, Function<BitSet, String> make) {
    String statement = texts.get(written);
    if (statement == null) {
      var columns = (BitSet) written.clone();
      statement = make.apply(columns);
      texts.put(columns, statement);
    }
    return statement;
  }

  /// Runs the statement for the columns chosen. If another row has a value that no two may have,
  /// this one shows stand-ins, and more columns are chosen.
  ///
  /// @param isNew whether nothing of the row is there yet
  private void runWithValues(Supplier<String> statement, boolean isNew) {
    standIns.begin();
    if (standIns.runOrClash(withValues(statement.get()))) {
      return;
    }
    standIns.hide(
        key,
        written,
        column -> {
          SqlValue value = row.written(column);
          return value != null
              ? shown(column, value)
              : isNew ? unwritten(column) : shown(column, valueOf(column));
        });
    standIns.run(() -> withValues(statement.get()));
  }

  private Statement withValues(String statement) {
    Statement bound = withKey(statement);
    int parameter = key.valueCount();
    for (int column = written.nextSetBit(0); column >= 0; column = written.nextSetBit(column + 1)) {
      SqlValues.bind(
          bound,
          ++parameter,
          standIns.isHidden(column)
              ? standIns.shown(column)
              : shown(column, Objects.requireNonNull(row.written(column))));
    }
    return bound;
  }

  /// What SQLite is given of a value: where there must be one, NULL shows as if it were not
  /// written.
  private SqlValue shown(int column, SqlValue value) {
    if (value instanceof SqlValue.Null && storages[column].isRequired()) {
      Layout.noteNulls(sql);
      return unwritten(column);
    }
    return value;
  }

  /// What a column shows where nobody has written it.
  private SqlValue unwritten(int column) {
    return Objects.requireNonNull(unwritten.get(table.columns().get(column)))
        .read(sql, storages[column].affinity());
  }

  /// Keeps what the row itself cannot hold as it was written.
  ///
  /// @param isNew whether nothing of the row is there yet
  private void putIntoAttic(boolean isNew) {
    for (int column = 0; table.usesAttic() && column < row.columns(); column++) {
      SqlValue value = row.written(column);
      if (value != null) {
        putIntoAttic(column, value, isNew);
      } else if (standIns.isHidden(column)) {
        bindCell(text.keepInAttic(), column, standIns.written(column)).run();
      }
    }
  }

  private void putIntoAttic(int column, SqlValue value, boolean isNew) {
    if (table.isForAttic(column, value) || standIns.isHidden(column)) {
      bindCell(text.putIntoAttic(), column, value).run();
    } else if (!isNew && table.isAltered(column)) {
      withKey(text.deleteCellFromAttic()).bindLong(key.valueCount() + 1, column).run();
    }
  }

  private Statement bindCell(String statement, int column, SqlValue value) {
    Statement bound = withKey(statement).bindLong(key.valueCount() + 1, column);
    return SqlValues.bind(bound, key.valueCount() + 2, value);
  }

  // What is merged already, and is only moved.

  /// Puts a value into a row where the clock tells of it; the clock stays.
  public void fill(PackedKey of, int column, SqlValue value) {
    key = of;
    if (readClock() && row.columnVersion(column) != 0) {
      row.begin(table.columns().size());
      row.merge(0, 0, column, value, 1, 1);
      chooseWritten();
      runWithValues(this::updateOfWritten, false);
      if (standIns.areShown()) {
        putIntoAttic(false);
      }
    }
  }

  /// Takes over a row with its clock from another table.
  ///
  /// @param columns per column of this table the other's, negative if it has none
  /// @param values the values of the other's columns
  public void takeOver(PackedKey of, ClockRow from, int[] columns, IntFunction<SqlValue> values) {
    turnTo(of, from.site(), from.version());
    long length = from.causalLength();
    row.begin(table.columns().size());
    if (from.hasRecord()) {
      row.merge(from.site(), from.version(), RowMerge.ROW, SqlValue.NULL, length, length);
    }
    PackedCells known = from.cells();
    for (int column = 0; column < columns.length; column++) {
      int there = columns[column];
      if (there >= 0 && known.isPresent(there)) {
        row.merge(
            known.site(there),
            known.version(there),
            column,
            values.apply(there),
            known.columnVersion(there),
            length);
      }
    }
    InvariantViolation.check(insertClock(), "a table that is filled was empty");
    writeRow();
  }

  /// Writes a row that has its clock elsewhere.
  ///
  /// @param known the cells that were written
  /// @param values by column
  public void place(PackedKey of, PackedCells known, IntFunction<SqlValue> values) {
    key = of;
    row.begin(table.columns().size());
    for (int column = 0; column < known.columns(); column++) {
      if (known.isPresent(column)) {
        row.merge(0, 0, column, values.apply(column), 1, 1);
      }
    }
    insertRow();
  }

  /// Writes the clock of a row that has none.
  ///
  /// @param from with cells in the order of [ReplicatedTable#columns]
  public void adopt(PackedKey of, RowClock from) {
    turnTo(of, Sites.OWN, 0);
    row.beginKnown(table.columns().size(), from.causalLength());
    Stamp record = from.record();
    if (record != null) {
      row.knowRecord(sites.ordinal(record.site()), record.version().value());
    }
    for (int column = 0; column < from.cells().size(); column++) {
      Cell cell = from.cells().get(column);
      if (cell != null) {
        row.knowCell(
            column,
            cell.columnVersion(),
            sites.ordinal(cell.stamp().site()),
            cell.stamp().version().value());
      }
    }
    bindClock(insertClock).run();
  }

  /// Takes away what is here of a row, but not its clock.
  public void remove(PackedKey of) {
    key = of;
    deleteRow();
  }

  @Override
  public SqlValue valueOf(int column) {
    Statement found = withKey(text.selectValue(column));
    try {
      return found.step() ? SqlValues.read(found, 0) : SqlValue.NULL;
    } finally {
      found.reset();
    }
  }

  @Override
  public int compareActors(long one, long other) {
    return sites.actor(one).compareTo(sites.actor(other));
  }

  private Statement withKey(String statement) {
    return KeyBinder.bind(sql.get(statement), key);
  }
}
