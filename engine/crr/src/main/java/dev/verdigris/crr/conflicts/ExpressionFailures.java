package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.InputPlaceholders;
import dev.verdigris.crr.tables.InputPlaceholders.Input;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maintains the rows for which a generated column or an index expression cannot be computed.
///
/// Unlike a `CHECK` constraint, these expressions cannot be disabled. Such a row therefore shows
/// [placeholders][InputPlaceholders] in the columns that they read, and the written values stay in
/// shadow storage. Whenever a listed row changes, its written values are tried again.
///
/// If no placeholder helps, the row is [hidden][HiddenRows], and listed with all its values. In a
/// table with unique keys, [HiddenContenders] decides that.
public final class ExpressionFailures implements MergedConstraint {
  private static final String DESCRIPTION = "a generated column or index expression";

  private static final String HIDDEN_DESCRIPTION = DESCRIPTION + "; the row is hidden";

  private final EngineSql sql;
  private final Tables tables;
  private final ReplicationObjects objects;
  private final Conflicts conflicts;
  private final Uniqueness uniqueness;
  private final Function<ReplicatedTable, RowPlacement> placements;
  private final HiddenContenders contenders;
  private final Map<String, Columns> columnsByTable = new HashMap<>();

  /// The columns of a table that may show a placeholder.
  ///
  /// @param inputs the IDs of the columns that expressions read
  /// @param former the IDs of the other columns with shadow values, which expressions may have read
  ///     before a schema change
  /// @param orFail see [RowExpressions#haveConflictClause]
  private record Columns(
      ReplicatedTable table,
      List<Integer> inputs,
      List<Integer> former,
      Map<String, ImplicitDefault> defaults,
      boolean orFail) {}

  /// @param placements is called after a table has been [prepared][#prepare] for hidden rows
  public ExpressionFailures(
      EngineSql sql,
      Tables tables,
      ReplicationObjects objects,
      Conflicts conflicts,
      Uniqueness uniqueness,
      Function<ReplicatedTable, RowPlacement> placements) {
    this.uniqueness = uniqueness;
    this.placements = placements;
    this.contenders = new HiddenContenders(sql, tables, conflicts, uniqueness, this::placement);
    this.sql = sql;
    this.tables = tables;
    this.objects = objects;
    this.conflicts = conflicts;
  }

  /// Lists a row that was written with placeholders, until [#afterMerge] examines it.
  public static void addProvisional(EngineSql sql, RowKey row) {
    DatabaseFormat.Feature.EXTENDED_METADATA.markUsed(sql);
    Conflicts.addProvisional(sql, Kind.EXPRESSION, row, "");
  }

  /// Lets a table keep the written values of its inputs in shadow storage. This changes the schema.
  ///
  /// @param hidesRows whether to do so for all columns
  public void prepare(String name, boolean hidesRows) {
    conflicts.create();
    ReplicatedTable table = Objects.requireNonNull(tables.find(name));
    List<Integer> inputs =
        hidesRows
            ? table.presentColumns().stream().map(table.columns()::indexOf).toList()
            : columns(table).inputs();
    if (!inputs.stream().allMatch(table::isAltered)) {
      inputs.forEach(column -> objects.setAltered(table.id(), column));
      tables.load(table.id());
      objects.dropTriggers(table);
      objects.createTriggers(tables.byId(table.id()));
    }
  }

  /// Discards the shadow values of the hidden rows that a client has replaced by inserting their
  /// keys. Must precede all other constraints, which would take the new rows for hidden.
  public void discardReplacedRows(TouchedRows touched) {
    if (conflicts.isAnyListed(Kind.EXPRESSION)) {
      for (RowKey row : touched.asRowKeys(tables)) {
        ReplicatedTable table = tables.find(row.table());
        if (table != null && table.hasAltered() && isHidden(row) && isInTable(table, row.key())) {
          KeyBinder.bind(sql.get(new TableSql(table).deleteShadowValues()), row.key()).run();
        }
      }
    }
  }

