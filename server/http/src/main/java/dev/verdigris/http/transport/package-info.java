/// Serves HTTP/1.1 and HTTP/2 on the connections of an `HttpListener`: authentication, routing and
/// backpressure. Start with `ExchangeHandler`, which creates an `Exchange` for each request, and
/// `Dispatcher`, which passes it to the handler of its `Route`.
///
/// Netty event loops perform the I/O and must not block. A request that may block gets a virtual
/// thread. An idle event stream has no thread.
///
/// Sources: RFC 9110, RFC 9112 and RFC 9113; `docs/design/http.md`.
@NullMarked
package dev.verdigris.http.transport;

import org.jspecify.annotations.NullMarked;
