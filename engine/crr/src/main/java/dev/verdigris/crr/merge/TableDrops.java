package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Finds the tables that one remote version drops.
///
/// `DROP TABLE` replicates as a deletion of each row, and a row of the cluster schema. The deletions
/// only free space: if the table is being rebuilt, its rows still exist in the successor. They must
/// therefore fire no trigger and no foreign key action. The same holds for a version that moves the
/// remaining rows of a dropped table to another one.
public final class TableDrops {
  /// The replicated table that stores the cluster schema.
  public static final String SCHEMA_TABLE = Changeset.SCHEMA_TABLE;

  /// Followed by the identity that receives the rows, this is the kind of the schema row that announces a move.
  public static final String MOVED_TO = "TABLE MOVED TO ";

  private final Set<PackedKey> schemaRows = new HashSet<>();

  /// The identity to which the version moves the rows of each dropped one.
  private final SortedMap<String, String> moves = new TreeMap<>();

  private final Supplier<Set<String>> droppedTables;

  /// The tables that were dropped before this version; read only if it changes the schema.
  private Set<String> droppedEarlier = Set.of();

  /// @param droppedTables reads the identities of the tables whose drop is stored
  TableDrops(Supplier<Set<String>> droppedTables) {
    this.droppedTables = droppedTables;
  }

  void clear() {
    schemaRows.clear();
    moves.clear();
  }

  /// Examines a change of the version.
  void add(Change change) {
    if (change.table().equals(SCHEMA_TABLE)) {
      if (schemaRows.isEmpty()) {
        droppedEarlier = droppedTables.get();
      }
      schemaRows.add(change.key());
      List<SqlValue> key = Keys.values(change.key());
      if (key.size() > 1 && textOf(key.get(1)).startsWith(MOVED_TO)) {
        moves.put(textOf(key.getFirst()), textOf(key.get(1)).substring(MOVED_TO.length()));
      }
    }
  }

  private static String textOf(SqlValue value) {
    return value instanceof SqlValue.Text(var utf8) ? new String(utf8, StandardCharsets.UTF_8) : "";
  }

  /// Returns the identities whose rows the version moves to a table.
  List<String> movedTo(ReplicatedTable table) {
    return moves.isEmpty()
        ? List.of()
        : moves.entrySet().stream()
            .filter(move -> move.getValue().equals(table.identity()))
            .map(Map.Entry::getKey)
            .toList();
  }

  /// Returns whether another version has also dropped a table that this one [drops][#contains].
  boolean isRepeated(ReplicatedTable table) {
    return droppedEarlier.contains(table.identity()) || moves.containsKey(table.identity());
  }

  /// Returns whether the rows that the version deletes from a table may continue in another one, and not
  /// just in the one that an earlier version has filled.
  boolean mayCopyRowsOf(ReplicatedTable table) {
    return moves.containsKey(table.identity()) || contains(table) && !isRepeated(table);
  }

  boolean contains(ReplicatedTable table) {
    return moves.containsKey(table.identity())
        || !schemaRows.isEmpty()
            && schemaRows.contains(
                PackedKey.pack(
                    List.of(
                        SqlValue.of(table.identity()),
                        SqlValue.of("TABLE DROPPED"),
                        SqlValue.of(""))));
  }
}
