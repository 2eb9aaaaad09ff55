package dev.verdigris.crr.references;

import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.conflicts.MergedConstraint;
import dev.verdigris.crr.conflicts.PendingAction;
import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.SiteVersion;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tracks rows whose foreign key parent is missing. Unless a client turns foreign keys off, such rows
/// arise only from merges, in three ways:
///
/// 1. A node deletes the parent before it knows of the child.
/// 2. The child arrives before its parent.
/// 3. The parent's deletion arrives before the write that moved or deleted the child.
///
/// A row is listed as a conflict exactly while it is an orphan, so the list depends only on the
/// data and is the same on converged nodes. Only the first case calls for the [Reference.Action],
/// and the package `actions` tells it from the others.
public final class Orphans implements MergedConstraint {
  /// The number of keys of a local transaction that are held in memory while searching for their
  /// children.
  private static final int BATCH_ROWS = 50_000;

  /// The number of released declared keys that are remembered. An orphan of an older one stays listed.
  private static final int FORMER_PARENTS_MAX = 10_000;

  private final EngineSql sql;
  private final Tables tables;
  private final References references;
  private final Conflicts conflicts;
  private final Uniqueness uniqueness;
  private @Nullable HybridClock clock;

  private final ReleasedKeys releasedKeys;

  /// The hidden key of the row that last had each [declared key][ParentKey#isDeclared], which a
  /// tombstone does not record. Oldest first.
  private final LinkedHashMap<RowKey, PackedKey> formerParents = new LinkedHashMap<>();

  /// False only if there are certainly no orphans.
  private boolean mayHaveOrphans = true;

  public Orphans(
      EngineSql sql,
      Tables tables,
      References references,
      Conflicts conflicts,
      Uniqueness uniqueness) {
    this.sql = sql;
    this.tables = tables;
    this.references = references;
    this.conflicts = conflicts;
    this.uniqueness = uniqueness;
    this.releasedKeys = new ReleasedKeys(sql, references);
  }

  /// Sets the clock that timestamps new conflicts.
  public void begin(HybridClock hybridClock) {
    clock = hybridClock;
  }

  /// Must be called after a schema change, before the next write.
  public void installTriggers() {
    releasedKeys.installTriggers();
  }

  @Override
  public List<RowKey> afterMerge(List<RowKey> touched) {
    if (!references.isEmpty()) {
      check(new LinkedHashSet<>(touched));
    }
    return List.of();
  }

  @Override
  public List<RowKey> afterLocalWrite(long version, TouchedRows touched) {
    if (!references.isEmpty() && (sqliteMayMissViolations() || mayHaveSkippedCheck(touched))) {
      List<RowKey> rows = touched.asRowKeys(tables);
      for (int from = 0; from < rows.size(); from += BATCH_ROWS) {
        check(rows.subList(from, Math.min(rows.size(), from + BATCH_ROWS)));
      }
    } else {
      for (Reference reference : references.toDeclaredKeys()) {
        releasedKeys.forEachPage(reference, released -> rememberParents(reference, released));
      }
    }
    releasedKeys.clear();
    return List.of();
  }

  /// SQLite only counts violations, so a transaction that fixes an old one can add a new one. An old
  /// one is a listed orphan, a placeholder in a foreign key, or an orphan in a local table. The
  /// conflict of such a placeholder may just have been removed.
  private boolean sqliteMayMissViolations() {
    return !sql.enforcesForeignKeys()
        || references.existInLocalTables()
        || conflicts.haveChanged()
        || !conflicts.isEmpty();
  }

  /// In a `REPLACE`, SQLite may not check a foreign key from a table to itself that has `ON DELETE SET NULL`.
  private boolean mayHaveSkippedCheck(TouchedRows touched) {
    List<String> affected = references.selfNullifyingTables();
    return !affected.isEmpty()
        && touched.asRowKeys(tables).stream().anyMatch(row -> affected.contains(row.table()));
  }

  private boolean isAnyListed() {
    return conflicts.count(Kind.REFERENCE, 1) > 0;
  }

  private void check(Collection<RowKey> touched) {
    var missingParents = new LinkedHashMap<Reference, List<PackedKey>>();
    mayHaveOrphans = isAnyListed();
    for (RowKey row : touched) {
      references.ofChild(row.table()).forEach(reference -> check(reference, row.key()));
      for (Reference reference : references.ofParent(row.table())) {
        PackedKey key = referencedKey(reference, row.key());
        if (key != null && mayHaveOrphans) {
          conflicts
              .conflictingWith(Kind.REFERENCE, new RowKey(row.table(), key))
              .forEach(this::recheck);
        } else if (key == null && !reference.parentKey().isDeclared()) {
          missingParents.computeIfAbsent(reference, _ -> new ArrayList<>()).add(row.key());
        }
      }
    }
    missingParents.forEach(
        (reference, keys) -> children(reference, keys).forEach(child -> check(reference, child)));
    for (Reference reference : references.toDeclaredKeys()) {
      releasedKeys.forEachPage(reference, released -> checkChildren(reference, released));
    }
    releasedKeys.clear();
  }

  /// @param released the hidden key of the row that has given up each declared key
  private void checkChildren(Reference reference, Map<PackedKey, PackedKey> released) {
    rememberParents(reference, released);
    children(reference, List.copyOf(released.keySet())).forEach(child -> check(reference, child));
  }

  private void rememberParents(Reference reference, Map<PackedKey, PackedKey> released) {
    if (reference.onDelete() != Reference.Action.KEEP) {
      released.forEach((declared, hidden) ->
          formerParents.putLast(new RowKey(reference.parent().name(), declared), hidden));
      while (formerParents.size() > FORMER_PARENTS_MAX) {
        formerParents.pollFirstEntry();
      }
    }
  }

