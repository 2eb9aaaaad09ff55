package dev.verdigris.crr.references;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;

/// The columns that a foreign key references.
///
/// @param isDeclared whether they are the [declared key][dev.verdigris.sql.HiddenKey] of a table
///     whose rows are identified by a hidden key
record ParentKey(List<String> columns, List<KeyNormalization> normalizations, boolean isDeclared) {
  /// @param referenced the columns that a foreign key lists, in any order and letter case
  static ParentKey of(EngineSql sql, ReplicatedTable parent, List<String> referenced) {
    if (areSame(parent.keys(), referenced)) {
      return new ParentKey(parent.keys(), parent.normalizations(), false);
    }
    Statement rows =
        sql.get(
            "SELECT c.seqno, c.name, c.coll FROM pragma_index_list(?1, 'main') i,"
                + " pragma_index_xinfo(i.name, 'main') c WHERE i.origin = 'u' AND c.key"
                + " ORDER BY i.seq, c.seqno");
    rows.bindText(1, parent.name());
    var unique = new ArrayList<ParentKey>();
    while (rows.step()) {
      if (rows.columnLong(0) == 0) {
        unique.add(new ParentKey(new ArrayList<>(), new ArrayList<>(), true));
      }
      unique.getLast().columns.add(rows.requireText(1));
      unique.getLast().normalizations.add(KeyNormalization.forCollation(rows.requireText(2)));
    }
    rows.reset();
    // The index is missing while concurrent DDL has replaced the key but not yet this foreign key.
    return unique.stream()
        .filter(key -> areSame(key.columns, referenced))
        .findFirst()
        .orElse(
            new ParentKey(
                referenced, referenced.stream().map(_ -> KeyNormalization.EXACT).toList(), true));
  }

  private static boolean areSame(List<String> columns, List<String> others) {
    return folded(columns).equals(folded(others));
  }

  private static List<String> folded(List<String> columns) {
    return columns.stream().map(Names::lowerAscii).sorted().toList();
  }

  /// Returns the same result for all values that are equal under the key's collations.
  PackedKey normalize(List<SqlValue> key) {
    return KeyNormalization.pack(normalizations, key);
  }
}
