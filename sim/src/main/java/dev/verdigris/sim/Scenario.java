package dev.verdigris.sim;

import dev.verdigris.sim.FleetConfig.FaultConfig;
import dev.verdigris.sim.FleetConfig.Load;
import dev.verdigris.sim.FleetConfig.Map;
import dev.verdigris.sim.network.Bandwidth;
import dev.verdigris.swim.SwimConfig;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Preset configurations for common experiments. Every setting of a preset can be overridden.
public enum Scenario {
  /// Measures replication latency under constant load.
  STEADY(FleetConfig.geo19(800)),
  /// The broadcast challenge of Gossip Glomers: 100 operations per second, half of them reads.
  GLOMERS(FleetConfig.geo19(25).on(Map.GLOMERS).with(Load.of(50, 500))),
  /// Measures the effect on the remaining nodes when 20 % of the nodes crash together.
  CRASH(FleetConfig.geo19(800).with(FaultConfig.loss(0.02).withCrash(0.2, 0))),
  /// Measures how quickly crashes are detected.
  DETECTION(
      FleetConfig.geo19(1_000)
          .with(Load.of(1, 0).withMinDuration(Duration.ofSeconds(60)))
          .with(FaultConfig.NONE.withCrash(0.02, 0))),
  /// Counts the live nodes that are declared down under packet loss and CPU starvation.
  FALSE_ALARMS(
      FleetConfig.geo19(1_000)
          .with(Load.of(1, 0).withMinDuration(Duration.ofSeconds(30)))
          .with(FaultConfig.loss(0.05).withStarved(0.1))),
  /// Half of the nodes flap, half crash and rejoin together, and every transaction writes 10,000
  /// rows.
  STORM(
      FleetConfig.geo19(200)
          .with(Load.of(4, 50).withRows(10_000))
          .with(FaultConfig.NONE.withFlapping(100).withCrash(0.5, 1))),
  /// Measures small changes while one node imports 60 MB and another rewrites 200 rows in a loop. Each node
  /// sends at most 50 Mbit/s.
  IMPORT(
      FleetConfig.geo19(800)
          .with(new FleetConfig.Bulk(new Bandwidth(50_000_000, Duration.ofMillis(200)), 60, 200))),

  /// A year of a fleet whose hosts are replaced daily. [AgeingFleet] runs it, and has no use for the configuration.
  AGEING(FleetConfig.geo19(12));

  private final FleetConfig config;

  Scenario(FleetConfig config) {
    this.config = config;
  }

  public FleetConfig config() {
    return config;
  }

  /// Returns the configuration to compare a run with: the same run without faults or with plain
  /// SWIM, or null if the scenario has no baseline.
  public @Nullable FleetConfig baselineFor(FleetConfig run) {
    return switch (this) {
      case STEADY, GLOMERS, DETECTION, AGEING -> null;
      case CRASH, STORM -> run.with(FaultConfig.loss(run.faultConfig().loss()));
      case IMPORT -> run.with(new FleetConfig.Bulk(run.bulk().bandwidth(), 0, 0));
      case FALSE_ALARMS -> run.with(run.node().with(SwimConfig.PLAIN));
    };
  }

  /// Returns the name used on the command line.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
