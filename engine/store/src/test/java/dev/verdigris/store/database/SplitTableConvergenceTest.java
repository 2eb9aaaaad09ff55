package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Changeset;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.store.database.RandomMigrations.Column;
import dev.verdigris.store.database.RandomMigrations.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Three isolated nodes run a random history of migrations, each in its own way, and two of them only
/// a part of it. They must then agree on the table that one node alone would have.
@Tag("long")
class SplitTableConvergenceTest {
  private static final int STEPS = 9;

  /// Seeds with rare histories, which reuse the names of columns or make a table look lost.
  private static final long[] RARE_SEEDS = {
    293, 576, 903, 1089, 1_074_407_164, 1_542_370_451, 508_971_555, 1_080_882_564, 2_114_213_941
  };

  /// Seeds whose histories are rare if release 0.7.0 has run the first rebuild.
  private static final long[] RARE_UPGRADE_SEEDS = {348, 603, 749, 753, 880, 996};

  private static final String TABLES =
      "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB '*__vg_*'"
          + " AND name NOT GLOB 'verdigris_*' ORDER BY 1";
  private static final String COLUMNS =
      "SELECT name, dflt_value FROM pragma_table_info('%s') ORDER BY 1";
  private static final String INDEXES =
      "SELECT i.name, c.name FROM pragma_index_list('%s') i, pragma_index_info(i.name) c"
          + " WHERE i.name NOT GLOB '*__vg_*' ORDER BY 1";

  private final ReplicaGroup group = new ReplicaGroup();
  private final StringBuilder log = new StringBuilder();

