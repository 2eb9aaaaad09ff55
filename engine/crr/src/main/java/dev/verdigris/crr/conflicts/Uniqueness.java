package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.conflicts.UniqueRows.Claim;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.PlaceholderRowWriter;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKey.Resolution;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.model.PackedKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves `UNIQUE` conflicts. Among live rows with the same values, the one written first owns
/// them, unless the schema specifies `ON CONFLICT REPLACE`.
///
/// The winner depends only on the writes, so it is the same on all nodes regardless of delivery
/// order. SQLite's index contains the visible values, so a row without a conflict costs nothing.
/// Each losing row is listed with the row that owns its values, and is reexamined when either row
/// changes.
///
/// Hidden rows take no part here. If an expression fails on a value that a row must show, the
/// conflict is left [undecided][#isUndecided] for [HiddenContenders].
public final class Uniqueness implements MergedConstraint {
  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Conflicts conflicts;
  private final Map<String, UniqueRows> rowsByTable = new HashMap<>();
  private final List<RowKey> changed = new ArrayList<>();

  /// The IDs of the tables in which a losing row may not have its first placeholder, so that a
  /// change to any row may free a better one. Null until it is first needed.
  private @Nullable Set<Integer> crowded;

  /// The tables that were removed from [#crowded], which a rollback may undo.
  private final Set<Integer> formerlyCrowded = new HashSet<>();

