/// The HTTP listener of the Consul API: connections, access control, routing and blocking queries.
///
/// Start with [Listener], and then [Connection]. A [Route]'s handler runs on an event loop and only
/// validates the request. The [Reply] that it returns says what to run, so a request that is
/// rejected has no effect. The state of a connection belongs to its event loop.
@NullMarked
package dev.verdigris.discovery.consulapi.http;

import org.jspecify.annotations.NullMarked;
