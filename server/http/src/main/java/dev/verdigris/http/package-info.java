/// The HTTP API: transactions, queries and live queries over HTTP/1.1 and HTTP/2 on one port, with
/// or without TLS. Start with `HttpServer.start`, which lists the routes, and then read
/// `transport.Dispatcher` and the handlers, such as `QueryHandler` and `SubscriptionHandler`. SQL
/// is executed by the store, which also notifies gossip of commits.
///
/// Each request runs on a virtual thread, except for small transactions and queries, which the
/// Netty event loops handle inline. An idle event stream has no thread. Sources:
/// `docs/reference/http.md`, `docs/design/http.md`, RFC 9110, RFC 9112 and RFC 9113.
@NullMarked
package dev.verdigris.http;

import org.jspecify.annotations.NullMarked;
