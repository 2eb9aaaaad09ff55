/// The endpoints of the Consul API, and Prometheus HTTP service discovery.
///
/// Start with [Endpoints], which lists the routes. [ConsulJson] defines the responses, and
/// [CatalogReader] the parameters that reads share. All classes are stateless or immutable.
@NullMarked
package dev.verdigris.discovery.consulapi.endpoints;

import org.jspecify.annotations.NullMarked;
