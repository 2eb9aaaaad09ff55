/// Keeps the services and checks of the local Consul agent as rows of `consul_services` and
/// `consul_checks`.
///
/// - Not here: the tables, which the schema files define; `[consul]` and its files (`config`,
///   `agent`).
/// - Imports: client, unix. Imported by: agent, cli.
/// - Thread: whoever runs a `ConsulSync`; answers of Consul come on others and only wake it.
/// - Start at: `ConsulSync.run`, then `TableReconciler`.
/// - Sources: `docs/consul.md`; Consul's documentation of its agent, catalog and health endpoints
///   and of blocking queries.
@NullMarked
package dev.verdigris.consul;

import org.jspecify.annotations.NullMarked;
