package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.conflicts.UniqueRows.Claim;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKey.Choice;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.model.PackedKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Of living rows with the same unique values, one has them: that to which they were written first.
///
/// Who that is follows from what was written, and so is the same on all nodes, whatever they have
/// heard in which order. SQLite's index holds the values that are shown: so a row that is in
/// nobody's way costs nothing, and the others are in the list, each waiting for the row that has
/// its values. Looked at are those of which one of the two was touched.
public final class Uniqueness implements CrossRowConstraint {
  /// Rows that one transaction deletes.
  private static final int DUE_MAX = 1_000;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final Conflicts conflicts;
  private final Map<String, UniqueRows> rowsByTable = new HashMap<>();
  private final List<RowKey> changed = new ArrayList<>();
  private final List<RowKey> ours = new ArrayList<>();
  private volatile boolean areDue = true; // not known

  public Uniqueness(EngineSql sql, Tables tables, Sites sites, Conflicts conflicts) {
    this.sql = sql;
    this.tables = tables;
    this.sites = sites;
    this.conflicts = conflicts;
  }

  @Override
  public List<RowKey> merged(List<RowKey> touched) {
    if (conflicts.isEmpty()) {
      return List.of();
    }
    var rows = new HashSet<>(touched);
    return settle(due(rows.size(), rows::contains, () -> touched), List::of);
  }

  @Override
  public List<RowKey> written(long version, TouchedRows touched) {
    if (conflicts.isEmpty()) {
      return List.of();
    }
    return settle(
        due(
            touched.count(),
            row -> {
              ReplicatedTable table = tables.find(row.table());
              return table != null && touched.contains(table.id(), row.key().bytes());
            },
            () -> touched.asRowKeys(tables)),
        () -> touched.asRowKeys(tables));
  }

  /// Looks at all conflicts of a table, after its rows were written anew.
  public void settle(String table) {
    settle(conflicts.ofTable(Kind.UNIQUE, table), List::of);
  }

  /// Takes the rows of a table off the list, as they are looked for anew or nobody sees them any
  /// more. Of what they wait for there stays in the attic what somebody has written.
  public void forget(String table) {
    for (Conflict conflict : conflicts.ofTable(Kind.UNIQUE, table)) {
      UniqueRows rows = rows(table);
      UniqueKey unique = rows == null ? null : rows.uniques().get(conflict.columns());
      if (rows != null && unique != null) {
        rows.forgetUnwritten(unique, conflict.row().key());
      }
      conflicts.remove(conflict);
    }
  }

  /// Has rows wait again that waited in a database whose clocks were others.
  ///
  /// @return those that show something else now
  public List<RowKey> unpack() {
    return PendingUniqueValues.unpack(sql)
        ? settle(conflicts.all(Kind.UNIQUE), List::of)
        : List.of();
  }

  /// Has rows with the same values show stand-ins, all but one, so that a table can get a unique
  /// index. They are listed, and [#adapt] decides.
  public void makeRoom(String table, UniqueKey wanted) {
    var rows =
        new UniqueRows(sql, sites, Objects.requireNonNull(tables.find(table)), List.of(wanted));
    for (PackedKey key : rows.duplicates(wanted)) {
      rows.hide(wanted, Objects.requireNonNull(rows.claim(wanted, key)), 0);
      Conflicts.expect(sql, new RowKey(table, key), wanted);
    }
  }

  /// Settles the conflicts of a table whose unique keys have changed.
  ///
  /// @param before those that it had
  public void adapt(String table, List<UniqueKey> before) {
    UniqueRows now = Objects.requireNonNull(rows(table));
    var former = new UniqueRows(sql, sites, Objects.requireNonNull(tables.find(table)), before);
    for (Conflict conflict : conflicts.ofTable(Kind.UNIQUE, table)) {
      UniqueKey was = former.uniques().get(conflict.columns());
      UniqueKey is = now.uniques().get(conflict.columns());
      if (was == null || is != null && was.standIn().equals(is.standIn())) {
        continue;
      }
      Claim claim = Objects.requireNonNull(former.claim(was, conflict.row().key()));
      if (is == null) {
        conflicts.remove(conflict);
      } else {
        now.hide(is, claim, 0);
      }
      if (!former.show(was, claim)) {
        throw new UniqueKeys.Unkeepable(
            "table '"
                + table
                + "' has rows with the same "
                + conflict.columns()
                + ": settle these conflicts first");
      }
    }
    settle(table);
  }

  /// The conflicts that touched rows have, or that wait for one. Found from the shorter side.
  private Collection<Conflict> due(
      int touched, Predicate<RowKey> isTouched, Supplier<List<RowKey>> rows) {
    if (conflicts.count(Kind.UNIQUE, touched + 1L) <= touched) {
      return conflicts.all(Kind.UNIQUE).stream()
          .filter(conflict -> isTouched.test(conflict.row()) || isTouched.test(conflict.other()))
          .toList();
    }
    var due = new LinkedHashSet<Conflict>();
    for (RowKey row : rows.get()) {
      due.addAll(conflicts.of(Kind.UNIQUE, row));
      due.addAll(conflicts.waitingFor(Kind.UNIQUE, row));
    }
    return due;
  }

  /// @param moved the rows of which one may be another that got a new key
  private List<RowKey> settle(Collection<Conflict> due, Supplier<List<RowKey>> moved) {
    changed.clear();
    if (!due.isEmpty()) {
      sql.withoutReferences(
          () -> {
            boolean isGone = false;
            for (Conflict conflict : due) {
              isGone |= !settle(conflict);
            }
            if (isGone) {
              moved.get().forEach(this::settleMoved);
            }
          });
    }
    return List.copyOf(changed);
  }