  /// The number of migrations up to the last one that some node has not run in place.
  private int replaced;

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  static LongStream seeds() {
    return LongStream.concat(
        LongStream.of(RARE_SEEDS),
        LongStream.rangeClosed(1, Long.getLong("verdigris.schema.seeds", 40)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void clusterHasTheTableOfTheNodeThatGotFurthest(long seed) {
    assertConvergence(seed, /* isAlwaysUpgraded= */ false);
  }

  @ParameterizedTest
  @FieldSource("RARE_UPGRADE_SEEDS")
  void upgradedClusterConvergesAfterARareHistory(long history) {
    assertConvergence(history, /* isAlwaysUpgraded= */ true);
  }

  private void assertConvergence(long seed, boolean isAlwaysUpgraded) {
    var random = new Random(seed * 0x9E3779B97F4A7C15L);
    var migrations = new RandomMigrations(random);
    String firstDefinition = migrations.definition();
    while (migrations.steps().size() < STEPS) {
      migrations.extend();
    }
    List<Step> history = migrations.steps();
    history.forEach(step -> log.append(step.statements()).append('\n'));
    var ends =
        new ArrayList<>(List.of(STEPS, random.nextInt(2, STEPS + 1), random.nextInt(2, STEPS + 1)));
    Collections.shuffle(ends, random);
    boolean isUpgraded = random.nextInt(4) == 0 || isAlwaysUpgraded;
    var versions = new ArrayList<Changeset>();
    for (int id = 0; id < ends.size(); id++) {
      Replica node = group.open();
      int start = 0;
      if (isUpgraded && id == 0) {
        versions.addAll(MigrationUnit.HISTORY.migrate(node, statementsOf(history.subList(0, 1))));
        EarlierRelease.rebuild(node, requireNonNull(history.get(1).order()), firstDefinition);
        versions.addAll(Peers.writtenBy(node));
        log.append("node 0 has run 2 migrations under release 0.7.0\n");
        start = 2;
      }
      versions.addAll(migrate(node, id, history.subList(0, ends.get(id)), start, random));
      versions.addAll(run(node, insertion(id, history.get(ends.get(id) - 1))));
    }

    boolean isOrdered = random.nextBoolean();
    for (Replica node : group.all()) {
      Peers.applyAsFromSync(node, deliveryOrder(versions, isOrdered, random));
    }
    group.syncAll();
    group.open();
    group.syncAll();

    Step last = history.getLast();
    List<String> expected = definitionOnOneNode(history);
    for (Replica node : group.all()) {
      // After a rebuild by release 0.7.0, a later replacement can leave the old table with its
      // indexes.
      boolean hasOldTable = isUpgraded && replaced > 2 && !text(node, TABLES).equals(last.table());
      assertThat(text(node, COLUMNS.formatted(last.table())))
          .as(log::toString)
          .isEqualTo(expected.getFirst());
      if (!hasOldTable) {
        assertThat(text(node, TABLES)).as(log::toString).isEqualTo(last.table());
        assertThat(text(node, INDEXES.formatted(last.table())))
            .as(log::toString)
            .isEqualTo(expected.getLast());
      }
      assertThat(SchemaView.readFailures(node.sql())).as(log::toString).isEmpty();
      for (int id = 0; id < ends.size(); id++) {
        if (ends.get(id) >= replaced) {
          assertHasRow(node, id, history.get(ends.get(id) - 1), last);
        }
      }
    }
  }

  private List<Changeset> migrate(
      Replica node, int id, List<Step> history, int first, Random random) {
    var versions = new ArrayList<Changeset>();
    for (int start = first; start < history.size(); ) {
      int end = random.nextInt(start, history.size()) + 1;
      MigrationUnit unit = MigrationUnit.values()[random.nextInt(4) % 3];
      unit = random.nextBoolean() && start < 2 ? MigrationUnit.STATEMENT : unit;
      log.append("node %d runs migrations %d to %d by %s%n".formatted(id, start + 1, end, unit));
      versions.addAll(unit.migrate(node, statementsOf(history.subList(start, end))));
      for (; start < end; start++) {
        replaced =
            history.get(start).replacesTableIn(unit) ? Math.max(replaced, start + 1) : replaced;
      }
    }
    return versions;
  }

  /// @param isOrdered whether the versions of each node keep their order
  private static List<Changeset> deliveryOrder(
      List<Changeset> versions, boolean isOrdered, Random random) {
    var shuffled = new ArrayList<>(versions);
    Collections.shuffle(shuffled, random);
    if (isOrdered) {
      var byActor =
          versions.stream().collect(groupingBy(Changeset::actor, toCollection(ArrayDeque::new)));
      shuffled.replaceAll(version -> requireNonNull(byActor.get(version.actor())).remove());
    }
    return shuffled;
  }

  private static List<List<String>> statementsOf(List<Step> steps) {
    return steps.stream().map(Step::statements).toList();
  }

  /// Each value is the origin of its column.
  private static String insertion(int id, Step after) {
    return "INSERT INTO %s(id, %s) VALUES (%d, %s)"
        .formatted(
            after.table(),
            after.columns().stream().map(Column::name).collect(joining(", ")),
            id,
            after.columns().stream().map(each -> "'" + each.origin() + "'").collect(joining(", ")));
  }

  private void assertHasRow(Replica node, int id, Step written, Step last) {
    String from = " FROM " + last.table() + " WHERE id = " + id;
    assertThat(text(node, "SELECT id" + from)).as(log::toString).isEqualTo("" + id);
    for (Column column : last.columns()) {
      String value = text(node, "SELECT " + column.name() + from);
      if (written.columns().stream().anyMatch(each -> each.origin().equals(column.origin()))) {
        assertThat(value).as(log::toString).isEqualTo(column.origin());
      } else {
        assertThat(value).as(log::toString).containsOnlyDigits();
      }
    }
  }

  /// Returns the columns and the indexes.
  private static List<String> definitionOnOneNode(List<Step> history) {
    try (var alone = new ReplicaGroup()) {
      Replica node = alone.open();
      MigrationUnit.HISTORY.migrate(node, statementsOf(history));
      String table = history.getLast().table();
      return List.of(text(node, COLUMNS.formatted(table)), text(node, INDEXES.formatted(table)));
    }
  }
}
