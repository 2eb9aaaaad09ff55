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
            + "\n  replay: run this test again, or build/simulate --seed "
            + seed
            + " with its name",
        cause);
  }
}
