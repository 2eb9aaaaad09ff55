/// Runs `dev.verdigris.discovery.federation` on a node's tables.
///
/// Start with `RegionsComponent`, whose thread `discovery-regions` owns all state.
@NullMarked
package dev.verdigris.discovery.regions;

import org.jspecify.annotations.NullMarked;
