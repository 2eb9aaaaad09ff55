package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.Change;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Finds the tables that one remote version drops.
///
/// `DROP TABLE` replicates as a deletion of each row, and a row of the cluster schema. The deletions
/// only free space: if the table is being rebuilt, its rows still exist in the successor. They must
/// therefore fire no trigger and no foreign key action.
public final class TableDrops {
  /// The replicated table that stores the cluster schema.
  public static final String SCHEMA_TABLE = Names.TABLE_PREFIX + "schema";

  private final Set<PackedKey> schemaRows = new HashSet<>();

  private final Supplier<Set<String>> droppedTables;

  /// The tables that were dropped before this version; read only if it changes the schema.
  private Set<String> droppedEarlier = Set.of();

  /// @param droppedTables reads the identities of the tables whose drop is stored
  TableDrops(Supplier<Set<String>> droppedTables) {
    this.droppedTables = droppedTables;
  }

  void clear() {
    schemaRows.clear();
  }

  /// Examines a change of the version.
  void add(Change change) {
    if (change.table().equals(SCHEMA_TABLE)) {
      if (schemaRows.isEmpty()) {
        droppedEarlier = droppedTables.get();
      }
      schemaRows.add(change.key());
    }
  }

  /// Returns whether another version has also dropped a table that this one [drops][#contains].
  boolean isRepeated(ReplicatedTable table) {
    return droppedEarlier.contains(table.identity());
  }

  boolean contains(ReplicatedTable table) {
    return !schemaRows.isEmpty()
        && schemaRows.contains(
            PackedKey.pack(
                List.of(
                    SqlValue.of(table.identity()), SqlValue.of("TABLE DROPPED"), SqlValue.of(""))));
  }
}
