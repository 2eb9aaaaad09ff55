package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Checks the results of [RenameWorkload] on converged nodes: no acknowledged write is lost across
/// renames, and no value of a dropped table or column reappears.
final class RenameCheck {
  private RenameCheck() {}

  static void check(SimCluster cluster, int nodes) {
    List<String> first = null;
    for (int host = 0; host < nodes; host++) {
      int current = host;
      RenameWorkload.Node node = query -> cluster.query(current, query);
      List<String> cells = checkLedgers(node);
      first = first == null ? cells : first;
      assertThat(cells).as("renamed tables of node %d", host).isEqualTo(first);
      checkEra(node, "draft");
      checkEra(node, "sketch");
    }
  }

  /// Returns a description of every cell.
  private static List<String> checkLedgers(RenameWorkload.Node node) {
    var cells = new ArrayList<String>();
    var present = new TreeSet<String>();
    var updated = new TreeSet<String>();
    var written = new TreeSet<String>();
    List<String> tables = node.column(RenameWorkload.LEDGERS);
    for (String table : tables) {
      String rows = "SELECT rowid FROM " + table;
      present.addAll(node.column(rows));
      for (String column :
          node.column("SELECT name FROM pragma_table_info('" + table + "') ORDER BY name")) {
        cells.add(
            table
                + "."
                + column
                + node.apply("SELECT rowid, " + column + " FROM " + table + " ORDER BY 1"));
        written.addAll(node.column(rows + " WHERE typeof(" + column + ") = 'text'"));
        updated.addAll(
            node.column(rows + " WHERE " + column + " = '" + RenameWorkload.UPDATED + "'"));
      }
    }
    if (!tables.isEmpty()) {
      Set<String> deleted = recorded(node, RenameWorkload.DELETED, Set.of());
      Set<String> kept = recorded(node, RenameWorkload.INSERTED, deleted);
      assertThat(present).as("writes lost in a rename: rows").isEqualTo(kept);
      assertThat(written).as("writes lost in a rename: inserted values").isEqualTo(kept);
      assertThat(updated)
          .as("writes lost in a rename: updates")
          .isEqualTo(recorded(node, RenameWorkload.UPDATED, deleted));
    }
    return cells;
  }

  private static Set<String> recorded(RenameWorkload.Node node, String entry, Set<String> except) {
    return node.column(RenameWorkload.recorded(entry)).stream()
        .filter(row -> !except.contains(row))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void checkEra(RenameWorkload.Node node, String table) {
    for (String era :
        node.column(
            "SELECT dflt_value FROM pragma_table_info('" + table + "') WHERE name = 'era'")) {
      assertThat(node.apply("SELECT * FROM " + table + " WHERE era IS NOT " + era))
          .as("dropped values that reappeared in %s", table)
          .isEmpty();
    }
  }
}