  @Override
  public List<RowKey> afterMerge(List<RowKey> touched) {
    return isAnyListed() ? resolve(touched, listed(touched)) : List.of();
  }

  @Override
  public List<RowKey> afterLocalWrite(long version, TouchedRows touched) {
    if (!isAnyListed()) {
      return List.of();
    }
    // A client can move a listed row to another key, so all its rows of that table are examined.
    List<RowKey> rows = touched.asRowKeys(tables);
    Set<String> affected = listed(rows).stream().map(RowKey::table).collect(Collectors.toSet());
    return resolve(rows, rows.stream().filter(row -> affected.contains(row.table())).toList());
  }

  private boolean isAnyListed() {
    boolean isAnyListed = conflicts.isAnyListed(Kind.EXPRESSION);
    if (!isAnyListed) {
      contenders.invalidate();
    }
    return isAnyListed;
  }

  /// Examines the listed rows of tables that were changed or dropped.
  public void recheck(Collection<String> changed) {
    contenders.invalidate();
    for (String table : changed) {
      columnsByTable.remove(table);
      List<RowKey> rows =
          conflicts.ofTable(Kind.EXPRESSION, table).stream().map(Conflict::row).distinct().toList();
      if (tables.find(table) == null) {
        conflicts.removeAll(Kind.EXPRESSION, table);
      } else if (!rows.isEmpty()) {
        prepare(table, false);
        Runnable recheck =
            () -> {
              if (!hasUniqueKeys(table)) {
                reinsert(table, rows.stream().filter(this::isHidden).map(RowKey::key).toList());
              }
              resolve(rows, rows);
            };
        sql.withoutTriggers(() -> sql.withoutChecks(recheck));
      }
    }
  }

  private boolean isHidden(RowKey row) {
    return HiddenRows.isMarked(sql, Objects.requireNonNull(tables.find(row.table())), row.key());
  }

  private boolean isInTable(ReplicatedTable table, PackedKey key) {
    return sql.queryByKey(new TableSql(table).selectPresence(), key).exist();
  }

  private boolean hasUniqueKeys(String table) {
    return !Objects.requireNonNull(uniqueness.rows(table)).uniques().isEmpty();
  }

  private RowPlacement placement(String table) {
    prepare(table, true);
    return placements.apply(Objects.requireNonNull(tables.find(table)));
  }

  private void reinsert(String table, List<PackedKey> keys) {
    if (!keys.isEmpty()) {
      RowPlacement placement = placement(table);
      keys.forEach(key -> placement.reinsert(key, List.of()));
    }
  }

  private List<RowKey> listed(List<RowKey> rows) {
    return rows.stream()
        .filter(row -> !conflicts.of(Kind.EXPRESSION, row).isEmpty())
        .distinct()
        .toList();
  }

  /// Returns the rows whose visible values may have changed.
  ///
  /// @param examined those of the changed rows that may need placeholders
  private List<RowKey> resolve(List<RowKey> touched, List<RowKey> examined) {
    var changed = new ArrayList<>(examined);
    Map<String, List<PackedKey>> examinedByTable = keysByTable(examined);
    keysByTable(touched)
        .forEach((table, keys) -> {
          List<PackedKey> ofTable = examinedByTable.getOrDefault(table, List.of());
          if (tables.find(table) != null) {
            changed.addAll(resolve(table, keys, ofTable));
          } else {
            ofTable.forEach(key -> unlist(new RowKey(table, key)));
          }
        });
    return changed;
  }

  private static Map<String, List<PackedKey>> keysByTable(List<RowKey> rows) {
    return rows.stream()
        .collect(
            Collectors.groupingBy(
                RowKey::table, TreeMap::new, Collectors.mapping(RowKey::key, Collectors.toList())));
  }

