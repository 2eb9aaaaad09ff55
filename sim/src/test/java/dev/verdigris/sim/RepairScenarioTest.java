package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Effect;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that verification repairs altered rows.
class RepairScenarioTest {
  @Test
  void nodeThatIsOnlyBehindIsNeitherReportedNorRepaired() {
    var stalledWriter =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            return host == 1 && effect instanceof Effect.Apply ? List.of() : List.of(effect);
          }
        };
    try (var cluster = new SimCluster(SimConfig.withoutFaults(2), 1, stalledWriter)) {
      cluster.run(Duration.ofSeconds(5));
      cluster.write(0, "INSERT INTO service (id, name) VALUES (1, 'in flight')");

      cluster.runWhileVerifying(Duration.ofSeconds(10));
      cluster.verifyAndRepair();

      assertThat(cluster.query(0, "SELECT name FROM service")).hasSize(1);
      assertThat(cluster.query(1, "SELECT name FROM service")).isEmpty();
    }
  }

  /// A raised clock wins the merge rule, so only a majority can tell that the later write is right.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          UPDATE service SET port = 1 | __vg_cells = x'0141' | UPDATE service SET name = 'later'
          DELETE FROM service | __vg_cl = 6 | INSERT INTO service (id) VALUES (1)
          """)
  void raisedClockDoesNotUndoALaterWrite(String before, String damage, String later) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), 1)) {
      cluster.run(Duration.ofSeconds(1));
      cluster.write(0, "INSERT INTO service (id, name) VALUES (1, 'first')");
      cluster.write(0, before);
      cluster.awaitConvergence();
      cluster.alterDisk(1, "UPDATE service__vg_clock SET " + damage);
      cluster.write(0, later);
      cluster.run(Duration.ofSeconds(20));
      String rows = "SELECT * FROM service";
      List<?> expected = cluster.query(0, rows);
      assertThat(cluster.query(1, rows)).isNotEqualTo(expected);

      cluster.verifyAndRepair();
      cluster.awaitConvergence();
      assertThat(cluster.query(1, rows)).isEqualTo(expected);
    }
  }

  @Test
  void rowWithoutAClockDoesNotBlockTheInsertOfItsKey() {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), 1)) {
      cluster.run(Duration.ofSeconds(5));
      cluster.alterDisk(1, "INSERT INTO service (id) VALUES (1)");
      cluster.write(0, "INSERT INTO service (id, name) VALUES (1, 'written')");
      cluster.run(Duration.ofSeconds(20));
      cluster.verifyAndRepair();
      cluster.awaitConvergence();
      assertThat(cluster.query(1, "SELECT name FROM service")).containsExactly(List.of("written"));
    }
  }
}
