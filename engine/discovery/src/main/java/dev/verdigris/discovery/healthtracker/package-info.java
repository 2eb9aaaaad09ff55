/// Runs the health protocol of `dev.verdigris.healthprotocol` for this node, and applies its conclusions to
/// the catalog.
///
/// Start with [HealthTracker]. Its thread, `discovery-health`, makes all edits of the catalog, and
/// never waits for the disk, the database or the network.
@NullMarked
package dev.verdigris.discovery.healthtracker;

import org.jspecify.annotations.NullMarked;