  /// Returns the rows that were hidden or inserted again.
  private Set<RowKey> resolve(String table, List<PackedKey> touched, List<PackedKey> examined) {
    var undecided = new ArrayList<PackedKey>();
    var changed = new LinkedHashSet<RowKey>();
    for (PackedKey key : examined) {
      var row = new RowKey(table, key);
      if (isHidden(row) || uniqueness.isUndecided(row) || !tryResolveVisible(row)) {
        undecided.add(key);
        changed.add(row);
      }
    }
    if (hasUniqueKeys(table)) {
      changed.addAll(contenders.resolve(table, touched, undecided));
    } else {
      reinsert(table, undecided.stream().filter(key -> !isHidden(new RowKey(table, key))).toList());
    }
    for (RowKey row : changed) {
      ReplicatedTable current = Objects.requireNonNull(tables.find(table));
      unlist(row);
      if (isHidden(row)) {
        resolveHidden(current, row);
      } else {
        resolveVisible(columns(current), row);
      }
    }
    return changed;
  }

  private void unlist(RowKey row) {
    conflicts.of(Kind.EXPRESSION, row).forEach(conflicts::remove);
  }

  /// Returns false if only the placeholders of an earlier state fit, which other nodes may not show.
  private boolean tryResolveVisible(RowKey row) {
    unlist(row);
    try {
      resolveVisible(columns(Objects.requireNonNull(tables.find(row.table()))), row);
      return true;
    } catch (SqliteException e) {
      if (!ForcedWrite.isRetryable(sql, e)) {
        throw e;
      }
      return false;
    }
  }

  private void resolveHidden(ReplicatedTable table, RowKey row) {
    Map<Integer, SqlValue> written = writtenValues(table, row.key());
    if (written == null) {
      KeyBinder.bind(sql.get(new TableSql(table).deleteShadowValues()), row.key()).run();
      return;
    }
    var values = new TreeMap<String, SqlValue>();
    written.forEach((column, value) -> values.put(table.columns().get(column), value));
    values.keySet().retainAll(table.presentColumns());
    List<String> names = List.copyOf(values.keySet());
    conflicts.put(
        Conflict.withinRow(Kind.EXPRESSION, row, Conflicts.columns(names), HIDDEN_DESCRIPTION),
        List.copyOf(values.values()),
        WriteTimes.latest(sql, table, row.key(), names));
  }

  private void resolveVisible(Columns columns, RowKey row) {
    ReplicatedTable table = columns.table();
    Map<Integer, SqlValue> written = writtenValues(table, row.key());
    if (written == null) {
      return;
    }
    List<Input> inputs =
        columns.inputs().stream().map(column -> input(columns, written, column)).toList();
    List<Input> former =
        columns.former().stream().map(column -> input(columns, written, column)).toList();
    List<Input> all = Stream.concat(inputs.stream(), former.stream()).toList();
    List<SqlValue> chosen =
        InputPlaceholders.write(
            sql,
            inputs,
            values ->
                update(
                    columns,
                    row.key(),
                    all,
                    Stream.concat(values.stream(), former.stream().map(Input::value)).toList()));
    var names = new ArrayList<String>();
    var originals = new ArrayList<SqlValue>();
    for (int i = 0; i < all.size(); i++) {
      int column = all.get(i).column();
      boolean isReplaced = i < chosen.size() && !chosen.get(i).equals(all.get(i).value());
      SqlValue value = written.get(column);
      boolean isKept = value != null && (isReplaced || table.needsShadowStorage(column, value));
      saveShadowValue(table, row.key(), column, isKept ? value : null);
      if (isReplaced) {
        names.add(table.columns().get(column));
        originals.add(value == null ? SqlValue.NULL : value);
      }
    }
    if (!names.isEmpty()) {
      conflicts.put(
          Conflict.withinRow(Kind.EXPRESSION, row, Conflicts.columns(names), DESCRIPTION),
          originals,
          WriteTimes.latest(sql, table, row.key(), names));
    }
  }

