/// The front end that serves Consul's HTTP API and Prometheus HTTP service discovery. See
/// `docs/reference/consul-api.md`.
///
/// Start with [ConsulApiSection]. `http` is the listener, `endpoints` has the routes, `json` the filter
/// language and `kv` the key-value store. The server's thread starts and stops the front end.
@NullMarked
package dev.verdigris.discovery.consulapi;

import org.jspecify.annotations.NullMarked;
