package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.CheckedRows;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.sqlite.ResultCode;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Detects existing rows that violate a new `CHECK` constraint, or for which a new generated column
/// or index expression fails. A node that applies a remote schema change lists them as conflicts, but a
/// local change is rejected until they are fixed. Conflicts that are already listed do not prevent
/// a change.
final class ViolationCheck {
  private final Engine engine;
  private final Set<String> tables;
  private final Set<Violated> violatedBefore = new HashSet<>();
  private final Set<RowKey> failedBefore = new HashSet<>();

  private record Violated(RowKey row, String condition) {}

  /// Records the existing conflicts before the schema change.
  ///
  /// @param tables the tables that exist
  ViolationCheck(Engine engine, Collection<String> tables) {
    this.engine = engine;
    this.tables = Set.copyOf(tables);
    for (String name : tables) {
      failedBefore.addAll(listed(Conflict.Kind.EXPRESSION, name));
      // A rebuild can hide either row of a duplicate until the conflicts are resolved again.
      for (Conflict duplicate : engine.conflicts().ofTable(Conflict.Kind.UNIQUE, name)) {
        failedBefore.addAll(List.of(duplicate.row(), duplicate.other()));
      }
      Set<RowKey> listed = listed(Conflict.Kind.CHECK, name);
      ReplicatedTable table = engine.tables().find(name);
      if (table != null && !listed.isEmpty()) {
        var rows = new CheckedRows(engine.sql(), table);
        for (RowKey row : listed) {
          rows.violations(row.key())
              .forEach(violation ->
                  violatedBefore.add(new Violated(row, violation.check().condition())));
        }
      }
    }
  }

  private Set<RowKey> listed(Conflict.Kind kind, String table) {
    return engine.conflicts().ofTable(kind, table).stream()
        .map(Conflict::row)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /// Checks the tables that the schema change has altered.
  ///
  /// @throws SchemaException if there are new conflicts
  void rejectNew(Collection<String> changed, Function<String, @Nullable SourceLocation> locations) {
    for (String name : changed) {
      ReplicatedTable table = engine.tables().find(name);
      if (table != null && tables.contains(name)) {
        rejectNew(table, locations.apply(name));
      }
    }
  }

  private void rejectNew(ReplicatedTable table, @Nullable SourceLocation location) {
    Set<RowKey> withPlaceholder = listed(Conflict.Kind.EXPRESSION, table.name());
    for (RowKey row : withPlaceholder) {
      if (!failedBefore.contains(row)) {
        throw rejection(
            row, "a generated column or index expression fails", location, ResultCode.CONSTRAINT);
      }
    }
    withPlaceholder.addAll(listed(Conflict.Kind.UNIQUE, table.name()));
    var rows = new CheckedRows(engine.sql(), table);
    rows.forEachSuspect(key -> {
      var row = new RowKey(table.name(), key);
      for (CheckedRows.Violation violation : rows.violations(key)) {
        if (!withPlaceholder.contains(row)
            && !violatedBefore.contains(new Violated(row, violation.check().condition()))) {
          throw rejection(
              row,
              "CHECK constraint failed: " + violation.check().label(),
              location,
              ResultCode.CONSTRAINT_CHECK);
        }
      }
    });
  }

  private static SchemaException rejection(
      RowKey row, String problem, @Nullable SourceLocation location, int code) {
    return new SchemaException(
        SchemaException.Code.ROWS_DO_NOT_FIT,
        "table '"
            + row.table()
            + "' cannot be changed: "
            + problem
            + " in the row with key "
            + Keys.values(row.key())
            + "; fix the rows or change the definition",
        location,
        code);
  }
}
