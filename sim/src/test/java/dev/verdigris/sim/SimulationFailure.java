package dev.verdigris.sim;

/// Thrown when a run fails. The message includes everything needed to reproduce it.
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
            + " rows in the large transaction, encoded "
            + config.encoded()
            + "\n  replay: "
            + replay(config, seed),
        cause);
  }

  private static String replay(SimConfig config, long seed) {
    SimConfig swarm = SimConfig.swarm(config.nodes(), seed);
    if (config.equals(swarm.withClientDdl())) {
      return command("DdlSimulationTest") + " -Dverdigris.sim.table-seed=" + seed;
    }
    return config.equals(swarm)
        ? command("SimulationTest")
            + " -Dverdigris.sim.seed="
            + seed
            + " -Dverdigris.sim.nodes="
            + config.nodes()
        : "rerun the same test, which defines its own configuration";
  }

  private static String command(String test) {
    return "mvn -q test -pl sim -am -Dtest=" + test + " -Dsurefire.failIfNoSpecifiedTests=false";
  }
}
