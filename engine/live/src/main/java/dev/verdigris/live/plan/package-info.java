/// Plans how the changes to a query's result are computed from the keys of written rows. Start with
/// `Plan`, then read `Planner.plan`. The parent package executes the plans.
///
/// All classes are values or pure functions and may be used from any thread, except for
/// `FullScanDetector`, which queries its connection. `docs/internals/incremental-queries.md`
/// explains why no change is missed.
@NullMarked
package dev.verdigris.live.plan;

import org.jspecify.annotations.NullMarked;
