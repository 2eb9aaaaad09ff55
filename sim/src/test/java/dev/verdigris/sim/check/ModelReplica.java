package dev.verdigris.sim.check;

import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.SqlValue;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// A reference model of the converged data. It implements the merge rule on a sorted map, from its
/// definition, and shares no code with the engine.
///
/// A row exists while its causal length is odd. A greater causal length wins and discards the
/// columns written under the previous one. At equal causal length, a column is won by the greater
/// column version, then the greater value, then the greater actor ID. The result is independent of
/// merge order.
///
/// Source: Yu, Rostad, A low-cost set CRDT based on causal lengths, PaPoC 2020.
public final class ModelReplica {
  /// The winning value of a column.
  ///
  /// @param origin the transaction that wrote the value
  public record Cell(long columnVersion, SqlValue value, Origin origin) {}

  /// An existing or deleted row.
  public static final class Row {
    private final TreeMap<String, Cell> cells = new TreeMap<>();
    private final LinkedHashSet<Origin> writers = new LinkedHashSet<>();
    private long causalLength;
    private Origin causalLengthOrigin;

    private Row(Origin causalLengthOrigin) {
      this.causalLengthOrigin = causalLengthOrigin;
    }

    public boolean isAlive() {
      return causalLength % 2 == 1;
    }

    /// Returns the transaction that set the current causal length. Ties go to the greatest actor ID
    /// and then to the latest version.
    public Origin causalLengthOrigin() {
      return causalLengthOrigin;
    }

    /// Returns every transaction that has written the row.
    public Set<Origin> writers() {
      return Collections.unmodifiableSet(writers);
    }

    /// Returns the non-key cells by column name.
    public SortedMap<String, Cell> cells() {
      return Collections.unmodifiableSortedMap(cells);
    }

    @Override
    public String toString() {
      return "causal length " + causalLength + " of " + causalLengthOrigin + ", " + cells;
    }
  }

  private static final Comparator<Origin> BY_ACTOR =
      Comparator.comparing(Origin::actor).thenComparing(Origin::version);

  private final TreeMap<RowKey, Row> rows = new TreeMap<>();

  public SortedMap<RowKey, Row> rows() {
    return Collections.unmodifiableSortedMap(rows);
  }

  public void merge(Changeset.Full changeset) {
    var origin = new Origin(changeset.actor(), changeset.version());
    for (Change change : changeset.changes()) {
      var key = new RowKey(change.table(), change.key());
      Row row = rows.computeIfAbsent(key, _ -> new Row(origin));
      row.writers.add(origin);
      merge(change, origin, row);
    }
  }

  private static void merge(Change change, Origin origin, Row row) {
    if (change.causalLength() < row.causalLength) {
      return;
    }
    if (change.causalLength() > row.causalLength) {
      row.causalLength = change.causalLength();
      row.causalLengthOrigin = origin;
      row.cells.clear();
    } else if (BY_ACTOR.compare(origin, row.causalLengthOrigin) > 0) {
      row.causalLengthOrigin = origin;
    }
    if (row.isAlive() && !change.isRow()) {
      var cell = new Cell(change.columnVersion(), change.value(), origin);
      row.cells.merge(change.column(), cell, ModelReplica::survivor);
    }
  }

  private static Cell survivor(Cell a, Cell b) {
    int order = Long.compare(a.columnVersion(), b.columnVersion());
    if (order == 0) {
      order = SqlValue.MERGE_ORDER.compare(a.value(), b.value());
    }
    if (order == 0) {
      order = BY_ACTOR.compare(a.origin(), b.origin());
    }
    return order >= 0 ? a : b;
  }
}
