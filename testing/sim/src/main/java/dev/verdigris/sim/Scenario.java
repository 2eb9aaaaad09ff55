package dev.verdigris.sim;

import dev.verdigris.sim.FleetConfig.Load;
import dev.verdigris.sim.FleetConfig.Map;
import dev.verdigris.sim.FleetConfig.Trouble;
import dev.verdigris.swim.SwimConfig;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Runs that answer a question each. All that one says can be said otherwise.
public enum Scenario {
  /// How soon everything is everywhere.
  STEADY(FleetConfig.geo19(800)),
  /// The broadcast challenge of Gossip Glomers: 100 operations a second, half of which read.
  GLOMERS(FleetConfig.geo19(25).on(Map.GLOMERS).with(Load.of(50, 500))),
  /// What a fifth of all nodes crashing at once costs the others.
  CRASH(FleetConfig.geo19(800).with(Trouble.loss(0.02).withCrash(0.2, 0))),
  /// How soon a crash is known.
  DETECTION(
      FleetConfig.geo19(1_000)
          .with(Load.of(1, 0).lasting(Duration.ofSeconds(60)))
          .with(Trouble.NONE.withCrash(0.02, 0))),
  /// How many living nodes are held for dead when links lose packets and some nodes are starved.
  FALSE_ALARMS(
      FleetConfig.geo19(1_000)
          .with(Load.of(1, 0).lasting(Duration.ofSeconds(30)))
          .with(Trouble.loss(0.05).withStarved(0.1))),
  /// Half of all nodes flap, half crash and rejoin at once, and all write 10,000 rows at a time.
  STORM(
      FleetConfig.geo19(200)
          .with(Load.of(4, 50).withRows(10_000))
          .with(Trouble.NONE.withFlapping(100).withCrash(0.5, 1)));

  private final FleetConfig config;

  Scenario(FleetConfig config) {
    this.config = config;
  }

  public FleetConfig config() {
    return config;
  }

  /// What a run is to be compared with: the same without trouble, or with plain SWIM; null if
  /// its figures stand for themselves.
  public @Nullable FleetConfig against(FleetConfig run) {
    return switch (this) {
      case STEADY, GLOMERS, DETECTION -> null;
      case CRASH, STORM -> run.with(Trouble.loss(run.trouble().loss()));
      case FALSE_ALARMS -> run.with(run.node().with(SwimConfig.PLAIN));
    };
  }

  /// As it is written on a command line.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
