package dev.verdigris.sim;

/// A run that went wrong, with all that is needed to see it again.
public final class SimulationFailure extends AssertionError {
  private static final long serialVersionUID = 1;

  SimulationFailure(SimConfig config, long seed, SimStats stats, Throwable cause) {
    super(
        "seed "
            + seed
            + ", "
            + config.nodes()
            + " nodes, after "
            + stats.virtualMillis()
            + " ms and "
            + stats.events()
            + " events: "
            + cause.getMessage()
            + "\n  faults "
            + config.faults()
            + ", "
            + config.writes()
            + " writes, "
            + config.largeRows()
            + " rows in one, encoded "
            + config.encoded()
            + "\n  replay: "
            + replay(config, seed),
        cause);
  }

  private static String replay(SimConfig config, long seed) {
    SimConfig swarm = SimConfig.swarm(config.nodes(), seed);
    if (config.equals(swarm.changingTables())) {
      return command("ClientsTablesTest") + " -Dverdigris.sim.table-seed=" + seed;
    }
    return config.equals(swarm)
        ? command("SimulationTest")
            + " -Dverdigris.sim.seed="
            + seed
            + " -Dverdigris.sim.nodes="
            + config.nodes()
        : "run the same test again; its configuration is its own";
  }

  private static String command(String test) {
    return "mvn -q test -pl testing/sim -am -Dtest="
        + test
        + " -Dsurefire.failIfNoSpecifiedTests=false";
  }
}