  /// Returns the values of the cells that have clocks by column ID, or null if the row is deleted.
  private @Nullable Map<Integer, SqlValue> writtenValues(ReplicatedTable table, PackedKey key) {
    Statement row = KeyBinder.bind(sql.get(new TableSql(table).selectRowAndClock()), key);
    try {
      if (!row.step()) {
        return null;
      }
      var clock = new ClockRow();
      clock.read(table, row, 0);
      var values = new HashMap<Integer, SqlValue>();
      for (int column = 0; clock.isAlive() && column < table.columns().size(); column++) {
        if (clock.cells().isPresent(column)) {
          values.put(column, SqlValues.read(row, ClockRow.COLUMNS + column));
        }
      }
      return clock.isAlive() ? values : null;
    } finally {
      row.reset();
    }
  }

  private Input input(Columns columns, Map<Integer, SqlValue> written, int column) {
    Storage storage = columns.table().storages().get(column);
    ImplicitDefault fallback =
        Objects.requireNonNull(columns.defaults().get(columns.table().columns().get(column)));
    SqlValue value = written.get(column);
    SqlValue shown =
        value == null
            ? fallback.read(sql, storage.affinity())
            : storage.affinity().stored(sql, storage.accepted(sql, value, () -> fallback));
    return new Input(column, storage, shown, value != null);
  }

  /// Updates the cells that do not have these values yet.
  private void update(Columns of, PackedKey key, List<Input> cells, List<SqlValue> values) {
    ReplicatedTable table = of.table();
    var changed = new TreeMap<Integer, SqlValue>();
    for (int i = 0; i < cells.size(); i++) {
      String column = Names.quoted(table.columns().get(cells.get(i).column()));
      Statement row = KeyBinder.bind(sql.get(new TableSql(table).selectOfRow(column)), key);
      if (row.step() && !SqlValues.read(row, 0).equals(values.get(i))) {
        changed.put(cells.get(i).column(), values.get(i));
      }
      row.reset();
    }
    if (changed.isEmpty()) {
      return;
    }
    var columns = new BitSet();
    changed.keySet().forEach(columns::set);
    ForcedWrite.run(
        sql,
        new RowKey(table.name(), key),
        () -> {
          Statement update =
              KeyBinder.bind(sql.get(new MergeSql(table).updateRow(columns, of.orFail())), key);
          return SqlValues.bind(update, key.valueCount() + 1, List.copyOf(changed.values()));
        });
  }

  /// @param value the value to keep, or null to keep none
  private void saveShadowValue(
      ReplicatedTable table, PackedKey key, int column, @Nullable SqlValue value) {
    var mergeSql = new MergeSql(table);
    Statement statement =
        KeyBinder.bind(
                sql.get(value == null ? mergeSql.deleteShadowValue() : mergeSql.putShadowValue()),
                key)
            .bindLong(key.valueCount() + 1, column);
    (value == null ? statement : SqlValues.bind(statement, key.valueCount() + 2, value)).run();
  }

  private Columns columns(ReplicatedTable table) {
    Columns cached = columnsByTable.get(table.name());
    if (cached == null || cached.table() != table) {
      List<Integer> inputs =
          RowExpressions.of(sql, table.name()).inputs().stream()
              .map(table.columns()::indexOf)
              .toList();
      BitSet former = table.altered();
      inputs.forEach(former::clear);
      UniqueKeys.of(sql, table.name())
          .forEach(unique -> former.clear(table.columns().indexOf(unique.placeholderColumn())));
      cached =
          new Columns(
              table,
              inputs,
              former.stream().boxed().toList(),
              ImplicitDefault.of(sql, table.name()),
              RowExpressions.haveConflictClause(sql, table.name()));
      columnsByTable.put(table.name(), cached);
    }
    return cached;
  }
}
