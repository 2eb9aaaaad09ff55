package dev.verdigris.crr.references;

import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.conflicts.Conflicts;
import dev.verdigris.crr.conflicts.CrossRowConstraint;
import dev.verdigris.crr.conflicts.Uniqueness;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rows that refer to one that is not there. SQLite lets no client write such a row, so they
/// come about only while others' writes are merged:
///
/// 1. a parent is deleted by a node that does not know of the child yet, or
/// 2. a child comes before its parent, which is on its way.
///
/// Each is in the list of conflicts from the moment in which it is one until it is none, whoever
/// has changed that: so the list follows from the rows alone, and nodes that hold the same have the
/// same. In the first case the schema may say what becomes of the child ([Reference.Action]). That
/// is done by a transaction like any client's, which all hear of: at once by the node that wrote
/// the reference, and if it is away by [any other][#due]. So it matters neither who does it nor how
/// often.
public final class Orphans implements CrossRowConstraint {
  /// Of a local transaction, for whose keys memory is kept while their children are looked for.
  private static final int ROWS_AT_ONCE = 50_000;

  /// Of those that wait for somebody else, how many are looked at together.
  private static final int LOOKS_MAX = 1_000;

  private final EngineSql sql;
  private final Tables tables;
  private final References references;
  private final Conflicts conflicts;
  private final Uniqueness uniqueness;
  private @Nullable HybridClock clock;
  private final List<Conflict> found = new ArrayList<>();
  private @Nullable Conflict lookedAt;

