package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sim.fault.FaultyStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests restored disks, cloned hosts and resumed snapshots. Each convergence check compares all nodes with a model of
/// every committed transaction, of both branches.
class ForkScenarioTest {
  private static final int NODES = 5;
  private static final int WRITER = 4;
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void restoredNodeThatRestartsInIsolationKeepsBothBranches() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      restoreInIsolation(cluster);
      cluster.awaitConvergence();
      assertRows(cluster, "2:restored", "3:lost branch", "10:", "20:", "21:", "22:", "23:");
    }
  }

  @Test
  void checksDetectLostWritesIfVersionsAreNotReissued() {
    try (SimCluster cluster = started(Bugs.VERSIONS_NOT_REISSUED)) {
      restoreInIsolation(cluster);
      assertThatThrownBy(cluster::awaitConvergence).hasMessageContaining("after convergence");
    }
  }

  /// Both branches insert, update and delete. The restored one writes more than was lost.
  private static void restoreInIsolation(SimCluster cluster) {
    FaultyStores.DiskImage image = cluster.hostFaults().copyDisk(WRITER);
    insert(cluster, WRITER, 10);
    run(cluster, WRITER, "UPDATE service SET name = 'lost branch' WHERE id = 3");
    run(cluster, WRITER, "DELETE FROM service WHERE id = 4");
    cluster.isolate(WRITER);
    assertThat(image.restoreTo(WRITER)).isTrue();
    run(cluster, WRITER, "DELETE FROM service WHERE id = 1");
    run(cluster, WRITER, "UPDATE service SET name = 'restored' WHERE id = 2");
    for (int id = 20; id <= 23; id++) {
      cluster.crash(WRITER);
      cluster.restart(WRITER);
      insert(cluster, WRITER, id);
    }
    cluster.heal(WRITER);
  }

  @Test
  void cloneThatKeepsRunningLosesNoWrite() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      assertThat(cluster.hostFaults().copyDisk(WRITER).restoreTo(3)).isTrue();
      var expected = new ArrayList<>(List.of("1:", "2:", "3:", "4:"));
      for (int id = 10; id < 30; id++) {
        expected.add(id + ":");
        // Each write waits for the node, which may be restarting as a new actor.
        int host = id % 2 == 0 ? WRITER : 3;
        do {
          run(cluster, host, "INSERT OR IGNORE INTO service (id) VALUES (" + id + ")");
        } while (cluster.query(host, "SELECT id FROM service WHERE id = " + id).isEmpty());
      }
      cluster.awaitConvergence();
      assertRows(cluster, expected.toArray(String[]::new));
    }
  }

  @Test
  void resumedSnapshotThatWritesMoreThanItLostKeepsBothBranches() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      resumeInIsolation(cluster, Duration.ZERO);
      cluster.awaitConvergence();
      assertRows(cluster, "1:", "2:resumed", "3:", "10:", "20:", "21:");
    }
  }

  @Test
  void verificationKeepsBothBranchesIfTheClockOfAResumedSnapshotIsCorrectedLate() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      resumeInIsolation(cluster, SECOND.multipliedBy(10));
      cluster.run(SECOND.multipliedBy(60));
      cluster.verifyAndRepair();
      cluster.verifyAndRepair();
      cluster.awaitConvergence();
      assertRows(cluster, "1:", "2:resumed", "3:", "10:", "20:", "21:");
    }
  }

  /// Four nodes have the first value, but both are genuine, so the merge rule prefers the greater.
  @Test
  void verificationDoesNotOutvoteABranchThatWroteTheSameCell() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      FaultyStores.DiskImage image =
          cluster.hostFaults().copyMemory(WRITER, SECOND.multipliedBy(10));
      run(cluster, WRITER, "UPDATE service SET name = 'first' WHERE id = 2");
      cluster.run(SECOND.multipliedBy(10));
      cluster.isolate(WRITER);
      assertThat(image.restoreTo(WRITER)).isTrue();
      cluster.run(SECOND);
      run(cluster, WRITER, "UPDATE service SET name = 'resumed' WHERE id = 2");
      cluster.heal(WRITER);
      cluster.run(SECOND.multipliedBy(60));
      cluster.verifyAndRepair();
      cluster.verifyAndRepair();
      cluster.awaitConvergence();
      assertRows(cluster, "1:", "2:resumed", "3:", "4:");
    }
  }

  private static void resumeInIsolation(SimCluster cluster, Duration clockDelay) {
    FaultyStores.DiskImage image = cluster.hostFaults().copyMemory(WRITER, clockDelay);
    insert(cluster, WRITER, 10);
    run(cluster, WRITER, "DELETE FROM service WHERE id = 4");
    cluster.run(SECOND.multipliedBy(10));
    cluster.isolate(WRITER);
    assertThat(image.restoreTo(WRITER)).isTrue();
    run(cluster, WRITER, "UPDATE service SET name = 'resumed' WHERE id = 2");
    insert(cluster, WRITER, 20);
    insert(cluster, WRITER, 21);
    cluster.heal(WRITER);
  }

  @Test
  void copyOfARunningHostGeneratesOtherKeysInTheSameSecond() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      FaultyStores.DiskImage image = cluster.hostFaults().copyMemory(WRITER, Duration.ZERO);
      cluster.run(SECOND.multipliedBy(10));
      assertThat(image.restoreTo(3)).isTrue();
      cluster.write(WRITER, "INSERT INTO service (name) VALUES ('original')");
      cluster.write(3, "INSERT INTO service (name) VALUES ('copy')");
      cluster.awaitConvergence();
      assertThat(cluster.query(0, "SELECT name FROM service WHERE name <> '' ORDER BY name"))
          .containsExactly(List.of("copy"), List.of("original"));
    }
  }

  @Test
  void cloneOfADiskGeneratesOtherKeysInTheSameSecond() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      cluster.isolate(3);
      assertThat(cluster.hostFaults().copyDisk(WRITER).restoreTo(3)).isTrue();
      cluster.write(WRITER, "INSERT INTO service (name) VALUES ('original')");
      run(cluster, 3, "INSERT INTO service (name) VALUES ('copy')");
      cluster.heal(3);
      cluster.awaitConvergence();
      assertThat(cluster.query(0, "SELECT name FROM service WHERE name <> '' ORDER BY name"))
          .containsExactly(List.of("copy"), List.of("original"));
    }
  }

  @Test
  void resumedSnapshotDoesNotContinueIts32BitKeys() {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(NODES).withClientDdl(), 1)) {
      cluster.run(SECOND.multipliedBy(5));
      run(
          cluster,
          WRITER,
          "CREATE TABLE t (id INTEGER PRIMARY KEY CONSTRAINT __vg_32_bits, v NOT NULL)");
      run(cluster, WRITER, "INSERT INTO t (v) VALUES ('shared')");
      cluster.awaitConvergence();
      FaultyStores.DiskImage image = cluster.hostFaults().copyMemory(WRITER, SECOND);
      // A rejected insert gives both copies the same position in memory, as in a later snapshot.
      String rejected = "INSERT INTO t (v) VALUES (NULL)";
      run(cluster, WRITER, rejected);
      run(cluster, WRITER, "INSERT INTO t (v) VALUES ('original')");
      cluster.run(SECOND.multipliedBy(10));
      cluster.isolate(WRITER);
      assertThat(image.restoreTo(WRITER)).isTrue();
      run(cluster, WRITER, rejected);
      cluster.run(SECOND);
      run(cluster, WRITER, "INSERT INTO t (v) VALUES ('copy')");
      cluster.heal(WRITER);
      cluster.awaitConvergence();
      assertThat(cluster.query(0, "SELECT v FROM t WHERE id < 1 << 31")).hasSize(3);
    }
  }

  @Test
  void resumedSnapshotInTheSharedEpochNoticesThatAPeerIsAhead() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      FaultyStores.DiskImage image =
          cluster.hostFaults().copyMemory(WRITER, SECOND.multipliedBy(10));
      insert(cluster, WRITER, 10);
      insert(cluster, WRITER, 11);
      cluster.run(SECOND.multipliedBy(10));
      cluster.isolate(WRITER);
      assertThat(image.restoreTo(WRITER)).isTrue();
      insert(cluster, WRITER, 20);
      cluster.heal(WRITER);
      cluster.awaitConvergence();
      assertRows(cluster, "1:", "2:", "3:", "4:", "10:", "11:", "20:");
    }
  }

  @Test
  void clockJumpsRenewTheEpochAndKeepTheActor() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      for (int id = 10; id < 14; id++) {
        cluster.shiftClock(WRITER, SECOND.multipliedBy(id % 2 == 0 ? -10 : 10));
        insert(cluster, WRITER, id);
      }
      cluster.awaitConvergence();
      assertThat(cluster.query(0, "SELECT count(*), count(DISTINCT actor) FROM __vg_epoch"))
          .containsExactly(List.of("5", "1"));
    }
  }

  @Test
  void idleCloneBecomesAnotherActor() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      assertThat(cluster.hostFaults().copyDisk(WRITER).restoreTo(3)).isTrue();
      cluster.awaitConvergence(); // requires distinct actors
      assertRows(cluster, "1:", "2:", "3:", "4:");
    }
  }

  @Test
  void thirdNodesRecoverMixedBranchesOfDeadWriters() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      cluster.isolate(1, 3);
      assertThat(cluster.hostFaults().copyDisk(WRITER).restoreTo(3)).isTrue();
      cluster.run(SECOND.multipliedBy(5));
      insert(cluster, WRITER, 10);
      run(cluster, WRITER, "DELETE FROM service WHERE id = 1");
      insert(cluster, WRITER, 11); // node 1 accepts this one on top of the other branch
      insert(cluster, 3, 20);
      run(cluster, 3, "UPDATE service SET name = 'clone' WHERE id = 2");
      cluster.run(SECOND.multipliedBy(40));
      cluster.crash(WRITER);
      cluster.crash(3);
      for (int host = 0; host < 3; host++) { // the epochs must have been stored
        cluster.crash(host);
        cluster.restart(host);
      }
      cluster.heal(1, 3);
      cluster.run(SECOND.multipliedBy(60));
      cluster.awaitConvergence();
      assertRows(cluster, "2:clone", "3:", "4:", "10:", "11:", "20:");
    }
  }

  @Test
  void ordinaryRestartsKeepTheActorWhileAPeerIsAway() {
    try (SimCluster cluster = started(BugInjection.NONE)) {
      List<?> actor = cluster.query(WRITER, "SELECT hex(crsql_site_id())");
      cluster.crash(0); // keeps epochs that the others drop
      for (int id = 10; id < 50; id++) {
        cluster.crash(WRITER);
        cluster.restart(WRITER);
        insert(cluster, WRITER, id);
      }
      cluster.restart(0);
      cluster.awaitConvergence();
      assertThat(cluster.query(WRITER, "SELECT hex(crsql_site_id())")).isEqualTo(actor);
      assertThat(cluster.query(0, "SELECT count(*) FROM crsql_db_versions"))
          .containsExactly(List.of("1"));
    }
  }

  private static SimCluster started(BugInjection bugInjection) {
    var cluster = new SimCluster(SimConfig.withoutFaults(NODES), 1, bugInjection);
    cluster.run(SECOND.multipliedBy(5));
    run(cluster, WRITER, "INSERT INTO service (id) VALUES (1), (2), (3), (4)");
    cluster.awaitConvergence();
    return cluster;
  }

  private static void insert(SimCluster cluster, int host, int id) {
    run(cluster, host, "INSERT INTO service (id) VALUES (" + id + ")");
  }

  private static void run(SimCluster cluster, int host, String sql) {
    cluster.write(host, sql);
    cluster.run(SECOND);
  }

  private static void assertRows(SimCluster cluster, String... rows) {
    for (int host = 0; host < 3; host++) {
      assertThat(cluster.query(host, "SELECT id || ':' || name FROM service ORDER BY id"))
          .as("node %d", host)
          .extracting(List::getFirst)
          .containsExactly(rows);
    }
  }
}