  /// Whether a row shows a stand-in in one of these columns.
  public boolean isHidden(RowKey row, List<String> columns) {
    UniqueRows rows = rows(row.table());
    return rows != null
        && rows.uniques().values().stream()
            .anyMatch(
                unique -> columns.contains(unique.standIn()) && rows.isHidden(unique, row.key()));
  }

  /// A row that shows a stand-in, and was listed under another key.
  private void settleMoved(RowKey row) {
    UniqueRows rows = rows(row.table());
    if (rows != null) {
      rows.uniques()
          .forEach(
              (columns, unique) -> {
                if (rows.isHidden(unique, row.key())) {
                  rows.hide(unique, Objects.requireNonNull(rows.claim(unique, row.key())), 0);
                  settle(new Conflict(Kind.UNIQUE, row, columns, row));
                }
              });
    }
  }

  /// Looks who has the values for which a row waits.
  ///
  /// @return false if there is no such row any more
  private boolean settle(Conflict conflict) {
    UniqueRows rows = rows(conflict.row().table());
    UniqueKey unique = rows == null ? null : rows.uniques().get(conflict.columns());
    Claim claim = rows == null || unique == null ? null : rows.claim(unique, conflict.row().key());
    if (rows == null || unique == null || claim == null) {
      conflicts.remove(conflict);
      return false;
    }
    PackedKey found = claim.isNone() ? null : rows.holder(unique, claim.values());
    if (found == null) {
      show(rows, unique, claim, conflict);
    } else if (found.equals(claim.row())) {
      conflicts.remove(conflict);
    } else {
      settle(rows, unique, claim, Objects.requireNonNull(rows.claim(unique, found)), conflict);
    }
    return true;
  }

  private void settle(
      UniqueRows rows, UniqueKey unique, Claim claim, Claim holder, Conflict conflict) {
    RowKey other = new RowKey(conflict.row().table(), holder.row());
    if (rows.isHidden(unique, holder.row())) { // somebody has written what is its stand-in
      rows.hide(unique, holder, 1);
      changed.add(other);
      show(rows, unique, claim, conflict);
    } else if (claim.precedes(holder, unique)) {
      rows.hide(unique, holder, 0);
      changed.add(other);
      for (Conflict waiting : conflicts.waitingFor(Kind.UNIQUE, other)) {
        if (waiting.columns().equals(conflict.columns())) {
          conflicts.redirect(waiting, conflict.row());
        }
      }
      put(other, conflict.columns(), conflict.row(), holder);
      note(other, unique, holder);
      show(rows, unique, claim, conflict);
    } else {
      put(conflict.row(), conflict.columns(), other, claim);
      note(conflict.row(), unique, claim);
    }
  }

  /// Notes a row that has lost, if the schema says that it is to go.
  private void note(RowKey row, UniqueKey unique, Claim claim) {
    if (unique.choice() != Choice.LIST) {
      areDue = true;
      if (claim.by().equals(sites.actor(Sites.OWN))) {
        ours.add(row);
      }
    }
  }

  /// The rows that are to go as others have their values, and that we have written, of those that
  /// were found since this was last asked.
  public List<RowKey> takeOurs() {
    if (ours.isEmpty()) {
      return List.of();
    }
    List<RowKey> found = ours.stream().filter(this::isDue).distinct().toList();
    ours.clear();
    return found;
  }

  /// All rows that are to go as others have their values, up to a limit.
  public List<RowKey> due() {
    List<RowKey> found =
        !areDue || conflicts.isEmpty()
            ? List.of()
            : conflicts.all(Kind.UNIQUE).stream()
                .map(Conflict::row)
                .distinct()
                .filter(this::isDue)
                .limit(DUE_MAX)
                .toList();
    areDue = !found.isEmpty();
    return found;
  }

  /// Whether [#due] may find something. From any thread.
  public boolean mayBeDue() {
    return areDue;
  }

  /// Forgets what was found in a transaction that is undone.
  public void undone() {
    ours.clear();
  }

  private boolean isDue(RowKey row) {
    UniqueRows rows = rows(row.table());
    return rows != null
        && conflicts.of(Kind.UNIQUE, row).stream()
            .anyMatch(
                conflict -> {
                  UniqueKey unique = rows.uniques().get(conflict.columns());
                  return unique != null
                      && unique.choice() != Choice.LIST
                      && !conflict.other().equals(row);
                });
  }

  private void show(UniqueRows rows, UniqueKey unique, Claim claim, Conflict conflict) {
    if (rows.show(unique, claim)) {
      conflicts.remove(conflict);
    } else {
      put(conflict.row(), conflict.columns(), conflict.row(), claim);
    }
    changed.add(conflict.row());
  }

  private void put(RowKey row, String columns, RowKey other, Claim claim) {
    conflicts.put(new Conflict(Kind.UNIQUE, row, columns, other), claim.values(), claim.at());
  }

  /// Null if the schema does not have the table.
  private @Nullable UniqueRows rows(String name) {
    ReplicatedTable table = tables.find(name);
    if (table == null) {
      return null;
    }
    UniqueRows known = rowsByTable.get(name);
    if (known == null || !known.areOf(table)) {
      known = new UniqueRows(sql, sites, table, UniqueKeys.of(sql, name));
      rowsByTable.put(name, known);
    }
    return known;
  }
}
