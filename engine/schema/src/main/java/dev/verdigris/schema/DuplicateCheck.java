package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sqlite.ResultCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Detects existing rows that violate a new `UNIQUE` constraint. A node that applies a remote
/// schema change lists them as conflicts, but a local change is rejected until they are fixed.
final class DuplicateCheck {
  private final Engine engine;
  private final Map<String, Set<Conflict>> before = new HashMap<>();

  /// Records the existing conflicts before the schema change.
  ///
  /// @param tables the currently replicated tables
  DuplicateCheck(Engine engine, Collection<String> tables) {
    this.engine = engine;
    tables.forEach(table -> before.put(table, conflicts(table)));
  }

  private Set<Conflict> conflicts(String table) {
    return new HashSet<>(engine.conflicts().ofTable(Conflict.Kind.UNIQUE, table));
  }

  /// Checks the tables after the schema change.
  ///
  /// @throws SchemaException if there are new conflicts
  void rejectNew() {
    before.forEach((table, existing) -> {
      Set<Conflict> added = conflicts(table);
      added.removeIf(conflict ->
          existing.stream()
              .anyMatch(old ->
                  old.row().equals(conflict.row()) && old.columns().equals(conflict.columns())));
      if (!added.isEmpty()) {
        Conflict first = added.iterator().next();
        throw new SchemaException(
            Code.ROWS_DO_NOT_FIT,
            "table '"
                + table
                + "' has "
                + added.size()
                + " rows with the same "
                + first.columns()
                + " as another row, for example the rows with keys "
                + Keys.values(first.row().key())
                + " and "
                + Keys.values(first.other().key())
                + "; update or delete them first. To list them, run: SELECT "
                + first.columns()
                + ", count(*) FROM "
                + Names.quoted(table)
                + " GROUP BY "
                + first.columns()
                + " HAVING count(*) > 1",
            null,
            ResultCode.CONSTRAINT_UNIQUE);
      }
    });
  }
}
