package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sim.DiscoveryInstance.Kind;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What the oracle demands for an instance that a query defines. Its owner's maintenance is announced, but
/// its deletion travels only as a row.
class DiscoveryOracleTest {
  private final DiscoveryCluster cluster = new DiscoveryCluster(2, 1);
  private final DiscoveryClients clients = new DiscoveryClients(cluster);
  private final DiscoveryHost asker = cluster.hosts.getFirst();
  private final DiscoveryHost owner = cluster.hosts.getLast();
  private final DiscoveryInstance row =
      cluster.add(
          new DiscoveryInstance(
              owner,
              DiscoveryFaults.RARE,
              "app",
              Kind.ROW,
              owner.address,
              80,
              Duration.ofSeconds(1)));
  private final DiscoveryOracle oracle = start();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void rowDeletedDuringItsOwnersMaintenanceMayReturnUntilTheDeletionIsApplied() {
    cluster.stallStore(asker, Duration.ofSeconds(15), false);
    clients.setMaintenance(owner, true, () -> {});
    clients.deregister(row, owner, () -> {});
    assertThat(isReturnedAfter(8)).isFalse();

    clients.setMaintenance(owner, false, () -> {});

    assertThat(isReturnedAfter(4)).isTrue();
    assertThat(isReturnedAfter(25)).isFalse();
  }

  @Test
  void ignoredMaintenanceIsAViolationEvenWithAStalledDatabase() {
    cluster.stallStore(asker, Duration.ofSeconds(15), false);
    owner.isInMaintenance = true; // without a request to its agent

    assertThatThrownBy(() -> isReturnedAfter(5)).hasMessageContaining(asker + " returns " + row);
  }

  @Test
  void ignoredDeletionIsAViolation() {
    row.isRegistered = false; // without a transaction

    assertThatThrownBy(() -> isReturnedAfter(5)).hasMessageContaining(asker + " returns " + row);
  }

  private DiscoveryOracle start() {
    cluster.hosts.forEach(host -> host.hasSqlServices = true);
    cluster.hosts.forEach(cluster::start);
    clients.register(row, null, () -> {});
    return DiscoveryRun.settle(cluster, clients);
  }

  private boolean isReturnedAfter(int seconds) {
    oracle.observe(Duration.ofSeconds(seconds));
    return Objects.requireNonNull(asker.agent).returns(row);
  }
}
