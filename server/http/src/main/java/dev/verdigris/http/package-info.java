/// The HTTP API: transactions, queries and live queries over HTTP/1.1 and cleartext HTTP/2, on one
/// port.
///
/// - Not here: SQL itself (`verdigris.store`); gossip, which learns of commits from the store.
/// - Imports: access, core model, json, live, sqlite, store, Netty, Jackson. Imported by: agent.
/// - Thread: a virtual one per request, none for a stream that has nothing to tell; event loops
///   move bytes, and answer small transactions and queries themselves.
/// - Start at: `HttpServer.start`, then `Dispatcher.answer`, `Queries` and `Subscriptions`.
/// - Sources: `docs/http.md`, RFC 9110, 9112, 9113; `docs/adr/0007-http-on-netty.md`.
@NullMarked
package dev.verdigris.http;

import org.jspecify.annotations.NullMarked;
