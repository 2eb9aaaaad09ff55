package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What must be true of promises about several rows, once all nodes hold the same: all show the
/// same rows, of which none is lost, and list the same conflicts.
final class ConflictsAtRest {
  private static final Duration LOOK = Duration.ofSeconds(5);

  private static final String CONFLICTS =
      "SELECT kind, table_name, \"key\", columns, value, "
          + "other_table, other_key, hex(pk) FROM verdigris_conflicts";

  private static final String ORPHANS =
      "SELECT table_name, \"key\", value "
          + "FROM verdigris_conflicts WHERE table_name IN ('pet', 'toy')";

  private static final String CHILDREN_OF_NOBODY =
      "SELECT 'pet', id FROM pet WHERE NOT EXISTS "
          + "(SELECT 1 FROM owner WHERE id = pet.owner) UNION ALL SELECT 'toy', id FROM toy "
          + "WHERE pet IS NOT NULL AND NOT EXISTS (SELECT 1 FROM pet p WHERE p.id = toy.pet)";

  private static final String USURPERS =
      "SELECT v.\"key\", v.value FROM verdigris_conflicts v "
          + "JOIN crsql_changes w ON w.\"table\" = 'member' AND w.cid = v.columns "
          + "AND w.pk = v.pk "
          + "JOIN crsql_changes h ON h.\"table\" = 'member' AND h.cid = v.columns "
          + "AND h.pk = v.other_pk WHERE v.table_name = 'member' "
          + "AND CAST(h.ts AS INTEGER) > CAST(w.ts AS INTEGER)";

  private static final String WAIT_FOR_NOBODY =
      "SELECT \"key\", columns, value "
          + "FROM verdigris_conflicts WHERE table_name = 'member' AND NOT EXISTS (SELECT 1 "
          + "FROM member m WHERE value = CASE columns WHEN 'email' THEN m.email "
          + "ELSE m.login END)";

  private final SimCluster cluster;
  private final List<List<List<@Nullable String>>> tables;

  private ConflictsAtRest(SimCluster cluster, int nodes) {
    this.cluster = cluster;
    this.tables =
        IntStream.range(0, nodes)
            .mapToObj(
                node -> cluster.query(node, "SELECT name FROM sqlite_schema WHERE type = 'table'"))
            .toList();
  }

  /// Runs until what the schema says of rows without a parent is done, for at most `max`. Until
  /// then all nodes list the same.
  static void await(SimCluster cluster, int nodes, Duration max) {
    new ConflictsAtRest(cluster, nodes).sameEverywhere("verdigris_conflicts", CONFLICTS);
    for (Duration left = max;
        !left.isNegative()
            && !new ConflictsAtRest(cluster, 1).rows(0, "verdigris_conflicts", ORPHANS).isEmpty();
        left = left.minus(LOOK)) {
      cluster.run(LOOK);
      cluster.runToAgreement();
    }
  }

  static void check(SimCluster cluster, int nodes) {
    new ConflictsAtRest(cluster, nodes).check();
  }

  private void check() {
    List<List<@Nullable String>> conflicts = sameEverywhere("verdigris_conflicts", CONFLICTS);
    sameEverywhere("member", "SELECT id, entry, email, login FROM member ORDER BY id");
    assertThat(rows(0, "verdigris_conflicts", ORPHANS))
        .as("rows without a parent that nobody has settled")
        .isEmpty();
    assertThat(
            rows(
                0,
                "journal",
                "SELECT id FROM journal WHERE entry = '" + Workload.LEFT_BEHIND + "'"))
        .as("rows of dropped tables in new ones")
        .isEmpty();
    assertThat(rows(0, "toy", CHILDREN_OF_NOBODY))
        .as("rows without a parent that are not even listed")
        .isEmpty();
    if (conflicts.stream().anyMatch(conflict -> conflict.contains("member"))) {
      assertThat(cluster.query(0, WAIT_FOR_NOBODY))
          .as("members who wait for what nobody has")
          .isEmpty();
      assertThat(cluster.query(0, USURPERS))
          .as("members who have what was written to another one before")
          .isEmpty();
    }
    assertThat(
            rows(
                0,
                "member",
                "SELECT id FROM journal j WHERE entry = 'member' "
                    + "AND NOT EXISTS (SELECT 1 FROM member WHERE entry = j.id)"))
        .as("members that are lost")
        .isEmpty();
    assertThat(rows(0, "pet", "SELECT id FROM toy WHERE pet IS NULL AND id >= " + Workload.KEEPERS))
        .as("pets that are lost")
        .isEmpty();
  }

  /// Nodes may have a list of conflicts that is empty, and others none.
  private List<List<@Nullable String>> sameEverywhere(String table, String query) {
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