  private void recheck(Conflict conflict) {
    Reference reference = reference(conflict);
    if (reference != null) {
      check(reference, conflict.row().key());
    }
  }

  private @Nullable Reference reference(Conflict conflict) {
    return references.ofChild(conflict.row().table()).stream()
        .filter(reference -> columns(reference).equals(conflict.columns()))
        .findFirst()
        .orElse(null);
  }

  private static String columns(Reference reference) {
    return Conflicts.columns(reference.columns());
  }

  /// Returns the key by which children reference a row, or null if the row does not exist.
  private @Nullable PackedKey referencedKey(Reference reference, PackedKey parent) {
    int columns = reference.columns().size();
    return sql.queryByKey(reference.sql().selectParent(), parent)
        .first(row -> reference.parentKey().normalize(SqlValues.read(row, 0, columns)));
  }

  private List<PackedKey> children(Reference reference, List<PackedKey> parents) {
    sql.keyTable().setRows((row, visitor) -> parents.get(row).visit(visitor), 0, parents.size());
    return sql.query(reference.sql().selectChildren()).map(row -> key(reference.child(), row, 0));
  }

  private static PackedKey key(ReplicatedTable table, Statement row, int first) {
    return table.normalizeKey(SqlValues.read(row, first, table.keys().size()));
  }

  /// Updates the conflicts table for one child row.
  private void check(Reference reference, PackedKey child) {
    List<SqlValue> missing =
        sql.queryByKey(reference.sql().selectMissing(), child)
            .firstOr(List.of(), row -> SqlValues.read(row, 0, reference.columns().size()));
    if (mayHaveOrphans || !missing.isEmpty()) {
      updateConflict(reference, child, missing);
    }
  }

  /// Adds or removes a row's conflict. A row with a placeholder in the foreign key is already
  /// listed as a unique conflict.
  ///
  /// @param missing the key of the missing parent, or an empty list if the foreign key is NULL or
  ///     satisfied
  private void updateConflict(Reference reference, PackedKey child, List<SqlValue> missing) {
    var row = new RowKey(reference.child().name(), child);
    Conflict before =
        conflicts.of(Kind.REFERENCE, row).stream()
            .filter(conflict -> conflict.columns().equals(columns(reference)))
            .findFirst()
            .orElse(null);
    if (missing.isEmpty() || uniqueness.hasPlaceholder(row, reference.columns())) {
      if (before != null) {
        conflicts.remove(before);
      }
      return;
    }
    var current =
        new Conflict(
            Kind.REFERENCE,
            row,
            columns(reference),
            new RowKey(reference.parent().name(), reference.parentKey().normalize(missing)));
    if (!current.equals(before)) {
      mayHaveOrphans = true;
      conflicts.put(current, missing, Objects.requireNonNull(clock).wallTime());
    }
    if (reference.onDelete() != Reference.Action.KEEP) {
      conflicts.addCandidate(current);
    }
  }

  /// Rechecks the rows after a schema change.
  ///
  /// @param changed the new or altered tables
  public void recheckAll(Collection<String> changed) {
    if (!references.isEmpty()) {
      conflicts.create();
    }
    if (!tables.haveConflicts()) {
      return;
    }
    mayHaveOrphans = true;
    for (Conflict conflict : conflicts.all(Kind.REFERENCE)) {
      if (reference(conflict) == null) {
        conflicts.remove(conflict);
      } else {
        recheck(conflict);
      }
    }
    for (Reference reference : references.all()) {
      if (changed.contains(reference.child().name())
          || changed.contains(reference.parent().name())) {
        recheckAll(reference);
      }
    }
  }

  private void recheckAll(Reference reference) {
    int keys = reference.child().keys().size();
    var orphans = new LinkedHashMap<PackedKey, List<SqlValue>>();
    int columns = reference.columns().size();
    sql.query(reference.sql().selectAllMissing())
        .forEach(
            row -> orphans.put(key(reference.child(), row, 0), SqlValues.read(row, keys, columns)));
    orphans.forEach((child, missing) -> updateConflict(reference, child, missing));
  }

  /// Returns the `ON DELETE` action for a listed orphan, or null if its foreign key has none, or its
  /// parent is merely hidden or has another declared key.
  public @Nullable PendingAction actionFor(Conflict orphan) {
    Reference reference = reference(orphan);
    if (reference == null || reference.onDelete() == Reference.Action.KEEP) {
      return null;
    }
    String clause = "ON DELETE " + reference.onDelete().keywords();
    String statement = references.actionSql(reference);
    // A merge may have added absent columns since the foreign key was read.
    ReplicatedTable childTable = tables.byId(reference.child().id());
    ReplicatedTable parentTable = tables.byId(reference.parent().id());
    List<SiteVersion> childWrites =
        ClockRow.writesOf(sql, childTable, orphan.row().key(), reference.columns());
    PackedKey key =
        reference.parentKey().isDeclared()
            ? formerParents.get(orphan.other())
            : orphan.other().key();
    ClockRow parent = key == null ? null : ClockRow.find(sql, parentTable, key);
    if (key == null || parent == null) {
      return new PendingAction(orphan, clause, statement, null, childWrites, null);
    }
    return parent.isAlive()
        ? null
        : new PendingAction(
            orphan,
            clause,
            statement,
            new RowKey(reference.parent().name(), key),
            childWrites,
            List.of(new SiteVersion(parent.site(), parent.version())));
  }
}
