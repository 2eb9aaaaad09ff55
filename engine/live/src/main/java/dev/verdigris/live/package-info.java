/// Live queries: results that stay what a fresh SELECT would give, and what has changed in them.
///
/// - Not here: how changes of a query are found (`verdigris.live.plan`); HTTP (`verdigris.http`).
/// - Imports: store, crr, sqlite, json, sql, live.plan. Imported by: http, the agent.
/// - Thread: `LiveQueries` and its streams are for any; the rest says whose it is.
/// - Start at: `LiveQueries`, then `LiveEngine.step`.
/// - Sources: `docs/live-queries.md`; `docs/adr/0025-two-snapshots.md`.
@NullMarked
package dev.verdigris.live;

import org.jspecify.annotations.NullMarked;
