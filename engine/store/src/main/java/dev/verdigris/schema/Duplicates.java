package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sqlite.ResultCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Rows with the same values in tables that are to have them only once. A node that follows others
/// lists them as conflicts; whoever says `UNIQUE` here has to change them first.
final class Duplicates {
  private final Engine engine;
  private final Map<String, Set<Conflict>> before = new HashMap<>();

  /// @param tables that are replicated now
  Duplicates(Engine engine, Collection<String> tables) {
    this.engine = engine;
    tables.forEach(table -> before.put(table, conflicts(table)));
  }

  private Set<Conflict> conflicts(String table) {
    return new HashSet<>(engine.conflicts().ofTable(Conflict.Kind.UNIQUE, table));
  }

  /// @throws SchemaRefused if there are some that were no conflict before
  void refuseNew() {
    before.forEach(
        (table, known) -> {
          Set<Conflict> now = conflicts(table);
          now.removeIf(
              conflict ->
                  known.stream()
                      .anyMatch(
                          was ->
                              was.row().equals(conflict.row())
                                  && was.columns().equals(conflict.columns())));
          if (!now.isEmpty()) {
            Conflict first = now.iterator().next();
            throw new SchemaRefused(
                Code.ROWS_DO_NOT_FIT,
                "table '"
                    + table
                    + "' has "
                    + now.size()
                    + " rows with the same "
                    + first.columns()
                    + " as another, "
                    + "such as those with the keys "
                    + Keys.values(first.row().key())
                    + " and "
                    + Keys.values(first.other().key())
                    + ": change or delete them first. "
                    + "SELECT "
                    + first.columns()
                    + ", count(*) FROM "
                    + Names.quoted(table)
                    + " GROUP BY "
                    + first.columns()
                    + " HAVING count(*) > 1 shows them all",
                null,
                ResultCode.CONSTRAINT_UNIQUE);
          }
        });
  }
}
