package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Checks `UNIQUE`, `CHECK` and foreign key constraints after convergence: all nodes must have the same rows
/// and the same conflicts, and no row may be lost.
final class ConstraintConflictCheck {

  private static final String CONFLICTS =
      "SELECT kind, table_name, \"key\", columns, value, "
          + "other_table, other_key, hex(pk) FROM verdigris_conflicts";

  private static final String ORPHANS =
      "SELECT table_name, \"key\", value "
          + "FROM verdigris_conflicts WHERE table_name IN ('pet', 'toy')";

  private static final String ROWS_WITHOUT_PARENT =
      "SELECT 'pet', id FROM pet WHERE NOT EXISTS "
          + "(SELECT 1 FROM owner WHERE id = pet.owner) UNION ALL SELECT 'toy', id FROM toy "
          + "WHERE pet IS NOT NULL AND NOT EXISTS (SELECT 1 FROM pet p WHERE p.id = toy.pet)";

  private static final String LATER_WRITE_WINNERS =
      "SELECT v.\"key\", v.value FROM verdigris_conflicts v "
          + "JOIN crsql_changes w ON w.\"table\" = 'member' AND w.cid = v.columns "
          + "AND w.pk = v.pk "
          + "JOIN crsql_changes h ON h.\"table\" = 'member' AND h.cid = v.columns "
          + "AND h.pk = v.other_pk WHERE v.table_name = 'member' "
          + "AND CAST(h.ts AS INTEGER) > CAST(w.ts AS INTEGER)";

  private static final String WAITING_FOR_UNUSED_VALUE =
      "SELECT \"key\", columns, value "
          + "FROM verdigris_conflicts WHERE table_name = 'member' AND NOT EXISTS (SELECT 1 "
          + "FROM member m WHERE value = CASE columns WHEN 'email' THEN m.email "
          + "ELSE m.login END)";

  private static final String UNLISTED_VIOLATIONS =
      "SELECT id FROM stay WHERE lo > hi EXCEPT SELECT \"key\" FROM verdigris_conflicts WHERE kind"
          + " = 'check' AND table_name = 'stay'";

  private final SimCluster cluster;
  private final List<List<List<@Nullable String>>> tables;

  private ConstraintConflictCheck(SimCluster cluster, int nodes) {
    this.cluster = cluster;
    this.tables =
        IntStream.range(0, nodes)
            .mapToObj(
                node -> cluster.query(node, "SELECT name FROM sqlite_schema WHERE type = 'table'"))
            .toList();
  }

  /// Checks that all nodes list the same conflicts, and then applies the pending actions as an
  /// operator would. A node that has restarted as a new actor, for example, has left its own pending.
  static void applyPendingActions(SimCluster cluster, int nodes) {
    var check = new ConstraintConflictCheck(cluster, nodes);
    check.assertSameOnAllNodes("verdigris_conflicts", CONFLICTS);
    if (!check.rows(0, "verdigris_conflicts", ORPHANS).isEmpty()) {
      cluster.applyPendingActions(0);
      cluster.run(Duration.ofSeconds(1));
      cluster.awaitConvergence();
    }
  }

  static void check(SimCluster cluster, int nodes) {
    new ConstraintConflictCheck(cluster, nodes).check();
  }

  private void check() {
    List<List<@Nullable String>> conflicts = assertSameOnAllNodes("verdigris_conflicts", CONFLICTS);
    assertSameOnAllNodes("member", "SELECT id, entry, email, login FROM member ORDER BY id");
    assertSameOnAllNodes("stay", "SELECT id, lo, hi, doc, guest, extra FROM stay ORDER BY id");
    assertSameOnAllNodes(
        "stay", "SELECT substr(sql, instr(sql, '(')) FROM sqlite_schema WHERE name = 'stay'");
    assertThat(rows(0, "stay", UNLISTED_VIOLATIONS))
        .as("CHECK violations not listed as conflicts")
        .isEmpty();
    for (int node = 0; node < tables.size(); node++) {
      assertThat(cluster.query(node, "SELECT reason FROM __vg_parked"))
          .as("parked versions of node %d", node)
          .isEmpty();
    }
    assertThat(rows(0, "verdigris_conflicts", ORPHANS)).as("unresolved orphaned rows").isEmpty();
    assertThat(
            rows(
                0,
                "journal",
                "SELECT id FROM journal WHERE entry = '" + RandomWorkload.STALE_ROW + "'"))
        .as("rows of dropped tables in recreated tables")
        .isEmpty();
    assertThat(rows(0, "toy", ROWS_WITHOUT_PARENT))
        .as("orphaned rows not listed as conflicts")
        .isEmpty();
    if (conflicts.stream().anyMatch(conflict -> conflict.contains("member"))) {
      assertThat(cluster.query(0, WAITING_FOR_UNUSED_VALUE))
          .as("members waiting for an unused unique value")
          .isEmpty();
      assertThat(cluster.query(0, LATER_WRITE_WINNERS))
          .as("members that won a unique value despite a later write")
          .isEmpty();
    }
    assertThat(
            rows(
                0,
                "member",
                "SELECT id FROM journal j WHERE entry = 'member' "
                    + "AND NOT EXISTS (SELECT 1 FROM member WHERE entry = j.id)"))
        .as("lost members")
        .isEmpty();
    assertThat(
            rows(
                0,
                "pet",
                "SELECT id FROM toy WHERE pet IS NULL AND id >= "
                    + RandomWorkload.FIRST_PERMANENT_OWNER))
        .as("lost pets")
        .isEmpty();
  }

  /// Asserts that a query returns the same rows on every node. A missing table counts as empty,
  /// because some nodes may never have created the conflicts table.
  private List<List<@Nullable String>> assertSameOnAllNodes(String table, String query) {
    List<List<@Nullable String>> first = rows(0, table, query);
    for (int node = 1; node < tables.size(); node++) {
      assertThat(rows(node, table, query)).as("%s of node %d", table, node).isEqualTo(first);
    }
    return first;
  }

  private List<List<@Nullable String>> rows(int node, String table, String query) {
    return tables.get(node).contains(List.of(table)) ? cluster.query(node, query) : List.of();
  }
}
