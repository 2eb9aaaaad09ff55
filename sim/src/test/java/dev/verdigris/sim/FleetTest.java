package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.verdigris.sim.FleetConfig.FaultConfig;
import dev.verdigris.sim.FleetConfig.Load;
import dev.verdigris.sim.FleetConfig.Protocol;
import dev.verdigris.sim.stats.Traffic;
import java.time.Duration;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Order(2)
@Execution(ExecutionMode.CONCURRENT) // the simulations are independent and use virtual time
class FleetTest {
  private static final Percentage CLOSE = Percentage.withPercentage(15);

  /// A warm-up that suffices for preformed clusters and for protocols that do not adapt.
  private static final Duration SHORT = Duration.ofSeconds(1);

  @Test
  @Tag("long")
  void everythingReachesEveryNodeDespiteLoss() {
    FleetReport report =
        Fleet.run(
            FleetConfig.geo19(60)
                .with(Load.of(200, 60).withWarmUp(SHORT))
                .with(FaultConfig.loss(0.02)),
            1);
    assertThat(report.delivered()).isEqualTo(1);
    assertThat(report.allNodes().count()).isEqualTo(60);
    assertThat(report.perNode().count()).isEqualTo(60 * 59);
    assertThat(report.perNode().median()).isBetween(40.0, 80.0);
  }

  @Test
  @Tag("long")
  void sameSeedGivesSameStatistics() {
    FleetConfig config =
        FleetConfig.geo19(30)
            .with(Load.of(200, 30).withWarmUp(SHORT))
            .with(FaultConfig.loss(0.05).withCrash(0.2, 0.5).withStarved(0.1));
    FleetReport first = Fleet.run(config, 7);
    FleetReport again = Fleet.run(config, 7);
    assertThat(again.perNode().sorted()).isEqualTo(first.perNode().sorted());
    assertThat(again.events()).isEqualTo(first.events());
    assertThat(Fleet.run(config, 8).events()).isNotEqualTo(first.events());
  }

  @Test
  @Tag("long")
  void crashesAreDetectedAndLiveNodesReceiveAllChanges() {
    FleetReport report =
        Fleet.run(
            FleetConfig.geo19(40)
                .with(Load.of(5, 20).withMinDuration(Duration.ofSeconds(60)))
                .with(FaultConfig.NONE.withCrash(0.2, 0)),
            3);
    assertThat(report.delivered()).isEqualTo(1);
    assertThat(report.members().firstDetection().count()).isEqualTo(8);
    assertThat(report.members().detection().count()).isEqualTo(8 * 32);
  }

  @Test
  @Tag("long")
  void clusterRecoversFromFlappingAndMassCrash() {
    FleetReport report =
        Fleet.run(
            FleetConfig.geo19(20)
                .with(Load.of(4, 12).withRows(1_000))
                .with(FaultConfig.loss(0.02).withFlapping(6).withCrash(0.3, 1)),
            5);
    assertThat(report.recovery()).isNotNull();
    assertThat(report.queues().waitingBytes()).isPositive();
  }

  /// Corrosion's simulator reports, for 200 nodes, a per-node latency of 69 ms (p50) and 255 ms
  /// (p99), 26.2 duplicates and 16.2 % long-haul sends.
  @Test
  @Tag("long")
  @Tag("extended")
  void gossipModelMatchesPublishedResults() {
    FleetReport report =
        Fleet.run(
            FleetConfig.geo19(200)
                .with(Protocol.PLAIN_GOSSIP)
                .with(Load.of(200, 60).withWarmUp(SHORT)),
            1);
    assertThat(report.delivered()).isEqualTo(1);
    assertThat(report.perNode().median()).isCloseTo(69, CLOSE);
    assertThat(report.perNode().p99()).isCloseTo(255, CLOSE);
    assertThat(report.extraCopies()).isCloseTo(26.2, CLOSE);
    assertThat(report.longHaulShare()).isCloseTo(0.162, CLOSE);
  }

  /// The published results for 200 nodes are a per-node latency of 49 ms (p50) and 129 ms (p99), a
  /// median of 122 ms to reach all nodes, and 3.7 to 5.1 duplicates.
  @Test
  @Tag("long")
  @Tag("extended")
  void plumtreeModelMatchesPublishedResults() {
    FleetReport report =
        Fleet.run(
            FleetConfig.geo19(200)
                .with(Protocol.PLAIN_PLUMTREE)
                .with(Load.of(200, 100).withWarmUp(Duration.ofSeconds(8))),
            1);
    assertThat(report.delivered()).isEqualTo(1);
    assertThat(report.perNode().median()).isCloseTo(49, CLOSE);
    assertThat(report.perNode().p99()).isCloseTo(129, CLOSE);
    assertThat(report.allNodes().median()).isCloseTo(122, CLOSE);
    assertThat(report.extraCopies()).isBetween(3.7, 5.1);
    assertThat(report.traffic()).doesNotContainEntry(Traffic.Kind.CONTROL, Traffic.Amount.NOTHING);
  }

  @Test
  @Tag("long")
  void broadcastReachesAllNodesDespiteLossWithFewDuplicates() {
    FleetReport report =
        Fleet.run(
            FleetConfig.geo19(200)
                .with(Protocol.OUR_BROADCAST)
                .with(FaultConfig.loss(0.02))
                .with(Load.of(200, 100).withWarmUp(SHORT)),
            1);
    assertThat(report.delivered()).isEqualTo(1);
    assertThat(report.allNodes().p99()).isLessThan(200);
    assertThat(report.extraCopies()).isLessThan(0.25);
  }

  @Test
  void uniformLinksGiveUniformLatency() {
    FleetReport report =
        Fleet.run(FleetConfig.geo19(5).on(FleetConfig.Map.GLOMERS).with(Load.of(10, 20)), 1);
    assertThat(report.perNode().median()).isCloseTo(100, within(2.0));
    assertThat(report.perNode().max() - report.perNode().at(0.01)).isLessThan(2);
  }

  @Test
  void rejectsOutOfRangeSettings() {
    assertThatThrownBy(() -> FleetConfig.geo19(1)).hasMessage("nodes is out of range");
    assertThatThrownBy(() -> FaultConfig.loss(1)).hasMessage("loss is out of range");
  }
}
