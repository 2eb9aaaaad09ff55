/// How changes of a query's result are found from the keys of touched rows.
///
/// - Not here: running what a plan says, snapshots, events (`verdigris.live`); the parser
///   (`verdigris.sql`).
/// - Imports: core's model, sql, sqlite. Imported by: live.
/// - Thread: any; all are values and pure functions but `Scans`, which asks its connection.
/// - Start at: `Plan`, then `Planner.plan`.
/// - Sources: `docs/live-queries.md`, which argues why no change is missed.
@NullMarked
package dev.verdigris.live.plan;

import org.jspecify.annotations.NullMarked;