  /// False if there is certainly none.
  private volatile boolean areListed = true;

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
  }

  /// A row for which the schema says what to do.
  ///
  /// @param act a statement that does it, whose parameters are the key; it does nothing if the
  ///     row refers to one that is there by now
  public record Due(String act, PackedKey key) {}

  /// From now on the list says when by this clock.
  public void begin(HybridClock by) {
    clock = by;
  }

  @Override
  public List<RowKey> merged(List<RowKey> touched) {
    if (!references.isEmpty()) {
      look(new LinkedHashSet<>(touched));
    }
    return List.of();
  }

  /// While there is no orphan, SQLite has found all that a client did wrong, if it was to. It
  /// only counts, and so takes the end of an old one for that of a new one.
  @Override
  public List<RowKey> written(long version, TouchedRows touched) {
    if (!references.isEmpty() && (!sql.enforcesReferences() || isAnyListed())) {
      List<RowKey> rows = touched.asRowKeys(tables);
      for (int from = 0; from < rows.size(); from += ROWS_AT_ONCE) {
        look(rows.subList(from, Math.min(rows.size(), from + ROWS_AT_ONCE)));
      }
    }
    return List.of();
  }

  private boolean isAnyListed() {
    return conflicts.count(Kind.REFERENCE, 1) > 0;
  }

  private void look(Collection<RowKey> touched) {
    var gone = new TreeMap<String, List<PackedKey>>();
    areListed = isAnyListed();
    for (RowKey row : touched) {
      references.ofChild(row.table()).forEach(reference -> look(reference, row.key()));
      List<Reference> toRow = references.ofParent(row.table());
      if (toRow.isEmpty()) {
        continue;
      }
      if (areListed) {
        conflicts.waitingFor(Kind.REFERENCE, row).forEach(this::lookAgain);
      }
      if (!isThere(toRow.getFirst(), row.key())) {
        gone.computeIfAbsent(row.table(), _ -> new ArrayList<>()).add(row.key());
      }
    }
    gone.forEach(
        (parent, keys) ->
            references
                .ofParent(parent)
                .forEach(
                    reference ->
                        children(reference, keys).forEach(child -> look(reference, child))));
  }

  private void lookAgain(Conflict conflict) {
    Reference reference = reference(conflict);
    if (reference != null) {
      look(reference, conflict.row().key());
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

  private boolean isThere(Reference reference, PackedKey parent) {
    Statement row = KeyBinder.bind(sql.get(reference.sql().selectParent()), parent);
    boolean there = row.step();
    row.reset();
    return there;
  }

  private List<PackedKey> children(Reference reference, List<PackedKey> parents) {
    sql.keyTable().show((row, visitor) -> parents.get(row).visit(visitor), 0, parents.size());
    Statement rows = sql.get(reference.sql().selectChildren());
    var children = new ArrayList<PackedKey>();
    while (rows.step()) {
      children.add(key(reference.child(), rows, 0));
    }
    rows.reset();
    return children;
  }

  private static PackedKey key(ReplicatedTable table, Statement row, int first) {
    return table.nameOf(values(row, first, table.keys().size()));
  }

  private static List<SqlValue> values(Statement row, int first, int count) {
    var values = new ArrayList<SqlValue>();
    for (int i = 0; i < count; i++) {
      values.add(SqlValues.read(row, first + i));
    }
    return values;
  }

  /// Has the list say whether a row refers to one that is not there.
  private void look(Reference reference, PackedKey child) {
    Statement row = KeyBinder.bind(sql.get(reference.sql().selectMissing()), child);
    List<SqlValue> missing = row.step() ? values(row, 0, reference.columns().size()) : List.of();
    row.reset();
    if (areListed || !missing.isEmpty()) {
      list(reference, child, missing);
    }
  }

  /// A row that shows a stand-in where it refers to something waits for that already.
  ///
  /// @param missing what the row refers to; empty if it refers to nothing, or that is there
  private void list(Reference reference, PackedKey child, List<SqlValue> missing) {
    var row = new RowKey(reference.child().name(), child);
    Conflict before =
        conflicts.of(Kind.REFERENCE, row).stream()
            .filter(conflict -> conflict.columns().equals(columns(reference)))
            .findFirst()
            .orElse(null);
    if (missing.isEmpty() || uniqueness.isHidden(row, reference.columns())) {
      if (before != null) {
        conflicts.remove(before);
      }
      return;
    }
    var now =
        new Conflict(
            Kind.REFERENCE,
            row,
            columns(reference),
            new RowKey(reference.parent().name(), reference.parent().nameOf(missing)));
    if (!now.equals(before)) {
      areListed = true;
      conflicts.put(now, missing, Objects.requireNonNull(clock).wallTime());
    }
    found.add(now);
  }

  /// Whether [#due] may find something. From any thread.
  public boolean mayBeListed() {
    return areListed;
  }

  /// Looks at all rows anew, as the schema has changed.
  ///
  /// @param changed the tables that are new or other than before
  public void lookAtAll(Collection<String> changed) {
    if (!references.isEmpty()) {
      conflicts.create();
    }
    if (!tables.haveConflicts()) {
      return;
    }
    areListed = true;
    for (Conflict conflict : conflicts.all(Kind.REFERENCE)) {
      if (reference(conflict) == null) {
        conflicts.remove(conflict);
      } else {
        lookAgain(conflict);
      }
    }
    for (Reference reference : references.all()) {
      if (changed.contains(reference.child().name())
          || changed.contains(reference.parent().name())) {
        lookAtAll(reference);
      }
    }
  }

  private void lookAtAll(Reference reference) {
    int keys = reference.child().keys().size();
    var orphans = new LinkedHashMap<PackedKey, List<SqlValue>>();
    Statement rows = sql.get(reference.sql().selectAllMissing());
    while (rows.step()) {
      orphans.put(key(reference.child(), rows, 0), values(rows, keys, reference.columns().size()));
    }
    rows.reset();
    orphans.forEach((child, missing) -> list(reference, child, missing));
  }

  /// What is to be done at once: with the rows that were found since this was last asked, if the
  /// schema says so and we have written the reference.
  public List<Due> takeOurs() {
    if (found.isEmpty()) {
      return List.of();
    }
    List<Conflict> latest = List.copyOf(found);
    found.clear();
    return due(latest, true);
  }

  /// What is still to be done for rows that are in the list for `patience` already. Each call
  /// goes on where the last one has ended.
  public List<Due> due(Duration patience) {
    areListed = !references.isEmpty() && isAnyListed();
    if (!areListed) {
      return List.of();
    }
    long until = Objects.requireNonNull(clock).wallTime().unixMillis() - patience.toMillis();
    List<Conflict> next = conflicts.next(Kind.REFERENCE, lookedAt, until, LOOKS_MAX);
    lookedAt = next.size() < LOOKS_MAX ? null : next.getLast();
    return due(next, false);
  }

  /// Forgets what was found in a transaction that is undone.
  public void undone() {
    found.clear();
    areListed = true;
  }

  private List<Due> due(List<Conflict> orphans, boolean oursAlone) {
    var due = new ArrayList<Due>();
    for (Conflict orphan : orphans) {
      Reference reference = reference(orphan);
      if (reference != null
          && reference.onDelete() != Reference.Action.KEEP
          && isDeleted(reference.parent(), orphan.other().key())
          && (!oursAlone || isOurs(reference, orphan.row().key()))) {
        due.add(
            new Due(
                reference.act(references.defaults(reference.child().name(), reference.columns())),
                orphan.row().key()));
      }
    }
    return due;
  }

  /// Whether there was such a row; else it may be on its way.
  private boolean isDeleted(ReplicatedTable table, PackedKey key) {
    ClockRow clockRow = clockOf(table, key);
    return clockRow != null && !clockRow.isAlive();
  }

  private boolean isOurs(Reference reference, PackedKey key) {
    ClockRow row = clockOf(reference.child(), key);
    return row != null
        && reference.columns().stream()
            .anyMatch(
                name -> {
                  int column = reference.child().columns().indexOf(name);
                  return (column >= 0 && row.cells().isPresent(column)
                          ? row.cells().site(column)
                          : row.site())
                      == Sites.OWN;
                });
  }

  private @Nullable ClockRow clockOf(ReplicatedTable table, PackedKey key) {
    Statement row = KeyBinder.bind(sql.get(new TableSql(table).selectClock()), key);
    ClockRow found = null;
    if (row.step()) {
      found = new ClockRow();
      found.read(table, row, 0);
    }
    row.reset();
    return found;
  }
}
