/// What measurements that tell a story have in common: scenarios, their figures, and the report.
///
/// - Not here: the scenarios (`verdigris.bench.cluster`, `verdigris.bench.live`); where figures
///   come from (`verdigris.bench.engine.Machine`).
/// - Imports: bench.engine. Imported by: bench, bench.cluster, bench.live,
///   bench.peers, bench.postgres.
/// - Thread: values, and functions of whoever calls.
/// - Start at: `Scenario`, then `ScenarioReport`.
/// - Sources: none.
@NullMarked
package dev.verdigris.bench.scenario;

import org.jspecify.annotations.NullMarked;
