package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Follows a row of the application's table into the answers of simulated hosts.
class DiscoverySqlServicesTest {
  private final DiscoveryCluster cluster = new DiscoveryCluster(3, 1);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void rowOfOneHostIsAnInstanceOnAllHostsAlsoAfterARestart() {
    cluster.hosts.forEach(each -> each.hasSqlServices = true);
    cluster.hosts.forEach(cluster::start);
    cluster.world.run(Duration.ofSeconds(6));
    DiscoveryHost owner = cluster.hosts.getLast();
    DiscoveryAgent worker = requireNonNull(owner.agent);

    var _ = worker.putMachine(Service.of("m1", "shop", owner.address, 80), Status.PASSING);
    assertInstancesSoon(1);

    cluster.crash(cluster.hosts.getFirst());
    cluster.start(cluster.hosts.getFirst());
    assertInstancesSoon(1);

    var _ = worker.deleteMachine("m1");
    assertInstancesSoon(0);
  }

  private void assertInstancesSoon(int count) {
    cluster.world.run(Duration.ofSeconds(3));
    assertThat(cluster.bugs).isEmpty();
    for (DiscoveryHost host : cluster.hosts) {
      assertThat(requireNonNull(host.agent).catalog.isReady()).isTrue();
      assertThat(requireNonNull(host.agent).lookUp("shop")).as(host.name).hasSize(count);
    }
  }
}
