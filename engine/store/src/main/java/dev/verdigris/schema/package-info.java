/// Which tables can be replicated, and how a schema becomes another.
///
/// - Not here: clock tables and triggers (`verdigris.crr`).
/// - Imports: crr, sql, sqlite. Imported by: store, adopt, config, agent, postgres.
/// - Thread: everything belongs to the owner of its connection.
/// - Start at: `SchemaChange.apply`, then `SchemaBuilder` and `crr.Alterations`; for what clients make,
///   `ClusterSchema`.
/// - Sources: cr-sqlite's conditions for a replicated table; `docs/adr/0016` and `0046`,
///   `docs/schema.md`.
@NullMarked
package dev.verdigris.schema;

import org.jspecify.annotations.NullMarked;
