/// Runs the decisions of gateways, bridges, exporters and importers in three regions. The
/// replication and the membership of each cluster are modelled, because other simulations cover them.
///
/// Start with [RegionSimulation]. One thread runs a simulation, and its seed determines it.
@NullMarked
package dev.verdigris.sim.regions;

import org.jspecify.annotations.NullMarked;
