/// The running node: the loop that drives `Node`, and everything wired together.
///
/// - Not here: decisions (`core`); SQL (`store`); sockets (`net`); routes (`verdigris.http`).
/// - Imports: config, consul, logs, core, store, backup, net, http, postgres, admin, templates.
///   Imported by: cli.
/// - Thread: `Loop` is a guest on one of the transport's; see the table in `ARCHITECTURE.md`.
/// - Start at: `Agent.start`, then `Loop.run`.
/// - Sources: `ARCHITECTURE.md`.
@NullMarked
package dev.verdigris.agent;

import org.jspecify.annotations.NullMarked;
