/// The Java client for the HTTP API. It supports transactions, streamed queries, live queries and
/// table update streams. Start with [dev.verdigris.client.VerdigrisClient]. Live queries and update
/// streams reconnect automatically, but the client never retries a transaction. A
/// [dev.verdigris.client.Session] adds safe retries, read-your-writes and error codes.
///
/// A client is thread-safe, and every call blocks the calling thread. Each stream must be read by
/// one thread. See `docs/guides/java-client.md` for examples and `docs/reference/http.md` for the
/// protocol.
@NullMarked
package dev.verdigris.client;

import org.jspecify.annotations.NullMarked;
