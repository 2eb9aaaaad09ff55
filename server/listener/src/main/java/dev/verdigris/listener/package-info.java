/// The HTTP server that the HTTP API, the Consul API and the metrics endpoint share: sockets, TLS, the
/// connection limit, the idle timeout and shutdown. Start with [HttpListener]. Each user supplies a
/// [Protocol], which decodes and answers the requests.
///
/// Netty event loops perform the I/O and must not block. See `docs/design/http.md#listeners`.
@NullMarked
package dev.verdigris.listener;

import org.jspecify.annotations.NullMarked;
