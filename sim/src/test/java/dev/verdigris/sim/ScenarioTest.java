package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.broadcast.BulkClassifier;
import dev.verdigris.sim.FleetConfig.Load;
import dev.verdigris.sim.stats.MembershipStats.Report;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ScenarioTest {
  private static final int SEEDS = 6;

  private static FleetConfig small(Scenario scenario, int nodes, Load load) {
    FleetConfig defaults = scenario.config();
    return new FleetConfig(
        nodes,
        defaults.map(),
        defaults.protocol(),
        defaults.node(),
        load,
        defaults.faultConfig(),
        defaults.bulk());
  }

  /// With half of the nodes starved, plain SWIM declares a healthy one down in most runs.
  @Test
  @Tag("extended")
  void plainSwimDeclaresFarMoreLiveNodesDown() {
    FleetConfig config =
        small(Scenario.FALSE_ALARMS, 24, Load.of(1, 0).withMinDuration(Duration.ofSeconds(30)))
            .with(FleetConfig.FaultConfig.loss(0.05).withStarved(0.5));
    FleetConfig baseline = Objects.requireNonNull(Scenario.FALSE_ALARMS.baselineFor(config));
    List<Report> plain = runSeeds(baseline);
    List<Report> lifeguard = runSeeds(config);

    assertThat(sum(plain, Report::falseDowns))
        .isGreaterThan(2 * sum(lifeguard, Report::falseDowns));
    assertThat(sum(plain, Report::falseDownsOfHealthy)).isPositive();
    assertThat(sum(lifeguard, Report::falseDownsOfHealthy)).isZero();
  }

  private static List<Report> runSeeds(FleetConfig config) {
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> Fleet.run(config, seed).members())
        .toList();
  }

  private static long sum(List<Report> reports, ToLongFunction<Report> count) {
    return reports.stream().mapToLong(count).sum();
  }

  @Test
  void smallChangesOvertakeAnImportAndAWriteLoop() {
    FleetConfig config =
        small(Scenario.IMPORT, 30, Load.of(50, 200).withWarmUp(Duration.ofSeconds(1)));
    var nothingIsBulk = new BulkClassifier.Limits(1L << 40, 1L << 40);
    ProtocolConfig node = config.node();

    FleetReport report = Fleet.run(config, 1);
    FleetReport unprioritized =
        Fleet.run(config.with(node.with(node.broadcast().with(nothingIsBulk))), 1);

    assertThat(report.perNode().p99()).isLessThan(1_000);
    assertThat(report.members().falseSuspicions()).isZero();
    assertThat(unprioritized.perNode().p99()).isGreaterThan(1_000);
  }

  @Test
  void liveNodesReceiveAllChangesWhenTwentyPercentCrash() {
    FleetReport report =
        Fleet.run(small(Scenario.CRASH, 60, Load.of(50, 100).withWarmUp(Duration.ofSeconds(1))), 1);
    assertThat(report.delivered()).isEqualTo(1);
  }
}
