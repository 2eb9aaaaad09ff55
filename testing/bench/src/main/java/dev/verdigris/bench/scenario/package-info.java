/// Types shared by scenario-based benchmarks: scenarios, measurements and the report. Start with
/// `Scenario`, then `ScenarioReport`. The package starts no threads.
@NullMarked
package dev.verdigris.bench.scenario;

import org.jspecify.annotations.NullMarked;
