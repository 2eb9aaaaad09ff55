package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.CheckedRows.Violation;
import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.tables.DatabaseFormat;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.model.PackedKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Lists the rows that violate a `CHECK` constraint. The rows show their merged values unchanged.
///
/// While SQLite [enforces][EngineSql#enforcesChecks] the constraints, a write cannot add a violation,
/// so only rows that are already listed are evaluated again. Once a transaction has disabled them,
/// all rows that it changed are evaluated. A placeholder is exempt, because its row is listed anyway.
public final class CheckViolations implements MergedConstraint {
  private final EngineSql sql;
  private final Tables tables;
  private final Conflicts conflicts;
  private final Uniqueness uniqueness;
  private final Map<String, CheckedRows> rowsByTable = new HashMap<>();

  public CheckViolations(EngineSql sql, Tables tables, Conflicts conflicts, Uniqueness uniqueness) {
    this.sql = sql;
    this.tables = tables;
    this.conflicts = conflicts;
    this.uniqueness = uniqueness;
  }

  @Override
  public List<RowKey> afterMerge(List<RowKey> touched) {
    if (!sql.enforcesChecks() || conflicts.isAnyListed(Kind.CHECK)) {
      for (RowKey row : touched) {
        ReplicatedTable table = tables.find(row.table());
        if (table != null && rows(table).hasChecks()) {
          update(table, row.key());
        }
      }
    }
    return List.of();
  }

  /// Every row is evaluated if any is listed: a client can move a violating row to another key.
  @Override
  public List<RowKey> afterLocalWrite(long version, TouchedRows touched) {
    return afterMerge(touched.asRowKeys(tables));
  }

  /// Lists the violations of tables that were created, changed or dropped.
  public void recheck(Collection<String> changed) {
    for (String name : changed) {
      conflicts.removeAll(Kind.CHECK, name);
      rowsByTable.remove(name);
      ReplicatedTable table = tables.find(name);
      if (table != null && rows(table).hasChecks()) {
        conflicts.create();
        rows(table).forEachSuspect(key -> update(table, key));
      }
    }
  }

  private void update(ReplicatedTable table, PackedKey key) {
    var row = new RowKey(table.name(), key);
    conflicts.of(Kind.CHECK, row).forEach(conflicts::remove);
    var byColumns = new TreeMap<String, List<Violation>>();
    for (Violation violation : rows(table).violations(key)) {
      List<String> columns = violation.check().columns();
      if (!uniqueness.hasPlaceholder(row, columns)) {
        byColumns
            .computeIfAbsent(Conflicts.columns(columns), _ -> new ArrayList<>())
            .add(violation);
      }
    }
    byColumns.forEach((columns, violations) -> {
      Violation first = violations.getFirst();
      String labels =
          violations.stream()
              .map(violation -> violation.check().label())
              .collect(Collectors.joining("; "));
      DatabaseFormat.Feature.EXTENDED_METADATA.markUsed(sql);
      conflicts.put(
          Conflict.withinRow(Kind.CHECK, row, columns, labels),
          first.values(),
          WriteTimes.latest(sql, table, key, first.check().columns()));
    });
  }

  private CheckedRows rows(ReplicatedTable table) {
    CheckedRows cached = rowsByTable.get(table.name());
    if (cached == null || !cached.isFor(table)) {
      cached = new CheckedRows(sql, table);
      rowsByTable.put(table.name(), cached);
    }
    return cached;
  }
}
