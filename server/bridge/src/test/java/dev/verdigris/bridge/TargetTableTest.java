package dev.verdigris.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.bridge.Row;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TargetTableTest extends GatewayFixture {
  private TargetTable table(String name, String columns) {
    return new TargetTable(up(name, 1, 1), "eu", List.of(columns.split(" ")), global.cluster());
  }

  private static Row row(long n) {
    return Row.of(List.of("a", n, 1L));
  }

  @Test
  void changesARowOnlyInItsOwnRegionAndFromTheExpectedValues() {
    global.execute("INSERT INTO all_apps VALUES ('us', 'a', 1, 1)");
    TargetTable table = table("all_apps", "app N healthy");
    Cluster cluster = global.cluster();

    List<Long> changed =
        cluster.transact(
            List.of(
                table.write(Row.ABSENT, row(1)),
                table.write(Row.ABSENT, row(9)),
                table.write(row(1), row(2)),
                table.write(row(1), row(3)),
                table.write(row(1), Row.ABSENT)));

    assertThat(changed).containsExactly(1L, 0L, 1L, 0L, 0L);
    assertThat(cluster.query(table.select())).containsExactly(row(2));
    cluster.transact(List.of(table.write(row(2), Row.ABSENT)));
    assertThat(global.query("SELECT * FROM all_apps")).containsExactly("us|a|1|1");
  }

  @Test
  void rejectsAQueryThatDoesNotFitTheTable() {
    global.execute(APPS);

    Map.of(
            "region app healthy", "gets region from the bridge",
            "n healthy", "needs its key [app]",
            "app healthy other", "needs the query's columns",
            "app healthy APP", "gets a column twice",
            "app n", "needs the health_columns")
        .forEach((columns, message) ->
            assertThatThrownBy(() -> table("all_apps", columns)).hasMessageContaining(message));
    assertThatThrownBy(() -> table("apps", "app")).hasMessageContaining("needs the column region");
    assertThatThrownBy(() -> table("missing", "app")).hasMessageContaining("must exist");
  }
}
