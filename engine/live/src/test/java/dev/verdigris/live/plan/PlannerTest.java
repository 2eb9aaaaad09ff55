package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that a plan computes exactly the changes to the result, for random schemas, queries and
/// transactions. `-Dverdigris.plan.seed=N` replays one seed, and `-Dverdigris.plan.seeds=N` runs N
/// seeds.
class PlannerTest {
  private static final int SEEDS = 80;
  private static final int TRANSACTIONS = 30;

  static LongStream seeds() {
    Long one = Long.getLong("verdigris.plan.seed");
    return one != null
        ? LongStream.of(one)
        : LongStream.range(0, Integer.getInteger("verdigris.plan.seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void planComputesExactResultDifference(long seed) {
    var random = new Random(seed);
    RandomSchema schema = RandomSchema.generate(random);
    String sql = RandomQuery.generate(schema, random);
    var writes = new RandomWrites(schema, random);
    try (var before = Connection.openMemory();
        var after = Connection.openMemory()) {
      for (Connection each : List.of(before, after)) {
        schema.statements().forEach(each::exec);
      }
      BoundPlan planned =
          Planner.plan(
              sql,
              Catalog.read(after, schema.tables().stream().map(RandomSchema.Table::name).toList()),
              new FullScanDetector(after));
      var run = new PlanRun(planned, before, after);
      for (int i = 0; i < 12; i++) {
        for (String statement : writes.transaction()) {
          before.exec(statement);
          after.exec(statement);
        }
      }
      for (int i = 0; i < TRANSACTIONS; i++) {
        List<String> statements = writes.transaction();
        Map<String, Set<List<SqlValue>>> old = rows(schema, after);
        statements.forEach(after::exec);
        var touched = touched(schema, old, rows(schema, after));
        var expected = new HashMap<List<SqlValue>, Integer>();
        PlanRun.select(before, sql, List.of())
            .forEach(row -> expected.merge(row, -1, Integer::sum));
        List<List<SqlValue>> fresh = PlanRun.select(after, sql, List.of());
        fresh.forEach(row -> expected.merge(row, 1, Integer::sum));
        expected.values().removeIf(count -> count == 0);
        String description =
            "transaction "
                + i
                + " "
                + statements
                + "\n"
                + sql
                + "\n"
                + planned
                + "\n"
                + schema.statements()
                + "\nreplay with mvn -B test -pl engine/live -am "
                + "-Dtest=PlannerTest -Dsurefire.failIfNoSpecifiedTests=false "
                + "-Dverdigris.plan.seed="
                + seed
                + "\n";
        int cells = fresh.isEmpty() ? 0 : fresh.getFirst().size();
        assertThat(run.all(after).stream().map(row -> row.subList(row.size() - cells, row.size())))
            .as("full result of %s", description)
            .containsExactlyInAnyOrderElementsOf(fresh);
        assertThat(cellsOf(run.difference(touched), planned.plan().all()))
            .as(description)
            .isEqualTo(expected);
        statements.forEach(before::exec);
      }
    }
  }

  private static Map<List<SqlValue>, Integer> cellsOf(
      Map<List<SqlValue>, Integer> rows, RowQuery all) {
    var cells = new HashMap<List<SqlValue>, Integer>();
    rows.forEach((row, count) ->
        cells.merge(row.subList(all.identityColumns(), row.size()), count, Integer::sum));
    cells.values().removeIf(count -> count == 0);
    return cells;
  }

  private static Map<String, Set<List<SqlValue>>> rows(RandomSchema schema, Connection db) {
    var rows = new HashMap<String, Set<List<SqlValue>>>();
    schema
        .tables()
        .forEach(table ->
            rows.put(
                table.name(),
                new HashSet<>(PlanRun.select(db, "SELECT * FROM " + table.name(), List.of()))));
    return rows;
  }

  /// Returns the keys of the rows that differ between the two states.
  private static Map<String, Set<List<SqlValue>>> touched(
      RandomSchema schema,
      Map<String, Set<List<SqlValue>>> old,
      Map<String, Set<List<SqlValue>>> now) {
    var touched = new HashMap<String, Set<List<SqlValue>>>();
    for (RandomSchema.Table table : schema.tables()) {
      var before = new HashSet<>(old.getOrDefault(table.name(), Set.of()));
      var after = new HashSet<>(now.getOrDefault(table.name(), Set.of()));
      Set<List<SqlValue>> same = new HashSet<>(before);
      same.retainAll(after);
      touched.put(
          table.name(),
          Stream.concat(before.stream(), after.stream())
              .filter(row -> !same.contains(row))
              .map(row -> row.subList(0, table.keys()))
              .collect(Collectors.toSet()));
    }
    return touched;
  }
}
