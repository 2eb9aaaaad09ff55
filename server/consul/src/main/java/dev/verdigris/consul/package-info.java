/// Copies the services and checks of the local Consul agent into the tables `consul_services` and
/// `consul_checks`, which the user's schema files define. Start with `ConsulSync.run`, then
/// `TableReconciler`. During a move from Consul, `CatalogPublisher` copies in the other direction.
///
/// A `ConsulSync` is confined to the thread that runs it. Responses from Consul arrive on other
/// threads and only wake that thread. See `docs/guides/consul.md`, and Consul's documentation of
/// blocking queries and of the agent, catalog and health endpoints.
@NullMarked
package dev.verdigris.consul;

import org.jspecify.annotations.NullMarked;