  public Uniqueness(EngineSql sql, Tables tables, Sites sites, Conflicts conflicts) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.conflicts = conflicts;
  }

  @Override
  public List<RowKey> afterMerge(List<RowKey> touched) {
    if (conflicts.isEmpty()) {
      return List.of();
    }
    var rows = new HashSet<>(touched);
    return resolve(
        affectedConflicts(rows.size(), rows::contains, () -> touched),
        List::of,
        crowdedTables(() -> touched));
  }

  @Override
  public List<RowKey> afterLocalWrite(long version, TouchedRows touched) {
    if (conflicts.isEmpty()) {
      return List.of();
    }
    return resolve(
        affectedConflicts(
            touched.count(),
            row -> {
              ReplicatedTable table = tables.find(row.table());
              return table != null && touched.contains(table.id(), row.key().bytes());
            },
            () -> touched.asRowKeys(tables)),
        () -> touched.asRowKeys(tables),
        crowdedTables(() -> touched.asRowKeys(tables)));
  }

  private Set<Integer> crowded() {
    if (crowded == null) {
      crowded =
          conflicts.all(Kind.UNIQUE).stream()
              .flatMap(conflict -> Stream.ofNullable(tables.find(conflict.row().table())))
              .map(ReplicatedTable::id)
              .collect(Collectors.toCollection(HashSet::new));
    }
    return crowded;
  }

  /// Returns the [#crowded] tables among those of the rows.
  private List<String> crowdedTables(Supplier<List<RowKey>> rows) {
    return crowded().isEmpty()
        ? List.of()
        : rows.get().stream()
            .map(RowKey::table)
            .distinct()
            .filter(name -> {
              ReplicatedTable table = tables.find(name);
              return table != null && crowded().contains(table.id());
            })
            .toList();
  }

  /// Reexamines all conflicts of a table after its rows were rewritten.
  public void resolve(String table) {
    resolve(conflicts.ofTable(Kind.UNIQUE, table), List::of, List.of());
  }

  /// Removes a table's conflicts, because the table is being rebuilt or dropped. Original values
  /// that were actually written stay in shadow storage.
  public void clearConflicts(String table) {
    for (Conflict conflict : conflicts.ofTable(Kind.UNIQUE, table)) {
      UniqueRows rows = rows(table);
      UniqueKey unique = rows == null ? null : rows.uniques().get(conflict.columns());
      if (rows != null && unique != null) {
        rows.dropShadowDefault(unique, conflict.row().key());
      }
      conflicts.remove(conflict);
    }
  }

  /// Gives placeholders to all but one row of each group of duplicates, so that a unique index can
  /// be created. The rows are listed, and [#onUniqueKeysChanged] picks the winners.
  public void replaceDuplicates(String table, UniqueKey unique) {
    var rows =
        new UniqueRows(sql, sites, Objects.requireNonNull(tables.find(table)), List.of(unique));
    for (PackedKey key : rows.duplicates(unique)) {
      if (rows.setPlaceholder(unique, Objects.requireNonNull(rows.claim(unique, key)), 0)) {
        Conflicts.addProvisional(sql, new RowKey(table, key), unique);
      }
    }
  }

  /// Resolves the conflicts of a table whose unique keys have changed.
  ///
  /// @param before the previous unique keys
  public void onUniqueKeysChanged(String table, List<UniqueKey> before) {
    UniqueRows current = Objects.requireNonNull(rows(table));
    var former = new UniqueRows(sql, sites, Objects.requireNonNull(tables.find(table)), before);
    for (Conflict conflict : conflicts.ofTable(Kind.UNIQUE, table)) {
      UniqueKey oldKey = former.uniques().get(conflict.columns());
      UniqueKey newKey = current.uniques().get(conflict.columns());
      if (oldKey == null
          || newKey != null && oldKey.placeholderColumn().equals(newKey.placeholderColumn())) {
        continue;
      }
      Claim claim = Objects.requireNonNull(former.claim(oldKey, conflict.row().key()));
      if (newKey == null) {
        conflicts.remove(conflict);
      }
      boolean isMoved =
          (newKey == null || current.setPlaceholder(newKey, claim, 0))
              && former.restoreValue(oldKey, claim);
      boolean isUnconstrained =
          current.uniques().values().stream()
              .noneMatch(unique -> unique.columns().contains(oldKey.placeholderColumn()));
      if (!isMoved && newKey == null && isUnconstrained) {
        ExpressionFailures.addProvisional(sql, conflict.row()); // it fails on the original value
      } else if (!isMoved) {
        throw new UniqueKeys.UnsupportedUniqueKeyException(
            "table '"
                + table
                + "' has rows with duplicate values in "
                + conflict.columns()
                + "; resolve these conflicts first");
      }
    }
    resolve(table);
  }

  /// Returns the conflicts that involve a modified row. It scans whichever is smaller, the
  /// conflicts or the rows.
  private Collection<Conflict> affectedConflicts(
      int touched, Predicate<RowKey> isTouched, Supplier<List<RowKey>> rows) {
    if (conflicts.count(Kind.UNIQUE, touched + 1L) <= touched) {
      return conflicts.all(Kind.UNIQUE).stream()
          .filter(conflict -> isTouched.test(conflict.row()) || isTouched.test(conflict.other()))
          .toList();
    }
    var affected = new LinkedHashSet<Conflict>();
    for (RowKey row : rows.get()) {
      affected.addAll(conflicts.of(Kind.UNIQUE, row));
      affected.addAll(conflicts.conflictingWith(Kind.UNIQUE, row));
    }
    return affected;
  }

  /// Resolves conflicts and returns the rows whose visible values changed.
  ///
  /// @param written the rows that a client has written, since a listed row's key may have changed
  /// @param reordered the tables whose placeholders are ordered even if no conflict is affected
  private List<RowKey> resolve(
      Collection<Conflict> affected, Supplier<List<RowKey>> written, List<String> reordered) {
    changed.clear();
    if (!affected.isEmpty() || !reordered.isEmpty()) {
      sql.withoutForeignKeys(() -> {
        affected.forEach(this::resolve);
        if (!affected.isEmpty()) {
          resolveRekeyed(written.get());
        }
        Stream.concat(affected.stream().map(conflict -> conflict.row().table()), reordered.stream())
            .distinct()
            .forEach(this::orderPlaceholders);
      });
    }
    return List.copyOf(changed);
  }

  /// Makes the result independent of arrival order when rows need the same placeholder: in key
  /// order, each row takes its first placeholder that no earlier row has. A row that finds none is
  /// left undecided.
  private void orderPlaceholders(String table) {
    UniqueRows rows = rows(table);
    if (rows != null) {
      int id = Objects.requireNonNull(tables.find(table)).id();
      if (crowded().remove(id)) {
        formerlyCrowded.add(id);
      }
      rows.uniques()
          .forEach((columns, unique) -> {
            if (unique.placeholdersMayCollide()) {
              orderPlaceholders(table, rows, unique, losers(table, rows, columns));
            }
          });
    }
  }

  private void orderPlaceholders(
      String table, UniqueRows rows, UniqueKey unique, Map<PackedKey, Claim> later) {
    for (Claim claim : List.copyOf(later.values())) {
      later.remove(claim.row());
      var row = new RowKey(table, claim.row());
      int attempt = takeFirstPlaceholder(row, rows, unique, claim, later);
      if (attempt > 0) {
        crowded().add(Objects.requireNonNull(tables.find(table)).id());
      }
      if (attempt == PlaceholderRowWriter.ATTEMPTS_MAX) {
        leaveUndecided(
            new Conflict(Kind.UNIQUE, row, Conflicts.columns(unique.columns()), row), claim);
      }
    }
  }

  /// Returns the number of the row's placeholder, or [PlaceholderRowWriter#ATTEMPTS_MAX] if none is
  /// available.
  ///
  /// @param later the rows that must give up a placeholder for this one
  private int takeFirstPlaceholder(
      RowKey row, UniqueRows rows, UniqueKey unique, Claim claim, Map<PackedKey, Claim> later) {
    for (int attempt = 0; attempt < PlaceholderRowWriter.ATTEMPTS_MAX; attempt++) {
      PackedKey owner = rows.findPlaceholderOwner(unique, claim, attempt);
      if (claim.row().equals(owner)) {
        return attempt;
      }
      Claim displaced = owner == null ? null : later.get(owner);
      boolean isFree =
          owner == null
              || displaced != null
                  && rows.setPlaceholder(unique, displaced, PlaceholderRowWriter.ATTEMPTS_MAX);
      if (isFree && rows.setPlaceholder(unique, claim, attempt)) {
        changed.add(row);
        return attempt;
      }
    }
    return PlaceholderRowWriter.ATTEMPTS_MAX;
  }

  /// Returns the claims of the existing rows that are listed for one unique key, in key order.
  private Map<PackedKey, Claim> losers(String table, UniqueRows rows, String columns) {
    UniqueKey unique = Objects.requireNonNull(rows.uniques().get(columns));
    var losers = new LinkedHashMap<PackedKey, Claim>();
    for (Conflict conflict : conflicts.ofTable(Kind.UNIQUE, table)) {
      Claim claim =
          conflict.columns().equals(columns) ? rows.claim(unique, conflict.row().key()) : null;
      if (claim != null) {
        losers.put(claim.row(), claim);
      }
    }
    return losers;
  }

  /// Recomputes the placeholders of a table and reexamines its conflicts.
  public void refreshPlaceholders(String table) {
    if (!conflicts.ofTable(Kind.UNIQUE, table).isEmpty()) {
      UniqueRows rows = Objects.requireNonNull(rows(table));
      var rejected = new LinkedHashMap<Conflict, Claim>();
      rows.uniques()
          .forEach((columns, unique) -> {
            for (Claim claim : losers(table, rows, columns).values()) {
              if (!rows.setPlaceholder(unique, claim, 0)) {
                var row = new RowKey(table, claim.row());
                rejected.put(new Conflict(Kind.UNIQUE, row, columns, row), claim);
              }
            }
          });
      resolve(table);
      rejected.forEach(this::leaveUndecided);
    }
  }

  /// Returns whether a row is listed as conflicting with itself, because it or its opponent cannot
  /// be stored with the value that it must show.
  boolean isUndecided(RowKey row) {
    return conflicts.of(Kind.UNIQUE, row).stream()
        .anyMatch(conflict -> conflict.other().equals(row));
  }

  /// Returns whether a row shows a placeholder in any of these columns.
  public boolean hasPlaceholder(RowKey row, List<String> columns) {
    UniqueRows rows = rows(row.table());
    return rows != null
        && rows.uniques().values().stream()
            .anyMatch(unique ->
                columns.contains(unique.placeholderColumn())
                    && rows.hasPlaceholder(unique, row.key()));
  }

  /// Lists the rows that still show the placeholder of their previous key, and replaces it.
  private void resolveRekeyed(List<RowKey> written) {
    var rekeyed = new ArrayList<RowKey>();
    for (RowKey row : written) {
      if (resolveIfRekeyed(row)) {
        rekeyed.add(row);
      }
    }
    // A row's placeholder may have been taken by the row that had its key before.
    rekeyed.forEach(this::resolveIfRekeyed);
  }

  private boolean resolveIfRekeyed(RowKey row) {
    UniqueRows rows = rows(row.table());
    if (rows == null) {
      return false;
    }
    boolean isRekeyed = false;
    for (UniqueKey unique : rows.uniques().values()) {
      Claim claim = rows.hasPlaceholder(unique, row.key()) ? rows.claim(unique, row.key()) : null;
      if (claim != null) {
        var conflict = new Conflict(Kind.UNIQUE, row, Conflicts.columns(unique.columns()), row);
        if (isListed(row, conflict.columns()) && showsOwnPlaceholder(rows, unique, claim)) {
          continue;
        }
        isRekeyed = true;
        if (rows.setPlaceholder(unique, claim, 0)) {
          changed.add(row);
          resolve(conflict);
        } else {
          leaveUndecided(conflict, claim);
        }
      }
    }
    return isRekeyed;
  }

  private boolean isListed(RowKey row, String columns) {
    return conflicts.of(Kind.UNIQUE, row).stream()
        .anyMatch(conflict -> conflict.columns().equals(columns));
  }

  /// NULL does not depend on the key, and [#orderPlaceholders] assigns those that may collide.
  private static boolean showsOwnPlaceholder(UniqueRows rows, UniqueKey unique, Claim claim) {
    return unique.mayBeNull()
        || unique.placeholdersMayCollide()
        || claim.row().equals(rows.findPlaceholderOwner(unique, claim, 0));
  }

  /// Determines which row owns the values of a conflict.
  private void resolve(Conflict conflict) {
    UniqueRows rows = rows(conflict.row().table());
    UniqueKey unique = rows == null ? null : rows.uniques().get(conflict.columns());
    Claim claim = rows == null || unique == null ? null : rows.claim(unique, conflict.row().key());
    if (rows == null || unique == null || claim == null) {
      conflicts.remove(conflict);
      return;
    }
    PackedKey found =
        claim.hasNull() || !rows.appliesTo(unique, claim.row())
            ? null
            : rows.findOwner(unique, claim.values());
    if (found == null) {
      restoreValue(rows, unique, claim, conflict);
    } else if (found.equals(claim.row())) {
      if (rows.hasPlaceholder(unique, claim.row())) { // one that happens to equal its value
        restoreValue(rows, unique, claim, conflict);
      } else {
        conflicts.remove(conflict);
      }
    } else {
      resolve(rows, unique, claim, Objects.requireNonNull(rows.claim(unique, found)), conflict);
    }
  }

  private void resolve(
      UniqueRows rows, UniqueKey unique, Claim claim, Claim owner, Conflict conflict) {
    RowKey other = new RowKey(conflict.row().table(), owner.row());
    // This row's real value may equal the other's placeholder.
    boolean isPlaceholder = rows.hasPlaceholder(unique, owner.row());
    if (!isPlaceholder && !claim.winsOver(owner, unique)) {
      put(conflict.row(), conflict.columns(), other, claim);
      addCandidate(unique, conflict.row(), other);
      return;
    }
    if (!rows.setPlaceholder(unique, owner, isPlaceholder ? nextAttempt(rows, unique, owner) : 0)) {
      leaveUndecided(conflict, claim);
      return;
    }
    changed.add(other);
    if (!isPlaceholder) {
      for (Conflict waiting : conflicts.conflictingWith(Kind.UNIQUE, other)) {
        if (waiting.columns().equals(conflict.columns())) {
          conflicts.redirect(waiting, conflict.row());
          addCandidate(unique, waiting.row(), conflict.row());
        }
      }
      put(other, conflict.columns(), conflict.row(), owner);
      addCandidate(unique, other, conflict.row());
    }
    restoreValue(rows, unique, claim, conflict);
  }

  /// Returns the number of the placeholder that follows the one that a row shows.
  private static int nextAttempt(UniqueRows rows, UniqueKey unique, Claim claim) {
    for (int attempt = PlaceholderRowWriter.ATTEMPTS_MAX - 1; attempt > 0; attempt--) {
      if (claim.row().equals(rows.findPlaceholderOwner(unique, claim, attempt))) {
        return attempt + 1;
      }
    }
    return 1;
  }

  private void addCandidate(UniqueKey unique, RowKey loser, RowKey winner) {
    if (unique.resolution() != Resolution.LIST) {
      conflicts.addCandidate(
          new Conflict(Kind.UNIQUE, loser, Conflicts.columns(unique.columns()), winner));
    }
  }

  /// Returns the deletion of a listed row, or null if its constraint prescribes none. `IGNORE` skips
  /// only the conflicting write, which amounts to a deletion only if that write is the whole row.
  public @Nullable PendingAction actionFor(Conflict conflict) {
    UniqueRows rows = rows(conflict.row().table());
    UniqueKey unique = rows == null ? null : rows.uniques().get(conflict.columns());
    if (unique == null
        || unique.resolution() == Resolution.LIST
        || conflict.other().equals(conflict.row())) {
      return null;
    }
    ReplicatedTable table = Objects.requireNonNull(tables.find(conflict.row().table()));
    if (unique.resolution() == Resolution.FIRST) {
      ClockRow clock = ClockRow.find(sql, table, conflict.row().key());
      if (clock == null || !clock.isUnchangedInsert(table)) {
        return null;
      }
    }
    return new PendingAction(
        conflict,
        unique.resolution() == Resolution.FIRST ? "ON CONFLICT IGNORE" : "ON CONFLICT REPLACE",
        new MergeSql(table).deleteRow(false),
        conflict.other(),
        ClockRow.writesOf(sql, table, conflict.row().key(), unique.columns()),
        ClockRow.writesOf(sql, table, conflict.other().key(), unique.columns()));
  }

  /// Discards the findings of a transaction that was rolled back.
  public void onRollback() {

    if (crowded != null) {
      crowded.addAll(formerlyCrowded);
    }
  }

  private void restoreValue(UniqueRows rows, UniqueKey unique, Claim claim, Conflict conflict) {
    if (rows.restoreValue(unique, claim)) {
      conflicts.remove(conflict);
      changed.add(conflict.row());
    } else {
      leaveUndecided(conflict, claim);
    }
  }

  private void leaveUndecided(Conflict conflict, Claim claim) {
    put(conflict.row(), conflict.columns(), conflict.row(), claim);
    ExpressionFailures.addProvisional(sql, conflict.row());
    changed.add(conflict.row());
  }

  private void put(RowKey row, String columns, RowKey other, Claim claim) {
    conflicts.put(
        new Conflict(Kind.UNIQUE, row, columns, other), claim.values(), claim.writtenAt());
  }

  /// Returns null if the schema does not have the table.
  @Nullable UniqueRows rows(String name) {
    ReplicatedTable table = tables.find(name);
    if (table == null) {
      return null;
    }
    UniqueRows cached = rowsByTable.get(name);
    if (cached == null || !cached.isFor(table)) {
      cached = new UniqueRows(sql, sites, table, UniqueKeys.of(sql, name));
      rowsByTable.put(name, cached);
    }
    return cached;
  }
}
